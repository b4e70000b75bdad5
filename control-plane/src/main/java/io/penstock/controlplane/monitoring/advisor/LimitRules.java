package io.penstock.controlplane.monitoring.advisor;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.activity.sample.StreamSample;
import io.penstock.controlplane.clients.broker.ArchiveSetting;
import io.penstock.controlplane.clients.broker.Reservations;
import io.penstock.controlplane.monitoring.advisor.Finding.Evidence;
import io.penstock.controlplane.monitoring.advisor.Finding.Severity;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The findings on an account that nears one of its limits. Pure. */
final class LimitRules {
    private static final double NEARLY_FULL = 0.9;

    /** Publishes are refused before the last byte is taken. */
    private static final double FULL = 0.99;

    private LimitRules() {}

    static void check(Facts facts, Verdicts verdicts) {
        archive(facts, verdicts);
        JsonNode usage = facts.sample().usage();
        if (!usage.isObject() || !facts.sample().streams().stream().allMatch(StreamSample::hasState)) {
            List.of(
                            FindingKind.STORAGE_FULL,
                            FindingKind.MEMORY_FULL,
                            FindingKind.STREAMS_FULL,
                            FindingKind.CONSUMERS_FULL)
                    .forEach(verdicts::undecided);
        }
        // The worst tier comes last, and replaces the findings of the others.
        (usage.path("tiers").isEmpty() ? Stream.of(usage) : usage.path("tiers").valueStream())
                .flatMap(tier -> Stream.of(
                        bytes(facts, FindingKind.STORAGE_FULL, tier),
                        bytes(facts, FindingKind.MEMORY_FULL, tier),
                        nearLimit(
                                FindingKind.STREAMS_FULL,
                                "Streams",
                                tier.path("streams").asLong(),
                                tier.at("/limits/max_streams").asLong(),
                                "Buckets, snapshots and deleted streams count too. Remove some, or raise the limit under Settings."),
                        nearLimit(
                                FindingKind.CONSUMERS_FULL,
                                "Consumers",
                                tier.path("consumers").asLong(),
                                tier.at("/limits/max_consumers").asLong(),
                                "Delete unused consumers, or raise the limit under Settings.")))
                .flatMap(Optional::stream)
                .sorted(Comparator.comparing(Finding::severity).reversed())
                .forEach(verdicts::found);
    }

    /** While every stream has its own reservation, a full account refuses no message, so the finding is only advice. */
    private static Optional<Finding> bytes(Facts facts, FindingKind kind, JsonNode usage) {
        boolean memory = kind == FindingKind.MEMORY_FULL;
        String medium = memory ? "memory" : "storage";
        long limit = usage.at("/limits/max_" + medium).asLong();
        long used = usage.path(medium).asLong();
        long reserved = Reservations.unused(usage, medium);
        double taken = ((double) used + (double) reserved) / (double) limit;
        if (limit <= 0 || taken < NEARLY_FULL) {
            return Optional.empty();
        }
        boolean refuses = (!memory && facts.mqtt().filter(JsonNode::isObject).isPresent())
                || facts.sample().streams().stream()
                        .map(StreamSample::info)
                        .anyMatch(
                                stream -> stream.inMemory() == memory && ArchiveSetting.reserved(stream.config()) <= 0);
        Severity severity = taken >= FULL ? Severity.CRITICAL : Severity.WARNING;
        long left = Math.max(0, limit - used - reserved);
        return Optional.of(new Finding(
                kind,
                refuses ? severity : Severity.INFO,
                Target.account(),
                (memory ? "Memory" : "File") + (taken >= FULL ? " storage is full" : " storage is nearly full"),
                "%s of %s is left. At the limit, new streams and messages to streams without a reservation are refused."
                        .formatted(Figures.bytes(left), Figures.bytes(limit)),
                List.of(
                        Evidence.bytes("Used", used),
                        Evidence.bytes("Reserved", reserved),
                        Evidence.bytes("Left", left)),
                "Lower a stream's max_bytes, delete messages or snapshots, or raise the limit under Settings.",
                List.of(),
                ""));
    }

    private static void archive(Facts facts, Verdicts verdicts) {
        JsonNode usage = facts.sample().usage();
        boolean wanted = facts.sample().streams().stream()
                .anyMatch(stream -> ArchiveSetting.anyIn(stream.info().config()));
        if (!usage.isObject() || (!wanted && !facts.sample().streamsComplete())) {
            verdicts.undecided(FindingKind.ARCHIVE_FULL);
            return;
        }
        long used = usage.path("archived_bytes").asLong();
        long limit = usage.path("max_archived_bytes").asLong(-1);
        if (wanted && limit >= 0 && (double) used >= NEARLY_FULL * (double) limit) {
            boolean full = used >= limit;
            verdicts.found(new Finding(
                    FindingKind.ARCHIVE_FULL,
                    full ? Severity.CRITICAL : Severity.WARNING,
                    Target.account(),
                    full ? "The archive is full" : "The archive is nearly full",
                    "At its limit, messages stay on disk. Publishers are refused when there is no more room.",
                    List.of(Evidence.bytes("Archived", used), Evidence.bytes("Limit", limit)),
                    "Raise the account's archive limit under Settings, or lower a stream's max_age or max_bytes.",
                    List.of(),
                    ""));
        }
    }

    /** @param limit not positive if there is none */
    static Optional<Finding> nearLimit(FindingKind kind, String what, long used, long limit, String advice) {
        if (limit <= 0 || (double) used < NEARLY_FULL * (double) limit) {
            return Optional.empty();
        }
        boolean full = used >= limit;
        return Optional.of(new Finding(
                kind,
                full ? Severity.CRITICAL : Severity.WARNING,
                Target.account(),
                what + (full ? " are at their limit" : " are near their limit"),
                "The account has " + Figures.count(used) + " of " + Figures.count(limit)
                        + ". At the limit, new ones are refused.",
                List.of(Evidence.count(what, used), Evidence.count("Limit", limit)),
                advice,
                List.of(),
                ""));
    }
}
