package io.penstock.jetstream.cluster.placement;

import io.penstock.jetstream.account.LimitErrors;
import io.penstock.jetstream.account.PlanRoom;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.cluster.health.NodeHealth;
import io.penstock.jetstream.cluster.meta.GroupEntry;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.cluster.meta.MetaRecord;
import io.penstock.jetstream.cluster.meta.SoloNames;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.StorageType;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the group of a stream, or makes up one. */
public final class GroupPlacer {
    private static final Logger LOG = LoggerFactory.getLogger(GroupPlacer.class);
    private static final String DIGITS = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
    private static final int DEFAULT_REPLICAS = 3;

    /** Nodes that have this many dead groups together get no further one. It is more than their default groups. */
    private static final int MAX_DEAD_GROUPS = 64;

    private final MetaMachine machine;
    private final PlacementCandidates nodes;
    private final NodeHealth health;
    private final PlanRoom plans;
    private final FreePlanPlacement freePlan;
    private final Random random;
    private final MoveRoom room = new MoveRoom();
    private Set<String> fullNodes = Set.of();
    private Set<Long> balancing = Set.of();
    private Set<String> leaderlessGroups = Set.of();

    /** Where a stream goes; {@code made} is a group that must be set first, or null. */
    public record Found(String group, MetaRecord.GroupSet made) {
        public static final Found STAYS = new Found("", null);

        /** The records that give a stream this configuration and send it here. */
        public List<MetaRecord> records(
                StreamAssignment stream, StreamConfig config, StreamAssignment.Request request) {
            MetaRecord change = new MetaRecord.StreamChanged(
                    stream.account(),
                    stream.stream(),
                    stream.generation(),
                    group,
                    JetStreamJson.write(config),
                    stream.version(),
                    request);
            return made == null ? List.of(change) : List.of(made, change);
        }
    }

    public GroupPlacer(
            MetaMachine machine, PlacementCandidates nodes, NodeHealth health, PlanRoom plans, Random random) {
        this.machine = machine;
        this.nodes = nodes;
        this.health = health;
        this.plans = plans;
        this.freePlan = new FreePlanPlacement(machine, nodes, room, plans);
        this.random = random;
    }

    /**
     * Takes the balancer's latest findings.
     *
     * @param full nodes that get a stream only if it can go nowhere else
     * @param moving generations of the streams that the balancer is moving; a client's update overrides such a move
     * @param leaderless groups that have had no leader for a while, which get no stream
     */
    public void advise(Set<String> full, Set<Long> moving, Set<String> leaderless) {
        fullNodes = full;
        balancing = moving;
        leaderlessGroups = leaderless;
    }

    public MoveRoom room() {
        return room;
    }

    /**
     * Where a new stream goes: to nodes that are online, or else to nodes of which a majority is.
     *
     * @throws JsException 10005 when no nodes will do, with the reasons
     */
    public Found find(String account, StreamConfig config) {
        return find(account, config, "", 0);
    }

    /** As {@link #find(String, StreamConfig)}, for a stream that is being restored into a group and has so many bytes. */
    public Found find(String account, StreamConfig config, String group, long bytes) {
        return findForClient(account, config, group, 0, bytes);
    }

    /** The most replicas, up to the configured number, that the nodes' tags and zones allow, whatever their state and room. */
    public int mostReplicas(StreamConfig config) {
        List<Placement.Candidate> all = nodes.candidates(false);
        Placement.Wanted asked = wanted(config, 0);
        int replicas = asked.replicas();
        while (replicas > 0 && !Placement.choose(all, asked.anyNodes(replicas)).found()) {
            replicas--;
        }
        return replicas;
    }

    private Found findForClient(String account, StreamConfig config, String group, long generation, long bytes) {
        List<Placement.Candidate> candidates = candidates(config, group, generation, bytes);
        Placement.Wanted wanted = wanted(config, reserved(account, config));
        if (plans.isFree(account)) {
            List<Placement.Candidate> roomy = freePlan.narrow(candidates, isVolatile(config), group, generation, bytes);
            // An empty stream takes no room, so it may go to full nodes when there are no others.
            candidates = bytes == 0
                    ? prefer(roomy, candidates, wanted)
                    : require(roomy, candidates, wanted.orMajority(), config);
        }
        try {
            return find(config, candidates, wanted.orMajority());
        } catch (JsException e) {
            if (candidates.stream().anyMatch(node -> wanted.maxBytes() > node.free())) {
                logNoRoom(config, candidates);
            }
            throw e;
        }
    }

    private static List<Placement.Candidate> prefer(
            List<Placement.Candidate> roomy, List<Placement.Candidate> all, Placement.Wanted wanted) {
        return Placement.choose(roomy, wanted).found() ? roomy : all;
    }

    /** @throws JsException 10047 or 10028 when only the room of free accounts stands in the way */
    private static List<Placement.Candidate> require(
            List<Placement.Candidate> roomy,
            List<Placement.Candidate> all,
            Placement.Wanted wanted,
            StreamConfig config) {
        if (!Placement.choose(roomy, wanted).found()
                && Placement.choose(all, wanted).found()) {
            throw LimitErrors.freePlanFull(isVolatile(config));
        }
        return roomy;
    }

    /** The bytes that a stream reserves on each of its nodes. */
    long reserved(String account, StreamConfig config) {
        return plans.reservedOfNode(account, config.reservedBytes());
    }

    /**
     * As the method below, for the operator and for repairs, with the size that the balancer knows. The stream of a free
     * account may pass the room of free accounts if no node has enough.
     */
    public Found elsewhere(StreamAssignment stream, StreamConfig config, String without) {
        return elsewhere(stream, config, without, room.bytes(stream.generation()), false);
    }

    /**
     * Where a stream goes that its owner sends away. All nodes there are online: no replica that works is given up for one that
     * does not.
     *
     * @param without node that is not to have a replica; empty for none
     * @param bytes the size of one replica
     * @throws JsException 10005 when no nodes will do, with the reasons
     */
    public Found elsewhere(StreamAssignment stream, StreamConfig config, String without, long bytes) {
        return elsewhere(stream, config, without, bytes, true);
    }

    private Found elsewhere(StreamAssignment stream, StreamConfig config, String without, long bytes, boolean byOwner) {
        List<Placement.Candidate> candidates = candidates(config, stream.group(), stream.generation(), bytes).stream()
                .filter(c -> !c.name().equals(without))
                .toList();
        Placement.Wanted wanted = wanted(config, reserved(stream.account(), config));
        if (plans.isFree(stream.account())) {
            List<Placement.Candidate> roomy =
                    freePlan.narrow(candidates, isVolatile(config), stream.group(), stream.generation(), bytes);
            candidates = byOwner && bytes > 0
                    ? require(roomy, candidates, wanted, config)
                    : prefer(roomy, candidates, wanted);
        }
        return admit(stream, config, bytes, find(config, candidates, wanted));
    }

    /** Counts a move against the room of its target until the balancer has seen it. */
    public Found admit(StreamAssignment stream, StreamConfig config, long bytes, Found found) {
        if (!isVolatile(config) && !found.group().equals(stream.group())) {
            List<String> to = found.made() == null
                    ? machine.state().replicas(found.group())
                    : found.made().target();
            room.admit(
                    stream.generation(),
                    new MoveRoom.Copy(bytes, machine.state().replicas(stream.group()), to));
        }
        return found;
    }

    /** @param group where the stream is now, empty for a new one */
    private List<Placement.Candidate> candidates(StreamConfig config, String group, long generation, long bytes) {
        List<String> holders = machine.state().replicas(group);
        boolean solo = SoloNames.node(group) != null;
        List<Placement.Candidate> candidates = new ArrayList<>();
        for (Placement.Candidate node : nodes.candidates(isVolatile(config))) {
            boolean holds = holders.contains(node.name());
            boolean stays = holds && solo && config.numReplicas() == 1;
            boolean fits = isVolatile(config)
                    ? nodes.hasMemory(node.name(), bytes)
                    : room.fits(node.name(), generation, bytes, holds);
            // A replicated stream is no further asset to the nodes that have it.
            Placement.Candidate counted = holds && !solo ? node.withHaAssets(0) : node;
            candidates.add(stays || fits ? counted : counted.withoutRoom());
        }
        return candidates;
    }

    private static boolean isVolatile(StreamConfig config) {
        return config.storage() == StorageType.MEMORY && config.numReplicas() == 1;
    }

    private Placement.Wanted wanted(StreamConfig config, long reserved) {
        String cluster = config.placement() == null ? "" : config.placement().cluster();
        return nodes.wanted(config.numReplicas(), cluster, tags(config), reserved, List.of());
    }

    public static List<String> tags(StreamConfig config) {
        return config.placement() == null ? List.of() : config.placement().tags();
    }

    private Found find(StreamConfig config, List<Placement.Candidate> all, Placement.Wanted wanted) {
        List<Placement.Candidate> sound = all.stream()
                .filter(node -> node.online() && !fullNodes.contains(node.name()) && !health.avoids(node.name()))
                .toList();
        boolean selective = !fullNodes.isEmpty() || !health.avoided().isEmpty();
        List<Placement.Candidate> candidates =
                selective && Placement.choose(sound, wanted).found() ? sound : all;
        Placement.Choice choice = Placement.choose(candidates, wanted);
        if (!choice.found()) {
            throw JsError.CLUSTER_NO_PEERS.raise(choice.problem());
        }
        if (config.numReplicas() == 1) {
            return new Found(SoloNames.group(choice.nodes().getFirst()), null);
        }
        Set<String> eligible = Placement.eligible(candidates, wanted);
        Set<String> offline = candidates.stream()
                .filter(c -> !c.online())
                .map(Placement.Candidate::name)
                .collect(Collectors.toSet());
        // The choice has as few nodes that are offline as can be.
        long fewest = choice.nodes().stream().filter(offline::contains).count();
        List<GroupEntry> serving = machine.state().groups().values().stream()
                .filter(g -> serves(g, config.numReplicas(), eligible)
                        && !isDead(g)
                        && g.target().stream().filter(offline::contains).count() <= fewest)
                .toList();
        GroupEntry best = leastLoaded(serving);
        // Groups that are made on demand grow in number with their streams, until they fill the loops.
        boolean another = best != null && fewest == 0 && streamsIn(best) > 0 && serving.size() < loops(choice.nodes());
        if (best != null && !another) {
            return new Found(best.name(), null);
        }
        long dead = machine.state().groups().values().stream()
                .filter(g -> isDead(g) && choice.nodes().containsAll(g.target()))
                .count();
        if (dead >= MAX_DEAD_GROUPS) {
            throw JsError.CLUSTER_NO_PEERS.raise("no suitable peers for placement, miscellaneous issue");
        }
        MetaRecord.GroupSet made = make(
                config.numReplicas(),
                choice.nodes(),
                fewest == 0 ? "" : choice.nodes().getFirst());
        return new Found(made.name(), made);
    }

    /** Whether a group elects no leader, or half of its replicas have lost their data. */
    private boolean isDead(GroupEntry group) {
        return leaderlessGroups.contains(group.name())
                || group.rejoining().size() * 2 >= group.target().size();
    }

    /** The group with the fewest streams; among equals, the one whose preferred leader leads the fewest. */
    private GroupEntry leastLoaded(List<GroupEntry> groups) {
        Map<String, Integer> led = new HashMap<>();
        machine.state().groups().values().forEach(g -> led.merge(g.preferredLeader(), streamsIn(g), Integer::sum));
        return groups.stream()
                .min(Comparator.comparingInt(this::streamsIn)
                        .thenComparingInt(g -> led.get(g.preferredLeader()))
                        .thenComparing(GroupEntry::name))
                .orElse(null);
    }

    private int streamsIn(GroupEntry group) {
        return machine.state().groupStreams(group.name()).size();
    }

    private int loops(List<String> members) {
        return members.stream().mapToInt(nodes::groupsToLead).min().orElse(1);
    }

    private static boolean serves(GroupEntry group, int replicas, Set<String> eligible) {
        return group.replicas() == replicas
                && group.target().size() == replicas
                && eligible.containsAll(group.target());
    }

    /**
     * Where a stream goes under a new configuration. As in nats-server, one that is being scaled may be scaled again, and
     * a move goes with no other move or scaling.
     *
     * @param bytes the size of one replica
     * @throws JsException 10123, 10124 or 10226 for what does not go together; 10005 when no nodes will do; 10047 or
     *     10028 when its nodes have no room for a higher {@code max_bytes}
     */
    public Found target(StreamAssignment stream, StreamConfig config, long bytes) {
        StreamConfig before = machine.state().desired(stream);
        boolean scales = config.numReplicas() != before.numReplicas();
        boolean moves = !Objects.equals(config.placement(), before.placement());
        boolean overrides =
                (scales || moves) && balancing.contains(stream.generation()) && before.equals(stream.config());
        if (!stream.target().isEmpty() && !overrides) {
            if (!scales && !moves) {
                checkRoom(stream.account(), stream.target(), before, config);
                return new Found(stream.target(), null);
            }
            if (before.numReplicas() == stream.config().numReplicas()) {
                throw JsError.STREAM_MOVE_IN_PROGRESS.raise();
            }
            if (moves) {
                throw JsError.STREAM_RECONFIGURE_IN_PROGRESS.raise();
            }
        }
        if (mayStay(stream.group(), config)) {
            checkRoom(stream.account(), stream.group(), before, config);
            return Found.STAYS;
        }
        if (scales && moves) {
            throw JsError.STREAM_MOVE_AND_SCALE.raise();
        }
        Found found = findForClient(stream.account(), config, stream.group(), stream.generation(), bytes);
        return found.group().equals(stream.group()) ? Found.STAYS : admit(stream, config, bytes, found);
    }

    /**
     * Checks that a moving stream may stay where it is. Its {@code max_bytes} may have been raised for the target.
     *
     * @throws JsException 10047 or 10028 when its nodes have reserved more than they have
     */
    public void checkStay(StreamAssignment stream) {
        boolean memory = isVolatile(stream.config());
        if (reserved(stream.account(), stream.config()) > 0 && !nodes.canReserve(stream.group(), memory, 0)) {
            throw noRoom(stream.config(), memory);
        }
    }

    /** More may be reserved than limits of today allow: what asks for no more is let through. */
    private void checkRoom(String account, String group, StreamConfig before, StreamConfig config) {
        long added = reserved(account, config) - reserved(account, before);
        boolean memory = config.storage() == StorageType.MEMORY && SoloNames.node(group) != null;
        if (added > 0 && !nodes.canReserve(group, memory, added)) {
            throw noRoom(config, memory);
        }
    }

    private JsException noRoom(StreamConfig config, boolean memory) {
        logNoRoom(config, nodes.candidates(memory));
        return (memory ? JsError.MEMORY_RESOURCES_EXCEEDED : JsError.STORAGE_RESOURCES_EXCEEDED).raise();
    }

    /** The figures are for the operator: a refusal must not tell a tenant how much room the cluster has. */
    private static void logNoRoom(StreamConfig config, List<Placement.Candidate> candidates) {
        LOG.warn(
                "no room for max_bytes {} of stream {} with {} replicas; free bytes: {}",
                config.reservedBytes(),
                config.name(),
                config.numReplicas(),
                candidates.stream()
                        .map(node -> node.name() + " " + (node.free() < 0 ? "too few for its messages" : node.free()))
                        .collect(Collectors.joining(", ")));
    }

    /** Whether a stream may stay in its group under another configuration. */
    public boolean mayStay(String group, StreamConfig config) {
        String cluster = config.placement() == null ? "" : config.placement().cluster();
        List<Placement.Candidate> candidates = nodes.candidates(false).stream()
                .map(c -> new Placement.Candidate(
                        c.name(), c.cluster(), c.tags(), true, false, c.zone(), c.free(), c.capacity(), 0, 0))
                .toList();
        Set<String> eligible =
                Placement.eligible(candidates, nodes.wanted(config.numReplicas(), cluster, tags(config), 0, List.of()));
        String node = SoloNames.node(group);
        if (node != null) {
            return config.numReplicas() == 1 && eligible.contains(node);
        }
        GroupEntry entry = machine.state().group(group);
        return entry != null && entry.replicas() == config.numReplicas() && eligible.containsAll(entry.target());
    }

    private MetaRecord.GroupSet make(int replicas, List<String> members, String first) {
        List<List<String>> others = machine.state().groups().values().stream()
                .map(GroupEntry::ranked)
                .toList();
        List<String> target = members.stream().sorted().toList();
        List<String> ranked = new ArrayList<>(LeaderBalancer.rank(target, others));
        if (ranked.remove(first)) {
            ranked.addFirst(first);
        }
        return new MetaRecord.GroupSet(name(replicas), replicas, target, ranked);
    }

    private String name(int replicas) {
        StringBuilder name = new StringBuilder("S-R" + replicas + "F-");
        for (int i = 0; i < 8; i++) {
            name.append(DIGITS.charAt(random.nextInt(DIGITS.length())));
        }
        return name.toString();
    }

    /** The next group every cluster should have: one for each loop of each node to lead; null when all are there. */
    public MetaRecord.GroupSet missingDefault() {
        // The balancer changes preferred leaders, so only the cluster's total says whether a group is missing.
        long present = machine.state().groups().values().stream()
                .filter(g -> g.replicas() == DEFAULT_REPLICAS)
                .count();
        int wanted =
                machine.state().members().stream().mapToInt(nodes::groupsToLead).sum();
        if (present >= wanted) {
            return null;
        }
        List<Placement.Candidate> candidates =
                nodes.candidates(false).stream().map(this::byGroups).toList();
        if (candidates.size() < DEFAULT_REPLICAS) {
            return null;
        }
        // Every node gets its first group before any gets a second.
        Comparator<Placement.Candidate> fewestFirst = Comparator.comparingLong(node -> defaultGroupsLed(node.name()));
        for (Placement.Candidate node : candidates.stream().sorted(fewestFirst).toList()) {
            if (defaultGroupsLed(node.name()) < nodes.groupsToLead(node.name()) && node.online() && !node.draining()) {
                Placement.Choice choice = Placement.choose(candidates, nodes.even(DEFAULT_REPLICAS, node.name()));
                if (choice.found() && choice.nodes().contains(node.name())) {
                    return make(DEFAULT_REPLICAS, choice.nodes(), node.name());
                }
            }
        }
        return null;
    }

    private long defaultGroupsLed(String node) {
        return machine.state().groups().values().stream()
                .filter(g ->
                        g.replicas() == DEFAULT_REPLICAS && g.preferredLeader().equals(node))
                .count();
    }

    /** Groups weigh, not what is in them yet: they are made before any stream. */
    private Placement.Candidate byGroups(Placement.Candidate c) {
        int groups = (int) machine.state().groups().values().stream()
                .filter(g -> g.target().contains(c.name()))
                .count();
        return c.withHaAssets(groups);
    }
}
