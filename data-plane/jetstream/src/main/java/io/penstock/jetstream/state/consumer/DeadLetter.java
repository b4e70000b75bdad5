package io.penstock.jetstream.state.consumer;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.Locale;

/**
 * A message that its consumer has given up, and that waits to be stored by the dead-letter stream.
 *
 * @param number counts the consumer's dead letters from 1
 * @param sequence its key in the {@link PendingSet}
 * @param detail the reason that the client gave, or empty
 */
@SuppressWarnings("EnumOrdinal") // The enums say that their order is fixed.
public record DeadLetter(long number, long sequence, Reason reason, String detail) {
    /** A longer reason text is cut. */
    public static final int MOST_DETAIL_CHARS = 1_024;

    /** The order is part of the log's format. */
    public enum Reason {
        MAX_DELIVER,
        TERMINATED;

        public String wire() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** How the wait ends. The order is part of the log's format. */
    public enum Outcome {
        STORED,
        /** The message left its stream first. */
        REMOVED,
        /** It can not become a dead letter, and stays in its stream unacknowledged. */
        KEPT
    }

    /** A client's text as it can stand in a header: on one line, and not too long. */
    public static String detailOf(String text) {
        StringBuilder line = new StringBuilder();
        text.codePoints()
                .limit(MOST_DETAIL_CHARS)
                .forEach(c -> line.appendCodePoint(Character.isISOControl(c) ? ' ' : c));
        return line.toString().strip();
    }

    long memoryBytes() {
        return 96 + 2L * detail.length();
    }

    void write(ByteWriter out) {
        out.varint(number).varint(sequence).u8(reason.ordinal()).text(detail);
    }

    public static DeadLetter read(ByteReader in) {
        return new DeadLetter(in.varint(), in.varint(), Reason.values()[in.u8()], in.text());
    }
}
