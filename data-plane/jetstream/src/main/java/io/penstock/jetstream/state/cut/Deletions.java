package io.penstock.jetstream.state.cut;

import io.penstock.jetstream.state.feature.OptionalState;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The latest deletions and filtered purges that clients asked of an origin. A new leader's scan could not tell them from
 * the work of limits, which a standby may keep as extra history. A stream records them from the first request of a standby or mirror on.
 * An erasure counts as a deletion here, unless its record did not add it to the {@link Erasures}.
 */
public final class Deletions implements OptionalState {
    /** Beyond this size the oldest quarter is forgotten. A deletion takes 4 to 11 bytes, and a purge also its filter. */
    public static final int MAX_BYTES = 32 << 10;

    /** Encoded {@link Removal}s, oldest first; null while nothing is recorded. */
    private ByteWriter entries;

    private long count;
    private long forgotten;
    private long forgottenErasure;

    public boolean exists() {
        return entries != null;
    }

    public void begin() {
        entries = exists() ? entries : new ByteWriter(16);
    }

    public void clear() {
        entries = null;
        count = 0;
        forgotten = 0;
        forgottenErasure = 0;
    }

    /** Only erasures matter to the standby of a queue or bucket, because it has no extra history. */
    public void add(StreamConfig config, Removal.Cause cause, long from, long to, SubjectFilter filter) {
        if (!exists() || (cause != Removal.Cause.ERASED && !CutConfig.allowsHistory(config))) {
            return;
        }
        Removal.write(entries, cause, from, to, filter);
        count++;
        if (entries.length() > MAX_BYTES) {
            ByteReader in = reader();
            for (; in.end() - in.position() > MAX_BYTES / 4 * 3; forgotten++) {
                if (Removal.read(in).cause() == Removal.Cause.ERASED) {
                    forgottenErasure = forgotten + 1;
                }
            }
            entries = new ByteWriter(MAX_BYTES).raw(in.array(), in.position(), in.end() - in.position());
        }
    }

    /**
     * What a standby has missed for good, as a cut's dormant state.
     *
     * @param seen how many entries it has got
     * @param last its last sequence
     */
    public Map<String, Long> missed(long seen, long last) {
        if (last == 0 || seen >= forgotten) {
            return Map.of();
        }
        return Map.of(seen < forgottenErasure ? StandbyState.MISSED_ERASURES : StandbyState.MISSED_DELETIONS, last);
    }

    /** Adds all entries to a log, except the first {@code seen}. */
    public void replay(long seen, RemovalLog log) {
        if (!exists()) {
            return;
        }
        ByteReader in = reader();
        for (long number = forgotten; in.hasMore(); number++) {
            Removal removal = Removal.read(in);
            if (number >= seen) {
                log.add(removal.cause(), removal.from(), removal.to(), removal.filter());
            }
        }
    }

    private ByteReader reader() {
        return new ByteReader(entries.array(), 0, entries.length());
    }

    /** The count comes first, where {@link StandbyState#seen} reads it. */
    @Override
    public Consumer<ByteWriter> freeze() {
        ByteWriter frozen = new ByteWriter(32).varint(count).varint(forgotten).bool(exists());
        if (exists()) {
            frozen.varint(entries.length()).raw(entries);
        }
        if (forgotten > 0) {
            frozen.varint(forgottenErasure);
        }
        return out -> out.raw(frozen);
    }

    @Override
    public void decode(ByteReader in) {
        count = in.varint();
        forgotten = in.varint();
        if (in.bool()) {
            byte[] bytes = in.block();
            entries = new ByteWriter(bytes.length + 16).raw(bytes, 0, bytes.length);
        }
        forgottenErasure = forgotten > 0 ? in.varint() : 0;
    }

    @Override
    public long digest(long sum) {
        return sum * 31 + count;
    }

    @Override
    public long memoryBytes() {
        return exists() ? entries.array().length : 0;
    }
}
