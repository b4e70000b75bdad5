package io.penstock.broker.internal;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * A leader's answers to one sender's numbered requests for one stream.
 *
 * <pre>
 *   sender | generation | (outcome | attempt | number | headers | payload)*
 * </pre>
 */
public final class AnswerBatch {
    public static final byte[] NOTHING = {};

    private static final Outcome[] OUTCOMES = Outcome.values();

    /** What became of a request. Nodes exchange the ordinals. */
    public enum Outcome {
        /** The publish is stored. The sender passes the answer on to its reply subject. */
        STORED,
        /** The publish is refused. The sender passes the answer on, unless it has sent the publish again. */
        REFUSED,
        /** The leader has handled the request, and sends any answer itself. */
        DONE,
        /** This transmission had no effect. */
        NOT_TAKEN,
        /** This transmission may have had its effect. */
        UNKNOWN,
        /** The leader does not listen on the subject. */
        NO_SUBSCRIBER
    }

    /** The answer to one transmission. */
    public record Answer(Outcome outcome, long attempt, long number, byte[] headers, byte[] payload) {}

    /** A batch as its receiver reads it. */
    public record Decoded(long sender, long generation, List<Answer> answers) {}

    private final ByteWriter out = new ByteWriter(256);

    @SuppressWarnings("EnumOrdinal") // The order of the outcomes is part of the protocol.
    public void add(RequestId id, Outcome outcome, byte[] headers, byte[] payload) {
        if (out.length() == 0) {
            out.int64(id.sender()).varint(id.generation());
        }
        out.u8(outcome.ordinal())
                .varint(id.attempt())
                .varint(id.number())
                .block(headers)
                .block(payload);
    }

    public int length() {
        return out.length();
    }

    public byte[] toBytes() {
        return out.toBytes();
    }

    /** A batch with one outcome and no answer for the client. */
    public static byte[] of(RequestId id, Outcome outcome) {
        AnswerBatch batch = new AnswerBatch();
        batch.add(id, outcome, NOTHING, NOTHING);
        return batch.toBytes();
    }

    public static Decoded decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        Decoded batch = new Decoded(in.int64(), in.varint(), new ArrayList<>());
        while (in.hasMore()) {
            batch.answers.add(new Answer(OUTCOMES[in.u8()], in.varint(), in.varint(), in.block(), in.block()));
        }
        return batch;
    }
}
