/**
 * Cuts a stream's encoded state into parts and joins them again.
 *
 * <p>Each part names the checksum of the whole, so parts of two encodings are never joined. After a failure the copy
 * starts again at the first part. The last part decodes the state in one turn of the loop. Below cluster version 8 the
 * state is one {@code IMPORT_END} record of at most 64 MiB.
 */
package io.penstock.jetstream.state.part;
