package io.penstock.broker.region;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.route.ForeignServer;
import io.penstock.broker.route.GatewayGossip;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/**
 * The INFO of a gateway connection.
 *
 * @param region empty when the sender is no gateway
 * @param lameDuck whether those who dialled the sender should move to another node
 * @param told whether the sender dialled and has sent the interest that it had then
 * @param relaysQueues whether the sender takes messages that were relayed for a queue group, as no release before 0.5.1 does
 * @param gossip null when the sender is a nats-server, whose greeting has none
 */
public record GatewayInfo(
        String serverId,
        String serverName,
        String version,
        String region,
        boolean authRequired,
        boolean tlsRequired,
        boolean lameDuck,
        boolean told,
        boolean relaysQueues,
        GatewayGossip gossip) {
    private static final ObjectMapper JSON = new ObjectMapper();

    public GatewayInfo withTold(boolean value) {
        return new GatewayInfo(
                serverId,
                serverName,
                version,
                region,
                authRequired,
                tlsRequired,
                lameDuck,
                value,
                relaysQueues,
                gossip);
    }

    /** What a caller is told before it has shown who it is. */
    public GatewayInfo withoutGossip() {
        return new GatewayInfo(
                serverId,
                serverName,
                version,
                region,
                authRequired,
                tlsRequired,
                lameDuck,
                told,
                relaysQueues,
                GatewayGossip.NONE);
    }

    /** Why the sender gets no gateway, for the logs of both sides; null if it gets one. */
    public String refusal() {
        if (gossip != null && relaysQueues) {
            return null;
        }
        String who = "Rejecting gateway \"" + ForeignServer.printable(region) + "\", server \""
                + ForeignServer.printable(serverName) + "\" ";
        if (gossip != null) {
            return who
                    + "runs a release before 0.6.0: upgrade all regions to 0.6.0 first, or stop that region and start it on this release";
        }
        return who + "is " + ("nats-server " + ForeignServer.printable(version)).strip()
                + " and Penstock has gateways to Penstock clusters only; link it as a leaf node instead";
    }

    /** The line that says it. */
    public byte[] line() {
        ObjectNode json = JSON.createObjectNode()
                .put("server_id", serverId)
                .put("server_name", serverName)
                .put("version", version)
                .put("gateway", region)
                .put("auth_required", authRequired)
                .put("tls_required", tlsRequired)
                .put("ldm", lameDuck)
                .put("interest_told", told)
                .put("queue_relay", relaysQueues);
        gossip.writeTo(json);
        return ("INFO " + json + "\r\n").getBytes(StandardCharsets.UTF_8);
    }

    /** @throws IOException when it is no JSON object */
    public static GatewayInfo read(byte[] bytes, int offset, int length) throws IOException {
        JsonNode json = JSON.readTree(bytes, offset, length);
        if (json == null || !json.isObject()) {
            throw new IOException("INFO is not followed by a JSON object");
        }
        String id = json.path("server_id").asText("");
        return new GatewayInfo(
                id,
                json.path("server_name").asText(id),
                json.path("version").asText(""),
                json.path("gateway").asText(""),
                json.path("auth_required").asBoolean(),
                json.path("tls_required").asBoolean(),
                json.path("ldm").asBoolean(),
                json.path("interest_told").asBoolean(),
                json.path("queue_relay").asBoolean(),
                GatewayGossip.read(json));
    }
}
