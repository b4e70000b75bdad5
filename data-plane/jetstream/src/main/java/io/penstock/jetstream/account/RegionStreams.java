package io.penstock.jetstream.account;

import io.penstock.jetstream.quota.QuotaKey;
import io.penstock.protocol.jetstream.StorageType;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.mqtt.MqttStreams;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** An account's streams in one other region, with running totals for its limits. Not thread-safe. */
final class RegionStreams {
    /** Streams of one kind count alike towards every limit. */
    private record Kind(int replicas, StorageType storage) {}

    private record Total(int streams, BigInteger reserved) {
        Total plus(Total other) {
            return new Total(streams + other.streams, reserved.add(other.reserved));
        }
    }

    private final Map<String, StreamConfig> byName = new HashMap<>();
    private final SubjectTree subjects = new SubjectTree();
    private final Map<Kind, Total> totals = new HashMap<>();

    /** What the region last reported, by tier. */
    private Map<Integer, Resources.Usage> reported = Map.of();

    /** Replaces the stream of this name, or with null removes it; answers the one before. */
    StreamConfig set(String name, StreamConfig config) {
        StreamConfig before = config == null ? byName.remove(name) : byName.put(name, config);
        if (before != null) {
            before.subjects().forEach(subject -> subjects.remove(subject, name));
            count(before, -1);
        }
        if (config != null) {
            config.subjects().forEach(subject -> subjects.add(subject, name));
            count(config, 1);
        }
        return before;
    }

    private void count(StreamConfig config, int sign) {
        Total one = new Total(
                MqttStreams.isMqtt(config.name()) ? 0 : sign, BigInteger.valueOf(sign * config.reservedBytes()));
        totals.merge(new Kind(config.numReplicas(), config.storage()), one, Total::plus);
    }

    StreamConfig get(String name) {
        return byName.get(name);
    }

    /** The stream that takes this literal subject, or null. */
    StreamConfig taking(String subject) {
        String name = subjects.overlapping(subject, "");
        return name == null ? null : byName.get(name);
    }

    /** See {@link SubjectTree#anyOverlapping}. */
    boolean anyOverlapping(List<String> asked, boolean bounded, Predicate<StreamConfig> test) {
        Set<String> tested = new HashSet<>();
        return subjects.anyOverlapping(asked, bounded, name -> tested.add(name) && test.test(byName.get(name)));
    }

    void report(Map<Integer, Resources.Usage> byTier) {
        reported = byTier;
    }

    boolean hasStreams() {
        return !byName.isEmpty();
    }

    /** @param tier only streams with this many replicas, each once; 0 for all streams, each replica */
    Resources.Usage usage(int tier) {
        int streams = 0;
        long memory = 0;
        long storage = 0;
        for (Map.Entry<Kind, Total> entry : totals.entrySet()) {
            Kind kind = entry.getKey();
            if (tier == 0 || tier == kind.replicas) {
                long one = entry.getValue()
                        .reserved
                        .min(BigInteger.valueOf(QuotaKey.MAX_AMOUNT))
                        .longValue();
                long bytes = QuotaKey.times(one, tier == 0 ? kind.replicas : 1);
                streams += entry.getValue().streams;
                memory = QuotaKey.plus(memory, kind.storage == StorageType.MEMORY ? bytes : 0);
                storage = QuotaKey.plus(storage, kind.storage == StorageType.MEMORY ? 0 : bytes);
            }
        }
        Resources.Usage stored = reported.getOrDefault(tier, Resources.Usage.NONE);
        return new Resources.Usage(
                stored.memory(), stored.storage(), memory, storage, streams, stored.consumers(), stored.archived());
    }
}
