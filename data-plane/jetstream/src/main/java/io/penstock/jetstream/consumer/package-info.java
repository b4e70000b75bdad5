/**
 * The leader's side of consumers: delivery and acknowledgements.
 *
 * <p>A stream subscribes once for the acks of all its consumers, and itself answers "no responders" to an ack that none
 * of them takes. A pull consumer's inactive threshold counts from the last deadline of its pending messages. Counts and
 * latencies are the leader's own and start again with a new one. They take 240 bytes for each consumer that was ever
 * answered, also while it is idle. Latencies are kept in buckets that double in width, so a quantile is off by less
 * than a factor of two. A scrape looks at the first 256 consumers of an account on each loop and shows the durable
 * ones, at most 2,048 a loop.
 */
package io.penstock.jetstream.consumer;
