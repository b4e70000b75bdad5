package io.penstock.broker.sharing;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.netty.buffer.ByteBufUtil;
import io.penstock.broker.RoutedMessage;
import io.penstock.broker.ServerIdentity;
import io.penstock.broker.internal.MessageOrigin;
import io.penstock.protocol.Subjects;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;

/**
 * The header {@code Nats-Request-Info}, by which a service learns which account asks. What a client wrote under that
 * name is always removed: only the server says who somebody is.
 */
final class RequestInfo {
    static final String NAME = "Nats-Request-Info";

    /** A leaf link takes only 8 KiB of headers beyond its payload limit, and a CONNECT may be longer. */
    private static final int MAX_BYTES = 6 * 1024;

    /** The mapper is created at first use, because it lengthens the start. */
    private static final class Reader {
        private static final ObjectMapper MAPPER = new ObjectMapper();
    }

    private final Supplier<ServerIdentity> server;

    RequestInfo(Supplier<ServerIdentity> server) {
        this.server = server;
    }

    /**
     * The header block of a request that crosses into another account.
     *
     * @param share whether the importer lets the service know all about the requester
     * @param toSystem whether the service is the server's own
     */
    byte[] addTo(RoutedMessage message, boolean share, boolean toSystem) {
        MessageOrigin origin = message.origin();
        byte[] headers = message.headers();
        String importer = message.account().name();
        // In an account that is not the requester's own the header came from the import before this one.
        String before = origin.account().equals(importer) ? null : HeaderBlock.first(headers, NAME);
        ObjectNode info = before == null ? describe(message, share, toSystem) : passedOn(before, importer);
        // The reply subject of a fast batch carries its state, and the import replaces that subject.
        if (message.reply() != null && message.reply().endsWith(".$FI")) {
            info.put("reply", Subjects.toUtf8(message.reply()));
        }
        String json = info.toString();
        if (ByteBufUtil.utf8Bytes(json) > MAX_BYTES) {
            json = info.remove(List.of("jwt", "name", "lang", "ver")).toString();
        }
        return HeaderBlock.with(headers, NAME, json);
    }

    private static ObjectNode passedOn(String before, String importer) {
        try {
            if (Reader.MAPPER.readTree(before) instanceof ObjectNode info) {
                return info.put("svc", importer);
            }
            return JsonNodeFactory.instance.objectNode().put("svc", importer);
        } catch (JsonProcessingException e) {
            return JsonNodeFactory.instance.objectNode().put("svc", importer);
        }
    }

    /** A publisher as services and measurements see it: its account alone, or everything about it. */
    ObjectNode describe(RoutedMessage message, boolean share, boolean toSystem) {
        MessageOrigin origin = message.origin();
        ObjectNode info = JsonNodeFactory.instance.objectNode();
        if (share) {
            info.put("start", Instant.ofEpochSecond(0, origin.startNanos()).toString());
            putPresent(info, "host", origin.host());
            info.put("id", origin.connectionId());
        }
        info.put("acc", origin.account());
        if (share) {
            putPresent(info, "user", origin.user());
            putPresent(info, "name", origin.name());
            putPresent(info, "lang", origin.language());
            putPresent(info, "ver", origin.version());
        }
        info.put("rtt", origin.roundTripNanos());
        if (share || toSystem) {
            info.put("server", server.get().name());
            putPresent(info, "cluster", server.get().cluster());
        }
        if (share) {
            if (isProven(message)) {
                putPresent(info, "jwt", origin.jwt());
            }
            putPresent(info, "issuer_key", origin.issuerKey());
            info.put("name_tag", message.account().publicName());
            info.put("kind", origin.kind());
            info.put("client_type", "nats");
        }
        return info;
    }

    // A token that came without a signature opens the door by itself: no other account may see it.
    private static boolean isProven(RoutedMessage message) {
        return message.connection() != null && message.connection().request().signature() != null;
    }

    private static void putPresent(ObjectNode node, String field, String value) {
        if (value != null && !value.isEmpty()) {
            node.put(field, value);
        }
    }
}
