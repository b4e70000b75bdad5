package io.penstock.jetstream.state.consumer;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.List;

/**
 * What a redrive was asked to do.
 *
 * @param subject where the messages are published again; empty when they go to the consumer
 * @param rate messages a second, 0 for no limit
 * @param total how many dead letters were counted at the start
 * @param producer the id under which it stores messages
 */
public record Redrive(Selection selection, String subject, long rate, long startedAt, long total, long producer) {
    /** The order is part of the log's format. */
    public enum State {
        RUNNING,
        /** Takes no more dead letters, and finishes with those that it has taken. */
        CANCELLING,
        DONE,
        CANCELLED,
        FAILED;

        public boolean ended() {
            return this != RUNNING && this != CANCELLING;
        }
    }

    /**
     * How far it has come. Each batch is taken, handed over, and then deleted from the dead-letter stream.
     *
     * @param cursor the last sequence of the dead-letter stream that was looked at
     * @param taken the sequences that are being handed over or deleted
     * @param handedOver how many of the first of these only remain to be deleted
     * @param error why it failed
     */
    public record Progress(
            State state, long cursor, long done, long skipped, List<Long> taken, int handedOver, String error) {
        public static final Progress START = new Progress(State.RUNNING, 0, 0, 0, List.of(), 0, "");

        public Progress {
            taken = List.copyOf(taken);
        }

        public Progress in(State next, String cause) {
            return new Progress(
                    next,
                    cursor,
                    done,
                    skipped,
                    next.ended() ? List.of() : taken,
                    next.ended() ? 0 : handedOver,
                    cause);
        }

        public Progress took(List<Long> batch, long upTo, long passedOver) {
            return new Progress(state, upTo, done, skipped + passedOver, batch, 0, error);
        }

        public Progress handOver(int count) {
            return new Progress(state, cursor, done + count, skipped, taken, count, error);
        }

        /** What was handed over is deleted. */
        public Progress deleted() {
            return took(taken.subList(handedOver, taken.size()), cursor, 0);
        }

        @SuppressWarnings("EnumOrdinal") // The enum says that its order is fixed.
        void write(ByteWriter out) {
            out.u8(state.ordinal()).varint(cursor).varint(done).varint(skipped);
            Selection.writeSequences(out, taken);
            out.varint(handedOver).text(error);
        }

        @SuppressWarnings("EnumOrdinal")
        static Progress read(ByteReader in) {
            return new Progress(
                    State.values()[in.u8()],
                    in.varint(),
                    in.varint(),
                    in.varint(),
                    Selection.readSequences(in),
                    (int) in.varint(),
                    in.text());
        }
    }

    /** What is worth keeping once it has ended. */
    Redrive ended() {
        return new Redrive(selection.of(List.of()), subject, rate, startedAt, total, producer);
    }

    long memoryBytes() {
        return 320L
                + selection.filter().length()
                + subject.length()
                + 48L * selection.sequences().size();
    }

    void write(ByteWriter out) {
        selection.write(out);
        out.text(subject).varint(rate).varint(startedAt).varint(total).int64(producer);
    }

    static Redrive read(ByteReader in) {
        return new Redrive(Selection.read(in), in.text(), in.varint(), in.varint(), in.varint(), in.int64());
    }
}
