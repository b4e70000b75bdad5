package io.penstock.broker.routing;

/**
 * What is told over routes and gateways: somebody wants messages of this pattern.
 *
 * @param queue queue group, or null for every message
 * @param leafCluster the cluster behind a leaf link that wants them, or null
 * @param region the other region that wants them, or null for this node
 */
public record Interest(String account, String pattern, String queue, String leafCluster, String region) {}
