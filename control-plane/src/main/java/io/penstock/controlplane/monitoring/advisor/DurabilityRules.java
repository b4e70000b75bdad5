package io.penstock.controlplane.monitoring.advisor;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.activity.sample.StreamSample;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.monitoring.advisor.Finding.Evidence;
import io.penstock.controlplane.monitoring.advisor.Finding.Severity;
import io.penstock.controlplane.platform.web.Durations;
import io.penstock.controlplane.platform.web.Names;
import io.penstock.controlplane.streams.stream.StreamKind;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The findings on what a stream or bucket survives. Pure. */
final class DurabilityRules {
    private static final int SAFE_REPLICAS = 3;
    private static final String COPY_SUFFIX = "_FILE";

    private final Facts facts;

    /** The streams that have a mirror on disk in this account. */
    private final Set<String> copied;

    DurabilityRules(Facts facts) {
        this.facts = facts;
        this.copied = facts.sample().streams().stream()
                .map(StreamSample::info)
                .filter(info -> !info.inMemory() && info.isMirror())
                .map(StreamInfo::mirror)
                .filter(mirror -> !mirror.hasNonNull("external") && !mirror.hasNonNull("filter_subject"))
                .map(mirror -> mirror.path("name").asText())
                .collect(Collectors.toSet());
    }

    void check(StreamSample stream, Verdicts verdicts) {
        int replicas = stream.info().replicas();
        // A mirror can be filled again from its origin.
        if (facts.production() && !stream.info().isMirror()) {
            if (stream.info().inMemory() && !copied.contains(stream.name())) {
                verdicts.found(memory(stream, replicas));
            }
            if (replicas <= 1) {
                verdicts.found(oneReplica(stream));
            }
        }
        if (replicas > 1 && !stream.info().cluster().hasNonNull("desired")) {
            spare(stream, replicas).ifPresent(verdicts::found);
        } else if (replicas > 1) {
            verdicts.undecided(
                    FindingKind.NO_REPLICA_TO_SPARE,
                    Target.ofStream(stream.name()),
                    Basis.of(stream.info().json()));
        }
    }

    private Finding memory(StreamSample stream, int replicas) {
        String copy = stream.name() + COPY_SUFFIX;
        // A mirror would take the messages of a work queue or an interest stream, and would not follow a bucket's
        // deletions.
        boolean canCopy = StreamKind.of(stream.name()) == StreamKind.STREAM
                && "limits".equals(stream.info().retention())
                && Names.isBrokerName(copy)
                && facts.index().stream(copy).isEmpty();
        return finding(
                FindingKind.MEMORY_IN_PRODUCTION,
                Severity.WARNING,
                stream,
                replicas > 1
                        ? "With one replica, this data would be only in memory"
                        : "Production data is only in memory",
                replicas > 1
                        ? "It is kept in files while it has more than one replica, but counts towards the account's memory."
                        : "Everything in it is lost when its node restarts.",
                List.of(stored(stream), Evidence.count("Replicas", replicas)),
                "Storage cannot be changed in place. "
                        + (canCopy
                                ? "To switch, stop the publishers, wait until the copy is current, delete this stream and promote the copy."
                                : "Create it again with file storage and move its clients.")
                        + " Dismiss this for a cache.",
                canCopy ? List.of(copyOnDisk(stream, copy)) : List.of());
    }

    private static Fix copyOnDisk(StreamSample stream, String copy) {
        JsonNode config = stream.info().config();
        // The copy must drop nothing that its origin keeps, and a small message takes up to twice the bytes on disk.
        long limit = stream.info().maxBytes();
        long bytes = limit > 0 ? 2 * Math.min(limit, Long.MAX_VALUE / 2) : -1;
        ObjectNode body = Fix.newBody()
                .put("name", copy)
                .put("description", "Copy of " + stream.name() + " on disk")
                .put("storage", "file")
                .put("max_bytes", bytes)
                .put("max_msgs", config.path("max_msgs").asLong(-1))
                .put("max_msgs_per_subject", config.path("max_msgs_per_subject").asLong(-1))
                .put("max_age", Durations.format(stream.info().maxAgeNanos()));
        body.putObject("mirror").put("name", stream.name());
        return new Fix(
                "copy_to_disk",
                Fix.Action.CREATE_STREAM,
                "Keep a copy on disk",
                "Creates the mirror " + copy
                        + " with file storage. The stream itself stays in memory, and the copy runs slightly behind it.",
                List.of(
                        new Fix.Change("stream", "none", copy),
                        new Fix.Change(
                                "max_bytes of the copy", "none", bytes > 0 ? Figures.bytes(bytes) : "unlimited")),
                body);
    }

    private Finding oneReplica(StreamSample stream) {
        boolean async =
                "async".equals(stream.info().config().path("persist_mode").asText());
        boolean canGrow = facts.mostReplicas() >= SAFE_REPLICAS && !async;
        String obstacle =
                async ? "persist_mode: async allows only one replica. " : "This service cannot place three replicas. ";
        return finding(
                FindingKind.ONE_REPLICA_IN_PRODUCTION,
                Severity.WARNING,
                stream,
                "Production data has one replica",
                "It is unavailable while its node is down, and lost with that node's disk.",
                List.of(Evidence.count("Replicas", 1), stored(stream)),
                (canGrow ? "" : obstacle) + "Dismiss this if the data can be made again.",
                canGrow ? List.of(moreReplicas(1, SAFE_REPLICAS)) : List.of());
    }

    /** A replica that only lags still counts, or every burst would make a finding. */
    private Optional<Finding> spare(StreamSample stream, int replicas) {
        JsonNode cluster = stream.info().cluster();
        long offline = cluster.path("replicas")
                .valueStream()
                .filter(peer -> peer.path("offline").asBoolean())
                .count();
        int majority = replicas / 2 + 1;
        if (replicas - offline > majority) {
            return Optional.empty();
        }
        int next = replicas + (replicas % 2 == 0 ? 1 : 2);
        // While a node is down, a further replica needs a further node.
        boolean canGrow = next + offline <= facts.mostReplicas();
        return Optional.of(finding(
                FindingKind.NO_REPLICA_TO_SPARE,
                offline > 0 ? Severity.CRITICAL : Severity.WARNING,
                stream,
                "One more failure stops writes",
                "%d of %d replicas are up, and writes need %d. If one more fails, writes stop."
                        .formatted(replicas - offline, replicas, majority),
                List.of(
                        Evidence.count("Replicas up", replicas - offline),
                        Evidence.count("Needed for writes", majority)),
                offline > 0
                        ? "A node of the service is down. No setting of yours brings it back; the replica catches up by itself when the node returns."
                        : "Two replicas stop when either fails. Three survive one failure.",
                canGrow ? List.of(moreReplicas(replicas, next)) : List.of()));
    }

    private static Fix moreReplicas(int from, int to) {
        return new Fix(
                "add_replicas",
                Fix.Action.UPDATE_STREAM,
                "Keep " + to + " replicas",
                "The data is copied to further nodes while clients go on. Each replica counts against the account's storage.",
                List.of(new Fix.Change("num_replicas", Integer.toString(from), Integer.toString(to))),
                Fix.newBody().put("num_replicas", to));
    }

    private static Evidence stored(StreamSample stream) {
        return Evidence.bytes("Stored", stream.info().bytes());
    }

    private static Finding finding(
            FindingKind kind,
            Severity severity,
            StreamSample stream,
            String title,
            String summary,
            List<Evidence> evidence,
            String advice,
            List<Fix> fixes) {
        return new Finding(
                kind,
                severity,
                Target.ofStream(stream.name()),
                title,
                summary,
                evidence,
                advice,
                fixes,
                Basis.of(stream.info().json()));
    }
}
