package io.penstock.controlplane.streams.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.Broker.Node;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.clients.broker.Views;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Schema;
import jakarta.annotation.Nullable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Where the streams of one account live, made from what the broker says of each stream and from the nodes that were heard. A node that
 * carries none of them is left out, so that no tenant sees more of the cluster than its own part. Pure.
 */
public final class Topology {
    /** Prefix of the tag that names a node's zone. */
    private static final String ZONE_TAG = "az:";

    private Topology() {}

    /** What a node is to the account's streams. */
    enum NodeState {
        /** Every replica on it is in step. */
        SERVING,
        /** A replica on it is behind its leader. */
        LAGGING,
        /** A leader does not hear of it. */
        GONE;

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** As in the API document. */
    @Schema(name = "ClusterNode", description = "A node that carries a replica of a stream of the account.")
    public record NodeView(
            String name,

            @Nullable @Doc("Value of its tag `az:…`; null where it has none, or was gone before it was first asked.")
            String zone,

            @Nullable @Doc("Of its server; null when it did not answer.")
            String version,

            @Doc(
                    value = "`lagging`: a replica on it is behind. `gone`: leaders do not hear of it.",
                    values = {"serving", "lagging", "gone"})
            String state,

            @Doc("Streams of the account that it leads.") long leaders,

            @Doc("Streams of the account that it has a replica of, those it leads included.")
            long replicas) {}

    /** As in the API document. */
    @Schema(
            name = "ClusterGroup",
            description = "Streams of the account that share replicas, and so live and fail together.")
    public record GroupView(
            @Nullable @Doc("Name of the Raft group; null for streams without one.")
            String name,

            @Doc("Replicas there should be.") int size,

            @Nullable
            @Doc("How many more replicas may be lost before writes stop: 0 when the next loss stops them, "
                    + "-1 once they have stopped, null for one replica alone that works.")
            Integer margin,

            @Nullable @Doc(schema = "ClusterInfo") JsonNode cluster,
            @Doc("Names, in order.") List<String> streams) {}

    /** As in the API document. */
    @Schema(
            name = "Cluster",
            description = "Where the streams of an account live. Nothing of the cluster that carries no stream of "
                    + "the account is in it.")
    public record View(
            @Nullable String name,
            @Doc("In order of zone and name.") List<NodeView> nodes,
            @Doc("Least margin first.") List<GroupView> groups) {}

    /** One stream: how many replicas it should have, and its cluster as the broker tells it, null where it tells none. */
    private record Placed(String stream, int size, JsonNode cluster) {}

    static View of(List<StreamInfo> streams, List<Node> heard) {
        Map<String, Node> known = heard.stream()
                .collect(Collectors.toMap(Node::name, Function.identity(), (first, second) -> first, TreeMap::new));
        List<Placed> placed = streams.stream().map(info -> placed(info, heard)).toList();
        return new View(clusterName(placed), nodes(placed, known), groups(placed));
    }

    private static Placed placed(StreamInfo info, List<Node> heard) {
        JsonNode cluster = info.cluster();
        // A node that stands alone may say nothing of a cluster: then the stream can only be on it.
        if (!cluster.hasNonNull("leader") && cluster.path("replicas").isEmpty() && heard.size() == 1) {
            cluster = JsonNodeFactory.instance
                    .objectNode()
                    .put("leader", heard.getFirst().name());
        }
        // While it is scaled, it lives on the replicas it had.
        int replicas = cluster.at("/desired/origin/replicas").asInt(info.replicas());
        return new Placed(info.name(), Math.max(1, replicas), cluster.isObject() ? cluster : null);
    }

    /** Null when the streams are in several regions. */
    private static String clusterName(List<Placed> placed) {
        List<String> names = placed.stream()
                .map(one -> one.cluster() == null
                        ? null
                        : one.cluster().path("name").textValue())
                .filter(name -> name != null && !name.isEmpty())
                .distinct()
                .toList();
        return names.size() == 1 ? names.getFirst() : null;
    }

    /** Counts of one node, gathered stream by stream. */
    private static final class Tally {
        private long leaders;
        private long replicas;
        private NodeState state = NodeState.SERVING;

        private void worse(NodeState found) {
            if (found.compareTo(state) > 0) {
                state = found;
            }
        }
    }

    private static List<NodeView> nodes(List<Placed> placed, Map<String, Node> known) {
        Map<String, Tally> tallies = new TreeMap<>();
        for (Placed one : placed) {
            if (one.cluster() == null) {
                continue;
            }
            String leader = one.cluster().path("leader").asText("");
            if (!leader.isEmpty()) {
                Tally tally = tallies.computeIfAbsent(leader, name -> new Tally());
                tally.leaders++;
                tally.replicas++;
            }
            for (JsonNode peer : one.cluster().path("replicas")) {
                Tally tally = tallies.computeIfAbsent(peer.path("name").asText(), name -> new Tally());
                tally.replicas++;
                // Without a leader there is nobody to be behind.
                tally.worse(leader.isEmpty() && state(peer) == NodeState.LAGGING ? NodeState.SERVING : state(peer));
            }
        }
        return tallies.entrySet().stream()
                .map(entry -> view(entry.getKey(), entry.getValue(), Optional.ofNullable(known.get(entry.getKey()))))
                .sorted(Comparator.comparing(NodeView::zone, Comparator.nullsLast(Comparator.naturalOrder()))
                        .thenComparing(NodeView::name))
                .toList();
    }

    private static NodeState state(JsonNode peer) {
        if (peer.path("offline").asBoolean()) {
            return NodeState.GONE;
        }
        return peer.path("current").asBoolean() ? NodeState.SERVING : NodeState.LAGGING;
    }

    private static NodeView view(String name, Tally tally, Optional<Node> node) {
        return new NodeView(
                name,
                node.map(Node::tags).flatMap(Topology::zone).orElse(null),
                node.map(Node::version).filter(version -> !version.isEmpty()).orElse(null),
                tally.state.word(),
                tally.leaders,
                tally.replicas);
    }

    /** The zone that a node's tags name. */
    public static Optional<String> zone(List<String> tags) {
        return tags.stream()
                .filter(tag -> tag.startsWith(ZONE_TAG))
                .map(tag -> tag.substring(ZONE_TAG.length()))
                .findFirst();
    }

    private static List<GroupView> groups(List<Placed> placed) {
        Map<String, List<Placed>> byPlace = new TreeMap<>();
        placed.forEach(one ->
                byPlace.computeIfAbsent(place(one), key -> new ArrayList<>()).add(one));
        return byPlace.values().stream()
                .map(Topology::group)
                .sorted(Comparator.comparingInt(
                                (GroupView group) -> group.margin() == null ? Integer.MAX_VALUE : group.margin())
                        .thenComparing(group -> group.streams().getFirst()))
                .toList();
    }

    /** Streams of one Raft group share it; without one, those share that lie on the same nodes. */
    private static String place(Placed one) {
        JsonNode cluster = one.cluster();
        if (cluster == null) {
            return "? " + one.size();
        }
        String group = cluster.path("raft_group").asText("");
        // Each region names its groups by itself.
        return group.isEmpty()
                ? "@ " + members(cluster) + " " + one.size()
                : "group " + cluster.path("name").asText() + " " + group;
    }

    private static SortedSet<String> members(JsonNode cluster) {
        SortedSet<String> names = new TreeSet<>();
        if (cluster.hasNonNull("leader")) {
            names.add(cluster.path("leader").asText());
        }
        cluster.path("replicas").forEach(peer -> names.add(peer.path("name").asText()));
        return names;
    }

    private static GroupView group(List<Placed> members) {
        Placed first = members.getFirst();
        // Where one stream is on its way to says nothing of the group.
        JsonNode cluster = first.cluster() instanceof ObjectNode ofStream
                ? ofStream.deepCopy().without("desired")
                : null;
        return new GroupView(
                cluster == null ? null : cluster.path("raft_group").textValue(),
                members.stream().mapToInt(Placed::size).max().orElse(1),
                margin(first),
                cluster == null ? NullNode.getInstance() : Views.cluster(cluster),
                members.stream().map(Placed::stream).sorted().toList());
    }

    /**
     * How many more replicas may be lost before writes stop. A replica that only lags keeps writes going but is none to spare; without
     * a leader, or with fewer than a majority there, writes have stopped.
     */
    static Integer margin(int replicas, JsonNode cluster) {
        if (cluster == null) {
            return null;
        }
        boolean led =
                cluster.hasNonNull("leader") && !cluster.path("leader").asText().isEmpty();
        int good = led ? 1 : 0;
        int there = good;
        for (JsonNode peer : cluster.path("replicas")) {
            NodeState state = state(peer);
            good += state == NodeState.SERVING ? 1 : 0;
            there += state == NodeState.GONE ? 0 : 1;
        }
        int size = Math.max(replicas, members(cluster).size());
        if (size <= 1 && (led || cluster.path("replicas").isEmpty())) {
            return null;
        }
        int majority = size / 2 + 1;
        if (!led || there < majority) {
            return -1;
        }
        return Math.max(0, good - majority);
    }

    private static Integer margin(Placed one) {
        return margin(one.size(), one.cluster());
    }
}
