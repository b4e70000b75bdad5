package io.penstock.admin.backup.streams;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.Set;

/** A node refused a request or did not answer. Unlike other failures, it concerns only one stream or account. */
final class BrokerException extends IOException {
    static final int NO_MESSAGE = 10037;
    static final int NO_STREAM = 10059;
    static final int SUBJECTS_TAKEN = 10065;

    private static final long serialVersionUID = 1L;

    /** Bad request, invalid configuration and taken subjects. Any other cause may pass. */
    private static final Set<Integer> LASTING = Set.of(10003, 10052, NO_MESSAGE, NO_STREAM, SUBJECTS_TAKEN);

    private final int code;

    BrokerException(String message) {
        super(message);
        this.code = 0;
    }

    BrokerException(String message, Throwable cause) {
        super(message, cause);
        this.code = 0;
    }

    BrokerException(JsonNode error) {
        super(error.path("description").asText() + " (" + error.path("err_code").asInt() + ")");
        this.code = error.path("err_code").asInt();
    }

    /** JetStream's error code, or 0 without an answer. */
    int code() {
        return code;
    }

    boolean isLasting() {
        return LASTING.contains(code);
    }
}
