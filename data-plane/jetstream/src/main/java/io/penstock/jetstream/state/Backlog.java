package io.penstock.jetstream.state;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** What the log brings for a stream that waits for a copy from another replica. Owned by the group's loop. */
final class Backlog {
    /** More than this is not kept: the repair begins anew. */
    private static final long MOST = Math.min(256L << 20, Runtime.getRuntime().maxMemory() / 16);

    /** {@link #begin} leads to one of the first two, and too many records lead from either to the last. */
    private enum State {
        /** The stream followed the log up to the first of these records, and could go on with them. */
        SEAMLESS,
        /** The records can only be applied to a copy. */
        NEEDS_COPY,
        /** Records were dropped. */
        OVERFLOWN
    }

    /** A record and where it stands in the log. */
    record Held(long index, int position, long now, byte[] bytes) {}

    private List<Held> records = new ArrayList<>();
    private long size;
    private State state = State.NEEDS_COPY;

    void hold(long index, int position, long now, byte[] bytes, int offset, int end) {
        size += end - offset;
        if (size > MOST) {
            state = State.OVERFLOWN;
            records = new ArrayList<>();
        } else if (!overflown()) {
            records.add(new Held(index, position, now, Arrays.copyOfRange(bytes, offset, end)));
        }
    }

    List<Held> records() {
        return records;
    }

    /** Whether some of it was dropped, so that a copy made before cannot be brought up to date. */
    boolean overflown() {
        return state == State.OVERFLOWN;
    }

    /** Whether the stream can go on with these records when no copy comes. */
    boolean resumable() {
        return state == State.SEAMLESS;
    }

    void begin(boolean followedTheLog) {
        state = followedTheLog ? State.SEAMLESS : State.NEEDS_COPY;
        records = new ArrayList<>();
        size = 0;
    }
}
