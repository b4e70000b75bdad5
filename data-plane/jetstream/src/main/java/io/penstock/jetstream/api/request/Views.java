package io.penstock.jetstream.api.request;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.ServerIdentity;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.jetstream.account.Account;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.account.Resources;
import io.penstock.jetstream.assignment.Assignments;
import io.penstock.jetstream.config.DeclaredReplicas;
import io.penstock.jetstream.config.Successor;
import io.penstock.jetstream.failover.standby.FailoverMirror;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.sourcing.SourceViews;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.source.SkippedSequences;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.AccountLimits;
import io.penstock.protocol.jetstream.AccountTier;
import io.penstock.protocol.jetstream.ApiStats;
import io.penstock.protocol.jetstream.ArchivePolicy;
import io.penstock.protocol.jetstream.ClusterInfo;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.StreamAlternate;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.jetstream.StreamInfo;
import io.penstock.protocol.jetstream.StreamSourceInfo;
import io.penstock.protocol.jetstream.StreamStateInfo;
import io.penstock.storage.StreamState;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;

/** Shows streams and accounts the way the API does. */
public final class Views {
    /** Names in one answer of a list of names. */
    public static final int NAMES_PAGE = 1024;

    /** Entries in one answer of a list. */
    public static final int LIST_PAGE = 256;

    public static final String ARCHIVED_BYTES = "archived_bytes";

    private Views() {}

    static Map<String, String> withVersion(Map<String, String> metadata) {
        Map<String, String> all = new HashMap<>(metadata);
        all.put("_nats.level", Integer.toString(ServerIdentity.API_LEVEL));
        all.put("_nats.ver", ServerIdentity.PROTOCOL_VERSION);
        return all;
    }

    private static <T> Map<String, T> sorted(Map<String, T> map) {
        return new TreeMap<>(map);
    }

    /** A stream, with metadata about the server's version when {@code versions}. */
    public static StreamInfo stream(
            StreamLeader stream, boolean versions, boolean leader, Map<String, Long> subjects, List<Long> deleted) {
        return stream(stream.group(), stream.machine(), versions, leader, subjects, deleted);
    }

    public static StreamInfo stream(
            GroupContext group,
            StreamMachine machine,
            boolean versions,
            boolean leader,
            Map<String, Long> subjects,
            List<Long> deleted) {
        StreamConfig config = DeclaredReplicas.hide(ClusterViews.config(group, machine));
        Assignments.Desired desired = ClusterViews.desired(group, machine);
        ClusterInfo cluster = cluster(group, leader);
        if (versions) {
            config = config.toBuilder().metadata(withVersion(config.metadata())).build();
        }
        String domain = group.options().domain();
        List<StreamSourceInfo> sources = SourceViews.infos(machine);
        boolean mirror = machine.config().mirror() != null;
        return new StreamInfo(
                config,
                GoTime.instant(machine.created()),
                state(machine, subjects, deleted),
                domain,
                desired == null ? cluster : cluster.movingTo(desired.cluster()),
                mirror ? sources.getFirst() : null,
                mirror ? List.of() : sources,
                List.of(),
                GoTime.instant(group.loop().now()));
    }

    /** A stream as {@code STREAM.INFO} shows it: in a cluster, with its mirrors as alternates. */
    public static StreamInfo info(
            GroupContext group, StreamMachine machine, Map<String, Long> subjects, List<Long> deleted) {
        StreamInfo info = stream(group, machine, true, true, subjects, deleted);
        String name = machine.config().name();
        Set<String> names = new LinkedHashSet<>(List.of(name));
        if (group.clustered()) {
            group.assignments().mirrorsOf(machine.account(), name).stream()
                    .limit(LIST_PAGE)
                    .forEach(names::add);
        }
        if (names.size() == 1) {
            return info;
        }
        return info.withAlternates(names.stream()
                .map(each ->
                        new StreamAlternate(each, info.domain(), group.options().clusterName()))
                .toList());
    }

    /** Adds to a stream's info how it relates to the streams of other regions. */
    public static ObjectNode addRegions(AccountContext account, StreamMachine machine, ObjectNode info) {
        StreamLeader leader = StreamLeader.of(machine);
        FailoverMirror mirror = leader == null ? null : leader.feature(FailoverMirror.class);
        if (mirror != null && StreamRole.of(machine.config()).isStandby()) {
            mirror.describe(info.putObject("failover"));
        }
        account.remote().standing(machine.config()).addTo(info);
        if (info.get("superseded_by") instanceof ObjectNode successor
                && leader != null
                && account.role(machine.config()) == StreamRole.HANDING_OVER) {
            successor.put("pending", Successor.of(machine.config()) == null ? "claimed" : "decided");
        }
        if (info.get("superseded_by") instanceof ObjectNode successor
                && account.remote().formerNames().lacksSuccessor(machine.config())) {
            successor.put("missing", true);
        }
        return info;
    }

    /** A stream as a node has it that may not lead it: as far as its log is applied there. */
    public static StreamInfo replica(GroupContext group, StreamMachine machine) {
        StreamInfo info = stream(group, machine, true, true, null, null);
        // Only the leader knows the state of a mirror or source.
        return new StreamInfo(
                info.config(),
                info.created(),
                info.state(),
                info.domain(),
                info.cluster(),
                null,
                List.of(),
                List.of(),
                info.ts());
    }

    private static ClusterInfo cluster(GroupContext group, boolean aloneToo) {
        ClusterInfo cluster = ClusterViews.of(group);
        return cluster == null && aloneToo ? ClusterInfo.alone(group.options().serverName()) : cluster;
    }

    private static StreamStateInfo state(StreamMachine machine, Map<String, Long> subjects, List<Long> deleted) {
        StreamStateInfo state = state(
                        withoutSkipped(machine), machine.consumerTable().listed(), subjects, deleted)
                .withLost(machine.lost().shown());
        return machine.archivedBytes() > 0 || ArchivePolicy.of(machine.config()).enabled()
                ? state.withArchive(machine.store().localBytes(), machine.archivedBytes())
                : state;
    }

    /** A sequence that a promotion skipped never had a message, so it does not count as deleted. */
    private static StreamState withoutSkipped(StreamMachine machine) {
        StreamState s = machine.store().state();
        long deleted = s.deleted();
        for (SkippedSequences range : SkippedSequences.all(machine.config())) {
            deleted -= range.countBetween(s.firstSequence(), s.lastSequence());
        }
        return new StreamState(
                s.messages(),
                s.bytes(),
                s.firstSequence(),
                s.firstTimestampNanos(),
                s.lastSequence(),
                s.lastTimestampNanos(),
                s.subjects(),
                Math.max(0, deleted));
    }

    public static StreamStateInfo state(StreamState s, int consumers, Map<String, Long> subjects, List<Long> deleted) {
        boolean untouched = s.lastSequence() == 0;
        return new StreamStateInfo(
                s.messages(),
                s.bytes(),
                untouched ? 0 : s.firstSequence(),
                s.messages() == 0 ? GoTime.ZERO : GoTime.instant(s.firstTimestampNanos()),
                s.lastSequence(),
                s.lastTimestampNanos() == 0 ? GoTime.ZERO : GoTime.instant(s.lastTimestampNanos()),
                s.subjects(),
                subjects == null ? null : sorted(subjects),
                s.deleted(),
                deleted,
                consumers);
    }

    /** An account's usage and limits. */
    public static ObjectNode account(HostedAccount account) {
        Resources.Usage u = account.context().shared().usage();
        JetStreamLimits limits = account.limits();
        return account(
                account,
                tier(u, limits.tiers().isEmpty() ? limits(limits) : zero()),
                u.archived(),
                (name, own) -> tier(name.equals("R1") ? u : new Resources.Usage(0, 0, 0, 0, 0, 0), own));
    }

    /**
     * An account that has neither an archive nor a limit for one gets only nats-server's fields.
     *
     * @param tierOf gives the usage of a tier from its name and limits
     */
    public static ObjectNode account(
            HostedAccount account,
            AccountTier total,
            long archived,
            BiFunction<String, AccountLimits, AccountTier> tierOf) {
        JetStreamLimits limits = account.limits();
        ObjectNode node = JetStreamJson.tree(total);
        if (archived > 0) {
            node.put(ARCHIVED_BYTES, archived);
        }
        if (limits.archiveBytes() > 0) {
            node.put("max_archived_bytes", limits.archiveBytes());
        }
        String domain = account.host().options().domain();
        if (!domain.isEmpty()) {
            node.put("domain", domain);
        }
        Account shared = account.context().shared();
        node.set(
                "api",
                JetStreamJson.tree(new ApiStats(
                        ServerIdentity.API_LEVEL,
                        shared.apiTotal(),
                        shared.apiErrors(),
                        account.requests().waiting())));
        if (!limits.tiers().isEmpty()) {
            ObjectNode tiers = node.putObject("tiers");
            new TreeMap<>(limits.tiers())
                    .forEach((name, own) -> tiers.set(name, JetStreamJson.tree(tierOf.apply(name, limits(own)))));
        }
        return node;
    }

    private static AccountTier tier(Resources.Usage u, AccountLimits limits) {
        return new AccountTier(
                u.memory(), u.storage(), u.reservedMemory(), u.reservedStorage(), u.streams(), u.consumers(), limits);
    }

    private static AccountLimits zero() {
        return new AccountLimits(0, 0, 0, 0, 0, 0, 0, false);
    }

    /** Limits as the API shows them. */
    public static AccountLimits limits(JetStreamLimits l) {
        return new AccountLimits(
                l.memoryBytes(),
                l.storageBytes(),
                l.streams(),
                l.consumers(),
                l.maxAckPending(),
                l.memoryMaxStreamBytes(),
                l.storageMaxStreamBytes(),
                l.maxBytesRequired());
    }
}
