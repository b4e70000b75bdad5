package io.penstock.jetstream.cluster;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.consensus.RaftGroup;
import io.penstock.consensus.Replica;
import io.penstock.consensus.ReplicatedLog.Role;
import io.penstock.jetstream.account.PeerViews;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.cluster.balance.BalancerRounds;
import io.penstock.jetstream.cluster.balance.BalancerStatus;
import io.penstock.jetstream.cluster.hosting.ContentsMeter;
import io.penstock.jetstream.cluster.hosting.GroupUsage;
import io.penstock.jetstream.cluster.hosting.LocalGroups;
import io.penstock.jetstream.cluster.hosting.NodeContents;
import io.penstock.jetstream.cluster.membership.ClusterSettings;
import io.penstock.jetstream.cluster.membership.MembershipStatus;
import io.penstock.jetstream.cluster.meta.GroupEntry;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.cluster.meta.NodeEntry;
import io.penstock.jetstream.cluster.placement.PlacementCandidates;
import io.penstock.jetstream.cluster.rpc.NodeStatus;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.PeerInfo;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/** What monitoring shows of the cluster. Called on the control loop. */
public final class ClusterReports {
    private final MetaMachine machine;
    private final LocalGroups groups;
    private final ContentsMeter meter;
    private final GroupUsage usage;
    private final PlacementCandidates nodes;
    private final ClusterSettings settings;
    private final MembershipStatus membership;
    private final Readiness readiness;
    private final ReplicaWatch watch;
    private final BalancerRounds balancer;

    public ClusterReports(
            MetaMachine machine,
            LocalGroups groups,
            ContentsMeter meter,
            GroupUsage usage,
            PlacementCandidates nodes,
            ClusterSettings settings,
            MembershipStatus membership,
            Readiness readiness,
            ReplicaWatch watch,
            BalancerRounds balancer) {
        this.machine = machine;
        this.groups = groups;
        this.meter = meter;
        this.usage = usage;
        this.nodes = nodes;
        this.settings = settings;
        this.membership = membership;
        this.readiness = readiness;
        this.watch = watch;
        this.balancer = balancer;
    }

    /** The metadata's group, as {@code meta_cluster} shows it. */
    public ObjectNode meta() {
        ObjectNode node = JetStreamJson.object();
        node.put("name", settings.cluster());
        String leader = machine.leader();
        if (!leader.isEmpty()) {
            node.put("leader", leader).put("peer", PeerViews.shortName(leader));
        }
        RaftGroup log = machine.log();
        List<Replica> replicas = log == null ? List.of() : log.replicas();
        if (machine.leading()) {
            ArrayNode others = node.putArray("replicas");
            for (Replica replica : replicas) {
                if (!replica.leader()) {
                    others.add(JetStreamJson.tree(peer(replica)));
                }
            }
        }
        long voters = replicas.stream().filter(Replica::voter).count();
        node.put("cluster_size", replicas.size());
        node.put("quorum_needed", voters / 2 + 1);
        node.put("pending", 0).put("pending_requests", 0).put("pending_infos", 0);
        node.putObject("snapshot").put("pending_entries", 0).put("pending_size", 0);
        return node;
    }

    private PeerInfo peer(Replica replica) {
        boolean offline = replica.offline() || !nodes.online(replica.node());
        return new PeerInfo(
                replica.node(),
                replica.current() && !offline,
                offline,
                Math.max(0, replica.lastSeenNanos()),
                Math.max(0, replica.lag()),
                PeerViews.shortName(replica.node()));
    }

    /** The version that all nodes know; 0 until the metadata leader has recorded one. */
    public int clusterVersion() {
        return machine.state().clusterVersion();
    }

    /** How many nodes have joined and were not removed. */
    public int members() {
        return machine.state().members().size();
    }

    /** What keeps the metadata from being served, in the words clients know; null when nothing does. */
    public String problem() {
        if (!machine.started()) {
            return "JetStream is still recovering meta layer";
        }
        if (membership.isRemoved()) {
            return "this server was removed from the cluster: its log says how to bring it back";
        }
        return machine.leader().isEmpty() ? "JetStream has not established contact with a meta leader" : null;
    }

    /**
     * What this node carries, led here or not.
     *
     * @param memory bytes of memory storage
     * @param storage bytes of files
     * @param reservedMemory {@code max_bytes} of the replicas in memory
     * @param reservedStorage {@code max_bytes} of the replicas in files
     */
    public record Hosted(
            long memory,
            long storage,
            long reservedMemory,
            long reservedStorage,
            long streams,
            long consumers,
            long messages,
            long bytes,
            int haAssets) {
        /** Nothing. */
        public static final Hosted NONE = new Hosted(0, 0, 0, 0, 0, 0, 0, 0, 0);
    }

    /**
     * Whether, as far as the metadata's leader hears, every group has all the replicas it should have, and every one of
     * them is current.
     */
    public boolean whole() {
        Set<String> whole = new HashSet<>();
        for (String node : machine.state().nodes().keySet()) {
            NodeStatus status = nodes.status(node);
            if (status != null && nodes.online(node)) {
                status.led().stream().filter(NodeStatus.Led::whole).forEach(led -> {
                    GroupEntry group = machine.state().group(led.group());
                    if (group != null
                            && group.rejoining().isEmpty()
                            && Set.copyOf(led.current()).equals(Set.copyOf(group.target()))) {
                        whole.add(led.group());
                    }
                });
            }
        }
        return machine.leading() && whole.containsAll(machine.state().groups().keySet());
    }

    /** What this node carried at the last scan, which runs once a second. */
    public Hosted hosted() {
        if (meter.latest() == null) {
            return Hosted.NONE;
        }
        NodeContents.Totals totals = meter.latest().totals();
        return new Hosted(
                totals.memory().stored(),
                totals.files().stored(),
                totals.memory().reserved(),
                totals.files().reserved(),
                totals.streams(),
                totals.consumers(),
                totals.messages(),
                totals.memory().stored() + totals.files().stored(),
                totals.haAssets());
    }

    /** What accounts use in the whole cluster. Any thread may read it. */
    public GroupUsage usage() {
        return usage;
    }

    /** A checksum of the metadata: equal on nodes that have applied the same entries. Costs all streams. */
    public long digest() {
        CRC32C crc = new CRC32C();
        crc.update(machine.state().encode());
        return crc.getValue();
    }

    /** Names of the nodes that have, or are to have, a replica of a stream; empty when there is no such stream. */
    public List<String> replicas(String account, String stream) {
        StreamAssignment found = machine.state().stream(account, stream);
        return found == null ? List.of() : machine.state().replicas(found.group());
    }

    /** The balancer's plan; null unless this node leads the metadata. */
    public BalancerStatus balancer() {
        return balancer.status();
    }

    /** Whether this node leads the metadata. */
    public boolean leadsMeta() {
        return machine.leading();
    }

    /** What keeps this node from serving its streams, or new ones, or null when nothing does. */
    public String behind() {
        return readiness.problem();
    }

    /** This node's replicas that have no vote or make no progress, the stuck ones first. */
    public List<UnhealthyReplica> unhealthyReplicas() {
        return watch.unhealthy();
    }

    /** Why a rolling restart must not stop the next node yet, or null. */
    public String notCaughtUp() {
        return readiness.notJoined(problem());
    }

    /** Whether this node has caught up in all its groups since it started, so that {@link #notCaughtUp} stays null. */
    public boolean joinedAll() {
        return readiness.joinedAll();
    }

    /**
     * The groups of this node, as {@code /raftz} shows them.
     *
     * @param wanted only this one, empty for all
     * @param account only groups with its streams; all for the system account
     */
    public ObjectNode raft(String systemAccount, String account, String wanted) {
        TreeMap<String, RaftGroup> all = new TreeMap<>();
        if (machine.log() != null) {
            all.put(MetaMachine.GROUP, machine.log());
        }
        groups.all().forEach(group -> all.put(group.name(), group.log()));
        ObjectNode node = JetStreamJson.object();
        all.forEach((name, log) -> {
            if ((wanted.isEmpty() || wanted.equals(name))
                    && (account.equals(systemAccount)
                            || machine.state().groupStreams(name).hasAccount(account))) {
                node.set(name, raft(name, log, systemAccount));
            }
        });
        return node;
    }

    private ObjectNode raft(String name, RaftGroup log, String systemAccount) {
        long since = name.equals(MetaMachine.GROUP) ? machine.leaderSince() : groups.leaderSince(name);
        List<Replica> replicas = log.replicas();
        long voters = replicas.stream().filter(Replica::voter).count();
        ObjectNode node = JetStreamJson.object();
        node.put("id", PeerViews.shortName(settings.name()));
        node.put("state", state(log.role()));
        node.put("size", replicas.size());
        node.put("quorum_needed", voters / 2 + 1);
        RaftGroup.Ballot ballot = log.ballot();
        if (!ballot.sure()) {
            node.put("observer", true);
        }
        long processed = log.processedIndex();
        node.put("committed", processed);
        node.put("applied", processed);
        if (!log.leader().isEmpty()) {
            node.put("leader", PeerViews.shortName(log.leader()));
        }
        if (since > 0) {
            node.put("leader_since", GoTime.format(GoTime.instant(since)));
        }
        node.put("ever_had_leader", since > 0);
        node.put("term", log.term());
        if (!ballot.votedFor().isEmpty()) {
            node.put("voted_for", PeerViews.shortName(ballot.votedFor()));
        }
        node.put("pterm", log.term());
        node.put("pindex", log.lastIndex());
        node.put("system_account", true);
        node.put("traffic_account", systemAccount);
        node.put("ipq_proposal_len", 0)
                .put("ipq_entry_len", 0)
                .put("ipq_resp_len", 0)
                .put("ipq_apply_len", 0);
        node.putObject("wal").put("messages", log.lastIndex()).put("last_seq", log.lastIndex());
        ObjectNode peers = node.putObject("peers");
        for (Replica replica : replicas) {
            if (replica.node().equals(settings.name())) {
                continue;
            }
            ObjectNode peer = peers.putObject(PeerViews.shortName(replica.node()));
            peer.put("name", replica.node()).put("known", true);
            if (replica.lag() >= 0) {
                peer.put("last_replicated_index", Math.max(0, log.lastIndex() - replica.lag()));
            }
            if (replica.lastSeenNanos() >= 0) {
                peer.put("last_seen", GoTime.formatDuration(replica.lastSeenNanos()));
            }
        }
        return node;
    }

    private static String state(Role role) {
        return switch (role) {
            case LEADER -> "LEADER";
            case FOLLOWER -> "FOLLOWER";
            case CANDIDATE -> "CANDIDATE";
            case LEARNER -> "OBSERVER";
            case STOPPED -> "CLOSED";
        };
    }

    /** Nodes and groups as the console shows them. */
    public ObjectNode nodes() {
        ObjectNode node = JetStreamJson.object();
        ArrayNode all = node.putArray("nodes");
        for (NodeEntry entry : new ArrayList<>(machine.state().nodes().values())) {
            ObjectNode one = all.addObject();
            one.put("name", entry.name()).put("state", entry.state().name().toLowerCase(java.util.Locale.ROOT));
            one.put("online", nodes.online(entry.name()));
            entry.tags().forEach(one.putArray("tags")::add);
        }
        return node;
    }
}
