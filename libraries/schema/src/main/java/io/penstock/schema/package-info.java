/**
 * Parses, compares, checks and decodes schemas, without I/O. The module must run on the nodes' protobuf 3 and on the
 * control plane's protobuf 4. Only {@code prototext} may use Wire and Kotlin, which nodes lack.
 *
 * <p>The normalised form decides which schemas share an id, and streams store encoded bundles. Both are stored data: do
 * not change them, and do not lower a bound that a stored schema has passed.
 *
 * <p>Some work is not left to the libraries. networknt lets the integer 1e64 pass a maximum of 5, and its hash sets
 * have no cost bound. RE2/J has no lookaround and cannot count its work. Avro's parser and reader give no lines, paths
 * or step counts.
 */
package io.penstock.schema;
