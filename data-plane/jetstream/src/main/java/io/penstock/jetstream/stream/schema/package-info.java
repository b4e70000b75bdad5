/**
 * Checks publishes against the schemas that are bound to their stream.
 *
 * <p>Every publish of a bound stream waits in one queue, whether or not a binding matches, which keeps the order.
 * Waiting messages count in {@code Ingest}, so publishers are paused as usual. API requests for the stream wait behind
 * them. A leader transfer waits for them for 20 ms at most. When the stream leaves its leader, waiting messages are
 * forwarded to the move's target or answered with status 503.
 *
 * <p>A new leader compiles at the stream's first publish, so idle streams cost no compiling. Every replica charges the
 * stored bundle to the account, and the leader adds the compiled schemas and the kept violations. A message that cannot
 * be checked, for lack of time or memory or because compiling failed, gets 19004 under {@code reject} and is stored and
 * counted under {@code warn}. A bundle that cannot be decoded refuses every subject.
 */
package io.penstock.jetstream.stream.schema;
