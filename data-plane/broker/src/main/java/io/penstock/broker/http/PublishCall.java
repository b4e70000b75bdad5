package io.penstock.broker.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaders;
import io.penstock.protocol.Subjects;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Publishes the body, and answers with the stream's acknowledgement. */
final class PublishCall implements Call {
    /** Webhooks get a message's headers with the same prefix. */
    private static final String OWN_PREFIX = "penstock-header-";

    private static final int MAX_ACK_BYTES = 16 * 1024;

    private final String subject;
    private final String headers;

    /** Null once it is sent. */
    private ByteBuf payload;

    PublishCall(String subject, HttpHeaders given, ByteBuf payload) throws RequestException {
        if (subject.startsWith("$JS.") || subject.startsWith("$SYS.")) {
            throw ProblemCode.VALIDATION_FAILED.refuse(
                    "Subjects below $JS and $SYS are requests to the server. Send them with a NATS client.");
        }
        this.subject = subject;
        this.headers = block(given);
        this.payload = payload;
    }

    private static String block(HttpHeaders given) throws RequestException {
        StringBuilder lines = new StringBuilder();
        for (Map.Entry<String, String> header : given) {
            String name = messageName(header.getKey());
            if (name == null) {
                continue;
            }
            String line = name + ": " + header.getValue();
            if (name.isEmpty() || line.indexOf('\r') >= 0 || line.indexOf('\n') >= 0) {
                throw ProblemCode.INVALID_REQUEST.refuse("The header " + header.getKey() + " is malformed.");
            }
            if (name.startsWith("Nats-Batch-")) {
                throw ProblemCode.VALIDATION_FAILED.refuse("A batch needs a NATS client. Leave out " + name + ".");
            }
            lines.append(line).append("\r\n");
        }
        return lines.isEmpty() ? "" : "NATS/1.0\r\n" + lines + "\r\n";
    }

    /** HTTP clients and proxies change the case of names, and streams know only one. Null for a header that stays behind. */
    private static String messageName(String given) {
        boolean own = given.regionMatches(true, 0, OWN_PREFIX, 0, OWN_PREFIX.length());
        String name = own ? given.substring(OWN_PREFIX.length()) : given;
        String lower = name.toLowerCase(Locale.ROOT);
        if (lower.startsWith("nats-")) {
            return Arrays.stream(lower.split("-", -1))
                    .map(PublishCall::capitalised)
                    .collect(Collectors.joining("-"));
        }
        if (lower.equals("traceparent") || lower.equals("tracestate")) {
            return lower;
        }
        return own ? name : null;
    }

    private static String capitalised(String word) {
        int capitals = word.equals("ttl") ? word.length() : Math.min(1, word.length());
        return word.substring(0, capitals).toUpperCase(Locale.ROOT) + word.substring(capitals);
    }

    @Override
    public ByteBuf begin(String reply) {
        String sizes = (headers.isEmpty() ? "" : headers.length() + " ") + (headers.length() + payload.readableBytes());
        String head = (headers.isEmpty() ? "PUB " : "HPUB ") + subject + " " + reply + " " + sizes + "\r\n" + headers;
        ByteBuf operation = Unpooled.copiedBuffer(Call.wire(head), payload, Call.wire("\r\n"));
        payload = null;
        return operation;
    }

    @Override
    public Step received(Received message) {
        if (message.status().startsWith("503")) {
            return ProblemCode.NOT_FOUND.because(
                    "No stream takes the subject " + Subjects.toUtf8(subject) + ", so the message is not stored.");
        }
        if (message.status().startsWith("429")) {
            return ProblemCode.RATE_LIMITED.because("Too much waits for the stream. The message is not stored.");
        }
        JsonNode ack = message.payload().length > MAX_ACK_BYTES ? Json.object() : Json.read(message.payload());
        if (ack.path("error").has("err_code")) {
            return Problem.ofJetStream(ack.get("error"));
        }
        if (!ack.path("stream").isTextual() || !ack.path("seq").isIntegralNumber()) {
            // A subscriber has answered, and a stream still may.
            return Step.WAIT;
        }
        return new Step.Answer(Unpooled.wrappedBuffer(Json.bytes(Json.object()
                .put("stream", ack.get("stream").asText())
                .put("seq", ack.get("seq").asText())
                .put("duplicate", ack.path("duplicate").asBoolean()))));
    }

    @Override
    public String timeoutDetail() {
        return "No stream acknowledged the message, which may be stored. Check that a stream takes "
                + Subjects.toUtf8(subject) + ", and repeat the request with the same Nats-Msg-Id.";
    }
}
