package io.penstock.controlplane.activity.connection;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Instant;
import java.util.List;

/** An account's connections and traffic on each node, without the control plane's own. Needs no caller. */
@ApplicationScoped
public class AccountTraffic {
    private final NodeQuestions nodes;

    AccountTraffic(NodeQuestions nodes) {
        this.nodes = nodes;
    }

    /**
     * One node's figures. "In" is what clients and leaf links published.
     *
     * @param serverId new at each start of the node
     * @param since when the counters were zero
     */
    public record Node(
            String serverId,
            String name,
            long connections,
            long leafLinks,
            long subscriptions,
            long inMessages,
            long inBytes,
            long outMessages,
            long outBytes,
            long slowConsumers,
            long unroutedMessages,
            Instant since) {}

    /** A node that has never loaded the account is in neither list. */
    public record Reading(List<Node> nodes, List<String> missingNodes) {
        public long connections() {
            return nodes.stream().mapToLong(Node::connections).sum();
        }

        public long leafLinks() {
            return nodes.stream().mapToLong(Node::leafLinks).sum();
        }

        public long subscriptions() {
            return nodes.stream().mapToLong(Node::subscriptions).sum();
        }
    }

    /** Throws a problem when no node answers. */
    public Reading read(String accountId) {
        NodeQuestions.Answers answers =
                nodes.ask(accountId, NodeQuestions.Operation.TRAFFIC, JsonNodeFactory.instance.objectNode());
        return new Reading(answers.parts().stream().map(AccountTraffic::node).toList(), answers.missing());
    }

    private static Node node(NodeQuestions.Part part) {
        JsonNode data = part.data();
        return new Node(
                part.serverId(),
                part.node(),
                data.path("connections").asLong(),
                data.path("leaf_links").asLong(),
                data.path("subscriptions").asLong(),
                data.path("in_messages").asLong(),
                data.path("in_bytes").asLong(),
                data.path("out_messages").asLong(),
                data.path("out_bytes").asLong(),
                data.path("slow_consumers").asLong(),
                data.path("unrouted_messages").asLong(),
                Instant.parse(data.path("since").asText()));
    }
}
