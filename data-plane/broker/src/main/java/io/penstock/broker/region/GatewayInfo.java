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
 * @param release the sender's release, {@link #UNSTATED} or {@link #TOO_OLD}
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
        String release,
        GatewayGossip gossip) {
    /** The release of a sender that names none: 0.6.0, or 0.5.1, which greets in the same way. */
    public static final String UNSTATED = "";

    public static final String TOO_OLD = "before 0.6.0";

    private static final ObjectMapper JSON = new ObjectMapper();

    public GatewayInfo withTold(boolean value) {
        return new GatewayInfo(
                serverId, serverName, version, region, authRequired, tlsRequired, lameDuck, value, release, gossip);
    }

    public GatewayInfo asTooOld() {
        return new GatewayInfo(
                serverId, serverName, version, region, authRequired, tlsRequired, lameDuck, told, TOO_OLD, gossip);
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
                release,
                GatewayGossip.NONE);
    }

    /** Why the sender gets no gateway, for the logs of both sides; null if it gets one. */
    public String refusal() {
        if (gossip != null && !release.equals(TOO_OLD)) {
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
                .put("product_version", release)
                // 0.6.0 relays messages of queue groups only to a region that says this.
                .put("queue_relay", true);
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
                json.path("product_version").asText(json.path("queue_relay").asBoolean() ? UNSTATED : TOO_OLD),
                GatewayGossip.read(json));
    }
}
