/**
 * Imports and exports between accounts. An import needs an export that covers it. The export must be public, name the
 * importer, or have it at {@code account_token_position}; otherwise the import needs a valid activation from the
 * exporter for this importer, kind and subject. An import is always refused from the account itself, in a cycle, or for
 * the same local service subject twice from one account. In claims a refused import is left out and shown with its
 * reason in {@code /accountz}; in a configuration file it refuses the start. An expired activation stops its import
 * within a second.
 *
 * <p>A reply route closes with the first answer ({@code Singleton}), with an empty one ({@code Stream},
 * {@code Chunked}), or when unused for the export's threshold (2 min); an exporting account has at most 1,048,576 open.
 * Latency is measured only for services that answer once.
 */
package io.penstock.broker.sharing;
