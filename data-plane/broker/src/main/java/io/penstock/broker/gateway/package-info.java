/**
 * Gateways to other regions: dialling, handshake, gossip, interest and messages.
 *
 * <p>TLS comes first, as on nats-server's gateways; otherwise a foreign server could not be told why it is refused.
 * Then the dialled side sends INFO, the dialler CONNECT, INFO and PING, and the dialled side PONG. An INFO without
 * {@code gateway_nodes} is a nats-server's, and {@code product_version} names the sender's release.
 * A node names only regions that it has a connection with, so dead addresses
 * do not circulate. A region counts as connected when the node's own connection is open and some node of the cluster
 * has received the first interest of one of that region's nodes.
 *
 * <p>When the dialled node enters lame duck mode, the dialler opens a second connection and sends its interest there.
 * New messages then wait on that connection until the old one has sent its last and closed.
 */
package io.penstock.broker.gateway;
