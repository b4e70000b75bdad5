package io.penstock.jetstream.state.source;

import io.penstock.jetstream.state.feature.OptionalState;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * How far a stream has copied each origin. The position of a removed source is kept while the stream may still hold its
 * messages, so that adding the source again copies nothing twice. It is also kept while sources with other filters or
 * transforms copy from its origin, because they pass over what it has copied.
 */
public final class SourcePositions implements OptionalState {
    /** The most sources of one stream. As many positions of removed sources are kept. */
    public static final int MAX_SOURCES = 2_000;

    /** The key under which a failover mirror keeps its last position in an origin of another identity. */
    public static final String FORMER_ORIGIN = ">";

    /** A round of failing over and back leaves two origins. */
    private static final int MAX_LEFT_ORIGINS = 4;

    /** The key under which a mirror notes the highest sequence that it keeps although its origin has removed it. */
    public static final String KEPT = "*";

    private static final int POSITION_BYTES = 200;

    private final TreeMap<String, SourcePosition> byKey = new TreeMap<>();
    private long memoryBytes;

    /** The position of a source; at the beginning when nothing was copied. */
    public SourcePosition of(String key) {
        SourcePosition position = byKey.get(key);
        return position == null ? new SourcePosition(key, "", 0, 0, 0) : position;
    }

    public void put(SourcePosition position) {
        if (byKey.put(position.key(), position) == null) {
            memoryBytes += bytes(position);
        }
    }

    /** Keeps the last position in an origin that the source leaves for another, as in a failover. */
    public void leave(SourcePosition last) {
        String key = leftPrefix(last.key()) + last.identity();
        put(new SourcePosition(key, last.identity(), last.sequence(), last.time(), last.storedAt()));
        List<SourcePosition> left = left(last.key());
        if (left.size() > MAX_LEFT_ORIGINS) {
            remove(Collections.min(left, Comparator.comparingLong(SourcePosition::time)));
        }
    }

    /** The last positions in the origins that a source has left. */
    public List<SourcePosition> left(String source) {
        String prefix = leftPrefix(source);
        return List.copyOf(byKey.subMap(prefix, prefix + Character.MAX_VALUE).values());
    }

    private static String leftPrefix(String source) {
        return FORMER_ORIGIN + source + "\n";
    }

    /** The key of the source that has left this position; null for any other position. */
    public static String sourceThatLeft(SourcePosition position) {
        int end = position.key().lastIndexOf('\n');
        return end > 0 && position.key().startsWith(FORMER_ORIGIN)
                ? position.key().substring(FORMER_ORIGIN.length(), end)
                : null;
    }

    /** Notes how far a source of a failover mirror's origin has come, unless a later position is known. */
    public void follow(SourcePosition position) {
        SourcePosition known = byKey.get(position.key());
        if (known == null ? byKey.size() <= 2 * MAX_SOURCES : known.storedAt() < position.storedAt()) {
            put(position);
        }
    }

    /**
     * Drops the positions that a new configuration has no use for.
     *
     * @param before the keys of the sources so far
     * @param firstSequence of the stream
     * @param keepsEarlier false for the records of releases up to 0.6.0, which keep no position for other sources
     */
    public void reconfigured(Set<String> before, Set<String> after, long firstSequence, boolean keepsEarlier) {
        Set<String> continued = new HashSet<>(Source.originsOf(before));
        continued.retainAll(keepsEarlier ? Source.originsOf(after) : Set.of());
        continued.remove(Source.MIRROR_KEY);
        Set<String> removed = new HashSet<>(before);
        removed.removeAll(after);
        Set<String> edited = Source.originsOf(removed);
        List<SourcePosition> retired = new ArrayList<>();
        for (SourcePosition position : all()) {
            String left = sourceThatLeft(position);
            String source = left == null ? position.key() : left;
            if (before.contains(source) && after.contains(source)) {
                continue;
            }
            String origin = Source.originOf(position.key());
            // A source that is only added again after a purge begins anew.
            boolean needed = continued.contains(origin) && (edited.contains(origin) || !after.contains(position.key()));
            if (left != null
                    || (position.storedAt() < firstSequence && !needed)
                    || position.key().equals(Source.MIRROR_KEY)
                    || (position.key().equals(FORMER_ORIGIN) && !after.contains(Source.MIRROR_KEY))) {
                remove(position);
            } else if (!after.contains(position.key())) {
                retired.add(position);
            }
        }
        retired.sort(Comparator.comparingLong(SourcePosition::storedAt));
        retired.subList(0, Math.max(0, retired.size() - MAX_SOURCES)).forEach(this::remove);
    }

    public void clear() {
        all().forEach(this::remove);
    }

    private void remove(SourcePosition position) {
        byKey.remove(position.key());
        memoryBytes -= bytes(position);
    }

    private static long bytes(SourcePosition position) {
        return (long) POSITION_BYTES + position.key().length();
    }

    /** A copy, in the order of the keys. */
    public List<SourcePosition> all() {
        return List.copyOf(byKey.values());
    }

    public boolean isEmpty() {
        return byKey.isEmpty();
    }

    @Override
    public long memoryBytes() {
        return memoryBytes;
    }

    @Override
    public boolean checkInvariants() {
        assert memoryBytes >= (long) byKey.size() * POSITION_BYTES : "a position is not counted";
        return true;
    }

    @Override
    public long digest(long start) {
        long sum = start;
        for (SourcePosition position : byKey.values()) {
            sum = (sum * 31 + position.key().hashCode()) * 31
                    + position.identity().hashCode();
            sum = ((sum * 31 + position.sequence()) * 31 + position.time()) * 31 + position.storedAt();
        }
        return sum;
    }

    @Override
    public Consumer<ByteWriter> freeze() {
        List<SourcePosition> frozen = all();
        return out -> {
            out.varint(frozen.size());
            frozen.forEach(p -> p.write(out));
        };
    }

    @Override
    public void decode(ByteReader in) {
        for (long left = in.varint(); left > 0; left--) {
            put(SourcePosition.read(in));
        }
    }
}
