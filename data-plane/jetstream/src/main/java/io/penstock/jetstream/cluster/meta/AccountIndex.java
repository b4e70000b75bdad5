package io.penstock.jetstream.cluster.meta;

import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.quota.QuotaKey;
import io.penstock.protocol.jetstream.StorageType;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.mqtt.MqttStreams;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/** The streams of an account, with running totals for its limits. Immutable. */
public final class AccountIndex {
    static final AccountIndex NONE = new AccountIndex(TreePMap.empty(), TreePMap.empty(), Map.of(), 0);

    /** Streams, and the bytes that their {@code max_bytes} reserve. */
    public record Reserved(int streams, long memory, long storage) {}

    /** Streams of one kind count alike towards every limit. */
    private record Kind(int replicas, int desiredReplicas, boolean memory) {
        static Kind of(StreamEntry stream) {
            StreamConfig config = stream.assignment().config();
            return new Kind(
                    config.numReplicas(), stream.desired().numReplicas(), config.storage() == StorageType.MEMORY);
        }
    }

    private final TreePMap<String, StreamEntry> byName;

    /** The names of mirrors by the name of their origin. */
    private final TreePMap<String, TreePSet<String>> mirrors;

    private final Map<Kind, Reservation> totals;
    private final long memoryBytes;

    private AccountIndex(
            TreePMap<String, StreamEntry> byName,
            TreePMap<String, TreePSet<String>> mirrors,
            Map<Kind, Reservation> totals,
            long memoryBytes) {
        this.byName = byName;
        this.mirrors = mirrors;
        this.totals = totals;
        this.memoryBytes = memoryBytes;
    }

    AccountIndex plus(StreamEntry stream) {
        return new AccountIndex(
                byName.plus(stream.assignment().stream(), stream),
                mirrorsWith(stream.assignment(), true),
                totalsWith(stream, 1),
                memoryBytes + stream.memoryBytes());
    }

    AccountIndex minus(StreamEntry stream) {
        return new AccountIndex(
                byName.minus(stream.assignment().stream()),
                mirrorsWith(stream.assignment(), false),
                totalsWith(stream, -1),
                memoryBytes - stream.memoryBytes());
    }

    private TreePMap<String, TreePSet<String>> mirrorsWith(StreamAssignment stream, boolean added) {
        if (stream.config().mirror() == null) {
            return mirrors;
        }
        String origin = stream.config().mirror().name();
        TreePSet<String> before = mirrors.getOrDefault(origin, TreePSet.empty());
        TreePSet<String> after = added ? before.plus(stream.stream()) : before.minus(stream.stream());
        return after.isEmpty() ? mirrors.minus(origin) : mirrors.plus(origin, after);
    }

    /** The sorted names of the streams whose mirror has this name. */
    public List<String> mirrorsOf(String origin) {
        return List.copyOf(mirrors.getOrDefault(origin, TreePSet.empty()));
    }

    private Map<Kind, Reservation> totalsWith(StreamEntry stream, int sign) {
        if (MqttStreams.isMqtt(stream.assignment().stream())) {
            return totals;
        }
        Map<Kind, Reservation> next = new HashMap<>(totals);
        Kind kind = Kind.of(stream);
        next.put(
                kind,
                totals.getOrDefault(kind, Reservation.NONE)
                        .plus(stream.assignment().config(), sign));
        return Map.copyOf(next);
    }

    StreamEntry get(String name) {
        return byName.get(name);
    }

    Collection<StreamEntry> entries() {
        return byName.values();
    }

    public int size() {
        return byName.size();
    }

    /** An estimate of the heap that the metadata takes for these streams. */
    public long memoryBytes() {
        return memoryBytes;
    }

    /** The streams in the order of their names. */
    public Iterator<StreamAssignment> iterator() {
        Iterator<StreamEntry> entries = byName.values().iterator();
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return entries.hasNext();
            }

            @Override
            public StreamAssignment next() {
                return entries.next().assignment();
            }
        };
    }

    /**
     * What the streams reserve. A stream that is being scaled counts for both ends, because the move may be cancelled.
     *
     * @param tier only streams with this many replicas, each once; 0 for all streams, each replica
     * @param without name of a stream that does not count, or null
     */
    public Reserved reserved(int tier, String without) {
        StreamEntry excluded = without == null ? null : byName.get(without);
        int streams = 0;
        long memory = 0;
        long storage = 0;
        for (var total : (excluded == null ? totals : totalsWith(excluded, -1)).entrySet()) {
            Kind kind = total.getKey();
            if (tier != 0 && kind.replicas() != tier && kind.desiredReplicas() != tier) {
                continue;
            }
            int copies = tier != 0 ? 1 : Math.max(kind.replicas(), kind.desiredReplicas());
            long bytes = QuotaKey.times(total.getValue().clamped(), copies);
            streams += total.getValue().streams();
            memory = QuotaKey.plus(memory, kind.memory() ? bytes : 0);
            storage = QuotaKey.plus(storage, kind.memory() ? 0 : bytes);
        }
        return new Reserved(streams, memory, storage);
    }
}
