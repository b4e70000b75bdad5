package io.penstock.jetstream.cluster.balance;

import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.cluster.meta.GroupEntry;
import io.penstock.jetstream.cluster.meta.MetaState;
import io.penstock.jetstream.cluster.meta.SoloNames;
import io.penstock.jetstream.cluster.rpc.NodeLoad;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the balancer remembers between rounds. All times are steady nanoseconds. Not thread-safe. */
final class History {
    private static final long SETTLE_NANOS = Duration.ofMinutes(1).toNanos();
    private static final long HOT_NANOS = Duration.ofMinutes(10).toNanos();
    private static final long REST_NANOS = Duration.ofHours(1).toNanos();

    /** Several election time-outs. */
    private static final long LEADERLESS_NANOS = Duration.ofSeconds(10).toNanos();

    private static final int MAX_RESTING = 10_000;

    private record Since(boolean online, long time) {}

    private final long replaceNanos;
    private final Map<String, Since> nodes = new HashMap<>();
    private final Map<Move.Key, Move.Reason> reasons = new HashMap<>();

    /** Oldest first. */
    private final LinkedHashMap<Move.Key, Long> movedAt = new LinkedHashMap<>();

    private Map<Observation.LoopId, Long> hotSince = Map.of();
    private final Map<String, Long> leaderlessSince = new HashMap<>();

    History(long replaceNanos) {
        this.replaceNanos = replaceNanos;
    }

    /** A new metadata leader has not watched the nodes, so their clocks start again. */
    void leaderChanged() {
        nodes.clear();
        reasons.clear();
        leaderlessSince.clear();
        hotSince = Map.of();
    }

    /** A sick node counts as one that has just come back, so no optional move goes to it. */
    void unsettle(String node, long now) {
        nodes.computeIfPresent(node, (_, since) -> since.online() ? new Since(true, now) : since);
    }

    /** Every node records moves as it applies them, so the next leader knows them too. */
    void groupChanged(GroupEntry before, GroupEntry after, long now) {
        if (before == null) {
            return;
        }
        after.target().stream()
                .filter(node -> !before.target().contains(node))
                .forEach(node -> moved(new Move.Key(Move.Kind.REPLICA, after.name(), node), now));
        if (before.target().equals(after.target()) && !before.preferredLeader().equals(after.preferredLeader())) {
            moved(new Move.Key(Move.Kind.LEADER, after.name(), after.preferredLeader()), now);
        }
    }

    void streamChanged(StreamAssignment stream, long now) {
        if (!stream.target().isEmpty()) {
            moved(Move.Key.of(stream, stream.target()), now);
            // The stream also rests if its move is cancelled.
            moved(Move.Key.of(stream, stream.group()), now);
        }
    }

    private void moved(Move.Key move, long now) {
        movedAt.putLast(move, now);
        if (movedAt.size() > MAX_RESTING) {
            movedAt.pollFirstEntry();
        }
    }

    void planned(Plan plan, long now) {
        plan.running().forEach(move -> moved(move.key(), now));
        reasons.keySet().retainAll(movedAt.keySet());
        Set<Move.Key> running = plan.running().stream().map(Move::key).collect(Collectors.toSet());
        // A replica's copy is not reported during an election, so its reason is kept while it rests.
        reasons.keySet().removeIf(key -> key.kind() != Move.Kind.REPLICA && !running.contains(key));
        plan.starting().forEach(move -> reasons.put(move.key(), move.reason()));
    }

    /** A new leader cannot tell who started a stream's move. It takes over those that change no configuration. */
    private void adoptStreamMoves(MetaState state) {
        Stream.concat(state.groups().keySet().stream(), state.members().stream().map(SoloNames::group))
                .flatMap(group -> state.groupStreams(group).leaving().stream())
                .filter(stream -> state.desired(stream).equals(stream.config()))
                .forEach(stream -> reasons.put(Move.Key.of(stream, stream.target()), Move.Reason.RESUMED));
    }

    Observation observe(MetaState state, Map<String, NodeLoad> loads, long now) {
        if (nodes.isEmpty()) {
            adoptStreamMoves(state);
        }
        Map<String, Plan.Presence> presence = new HashMap<>();
        state.members().forEach(node -> presence.put(node, presence(node, loads.containsKey(node), now)));
        nodes.keySet().retainAll(presence.keySet());
        movedAt.values().removeIf(time -> now - time >= REST_NANOS);
        return new Observation(
                state,
                loads,
                presence,
                hotLoops(loads, now),
                leaderless(state, loads, now),
                new HashSet<>(movedAt.keySet()),
                new HashMap<>(reasons));
    }

    private Set<String> leaderless(MetaState state, Map<String, NodeLoad> loads, long now) {
        Set<String> waiting = state.groups().values().stream()
                .filter(group ->
                        group.target().stream().filter(loads::containsKey).count() * 2
                                > group.target().size())
                .map(GroupEntry::name)
                .collect(Collectors.toCollection(HashSet::new));
        loads.values().stream()
                .flatMap(load -> load.groups().stream())
                .filter(report -> !report.voters().isEmpty())
                .forEach(report -> waiting.remove(report.name()));
        leaderlessSince.keySet().retainAll(waiting);
        waiting.removeIf(group -> now - leaderlessSince.computeIfAbsent(group, _ -> now) < LEADERLESS_NANOS);
        return waiting;
    }

    private Plan.Presence presence(String node, boolean online, long now) {
        Since since = nodes.merge(node, new Since(online, now), (old, next) -> old.online() == online ? old : next);
        long elapsed = now - since.time();
        if (online) {
            return elapsed >= Math.min(SETTLE_NANOS, replaceNanos) ? Plan.Presence.ONLINE : Plan.Presence.SETTLING;
        }
        return elapsed >= replaceNanos ? Plan.Presence.LOST : Plan.Presence.OFFLINE;
    }

    private Set<Observation.LoopId> hotLoops(Map<String, NodeLoad> loads, long now) {
        Map<Observation.LoopId, Long> next = new HashMap<>();
        loads.forEach((node, load) -> {
            for (int i = 0; i < load.loops().size(); i++) {
                Observation.LoopId loop = new Observation.LoopId(node, i);
                // A short dip does not restart the clock.
                if (load.loops().get(i) >= (hotSince.containsKey(loop) ? Node.WARM : Node.HOT)) {
                    next.put(loop, hotSince.getOrDefault(loop, now));
                }
            }
        });
        hotSince = next;
        return next.keySet().stream()
                .filter(loop -> now - next.get(loop) >= Math.min(HOT_NANOS, replaceNanos))
                .collect(Collectors.toSet());
    }
}
