/** The ordered index of a stream's subjects: a table in memory and, for large file streams, sorted runs on disk. */
package io.penstock.storage.subject;
