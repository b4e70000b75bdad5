package io.penstock.jetstream.sourcing;

/**
 * What the reply subject of a delivered message says: {@code $JS.ACK.<stream>.<consumer>.<deliveries>.<stream
 * sequence>.<consumer sequence>.<time>.<pending>}, or with domain and account hash before the stream. One instance is
 * filled again and again.
 */
final class DeliveryReply {
    private static final String PREFIX = "$JS.ACK.";
    private static final int SHORT_TOKENS = 9;
    private static final int LONG_TOKENS = 11;

    /** Leaves room for the sequences that follow. */
    private static final long LAST_SEQUENCE = 1L << 62;

    /** Where each token begins, and one more for the end. */
    private final int[] starts = new int[LONG_TOKENS + 1];

    long deliveries;
    long streamSequence;
    long consumerSequence;
    long time;
    long pending;

    /** Answers false unless it is a delivery of this consumer. */
    boolean read(String reply, String consumer) {
        if (reply == null || !reply.startsWith(PREFIX)) {
            return false;
        }
        int tokens = 0;
        for (int dot = 0; dot >= 0 && tokens < LONG_TOKENS; ) {
            dot = reply.indexOf('.', starts[tokens]);
            starts[++tokens] = dot < 0 ? reply.length() + 1 : dot + 1;
        }
        int name = tokens == LONG_TOKENS ? 5 : 3;
        if (tokens < SHORT_TOKENS
                || starts[name + 1] - starts[name] != consumer.length() + 1
                || !reply.startsWith(consumer, starts[name])) {
            return false;
        }
        deliveries = number(reply, name + 1);
        streamSequence = number(reply, name + 2);
        consumerSequence = number(reply, name + 3);
        time = number(reply, name + 4);
        pending = number(reply, name + 5);
        return isSequence(streamSequence) && consumerSequence > 0 && time >= 0 && pending >= 0;
    }

    static boolean isSequence(long sequence) {
        return sequence > 0 && sequence <= LAST_SEQUENCE;
    }

    private long number(String reply, int token) {
        try {
            return Long.parseLong(reply, starts[token], starts[token + 1] - 1, 10);
        } catch (NumberFormatException e) {
            return -1;
        }
    }
}
