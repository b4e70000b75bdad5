/** The formats of a stream's files: segments, plain or compressed, their indexes and the manifest. */
package io.penstock.storage.segment;
