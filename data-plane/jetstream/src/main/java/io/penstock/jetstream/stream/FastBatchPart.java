package io.penstock.jetstream.stream;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.penstock.broker.internal.AliasSubjects;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.text.Digits;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The place of a message in a fast batch, from its reply subject: {@code <inbox>.<id>.<flow>.<gaps>.<sequence>.<op>.$FI}.
 *
 * @param id as bytes of the wire
 * @param flow the publisher wants an acknowledgement after at most so many messages
 * @param gapsAllowed whether the batch goes on after a lost or refused message
 */
record FastBatchPart(String id, int flow, boolean gapsAllowed, long sequence, Operation operation) {
    /** What a message asks for. */
    enum Operation {
        /** Opens the batch and is stored. */
        START,
        /** Is stored. */
        APPEND,
        /** Is stored and ends the batch. */
        COMMIT,
        /** Ends the batch and is not stored. */
        END,
        /** Asks for the last acknowledgement again and is not stored. */
        PING,
        /** The reply subject has the suffix of a fast batch and cannot be read. */
        INVALID
    }

    private static final String SUFFIX = ".$FI";
    private static final String IMPORTED_REPLY = "_R_.";
    private static final int DEFAULT_FLOW = 10;
    private static final int MAX_FLOW = 65_535;
    private static final FastBatchPart INVALID = new FastBatchPart("", 0, false, 0, Operation.INVALID);

    /** The field of {@code Nats-Request-Info} that a service import fills for a fast batch. */
    record RequestInfo(@JsonProperty("reply") String reply) {}

    /** What the message says, or null when it belongs to no fast batch. */
    static FastBatchPart of(String reply, byte[] bytes, int headersOffset, int headersLength) {
        if (reply == null) {
            return null;
        }
        String original = headersLength > 0 && reply.startsWith(IMPORTED_REPLY)
                ? beforeImport(reply, Arrays.copyOfRange(bytes, headersOffset, headersOffset + headersLength))
                : reply;
        // Libraries use their inbox's random token as the id.
        return original.endsWith(SUFFIX) ? parse(AliasSubjects.plain(original)) : null;
    }

    private static String beforeImport(String reply, byte[] headers) {
        String info = Headers.value(headers, "Nats-Request-Info");
        if (info == null || !info.contains(SUFFIX)) {
            return reply;
        }
        try {
            byte[] json = info.getBytes(StandardCharsets.ISO_8859_1);
            String original = JetStreamJson.read(json, RequestInfo.class, false).reply();
            return original == null ? reply : Subjects.fromUtf8(original);
        } catch (InvalidJsonException e) {
            return SUFFIX;
        }
    }

    private static FastBatchPart parse(String reply) {
        int end = reply.length() - SUFFIX.length();
        int operationDot = reply.lastIndexOf('.', end - 1);
        int sequenceDot = reply.lastIndexOf('.', operationDot - 1);
        int gapsDot = reply.lastIndexOf('.', sequenceDot - 1);
        int flowDot = reply.lastIndexOf('.', gapsDot - 1);
        int idDot = reply.lastIndexOf('.', flowDot - 1);
        if (idDot < 0) {
            return INVALID;
        }
        long sequence = Digits.parse(reply, sequenceDot + 1, operationDot);
        Operation operation = operation(Digits.parse(reply, operationDot + 1, end), sequence);
        boolean gapsAllowed = reply.startsWith(".ok.", gapsDot);
        if (operation == Operation.INVALID || !(gapsAllowed || reply.startsWith(".fail.", gapsDot))) {
            return INVALID;
        }
        long flow = Digits.parse(reply, flowDot + 1, gapsDot);
        return new FastBatchPart(
                reply.substring(idDot + 1, flowDot),
                flow <= 0 ? DEFAULT_FLOW : (int) Math.min(flow, MAX_FLOW),
                gapsAllowed,
                sequence,
                operation);
    }

    private static Operation operation(long code, long sequence) {
        if (sequence <= 0 || code > 4) {
            return Operation.INVALID;
        }
        return switch ((int) code) {
            case 0 -> sequence == 1 ? Operation.START : Operation.INVALID;
            case 1 -> sequence > 1 ? Operation.APPEND : Operation.INVALID;
            case 2 -> Operation.COMMIT;
            case 3 -> sequence > 1 ? Operation.END : Operation.INVALID;
            case 4 -> Operation.PING;
            default -> Operation.INVALID;
        };
    }

    /** Whether a batch can begin with this message. */
    boolean opens() {
        return sequence == 1 && operation != Operation.PING;
    }
}
