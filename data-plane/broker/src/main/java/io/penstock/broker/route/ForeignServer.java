package io.penstock.broker.route;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;

/**
 * Recognises a server that gets no route. The greeting of a nats-server resembles ours, but accounts, JetStream and compression between nodes
 * do not, so a mixed cluster would lose messages. Every nats-server names its Go version in the INFO of a route, and no
 * release of Penstock does. Penstock 0.1.0 cannot read the lines that name a leaf cluster or a region.
 */
public final class ForeignServer {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int MAX_NAME = 100;

    private ForeignServer() {}

    /** Why the sender of this INFO gets no route, or null when it gets one or is no route port. */
    public static String refusal(byte[] bytes, int offset, int length) throws IOException {
        JsonNode info = JSON.readTree(bytes, offset, length);
        if (info == null || info.has("client_id")) {
            return null;
        }
        String name = info.path("server_name").asText(info.path("server_id").asText(""));
        String who = "Rejecting route, server \"" + printable(name) + "\" ";
        if (info.has("go")) {
            return who + "is nats-server " + printable(info.path("version").asText(""))
                    + " and Penstock forms clusters with Penstock nodes only; move streams by backup and restore";
        }
        return info.has("route_pool_size") && !info.has("leaf_origins")
                ? who
                        + "runs a release before 0.6.0: upgrade all nodes to 0.6.0 first, or stop them all and start them on this release"
                : null;
    }

    /** A short form of a text from the wire that cannot break a line or its quotes. */
    public static String printable(String text) {
        return text.substring(0, Math.min(text.length(), MAX_NAME)).replaceAll("[\\p{Cntrl}'\"]", "?");
    }
}
