package io.penstock.localstack.olddata;

import io.penstock.localstack.home.NodePorts;
import io.penstock.localstack.home.Ports;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The home of an earlier release has no ports for billing, connectors, leaf nodes or MQTT. {@code up} adds them once. */
public final class OldPorts {
    private final Ports stored;
    private final Ports usual;
    private final Set<Integer> taken;

    private OldPorts(Ports stored) {
        this.stored = stored;
        this.usual = Ports.defaults(stored.nodesPerRegion(), stored.regions());
        this.taken = new HashSet<>(stored.byUse().values());
    }

    public static boolean lackSome(Ports stored) {
        return stored.byUse().containsValue(0) || stored.connectors().size() < stored.regions();
    }

    public static Ports completed(Ports stored) {
        return lackSome(stored) ? new OldPorts(stored).completed() : stored;
    }

    private Ports completed() {
        List<Integer> connectors = new ArrayList<>(stored.connectors());
        while (connectors.size() < stored.regions()) {
            connectors.add(orFree(0, usual.connectors().get(connectors.size())));
        }
        List<NodePorts> nodes = new ArrayList<>();
        for (NodePorts node : stored.nodes()) {
            NodePorts ofDefaults = usual.nodes().get(nodes.size());
            nodes.add(new NodePorts(
                    node.client(),
                    node.websocket(),
                    node.monitor(),
                    node.routes(),
                    node.peers(),
                    orFree(node.leaf(), ofDefaults.leaf()),
                    node.gateway(),
                    orFree(node.mqtt(), ofDefaults.mqtt())));
        }
        return new Ports(
                stored.console(),
                stored.mail(),
                stored.smtp(),
                stored.postgres(),
                stored.keycloak(),
                stored.keycloakHealth(),
                stored.accountService(),
                orFree(stored.billing(), usual.billing()),
                connectors,
                nodes,
                stored.regions());
    }

    /** A stack with random ports runs beside others, so it leaves the usual ones to them. */
    private int orFree(int port, int usualPort) {
        if (port != 0) {
            return port;
        }
        return stored.accountService() == usual.accountService()
                ? Ports.choose(usualPort, taken)
                : Ports.chooseAny(taken);
    }
}
