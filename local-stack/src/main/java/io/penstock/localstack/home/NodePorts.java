package io.penstock.localstack.home;

/**
 * TCP ports of one broker node.
 *
 * @param client NATS clients over TCP
 * @param websocket NATS clients over WebSocket
 * @param monitor monitoring pages
 * @param routes the other nodes' routes
 * @param peers the other nodes' replication
 * @param leaf leaf nodes; 0 in the state of a release without them
 * @param gateway the other regions' gateways; 0 in a stack with one region
 * @param mqtt MQTT clients; 0 until {@link Ports#completed} has chosen it
 */
public record NodePorts(
        int client, int websocket, int monitor, int routes, int peers, int leaf, int gateway, int mqtt) {
    public NodePorts withLeaf(int port) {
        return new NodePorts(client, websocket, monitor, routes, peers, port, gateway, mqtt);
    }

    public NodePorts withMqtt(int port) {
        return new NodePorts(client, websocket, monitor, routes, peers, leaf, gateway, port);
    }
}
