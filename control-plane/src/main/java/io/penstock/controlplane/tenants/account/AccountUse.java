package io.penstock.controlplane.tenants.account;

import io.penstock.controlplane.clients.broker.Broker;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.MqttStorage;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.tenants.plan.Amounts;
import io.penstock.controlplane.tenants.plan.Limit;
import io.penstock.controlplane.tenants.plan.Room;
import io.penstock.protocol.mqtt.MqttStreams;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;

/** What is in use in an account now, asked of the broker before a change, and whether new limits leave room for it. */
@ApplicationScoped
public class AccountUse {
    private final JetStream jetStream;
    private final Broker broker;

    AccountUse(JetStream jetStream, Broker broker) {
        this.jetStream = jetStream;
        this.broker = broker;
    }

    /** Use of one kind of streams, for one replica. A stream has "taken" what it stores or what it reserves, whichever is more. */
    record Part(
            long streams, long consumers, long memoryBytes, long storageBytes, long memoryTaken, long storageTaken) {
        static final Part NONE = new Part(0, 0, 0, 0, 0, 0);

        Part plus(Part other) {
            return new Part(
                    streams + other.streams,
                    consumers + other.consumers,
                    memoryBytes + other.memoryBytes,
                    storageBytes + other.storageBytes,
                    Amounts.sum(memoryTaken, other.memoryTaken),
                    Amounts.sum(storageTaken, other.storageTaken));
        }
    }

    /** Use by number of replicas (R1, R3 …) and open connections; `messages` of all streams. */
    public record Use(Map<String, Part> tiers, Optional<Long> connections, long messages, long archivedBytes) {
        public static final Use NONE = new Use(Map.of(), Optional.empty(), 0, 0);

        Part all() {
            return tiers.values().stream().reduce(Part.NONE, Part::plus);
        }

        /** For a dry run. */
        public Map<String, Object> affected() {
            Map<String, Object> out = new LinkedHashMap<>();
            Part all = all();
            out.put("streams", all.streams());
            out.put("consumers", all.consumers());
            out.put("messages", Long.toString(messages));
            out.put("bytes", all.memoryBytes() + all.storageBytes() + archivedBytes);
            connections.ifPresent(count -> out.put("connections", count));
            return out;
        }
    }

    /** Fails when the broker cannot be asked; an account without JetStream uses nothing of it. */
    public Use now(String accountId) {
        return of(streams(accountId), broker.connections(accountId));
    }

    public Use ofStreams(String accountId) {
        return of(streams(accountId), Optional.empty());
    }

    /** Asks the broker only for what a lower limit is compared with, so that raising limits works without it. */
    public Use forChange(String accountId, AccountLimits old, AccountLimits next) {
        return of(
                lowersJetStream(old, next) ? streams(accountId) : List.of(),
                isLower(old.connections(), next.connections()) ? broker.connections(accountId) : Optional.empty());
    }

    static boolean lowersJetStream(AccountLimits old, AccountLimits next) {
        if (isLower(old.archiveBytes(), next.archiveBytes())) {
            return true;
        }
        if (next.jetstream() != null) {
            return lowers(old.jetstream(), next.jetstream());
        }
        return old.tiers() == null
                || old.tiers().entrySet().stream()
                        .anyMatch(tier -> lowers(tier.getValue(), next.tiers().get(tier.getKey())));
    }

    private static boolean lowers(AccountLimits.JetStream old, AccountLimits.JetStream next) {
        return old == null
                || next == null
                || isLower(orNone(old.streams()), orNone(next.streams()))
                || isLower(orNone(old.consumers()), orNone(next.consumers()))
                || isLower(old.memoryBytes(), next.memoryBytes())
                || isLower(old.storageBytes(), next.storageBytes());
    }

    private static boolean isLower(long old, long next) {
        return next != -1 && (old == -1 || next < old);
    }

    static Use of(List<StreamInfo> streams, Optional<Long> connections) {
        Map<String, Part> tiers = new LinkedHashMap<>();
        long messages = 0;
        long archived = 0;
        for (StreamInfo info : streams) {
            long consumers = info.consumerCount();
            Part part = info.inMemory()
                    ? new Part(1, consumers, info.localBytes(), 0, info.takenBytes(), 0)
                    : new Part(1, consumers, 0, info.localBytes(), 0, info.takenBytes());
            if (MqttStreams.isMqtt(info.name())) {
                // Only the stored bytes of the MQTT streams count.
                part = new Part(0, 0, 0, info.localBytes(), 0, info.localBytes());
            }
            tiers.merge("R" + info.replicas(), part, Part::plus);
            archived += info.state().path("archived_bytes").asLong();
            messages += info.messages();
        }
        return new Use(tiers, connections, messages, archived);
    }

    private List<StreamInfo> streams(String accountId) {
        try {
            List<StreamInfo> all = new ArrayList<>(jetStream.streams(accountId, null));
            all.addAll(new MqttStorage(jetStream, accountId).infosInAllRegions());
            return all;
        } catch (ProblemException refused) {
            if (Integer.valueOf(10039).equals(refused.params().get("err_code"))) {
                return List.of();
            }
            throw refused;
        }
    }

    /** Refuses limits that are lower than before and than what is in use. */
    public static void requireRoom(AccountLimits old, AccountLimits next, Use use, long exports, long imports) {
        use.connections().ifPresent(open -> check("connections", old.connections(), next.connections(), open));
        check("exports", old.exports(), next.exports(), exports);
        check("imports", old.imports(), next.imports(), imports);
        check("archive_bytes", old.archiveBytes(), next.archiveBytes(), use.archivedBytes());
        if (next.jetstream() != null) {
            check("jetstream.", old.jetstream(), next.jetstream(), use.all());
            return;
        }
        for (Map.Entry<String, Part> tier : use.tiers().entrySet()) {
            AccountLimits.JetStream limits = next.tiers().get(tier.getKey());
            if (limits == null && tier.getValue().streams() == 0) {
                throw ProblemException.of(
                                ErrorCode.LIMIT_BELOW_USAGE,
                                "The account's MQTT data needs the tier " + tier.getKey()
                                        + ". Keep the tier, or delete that data first.")
                        .param("limit", "tiers." + tier.getKey());
            }
            if (limits == null) {
                throw refused("tiers." + tier.getKey(), 0, tier.getValue().streams());
            }
            check(
                    "tiers." + tier.getKey() + ".",
                    old.tiers() == null ? null : old.tiers().get(tier.getKey()),
                    limits,
                    tier.getValue());
        }
    }

    /**
     * Where the plan limits bytes, a lower limit must also cover every replica and what streams reserve. Other organisations may
     * go below that, as they always could.
     */
    public static void requireReserved(AccountLimits old, AccountLimits next, Use use, Room room) {
        Amounts all = AccountShare.inUse(use);
        for (Limit limit : List.of(Limit.MEMORY_BYTES, Limit.STORAGE_BYTES)) {
            if (!room.limits(limit)) {
                continue;
            }
            boolean memory = limit == Limit.MEMORY_BYTES;
            ToLongFunction<AccountLimits.JetStream> bytes =
                    memory ? AccountLimits.JetStream::memoryBytes : AccountLimits.JetStream::storageBytes;
            if (next.jetstream() != null) {
                checkReserved(
                        "jetstream.", limit, was(old.jetstream(), bytes), was(next.jetstream(), bytes), all.get(limit));
                continue;
            }
            use.tiers()
                    .forEach((tier, part) -> checkReserved(
                            "tiers." + tier + ".",
                            limit,
                            was(old.tiers() == null ? null : old.tiers().get(tier), bytes),
                            was(next.tiers().get(tier), bytes),
                            memory ? part.memoryTaken() : part.storageTaken()));
        }
    }

    private static void checkReserved(String at, Limit limit, long old, long next, long taken) {
        if (isLower(old, next) && next < taken) {
            throw ProblemException.of(
                            ErrorCode.LIMIT_BELOW_USAGE,
                            "Limit " + at + limit.code() + " of " + limit.quantity(next) + " is below the "
                                    + limit.quantity(taken)
                                    + " that the account's streams store or reserve by max_bytes."
                                    + " Shrink or delete streams first; deleted ones count until they are purged.")
                    .param("limit", at + limit.code())
                    .param("requested", next)
                    .param("in_use", taken);
        }
    }

    private static void check(String at, AccountLimits.JetStream old, AccountLimits.JetStream next, Part used) {
        // 0 turns a storage off, and means no limit for streams and consumers.
        check(
                at + "streams",
                orNone(was(old, AccountLimits.JetStream::streams)),
                orNone(next.streams()),
                used.streams());
        check(
                at + "consumers",
                orNone(was(old, AccountLimits.JetStream::consumers)),
                orNone(next.consumers()),
                used.consumers());
        check(
                at + "memory_bytes",
                was(old, AccountLimits.JetStream::memoryBytes),
                next.memoryBytes(),
                used.memoryBytes());
        check(
                at + "storage_bytes",
                was(old, AccountLimits.JetStream::storageBytes),
                next.storageBytes(),
                used.storageBytes());
    }

    private static long was(AccountLimits.JetStream old, ToLongFunction<AccountLimits.JetStream> limit) {
        return old == null ? -1 : limit.applyAsLong(old);
    }

    private static long orNone(long limit) {
        return limit == 0 ? -1 : limit;
    }

    private static void check(String limit, long old, long next, long used) {
        if (isLower(old, next) && next < used) {
            throw refused(limit, next, used);
        }
    }

    private static ProblemException refused(String limit, long requested, long used) {
        return ProblemException.of(
                        ErrorCode.LIMIT_BELOW_USAGE,
                        "Limit " + limit + " of " + requested + " is below the " + used + " in use. Free some first.")
                .param("limit", limit)
                .param("requested", requested)
                .param("in_use", used);
    }
}
