package io.penstock.controlplane.platform.web;

import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.quarkus.runtime.configuration.MemorySizeConverter;
import io.quarkus.vertx.http.runtime.VertxHttpRecorder;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.core.HttpHeaders;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;

/**
 * The bounds of a request's size. The HTTP server refuses without a body, so its own limits lie above these, or are checked after
 * them.
 */
public final class RequestBounds {
    /** The HTTP server's limit for the request line and for the headers, as application.properties sets it. */
    private static final int SHIPPED_SERVER_LIMIT = 128 * 1024;

    static final int MAX_BODY_BYTES = serverLimit(ConfigProvider.getConfig(), "max-body-size");
    static final int MAX_URI_CHARACTERS = bound(ConfigProvider.getConfig(), "max-initial-line-length", 8192);
    static final int MAX_HEADER_BYTES = bound(ConfigProvider.getConfig(), "max-header-size", 16 * 1024);

    /** The largest object that can be uploaded. */
    public static final long MAX_UPLOAD_BYTES = 1L << 30;

    private static final Pattern UPLOAD =
            Pattern.compile("PUT /v1/accounts/\\w+/objects/[\\w-]+/contents/.+|POST /v1/accounts/\\w+/data");
    private static final Pattern MESSAGE_IMPORT =
            Pattern.compile("POST /v1/accounts/\\w+/streams/[^/]+/messages/actions/import");
    private static final String UPLOAD_SIZE = "penstock.upload-size";

    private RequestBounds() {}

    /** An upload is streamed and has its own bound, so its length is hidden from the checks of other bodies. */
    private static void exemptUpload(RoutingContext routing) {
        HttpServerRequest request = routing.request();
        String call = request.method() + " " + routing.normalizedPath();
        if (UPLOAD.matcher(call).matches() || MESSAGE_IMPORT.matcher(call).matches()) {
            String length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
            routing.put(UPLOAD_SIZE, length == null ? -1L : Long.parseLong(length));
            request.headers().remove(HttpHeaders.CONTENT_LENGTH);
        }
    }

    /** The length that an upload declares; -1 without one. */
    public static long uploadSize(RoutingContext routing) {
        return routing.get(UPLOAD_SIZE, -1L);
    }

    public static void requireUploadSize(long bytes) {
        if (bytes > MAX_UPLOAD_BYTES) {
            throw ProblemException.of(
                            ErrorCode.PAYLOAD_TOO_LARGE,
                            "An upload has at most 1 GiB. A NATS client stores larger objects.")
                    .param("max_bytes", MAX_UPLOAD_BYTES);
        }
    }

    /** A limit that the operator has set replaces our own. */
    static int bound(Config config, String key, int ours) {
        int limit = serverLimit(config, key);
        return limit == SHIPPED_SERVER_LIMIT ? ours : limit;
    }

    private static int serverLimit(Config config, String key) {
        String size = config.getValue("quarkus.http.limits." + key, String.class);
        return Math.clamp(new MemorySizeConverter().convert(size).asLongValue(), 0, Integer.MAX_VALUE - 1);
    }

    private static ProblemException refusal(ErrorCode code, String detail, String param, int bound) {
        return ProblemException.of(code, String.format(Locale.ROOT, detail, bound))
                .param(param, bound);
    }

    /** Checks what the request line and the headers tell. */
    static Optional<ProblemException> check(RoutingContext routing) {
        exemptUpload(routing);
        HttpServerRequest request = routing.request();
        if (request.uri().length() > MAX_URI_CHARACTERS) {
            return Optional.of(refusal(
                    ErrorCode.URI_TOO_LONG,
                    "Path and query have at most %,d characters.",
                    "max_characters",
                    MAX_URI_CHARACTERS));
        }
        long headerBytes = 0;
        for (Map.Entry<String, String> header : request.headers()) {
            headerBytes += header.getKey().length() + header.getValue().length();
        }
        if (headerBytes > MAX_HEADER_BYTES) {
            return Optional.of(refusal(
                    ErrorCode.HEADERS_TOO_LARGE,
                    "The headers have at most %,d bytes together.",
                    "max_bytes",
                    MAX_HEADER_BYTES));
        }
        String length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
        return length != null && Long.parseLong(length) > MAX_BODY_BYTES
                ? Optional.of(bodyTooLarge())
                : Optional.empty();
    }

    /** Reads a body of unknown length up to the bound. Blocks. */
    public static void readChunkedBody(ContainerRequestContext context, RoutingContext routing) {
        if (routing.get(UPLOAD_SIZE) != null) {
            routing.remove(VertxHttpRecorder.MAX_REQUEST_SIZE_KEY);
            return;
        }
        if (routing.request().getHeader("Transfer-Encoding") == null) {
            return;
        }
        routing.remove(VertxHttpRecorder.MAX_REQUEST_SIZE_KEY);
        byte[] body;
        try {
            body = context.getEntityStream().readNBytes(MAX_BODY_BYTES + 1);
        } catch (IOException cut) {
            throw ProblemException.of(ErrorCode.INVALID_REQUEST, "The body did not arrive whole.");
        }
        if (body.length > MAX_BODY_BYTES) {
            throw bodyTooLarge();
        }
        context.setEntityStream(new ByteArrayInputStream(body));
    }

    static ProblemException bodyTooLarge() {
        return refusal(ErrorCode.PAYLOAD_TOO_LARGE, "A body has at most %,d bytes.", "max_bytes", MAX_BODY_BYTES);
    }
}
