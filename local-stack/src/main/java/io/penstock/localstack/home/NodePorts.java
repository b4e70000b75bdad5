package io.penstock.localstack.home;

/**
 * TCP ports of one broker node.
 *
 * @param client NATS clients over TCP
 * @param websocket NATS clients over WebSocket
 * @param monitor monitoring pages
 * @param routes the other nodes' routes
 * @param peers the other nodes' replication
 * @param leaf leaf nodes
 * @param gateway the other regions' gateways; 0 in a stack with one region
 * @param mqtt MQTT clients
 */
public record NodePorts(
        int client, int websocket, int monitor, int routes, int peers, int leaf, int gateway, int mqtt) {}
