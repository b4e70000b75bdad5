package io.penstock.admin.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** Reads the labels of a Kubernetes Node from the API server. */
final class NodeLabels {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private final HttpClient http;
    private final URI server;
    private final String token;

    NodeLabels(HttpClient http, URI server, String token) {
        this.http = http;
        this.server = server;
        this.token = token;
    }

    /** The value of a label, or why there is none. */
    sealed interface Answer {}

    record Found(String value) implements Answer {}

    /** The API server answered, and asking again will not help. */
    record Refused(String reason) implements Answer {}

    record Unreachable(String reason) implements Answer {}

    Answer read(String node, String label) throws InterruptedException {
        URI address = server.resolve("/api/v1/nodes/" + URLEncoder.encode(node, StandardCharsets.UTF_8));
        HttpRequest request = HttpRequest.newBuilder(address)
                .header("Authorization", "Bearer " + token)
                .header("Accept", "application/json")
                .timeout(TIMEOUT)
                .build();
        try {
            HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
            int status = response.statusCode();
            return switch (status) {
                case 200 -> labelOf(new ObjectMapper().readTree(response.body()), node, label);
                case 401, 403 ->
                    new Refused("the pod may not read the Node " + node + " (" + status
                            + "): its service account needs \"get\" on \"nodes\"");
                case 404 -> new Refused("the API server knows no Node " + node);
                default -> new Unreachable("the API server at " + server + " answered " + status);
            };
        } catch (IOException e) {
            return new Unreachable("the API server at " + server + " gave no answer: " + e);
        }
    }

    private static Answer labelOf(JsonNode object, String node, String label) {
        String value = object.path("metadata").path("labels").path(label).asText("");
        return value.isEmpty() ? new Refused("the Node " + node + " has no label " + label) : new Found(value);
    }
}
