/** The leader's work on archived streams: it uploads, rewrites and deletes their objects. */
package io.penstock.jetstream.archive;
