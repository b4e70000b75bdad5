package io.penstock.broker.cluster;

import io.penstock.broker.remote.Greeting;
import io.penstock.broker.route.ClusterOptions;
import io.penstock.broker.route.NodeTls;

/**
 * By what new routes are let in. One value, so that no greeting during a reload meets options that leave the judging to
 * certificates together with a handshake that does not judge them yet.
 *
 * @param tls null for routes in the clear
 * @param dialSecret the secret shown to nodes whose address names none
 */
record RouteCredentials(ClusterOptions options, NodeTls tls, String dialSecret) {
    /** @throws IllegalArgumentException naming the files that cannot be used */
    static RouteCredentials of(ClusterOptions cluster) {
        return new RouteCredentials(cluster, NodeTls.of(cluster), Greeting.dialSecret(cluster));
    }
}
