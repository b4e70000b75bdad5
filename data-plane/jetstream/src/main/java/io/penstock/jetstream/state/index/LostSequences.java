package io.penstock.jetstream.state.index;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.LostMessages;
import java.util.ArrayDeque;

/** The messages that a stream lost to damage since it was last purged. Part of its replicated state. */
public final class LostSequences {
    /** How many sequences are listed; count and bytes cover all. */
    static final int MOST_LISTED = 10_000;

    private final ArrayDeque<Long> latest = new ArrayDeque<>();
    private long count;
    private long bytes;

    public void add(long sequence, long size) {
        if (latest.size() == MOST_LISTED) {
            latest.removeFirst();
        }
        latest.add(sequence);
        count++;
        bytes += size;
    }

    public void clear() {
        latest.clear();
        count = 0;
        bytes = 0;
    }

    public long count() {
        return count;
    }

    /** As stream info shows them; null when nothing is lost. */
    public LostMessages shown() {
        return count == 0 ? null : new LostMessages(latest.stream().sorted().toList(), bytes);
    }

    /** Writes nothing when nothing is lost, so it must come last. */
    public void encode(ByteWriter out) {
        if (count > 0) {
            out.varint(count).varint(bytes).varint(latest.size());
            latest.forEach(out::varint);
        }
    }

    public void decode(ByteReader in) {
        clear();
        if (in.hasMore()) {
            count = in.varint();
            bytes = in.varint();
            for (long left = in.varint(); left > 0; left--) {
                latest.add(in.varint());
            }
        }
    }
}
