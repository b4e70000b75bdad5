package io.penstock.jetstream.state.index;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.LostMessages;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The messages that a stream lost to damage since it was last purged. Part of its replicated state. */
public final class LostSequences {
    /** How many sequences are listed; count and bytes cover all. */
    static final int MOST_LISTED = 10_000;

    private final ArrayDeque<Long> latest = new ArrayDeque<>(0);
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

    /** Ranges that cover every lost message, as ends by beginnings. One that is not listed may lie anywhere. */
    public NavigableMap<Long, Long> ranges() {
        NavigableMap<Long, Long> ranges = new TreeMap<>();
        latest.forEach(sequence -> ranges.put(sequence, sequence));
        return count > latest.size() ? new TreeMap<>(Map.of(0L, Long.MAX_VALUE - 1)) : ranges;
    }

    /** As stream info shows them; null when nothing is lost. */
    public LostMessages shown() {
        return count == 0 ? null : new LostMessages(latest.stream().sorted().toList(), bytes);
    }

    /** The present list, to be encoded later by any thread. */
    public Consumer<ByteWriter> freeze() {
        List<Long> listed = List.copyOf(latest);
        long frozenCount = count;
        long frozenBytes = bytes;
        return out -> {
            out.varint(frozenCount).varint(frozenBytes).varint(listed.size());
            listed.forEach(out::varint);
        };
    }

    public long memoryBytes() {
        return 24L * latest.size();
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
