package io.penstock.broker.route;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;

/**
 * Recognises a nats-server on a route. Its greeting resembles ours, but accounts, JetStream and compression between nodes
 * do not, so a mixed cluster would lose messages. Every nats-server names its Go version in the INFO of a route, and no
 * release of Penstock does.
 */
public final class ForeignServer {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int MAX_NAME = 100;

    private ForeignServer() {}

    /** Why the sender of this INFO gets no route, or null when it is not the route port of a nats-server. */
    public static String refusal(byte[] bytes, int offset, int length) throws IOException {
        JsonNode info = JSON.readTree(bytes, offset, length);
        if (info == null || !info.has("go") || info.has("client_id")) {
            return null;
        }
        String name = info.path("server_name").asText(info.path("server_id").asText(""));
        return "Rejecting route, server \"" + printable(name) + "\" is nats-server "
                + printable(info.path("version").asText(""))
                + " and Penstock forms clusters with Penstock nodes only; move streams by backup and restore";
    }

    /** A short form of a text from the wire that cannot break a line or its quotes. */
    public static String printable(String text) {
        return text.substring(0, Math.min(text.length(), MAX_NAME)).replaceAll("[\\p{Cntrl}'\"]", "?");
    }
}
