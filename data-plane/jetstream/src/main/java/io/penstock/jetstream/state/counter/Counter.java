package io.penstock.jetstream.state.counter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The state of one counter, which is its subject's last message.
 *
 * @param sources the value of {@link #SOURCES} as wire bytes: the last total of each source, by stream and subject.
 *     Null when there is none
 */
public record Counter(BigInteger total, String sources) {
    public static final String INCREMENT = "Nats-Incr";
    public static final String SOURCES = "Nats-Counter-Sources";

    /** The most digits of an increment or a total. Reading a number takes time by the square of its length. */
    public static final int MAX_DIGITS = 1_000;

    /** The most that a stored message is larger than its increment: a block of headers and a total. */
    public static final int MAX_GROWTH_BYTES = (64 << 10) + 2 * MAX_DIGITS;

    public static final Counter ZERO = new Counter(BigInteger.ZERO, null);

    private static final BigInteger LIMIT = BigInteger.TEN.pow(MAX_DIGITS);
    private static final Pattern NUMBER = Pattern.compile("[+-]?[0-9]{1," + MAX_DIGITS + "}");
    private static final String BODY_START = "{\"val\":\"";
    private static final String BODY_END = "\"}";

    /** A counter after a sourced message, and by how much that changed it. */
    public record Sourced(Counter counter, BigInteger increment) {}

    /** The number that a text writes in decimal; null when it is none, or too long. */
    public static BigInteger number(String text) {
        return NUMBER.matcher(text).matches() ? new BigInteger(text) : null;
    }

    /**
     * Reads a stored message.
     *
     * @throws JsException when it is no counter
     */
    public static Counter of(byte[] headers, byte[] payload) {
        String sources = Headers.value(headers, SOURCES);
        return new Counter(totalOf(payload), sources == null || sources.isEmpty() ? null : sources);
    }

    private static BigInteger totalOf(byte[] payload) {
        String body = new String(payload, StandardCharsets.ISO_8859_1);
        int end = body.length() - BODY_END.length();
        boolean usual = end > BODY_START.length() && body.startsWith(BODY_START) && body.endsWith(BODY_END);
        BigInteger total = usual ? number(body.substring(BODY_START.length(), end)) : null;
        return total != null ? total : numberOf(object(payload).path("val"));
    }

    private static ObjectNode object(byte[] json) {
        try {
            if (JetStreamJson.read(json, JsonNode.class, false) instanceof ObjectNode object) {
                return object;
            }
            throw JsError.MESSAGE_COUNTER_BROKEN.raise();
        } catch (InvalidJsonException e) {
            throw JsError.MESSAGE_COUNTER_BROKEN.raise();
        }
    }

    private static BigInteger numberOf(JsonNode text) {
        BigInteger number = text.isMissingNode() ? BigInteger.ZERO : text.isTextual() ? number(text.asText()) : null;
        if (number == null) {
            throw JsError.MESSAGE_COUNTER_BROKEN.raise();
        }
        return number;
    }

    /** @throws JsException when the total would have too many digits */
    public Counter plus(BigInteger increment) {
        BigInteger sum = total.add(increment);
        if (sum.abs().compareTo(LIMIT) >= 0) {
            throw JsError.MESSAGE_INCR_INVALID.raise();
        }
        return new Counter(sum, sources);
    }

    /**
     * Takes a source's new total. Adding the difference to its last one keeps the sum right when the origin has removed
     * messages in between.
     *
     * @throws JsException when the payload or this counter's list of sources cannot be read
     */
    public Sourced withSource(String stream, String subject, byte[] payload) {
        Map<String, Map<String, String>> totals = new TreeMap<>();
        if (sources != null) {
            for (Map.Entry<String, JsonNode> origin :
                    object(sources.getBytes(StandardCharsets.ISO_8859_1)).properties()) {
                Map<String, String> bySubject = totals.computeIfAbsent(origin.getKey(), _ -> new TreeMap<>());
                origin.getValue()
                        .properties()
                        .forEach(e ->
                                bySubject.put(e.getKey(), numberOf(e.getValue()).toString()));
            }
        }
        BigInteger now = totalOf(payload);
        String before = totals.computeIfAbsent(stream, _ -> new TreeMap<>()).put(subject, now.toString());
        BigInteger increment = before == null ? now : now.subtract(new BigInteger(before));
        String listed = new String(JetStreamJson.write(totals), StandardCharsets.ISO_8859_1);
        return new Sourced(new Counter(total, listed).plus(increment), increment);
    }

    public byte[] payload() {
        return (BODY_START + total + BODY_END).getBytes(StandardCharsets.US_ASCII);
    }
}
