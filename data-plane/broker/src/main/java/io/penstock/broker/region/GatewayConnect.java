package io.penstock.broker.region;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/**
 * The CONNECT of a node that dials another region.
 *
 * @param region that of the caller; empty when a client, route or leaf node came to the wrong port
 * @param user null for none
 */
public record GatewayConnect(String serverId, String region, String user, String password) {
    private static final ObjectMapper JSON = new ObjectMapper();

    public byte[] line() {
        ObjectNode json = JSON.createObjectNode()
                .put("verbose", false)
                .put("name", serverId)
                .put("gateway", region);
        if (user != null) {
            json.put("user", user).put("pass", password);
        }
        return ("CONNECT " + json + "\r\n").getBytes(StandardCharsets.UTF_8);
    }

    /** @throws IOException when it is no JSON object */
    public static GatewayConnect read(byte[] bytes, int offset, int length) throws IOException {
        JsonNode json = JSON.readTree(bytes, offset, length);
        if (json == null || !json.isObject()) {
            throw new IOException("CONNECT is not followed by a JSON object");
        }
        return new GatewayConnect(
                json.path("name").asText(""),
                json.path("gateway").asText(""),
                json.path("user").asText(null),
                json.path("pass").asText(null));
    }
}
