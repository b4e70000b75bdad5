package io.penstock.jetstream.consumer.deadletter;

import io.penstock.jetstream.state.consumer.DeadLetter;
import io.penstock.jetstream.state.consumer.RedrivenMessage;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.storage.StoredMessage;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.util.List;
import java.util.regex.Pattern;

/** Turns a message's headers into those of its dead letter, and back. Works on wire bytes. Pure. */
public final class LetterHeaders {
    /** A message that has been a dead letter so often does not become one again: it may be going round in a loop. */
    static final int MOST_HOPS = 8;

    /** What a stream takes. */
    private static final int MOST_BYTES = 65_535;

    private static final String PREFIX = "Penstock-Dead-";
    private static final String STREAM = PREFIX + "Stream";
    private static final String CONSUMER = PREFIX + "Consumer";
    private static final String SUBJECT = PREFIX + "Subject";
    private static final String SEQUENCE = PREFIX + "Sequence";
    private static final String HOPS = PREFIX + "Hops";
    private static final String REDRIVEN = "Penstock-Redriven";
    private static final String CRLF = "\r\n";
    private static final Pattern NUMBER = Pattern.compile("[1-9][0-9]{0,17}");

    /** The starts of the lines that would steer the stream that stores the message, and of our own. */
    private static final List<String> DROPPED = List.of(
            "Nats-Msg-Id:",
            "Nats-Expected-",
            "Nats-Rollup:",
            "Nats-TTL:",
            "Nats-Batch-",
            "Nats-Incr:",
            "Nats-Schedule",
            "Nats-Stream-Source:",
            "Nats-Request-Info:",
            "Nats-Required-Api-Level:",
            PREFIX,
            REDRIVEN + ":");

    private LetterHeaders() {}

    /** The headers of a dead letter; null when the message can not become one. */
    static byte[] ofDeadLetter(
            StoredMessage message, String stream, String consumer, DeadLetter letter, int deliveries) {
        long hops =
                Headers.value(message.headers(), STREAM) == null ? 1 : Math.max(1, number(message.headers(), HOPS)) + 1;
        StringBuilder out = kept(message.headers());
        line(out, PREFIX + "Reason", letter.reason().wire());
        line(out, STREAM, Subjects.fromUtf8(stream));
        line(out, CONSUMER, Subjects.fromUtf8(consumer));
        line(out, SUBJECT, message.subject());
        line(out, SEQUENCE, message.sequence());
        line(out, PREFIX + "Deliveries", deliveries);
        line(out, RedrivenMessage.FIRST_STORED, GoTime.format(message.timestampNanos()));
        if (!letter.detail().isEmpty()) {
            line(out, PREFIX + "Detail", Subjects.fromUtf8(letter.detail()));
        }
        if (hops > 1) {
            line(out, HOPS, hops);
        }
        byte[] block = end(out);
        return hops > MOST_HOPS || block.length > MOST_BYTES ? null : block;
    }

    /**
     * The message that a dead letter was, with the dead letter's sequence as its key.
     *
     * @return null when it is no dead letter of this consumer
     */
    public static RedrivenMessage original(
            StoredMessage letter, String storedIn, List<String> streamNames, String consumer) {
        byte[] headers = letter.headers();
        String subject = Headers.value(headers, SUBJECT);
        long sequence = number(headers, SEQUENCE);
        String stream = Headers.value(headers, STREAM);
        if (stream == null
                || !streamNames.contains(Subjects.toUtf8(stream))
                || !Subjects.fromUtf8(consumer).equals(Headers.value(headers, CONSUMER))
                || subject == null
                || !Subjects.isValidLiteral(subject)
                || sequence == 0) {
            return null;
        }
        StringBuilder out = kept(headers);
        line(out, REDRIVEN, Subjects.fromUtf8(storedIn) + " " + letter.sequence());
        line(out, RedrivenMessage.FIRST_STORED, GoTime.format(firstStored(headers, letter.timestampNanos())));
        return new RedrivenMessage(letter.sequence(), sequence, subject, end(out), letter.payload());
    }

    /** A redriven message with the time at which it was first stored. */
    static StoredMessage asFirstStored(RedrivenMessage redriven) {
        StoredMessage shown = redriven.stored();
        long time = firstStored(redriven.headers(), shown.timestampNanos());
        return new StoredMessage(shown.sequence(), time, shown.subject(), shown.headers(), shown.payload());
    }

    private static long firstStored(byte[] headers, long otherwise) {
        String value = Headers.value(headers, RedrivenMessage.FIRST_STORED);
        try {
            return value == null ? otherwise : GoTime.nanos(GoTime.parse(value));
        } catch (DateTimeException e) {
            return otherwise;
        }
    }

    /** 0 when the header is missing or is no number. */
    private static long number(byte[] headers, String name) {
        String value = Headers.value(headers, name);
        return value != null && NUMBER.matcher(value).matches() ? Long.parseLong(value) : 0;
    }

    private static StringBuilder kept(byte[] block) {
        String[] lines = new String(block, StandardCharsets.ISO_8859_1).split(CRLF, -1);
        StringBuilder out = new StringBuilder(block.length + 256)
                .append(lines[0].startsWith("NATS/1.0") ? lines[0] : "NATS/1.0")
                .append(CRLF);
        for (int i = 1; i < lines.length; i++) {
            if (!lines[i].isEmpty() && DROPPED.stream().noneMatch(lines[i]::startsWith)) {
                out.append(lines[i]).append(CRLF);
            }
        }
        return out;
    }

    private static void line(StringBuilder out, String name, Object value) {
        out.append(name).append(": ").append(value).append(CRLF);
    }

    private static byte[] end(StringBuilder out) {
        return out.append(CRLF).toString().getBytes(StandardCharsets.ISO_8859_1);
    }
}
