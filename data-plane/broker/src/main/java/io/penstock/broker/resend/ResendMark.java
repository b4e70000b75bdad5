package io.penstock.broker.resend;

import io.penstock.broker.internal.RequestId;
import io.penstock.broker.routing.QueueRelay;

/**
 * Says for whom a message on a route is meant. It travels as the name of a queue group: two NULs, a letter, and for a leader
 * the fields of the {@link RequestId}. Each byte of a field has its top bit set, a bit for "more", and six bits of the value.
 */
public enum ResendMark {
    /** For all subscribers but JetStream. */
    OTHERS('o'),
    /** For JetStream, without a number. */
    JETSTREAM('j'),
    /** For the leader, and for the other subscribers of its node. */
    FIRST('f'),
    /** For the leader alone. */
    RESENT('r'),
    /** The payload is an {@link AnswerBatch}. */
    ANSWERS('a');

    private static final ResendMark[] ALL = values();
    private static final RequestId.Kind[] KINDS = RequestId.Kind.values();
    private static final int HEAD = 3;
    private static final int FIELDS = 8;
    private static final int BITS = 6;
    private static final int MORE = 1 << BITS;

    private final byte letter;

    ResendMark(char letter) {
        this.letter = (byte) letter;
    }

    /** Null if the name is no such mark. */
    public static ResendMark of(byte[] bytes, int offset, int length) {
        if (length >= HEAD && bytes[offset] == QueueRelay.MARK && bytes[offset + 1] == QueueRelay.MARK) {
            for (ResendMark mark : ALL) {
                if (bytes[offset + 2] == mark.letter) {
                    return mark;
                }
            }
        }
        return null;
    }

    byte[] encode(long... fields) {
        int length = HEAD;
        for (long field : fields) {
            length += Math.ceilDiv(Long.SIZE - Long.numberOfLeadingZeros(field | 1), BITS);
        }
        byte[] out = new byte[length];
        out[2] = letter;
        int at = HEAD;
        for (long field : fields) {
            long rest = field;
            for (; rest >>> BITS != 0; rest >>>= BITS) {
                out[at++] = (byte) (0x80 | MORE | (rest & (MORE - 1)));
            }
            out[at++] = (byte) (0x80 | rest);
        }
        return out;
    }

    @SuppressWarnings("EnumOrdinal") // The order of the kinds is part of the protocol.
    byte[] encode(RequestId id) {
        return encode(
                2L * id.kind().ordinal() + (id.repeated() ? 1 : 0),
                id.sender(),
                id.generation(),
                id.term(),
                id.attempt(),
                id.number(),
                id.number() - id.previous(),
                id.number() - id.oldestOpen());
    }

    /** Reads the id of a mark that is {@link #FIRST} or {@link #RESENT}. */
    static RequestId decode(byte[] bytes, int offset) {
        long[] fields = new long[FIELDS];
        int at = offset + HEAD;
        for (int i = 0; i < FIELDS; i++) {
            int shift = 0;
            do {
                fields[i] |= (long) (bytes[at] & (MORE - 1)) << shift;
                shift += BITS;
            } while ((bytes[at++] & MORE) != 0);
        }
        long number = fields[5];
        return new RequestId(
                KINDS[(int) fields[0] / 2],
                fields[1],
                fields[2],
                fields[3],
                fields[4],
                number,
                number - fields[6],
                number - fields[7],
                fields[0] % 2 == 1);
    }
}
