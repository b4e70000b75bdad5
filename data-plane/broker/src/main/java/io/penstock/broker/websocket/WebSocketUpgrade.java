package io.penstock.broker.websocket;

import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.NetUtil;
import io.penstock.broker.options.WebOrigin;
import io.penstock.broker.options.WebSocketOptions;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The rules of a WebSocket upgrade request. Pure. */
final class WebSocketUpgrade {
    static final String LEAF_PATH = "/leafnode";
    static final String MQTT_PROTOCOL = "mqtt";
    static final String FORWARDED_FOR = "X-Forwarded-For";

    /** Bytes of the request line and all headers together. */
    static final int MAX_REQUEST = (1 << 20) + 4096;

    private static final Refusal TOO_LARGE = new Refusal(
            HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE, "the request is larger than " + MAX_REQUEST + " bytes");
    private static final String MAGIC = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
    static final int KEY_BYTES = 16;

    private WebSocketUpgrade() {}

    /** Why a request is refused. */
    record Refusal(HttpResponseStatus status, String text) {}

    /** The refusal of a request, or null when it is good. */
    static Refusal check(HttpRequest request, WebSocketOptions options, boolean tls) {
        if (request.decoderResult().isFailure()) {
            return unreadable(request.decoderResult().cause());
        }
        if (size(request) > MAX_REQUEST) {
            return TOO_LARGE;
        }
        HttpHeaders headers = request.headers();
        if (!request.method().equals(HttpMethod.GET)) {
            return new Refusal(HttpResponseStatus.METHOD_NOT_ALLOWED, "request method must be GET");
        }
        if (isEmpty(headers.get(HttpHeaderNames.HOST))) {
            return bad("'Host' missing in request");
        }
        if (!contains(headers.getAll(HttpHeaderNames.UPGRADE), "websocket")) {
            return bad("invalid value for header 'Upgrade'");
        }
        if (!contains(headers.getAll(HttpHeaderNames.CONNECTION), "upgrade")) {
            return bad("invalid value for header 'Connection'");
        }
        String key = headers.get(HttpHeaderNames.SEC_WEBSOCKET_KEY);
        if (!isKey(key)) {
            return bad(isEmpty(key) ? "key missing" : "invalid websocket key");
        }
        if (!contains(headers.getAll(HttpHeaderNames.SEC_WEBSOCKET_VERSION), "13")) {
            return bad("invalid version");
        }
        String origin = originProblem(headers, options, tls);
        return origin == null ? null : new Refusal(HttpResponseStatus.FORBIDDEN, "origin not allowed: " + origin);
    }

    static boolean isForLeaf(HttpRequest request) {
        return path(request).endsWith(LEAF_PATH);
    }

    /** Some MQTT libraries ask for {@code /} by default, so the subprotocol counts as well as the path. */
    static boolean isForMqtt(HttpRequest request) {
        return path(request).endsWith("/mqtt") || (offersMqtt(request.headers()) && !isForLeaf(request));
    }

    static boolean offersMqtt(HttpHeaders headers) {
        return contains(headers.getAll(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL), MQTT_PROTOCOL);
    }

    private static String path(HttpRequest request) {
        return request.uri().split("\\?", 2)[0];
    }

    private static Refusal unreadable(Throwable cause) {
        return cause instanceof TooLongFrameException ? TOO_LARGE : bad("malformed request");
    }

    private static int size(HttpRequest request) {
        int size = request.uri().length();
        for (Map.Entry<String, String> header : request.headers()) {
            size += header.getKey().length() + header.getValue().length() + ": \r\n".length();
        }
        return size;
    }

    private static Refusal bad(String text) {
        return new Refusal(HttpResponseStatus.BAD_REQUEST, text);
    }

    private static boolean isEmpty(String text) {
        return text == null || text.isEmpty();
    }

    private static boolean contains(List<String> values, String wanted) {
        for (String value : values) {
            for (String part : value.split(",")) {
                if (part.strip().toLowerCase(Locale.ROOT).equals(wanted)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean isKey(String key) {
        try {
            return key != null && Base64.getDecoder().decode(key).length == KEY_BYTES;
        } catch (IllegalArgumentException _) {
            // Not base64.
            return false;
        }
    }

    /** Why a browser's page may not connect, or null when it may. */
    static String originProblem(HttpHeaders headers, WebSocketOptions options, boolean tls) {
        String text = headers.get(HttpHeaderNames.ORIGIN);
        if (isEmpty(text)) {
            text = headers.get(HttpHeaderNames.SEC_WEBSOCKET_ORIGIN);
        }
        if (isEmpty(text) || (!options.sameOrigin() && options.allowedOrigins().isEmpty())) {
            return null;
        }
        WebOrigin page = WebOrigin.parse(text);
        if (page == null) {
            return "not an absolute URL";
        }
        if (options.sameOrigin()
                && !page.equals(WebOrigin.parse((tls ? "https://" : "http://") + headers.get(HttpHeaderNames.HOST)))) {
            return "not same origin";
        }
        boolean listed = options.allowedOrigins().isEmpty()
                || options.allowedOrigins().stream().map(WebOrigin::parse).anyMatch(page::equals);
        return listed ? null : "not in the allowed list";
    }

    /** Value of {@code Sec-WebSocket-Accept}. */
    static String accept(String key) {
        try {
            byte[] digest =
                    MessageDigest.getInstance("SHA-1").digest((key + MAGIC).getBytes(StandardCharsets.US_ASCII));
            return Base64.getEncoder().encodeToString(digest);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-1 is not available", e);
        }
    }

    /** Whether the client offers to compress. */
    static boolean offersCompression(HttpHeaders headers) {
        for (String value : headers.getAll(HttpHeaderNames.SEC_WEBSOCKET_EXTENSIONS)) {
            for (String offer : value.split(",")) {
                if (offer.split(";", 2)[0].strip().equalsIgnoreCase("permessage-deflate")) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Cookies by name, the last of a name. */
    static Map<String, String> cookies(HttpHeaders headers) {
        Map<String, String> cookies = new HashMap<>();
        for (String value : headers.getAll(HttpHeaderNames.COOKIE)) {
            for (String pair : value.split(";")) {
                int equals = pair.indexOf('=');
                if (equals > 0) {
                    String text = pair.substring(equals + 1).strip();
                    boolean quoted = text.length() >= 2 && text.startsWith("\"") && text.endsWith("\"");
                    cookies.put(
                            pair.substring(0, equals).strip(), quoted ? text.substring(1, text.length() - 1) : text);
                }
            }
        }
        return cookies;
    }

    /** The address that the first forwarding header claims, for the log only; null when it is no single address. */
    static String claimedAddress(HttpHeaders headers) {
        String value = headers.get(FORWARDED_FOR, "");
        return value.matches("[0-9a-fA-F:.]{2,45}") && NetUtil.createByteArrayFromIpAddressString(value) != null
                ? value
                : null;
    }
}
