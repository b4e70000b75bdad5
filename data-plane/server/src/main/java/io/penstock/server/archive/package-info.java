/** The archive's S3 store and its metrics. */
package io.penstock.server.archive;
