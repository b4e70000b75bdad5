package io.penstock.movein.plan;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.protocol.jetstream.ArchivePolicy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Compares the streams with the limits of the target's account. It counts as the service does: each limit is one sum. */
final class AccountRoom {
    private static final int MAX_REPLICAS = 5;

    private final Side target;
    private final boolean tiered;
    private final List<String> shortages = new ArrayList<>();

    /** By tier; an account without tiers has one with an empty name. */
    private final Map<String, Need> needs = new TreeMap<>();

    private static final class Need {
        boolean grows;
        long streams;
        long consumers;
        double storage;
        double memory;
    }

    private AccountRoom(Side target) {
        this.target = target;
        this.tiered = !target.usage().path("tiers").isEmpty();
    }

    /** @param leastReplicas what the account may raise the replicas of new streams to */
    static List<String> shortages(List<StreamMove> moves, Side target, int leastReplicas) {
        AccountRoom room = new AccountRoom(target);
        List<StreamMove> coming =
                moves.stream().filter(StreamMove::awaitsCutOver).toList();
        List<String> names = coming.stream().map(StreamMove::name).toList();
        for (JsonNode stream : target.streams()) {
            if (!names.contains(StreamConfigs.name(stream))) {
                room.add(
                        stream,
                        replicasOf(stream),
                        stream.at("/state/consumer_count").asLong());
            }
        }
        for (StreamMove move : coming) {
            int replicas =
                    room.replicasFor(Math.max(Math.max(leastReplicas, move.replicas()), replicasOf(move.target())));
            if (replicas == 0) {
                room.shortages.add("%s: the account has no tier for %s. Use --replicas."
                        .formatted(move.name(), Amounts.count(move.replicas(), "replica")));
            } else {
                room.add(move.origin(), replicas, move.consumers().size()).grows = true;
                room.checkOne(move, room.limits(room.tier(replicas)));
            }
        }
        room.needs.forEach(room::checkSum);
        return room.shortages;
    }

    private static int replicasOf(JsonNode stream) {
        return StreamConfigs.replicas(stream);
    }

    /** The first number from {@code wanted} on that the account has limits for; 0 if there is none. */
    private int replicasFor(int wanted) {
        for (int replicas = wanted; replicas <= MAX_REPLICAS; replicas++) {
            if (!tiered || target.usage().path("tiers").has(tier(replicas))) {
                return replicas;
            }
        }
        return 0;
    }

    private String tier(int replicas) {
        return tiered ? "R" + replicas : "";
    }

    private JsonNode limits(String tier) {
        return (tiered ? target.usage().path("tiers").path(tier) : target.usage()).path("limits");
    }

    private Need add(JsonNode stream, int replicas, long consumers) {
        Need need = needs.computeIfAbsent(tier(replicas), _ -> new Need());
        double bytes = (double) (tiered ? 1 : replicas) * (double) bytesPerReplica(stream);
        need.streams++;
        need.consumers += consumers;
        need.memory += inMemory(stream) ? bytes : 0;
        need.storage += inMemory(stream) ? 0 : bytes;
        return need;
    }

    /** A stream that archives reserves nothing. Only Penstock reports {@code local_bytes}. */
    private static long bytesPerReplica(JsonNode stream) {
        ArchivePolicy archive = archivePolicy(stream);
        long expected = Math.min(stream.at("/state/bytes").asLong(), archive.maxUnarchivedBytes());
        long reserved = archive.enabled() ? 0 : stream.at("/config/max_bytes").asLong();
        return Math.max(reserved, stream.at("/state/local_bytes").asLong(expected));
    }

    private static ArchivePolicy archivePolicy(JsonNode stream) {
        Map<String, String> metadata = new HashMap<>();
        stream.at("/config/metadata")
                .properties()
                .forEach(entry -> metadata.put(entry.getKey(), entry.getValue().asText()));
        try {
            return ArchivePolicy.parse(metadata);
        } catch (IllegalArgumentException unreadable) {
            // The target refuses the value by name when the configuration is tested.
            return ArchivePolicy.NONE;
        }
    }

    private static boolean inMemory(JsonNode stream) {
        return stream.at("/config/storage").asText().equals("memory");
    }

    private void checkOne(StreamMove move, JsonNode limits) {
        JsonNode config = move.origin().path("config");
        long maxBytes = config.path("max_bytes").asLong();
        long largest = limits.path(inMemory(move.origin()) ? "memory_max_stream_bytes" : "storage_max_stream_bytes")
                .asLong();
        if (maxBytes <= 0 && limits.path("max_bytes_required").asBoolean()) {
            shortages.add(move.name() + ": the account requires max_bytes. Set it at the origin.");
        }
        if (largest > 0 && maxBytes > largest) {
            shortages.add("%s: its max_bytes is %s, and the account allows %s for a stream."
                    .formatted(move.name(), Amounts.bytes(maxBytes), Amounts.bytes(largest)));
        }
    }

    private void checkSum(String tier, Need need) {
        if (!need.grows) {
            return;
        }
        JsonNode limits = limits(tier);
        String account = tiered ? "Tier " + tier + " of the account" : "The account";
        checkCount(account, "stream", need.streams, limits.path("max_streams").asLong());
        checkCount(
                account,
                "consumer",
                need.consumers,
                limits.path("max_consumers").asLong());
        checkBytes(account, "storage", need.storage, limits.path("max_storage").asLong(-1));
        checkBytes(account, "memory", need.memory, limits.path("max_memory").asLong(-1));
    }

    private void checkCount(String account, String noun, long needed, long limit) {
        if (limit > 0 && needed > limit) {
            shortages.add("%s allows %s and would have %d.".formatted(account, Amounts.count(limit, noun), needed));
        }
    }

    private void checkBytes(String account, String kind, double needed, long limit) {
        if (limit >= 0 && needed > limit) {
            shortages.add("%s allows %s of %s and would need %s, counting max_bytes%s."
                    .formatted(
                            account,
                            Amounts.bytes(limit),
                            kind,
                            Amounts.bytes((long) needed),
                            tiered ? "" : " and every replica"));
        }
    }
}
