package io.penstock.broker.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.penstock.broker.options.WebSocketOptions;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;

/** Who sends a request, and from where. A proxy sends the requests of many callers on one connection. */
final class Caller {
    private static final String BEARER = "Bearer ";

    final InetAddress address;
    private final String token;

    private Caller(String token, InetAddress address) {
        this.token = token;
        this.address = address;
    }

    static Caller of(HttpHeaders headers, InetAddress peer, WebSocketOptions options) throws RequestException {
        List<String> given = headers.getAll(HttpHeaderNames.AUTHORIZATION);
        boolean bearer = given.size() == 1 && given.getFirst().regionMatches(true, 0, BEARER, 0, BEARER.length());
        String token = bearer ? given.getFirst().substring(BEARER.length()).strip() : "";
        // A login without a secret would become the no_auth_user.
        if (token.isEmpty()) {
            throw ProblemCode.UNAUTHENTICATED.refuse("Send an issued password as Authorization: Bearer PASSWORD.");
        }
        InetAddress address = options.trustedProxies().client(peer, headers.getAll("X-Forwarded-For"));
        if (address == null) {
            throw ProblemCode.INVALID_REQUEST.refuse("X-Forwarded-For of a trusted proxy is no IP address.");
        }
        return new Caller(token, address);
    }

    /** The time that this takes tells nothing about the other's token. */
    boolean isSameAs(Caller other) {
        return other != null
                && address.equals(other.address)
                && MessageDigest.isEqual(
                        token.getBytes(StandardCharsets.UTF_8), other.token.getBytes(StandardCharsets.UTF_8));
    }

    /** The operations of its login, which has succeeded when PONG comes. */
    ByteBuf login() {
        ObjectNode connect = Json.object()
                .put("verbose", false)
                .put("pedantic", false)
                .put("headers", true)
                .put("no_responders", true)
                .put("lang", "http")
                .put("auth_token", token);
        // Every JWT begins with the base64 of a JSON object.
        if (token.startsWith("eyJ")) {
            connect.put("jwt", token);
        }
        return Unpooled.copiedBuffer(
                Call.wire("CONNECT "), Unpooled.wrappedBuffer(Json.bytes(connect)), Call.wire("\r\nPING\r\n"));
    }
}
