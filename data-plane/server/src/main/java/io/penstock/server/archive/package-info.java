/** The S3 implementation of the archive's object store. */
package io.penstock.server.archive;
