/**
 * The API requests that the metadata leader answers in a cluster.
 *
 * <p>Without a leader, nodes answer 10008 after half a second (2 s while all nodes are online), except in their first
 * 10 s. A replica that cannot reach a majority answers {@code STREAM.INFO} from its own state, without {@code leader}
 * ({@code InfoWithoutQuorum}).
 *
 * <p>{@code STREAM.LIST} names streams without a leader under {@code missing}, and fails with 10008 while the metadata
 * has none. With the header {@code Penstock-Consistency: stale} it lists them without {@code state}, and every node
 * answers from its own copy when there is no metadata leader. The console asks that way.
 */
package io.penstock.jetstream.api.cluster;
