package io.penstock.broker.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.transport.ErrorText;
import java.util.Locale;

/** @param errCode JetStream's number of the error, or 0 */
record Problem(ProblemCode code, String detail, int errCode) implements Step {
    private static final String DOCS = "https://docs.penstock.cloud/errors/";
    private static final int MESSAGE_TOO_LARGE = 10054;
    private static final int UNCONFIRMED = 19050;

    /** Takes the {@code error} object of a JetStream answer. */
    static Problem ofJetStream(JsonNode error) {
        int errCode = error.path("err_code").asInt();
        ProblemCode code = switch (error.path("code").asInt()) {
            case 429 -> ProblemCode.RATE_LIMITED;
            case 500 -> ProblemCode.BROKER_ERROR;
            case 503 -> errCode == UNCONFIRMED ? ProblemCode.BROKER_TIMEOUT : ProblemCode.UNAVAILABLE;
            default -> errCode == MESSAGE_TOO_LARGE ? ProblemCode.PAYLOAD_TOO_LARGE : ProblemCode.BROKER_REJECTED;
        };
        return new Problem(code, error.path("description").asText(), errCode);
    }

    /** Takes an error after which a NATS client stays connected. */
    static Problem ofError(String text) {
        if (text.startsWith(ErrorText.SUBSCRIPTIONS)) {
            return ProblemCode.QUOTA_EXCEEDED.because(text);
        }
        return (text.contains("\": " + ErrorText.PAYLOAD)
                        ? ProblemCode.PAYLOAD_TOO_LARGE
                        : ProblemCode.PERMISSION_DENIED)
                .because(text);
    }

    /** @param text what a NATS client would be told, or null */
    static Problem ofClose(ClosedReason reason, String text) {
        ProblemCode code = switch (reason) {
            case AUTHENTICATION_FAILURE,
                    AUTHENTICATION_EXPIRED,
                    REVOKED,
                    MISSING_ACCOUNT,
                    PROXY_REQUIRED,
                    AUTH_CALLOUT_ENABLED,
                    TLS_HANDSHAKE_FAILURE -> ProblemCode.UNAUTHENTICATED;
            case ACCOUNT_SUSPENDED -> ProblemCode.ACCOUNT_SUSPENDED;
            case CONNECT_RATE_EXCEEDED -> ProblemCode.RATE_LIMITED;
            case MAX_ACCOUNT_CONNECTIONS_EXCEEDED, MAX_USER_CONNECTIONS_EXCEEDED -> ProblemCode.QUOTA_EXCEEDED;
            case MAX_PAYLOAD_EXCEEDED -> ProblemCode.PAYLOAD_TOO_LARGE;
            case MAX_CONTROL_LINE_EXCEEDED -> ProblemCode.URI_TOO_LONG;
            case PROTOCOL_VIOLATION -> ProblemCode.INVALID_REQUEST;
            default -> ProblemCode.UNAVAILABLE;
        };
        return code.because(text == null ? reason.text() : text);
    }

    /** The document of RFC 9457, with the members that the REST API has. */
    byte[] toJson(String requestId) {
        String name = code.name().toLowerCase(Locale.ROOT);
        ObjectNode json = Json.object()
                .put("type", DOCS + name)
                .put("title", code.title)
                .put("status", code.status)
                .put("code", name)
                .put("detail", detail)
                .put("request_id", requestId)
                .put("retryable", code.isRetryable());
        if (errCode != 0) {
            json.putObject("params").put("err_code", errCode).put("description", detail);
        }
        return Json.bytes(json);
    }
}
