package io.penstock.controlplane.web;

import io.quarkus.vertx.http.runtime.VertxHttpRecorder;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.core.HttpHeaders;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/**
 * The bounds of a request's size. The HTTP server refuses without a body, so its own limits lie above these, or are checked after
 * them.
 */
final class RequestBounds {
    static final int MAX_BODY_BYTES = 1024 * 1024;
    static final int MAX_URI_CHARACTERS = 8192;
    static final int MAX_HEADER_BYTES = 16 * 1024;

    private RequestBounds() {}

    /** Checks what the request line and the headers tell. */
    static Optional<ProblemException> check(HttpServerRequest request) {
        if (request.uri().length() > MAX_URI_CHARACTERS) {
            return Optional.of(
                    ProblemException.of(ErrorCode.URI_TOO_LONG, "Path and query have at most 8,192 characters.")
                            .param("max_characters", MAX_URI_CHARACTERS));
        }
        long headerBytes = 0;
        for (Map.Entry<String, String> header : request.headers()) {
            headerBytes += header.getKey().length() + header.getValue().length();
        }
        if (headerBytes > MAX_HEADER_BYTES) {
            return Optional.of(
                    ProblemException.of(ErrorCode.HEADERS_TOO_LARGE, "The headers have at most 16 KiB together.")
                            .param("max_bytes", MAX_HEADER_BYTES));
        }
        String length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
        return length != null && Long.parseLong(length) > MAX_BODY_BYTES
                ? Optional.of(bodyTooLarge())
                : Optional.empty();
    }

    /** Reads a body of unknown length up to the bound. Blocks. */
    static void readChunkedBody(ContainerRequestContext context, RoutingContext routing) {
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
        return ProblemException.of(ErrorCode.PAYLOAD_TOO_LARGE, "A body has at most 1 MiB (1,048,576 bytes).")
                .param("max_bytes", MAX_BODY_BYTES);
    }
}
