/**
 * Leaf links in both roles: dialling, handshakes, interest, messages and liveness.
 *
 * <p>A hub tells a link the interest of its whole cluster, and a spoke only that of its own node. Nothing is told to
 * the cluster that it came from. Each node announces one {@code $LDS.<id>} for an account; a link that announces it
 * back is a loop. A message from a hub never crosses a route, and one from a route never goes to a hub. A service
 * import or a domain's API starts a message anew, without either restriction. Routes carry the name of a message's
 * cluster in {@code LS+}, {@code LS-}, {@code LMSG} and {@code LHMSG}.
 *
 * <p>The peer is not trusted. It cannot name another account or use management inboxes. The stored subject behind a
 * delivery's reply is dropped on system and JetStream subjects, and checked against its publish permissions. Its
 * subjects, names and weights are bounded below what routes take.
 *
 * <p>A subscriber that is far behind stalls the link, as it stalls a client. The stall also stops decompression, since
 * one read can hold more than {@code max_pending}.
 */
package io.penstock.broker.leafnode;
