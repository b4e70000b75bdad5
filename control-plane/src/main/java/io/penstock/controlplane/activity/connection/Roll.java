package io.penstock.controlplane.activity.connection;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Collects the nodes' answers. Each names the other nodes of its cluster and the other regions. Pure. */
final class Roll {
    private final List<NodeQuestions.Part> parts = new ArrayList<>();
    private final Set<Node> answered = new HashSet<>();
    private final Set<Node> named = new HashSet<>();
    private final Set<String> regions = new TreeSet<>();
    private final Set<String> reachable = new HashSet<>();

    private record Node(String cluster, String name) {}

    void add(JsonNode answer) {
        Node node =
                new Node(answer.path("cluster").asText(""), answer.path("node").asText());
        if (!answered.add(node)) {
            return;
        }
        answer.path("peers").forEach(peer -> named.add(new Node(node.cluster(), peer.asText())));
        answer.path("regions").properties().forEach(region -> {
            regions.add(region.getKey());
            if (region.getValue().asBoolean()) {
                reachable.add(region.getKey());
            }
        });
        if (answer.path("data").isObject()) {
            parts.add(new NodeQuestions.Part(
                    answer.path("server_id").asText(), node.name(), node.cluster(), answer.path("data")));
        }
    }

    boolean isEmpty() {
        return answered.isEmpty();
    }

    /** Whether nobody is left to wait for. A region that is cut off is missing, but not waited for. */
    boolean isComplete() {
        return !isEmpty() && answered.containsAll(named) && reachable.stream().allMatch(this::hasAnswered);
    }

    private boolean hasAnswered(String region) {
        return answered.stream().anyMatch(node -> node.cluster().equals(region));
    }

    NodeQuestions.Answers answers() {
        List<String> missing = Stream.concat(
                        named.stream()
                                .filter(node -> !answered.contains(node))
                                .map(Node::name)
                                .sorted(),
                        regions.stream().filter(region -> !hasAnswered(region)).map(region -> "region " + region))
                .toList();
        return new NodeQuestions.Answers(List.copyOf(parts), missing);
    }
}
