/**
 * Cuts a stream's encoded state into parts and joins them again.
 *
 * <p>Each part names the checksum of the whole, so parts of two encodings are never joined. After a failure the copy
 * starts again at the first part. The last part decodes the state in one turn of the loop.
 */
package io.penstock.jetstream.state.part;
