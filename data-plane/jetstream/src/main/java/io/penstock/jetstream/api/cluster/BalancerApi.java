package io.penstock.jetstream.api.cluster;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.jetstream.cluster.balance.BalancerRounds;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.cluster.meta.MetaRecord;
import io.penstock.jetstream.cluster.meta.NodeEntry;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/** The system account's requests to the balancer. The metadata leader answers each with the plan. Owned by the control loop. */
public final class BalancerApi {
    static final String PREFIX = "$JS.API.META.BALANCER.";

    /**
     * The body of a request.
     *
     * @param cluster if set, other regions ignore the request
     * @param node the node to drain
     */
    record Body(
            @JsonProperty("cluster") String cluster,
            @JsonProperty("node") String node) {
        Body {
            cluster = Objects.requireNonNullElse(cluster, "");
            node = Objects.requireNonNullElse(node, "");
        }
    }

    private final String cluster;
    private final MetaMachine machine;
    private final BalancerRounds balancer;

    public BalancerApi(String cluster, MetaMachine machine, BalancerRounds balancer) {
        this.cluster = cluster;
        this.machine = machine;
        this.balancer = balancer;
    }

    boolean addressedHere(Body body) {
        return body.cluster().isEmpty() || body.cluster().equals(cluster);
    }

    /** @throws JsException for an unknown action or node */
    void handle(String action, Body body, Consumer<ObjectNode> reply) {
        Runnable answer = () -> {
            if (machine.leading()) {
                reply.accept(JetStreamJson.tree(balancer.status()));
            }
        };
        if (action.equals("INFO")) {
            answer.run();
            return;
        }
        MetaRecord change = switch (action) {
            case "PAUSE" -> new MetaRecord.BalancerPaused(true);
            case "RESUME" -> new MetaRecord.BalancerPaused(false);
            case "DRAIN" -> change(body.node(), NodeEntry.State.DRAINING);
            case "CANCEL_DRAIN" -> change(body.node(), NodeEntry.State.MEMBER);
            default -> throw JsError.BAD_REQUEST.raise();
        };
        machine.propose(List.of(change), changed -> answer.run());
    }

    private MetaRecord change(String node, NodeEntry.State state) {
        if (!machine.state().members().contains(node)) {
            throw JsError.CLUSTER_SERVER_NOT_MEMBER.raise();
        }
        return new MetaRecord.NodeChanged(node, state);
    }
}
