package io.penstock.movein.server;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JsError;

/** A server answered a request with an error, so the request had no effect. */
public final class RefusedException extends MoveException {
    private static final long serialVersionUID = 1L;

    private final int code;
    private final String description;

    RefusedException(String role, String request, JsonNode error) {
        super("the %s refused %s: %s (%d)"
                .formatted(
                        role,
                        request,
                        error.path("description").asText(),
                        error.path("err_code").asInt()));
        this.code = error.path("err_code").asInt();
        this.description = error.path("description").asText();
    }

    public boolean is(JsError kind) {
        return code == kind.code();
    }

    /** Whether the request may succeed once a leader is elected or a node is back. */
    boolean isPassing() {
        return is(JsError.CLUSTER_NOT_AVAIL)
                || is(JsError.CLUSTER_NOT_LEADER)
                || new ApiError(0, code, description).meansOffline();
    }

    public String description() {
        return description;
    }
}
