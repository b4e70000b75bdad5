/**
 * Routes to the other nodes of a cluster: dialling, handshake, interest and messages.
 *
 * <p>When two nodes dial each other at once, the connection dialled by the lower server id stays, and that node opens
 * the rest of the pool. An account's messages always take the same connection, chosen by a hash of its name. A node
 * that returns under its name and address with a new server id replaces its old self at once.
 *
 * <p>A queue group prefers members on the publisher's node, then draws another node in proportion to its members. If no
 * member there takes the message, that node relays it to another node or region with members, visiting none twice.
 */
package io.penstock.broker.cluster;
