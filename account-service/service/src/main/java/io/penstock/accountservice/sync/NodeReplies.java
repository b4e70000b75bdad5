package io.penstock.accountservice.sync;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Reads what nodes answer on the claims subjects. */
final class NodeReplies {
    private final ObjectMapper json;

    NodeReplies(ObjectMapper json) {
        this.json = json;
    }

    /** The body of a question to all nodes that only those of one cluster answer. */
    static byte[] clusterFilter(ObjectMapper json, String cluster) {
        return json.createObjectNode()
                .put("cluster", cluster)
                .put("exact_match", true)
                .toString()
                .getBytes(StandardCharsets.UTF_8);
    }

    boolean isFromCluster(byte[] body, String cluster) {
        return cluster.equals(parse(body).at("/server/cluster").textValue());
    }

    /** Id of the node in an identity reply, or null. */
    String nodeId(byte[] body) {
        JsonNode id = parse(body).path("id");
        return id.isTextual() ? id.asText() : null;
    }

    /** The figures in a {@code STATSZ} reply. A node without JetStream has zeros. */
    Optional<NodeCapacity> capacity(byte[] body) {
        JsonNode reply = parse(body);
        JsonNode statsz = reply.path("statsz");
        if (!statsz.isObject()) {
            return Optional.empty();
        }
        JsonNode jetStream = statsz.path("jetstream");
        return Optional.of(new NodeCapacity(
                reply.at("/server/name").asText(),
                reply.at("/server/tags").valueStream().map(JsonNode::asText).toList(),
                jetStream.at("/config/max_storage").asLong(),
                jetStream.at("/stats/reserved_storage").asLong(),
                jetStream.at("/stats/storage").asLong(),
                jetStream.at("/config/max_memory").asLong(),
                jetStream.at("/stats/reserved_memory").asLong(),
                jetStream.at("/stats/memory").asLong(),
                statsz.path("connections").asLong(),
                byPlan(jetStream.at("/plans/storage")),
                byPlan(jetStream.at("/plans/memory"))));
    }

    private static NodeCapacity.ByPlan byPlan(JsonNode figures) {
        if (!figures.isObject()) {
            return null;
        }
        return new NodeCapacity.ByPlan(
                figures.path("available_bytes").asLong(),
                figures.path("paying_reserved_bytes").asLong(),
                figures.path("paying_used_bytes").asLong(),
                figures.path("free_limit_bytes").asLong(),
                figures.path("free_reserved_bytes").asLong(),
                figures.path("free_used_bytes").asLong());
    }

    /** Adds up the answers of a change that all these nodes should have made. */
    NodeClaims.Outcome outcome(Set<String> nodes, List<byte[]> replies) {
        Set<String> confirmed = new HashSet<>();
        Set<String> answered = new HashSet<>();
        List<String> errors = new ArrayList<>();
        for (byte[] body : replies) {
            JsonNode reply = parse(body);
            JsonNode server = reply.path("server");
            String id = server.isTextual() ? server.asText() : server.path("id").asText("?");
            String name = server.path("name").asText(id);
            answered.add(id);
            if (reply.path("data").path("code").asInt() == 200) {
                confirmed.add(id);
            } else {
                errors.add("node " + name + ": "
                        + reply.path("error").path("description").asText("unclear answer"));
            }
        }
        for (String node : nodes) {
            if (!answered.contains(node)) {
                errors.add("node " + node + " did not answer");
            }
        }
        return new NodeClaims.Outcome(Math.max(nodes.size(), answered.size()), confirmed.size(), errors);
    }

    private JsonNode parse(byte[] body) {
        try {
            JsonNode node = json.readTree(body);
            return node == null ? json.missingNode() : node;
        } catch (JsonProcessingException e) {
            return json.missingNode();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The data of a reply; a missing node when it has none. */
    JsonNode data(byte[] body) {
        try {
            return json.readTree(body).path("data");
        } catch (IOException e) {
            return json.missingNode();
        }
    }
}
