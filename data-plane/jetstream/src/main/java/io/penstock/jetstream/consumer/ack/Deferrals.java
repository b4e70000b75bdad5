package io.penstock.jetstream.consumer.ack;

import io.penstock.broker.internal.HoldAck.Stage;
import io.penstock.jetstream.state.index.LongTable;
import java.util.Arrays;

/** What only this leader knows of the deliveries whose deadlines it moved. Times are by the steady clock. Owned by the loop. */
final class Deferrals {
    enum State {
        IN_FLIGHT,
        /** The worker sent a nak. */
        NAKED,
        /** The worker's node gave the message back. */
        RETURNED,
        /** The node gave back a message that was behind an unanswered one. */
        PREFETCHED,
        /** The message never reached a worker. */
        UNSENT,
        /** A node kept the message from its subscribers. It stays in flight, because another node's may have it. */
        WITHHELD;

        static State of(Stage stage) {
            return switch (stage) {
                case BEGUN -> RETURNED;
                case PREFETCHED -> PREFETCHED;
                case UNSENT -> UNSENT;
            };
        }

        boolean isInFlight() {
            return this == IN_FLIGHT || this == WITHHELD;
        }

        boolean isReturned() {
            return !isInFlight() && this != NAKED;
        }
    }

    private static final State[] STATES = State.values();
    private static final int SEQUENCE = 0;
    private static final int DELIVERED_AT = 1;
    private static final int HELD_SINCE = 2;
    private static final int STATE = 3;

    /** Null while it is empty. */
    private LongTable rows;

    void put(long sequence, long deliveredAt, long heldSince, State state) {
        if (rows == null) {
            rows = LongTable.ofWidth(STATE + 1);
        }
        int at = rows.add(sequence);
        rows.set(at, DELIVERED_AT, deliveredAt);
        rows.set(at, HELD_SINCE, heldSince);
        rows.set(at, STATE, Arrays.binarySearch(STATES, state));
    }

    long deliveredAt(long sequence, long otherwise) {
        return get(sequence, DELIVERED_AT, otherwise);
    }

    long heldSince(long sequence, long otherwise) {
        return get(sequence, HELD_SINCE, otherwise);
    }

    State state(long sequence) {
        return STATES[(int) get(sequence, STATE, 0)];
    }

    private long get(long sequence, int column, long otherwise) {
        int at = rows == null ? LongTable.NONE : rows.find(sequence);
        return at == LongTable.NONE ? otherwise : rows.get(at, column);
    }

    void remove(long sequence) {
        if (rows != null && rows.removeKey(sequence) && rows.isEmpty()) {
            rows = null;
        }
    }

    void removeUpTo(long sequence) {
        while (rows != null && rows.get(rows.first(), SEQUENCE) <= sequence) {
            remove(rows.get(rows.first(), SEQUENCE));
        }
    }

    void clear() {
        rows = null;
    }

    long memoryBytes() {
        return rows == null ? 0 : rows.memoryBytes();
    }
}
