/**
 * Parses, compares, checks and decodes schemas, without I/O. The module must run on the nodes' protobuf 3 and on the
 * control plane's protobuf 4. Only {@code prototext} may use Wire and Kotlin, which nodes lack.
 *
 * <p>The normalised form decides which schemas share an id, and streams store encoded bundles. Both are stored data: do
 * not change them, and do not lower a bound that a stored schema has passed.
 *
 * <p>{@code docs/internals/decisions/jetstream.md} says why some keywords, patterns and Avro's parser are our own.
 */
package io.penstock.schema;
