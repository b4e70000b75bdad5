/**
 * The balancer: decides which replicas, streams and leaders move, and how many at once.
 *
 * <p>Only the metadata leader asks for the nodes' loads, so traffic grows linearly with the nodes. A loop's time is
 * attributed to streams by the messages that they stored and delivered. The pure {@code Balancer} runs on the
 * background pool. {@code Layout} counts running moves at their targets. {@code Replacement}, {@code DiskRelief},
 * {@code LoopRelief} and {@code Spreading} add moves in that order, and {@code Planner} starts those that get copy
 * slots. The result is dropped if nodes or groups changed meanwhile.
 */
package io.penstock.jetstream.cluster.balance;
