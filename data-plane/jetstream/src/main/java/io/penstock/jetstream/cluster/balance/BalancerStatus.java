package io.penstock.jetstream.cluster.balance;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.penstock.jetstream.cluster.health.Ailment;
import io.penstock.jetstream.cluster.membership.ClusterSettings;
import io.penstock.jetstream.cluster.meta.MetaState;
import io.penstock.jetstream.cluster.meta.NodeEntry;
import io.penstock.jetstream.cluster.meta.SoloNames;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The balancer's plan as operators and metrics see it. States, kinds and reasons are the enums' names in lower case.
 *
 * @param moves the first {@link #MAX_LISTED} moves, running ones first
 * @param started moves that this process has started, by reason
 */
public record BalancerStatus(
        @JsonProperty("cluster") String cluster,
        @JsonProperty("leader") String leader,
        @JsonProperty("state") String state,
        @JsonProperty("replace_after_seconds") long replaceAfterSeconds,
        @JsonProperty("nodes") List<NodeView> nodes,
        @JsonProperty("moves_running") int movesRunning,
        @JsonProperty("moves_waiting") int movesWaiting,
        @JsonProperty("moves") List<MoveView> moves,
        @JsonProperty("obstacles") List<ObstacleView> obstacles,
        @JsonProperty("started") Map<String, Long> started) {
    private static final int MAX_LISTED = 200;

    /** The first state that applies is shown. */
    public enum State {
        PAUSED,
        BLOCKED,
        MOVING,
        /** A node came or went a short time ago, or the metadata leader is new. */
        WAITING,
        BALANCED
    }

    /** A node; its drain is "none", "draining" or "drained". */
    public record NodeView(
            @JsonProperty("name") String name,
            @JsonProperty("zone") String zone,
            @JsonProperty("state") String state,
            @JsonProperty("drain") String drain,
            @JsonProperty("used_bytes") long usedBytes,
            @JsonProperty("capacity_bytes") long capacityBytes,
            @JsonProperty("busy_percent") long busyPercent,
            @JsonProperty("replicas") int replicas,
            @JsonProperty("leaders") int leaders,
            @JsonProperty("single_replica_streams") int singleReplicaStreams) {
        static NodeView of(Plan.NodeSummary node, MetaState state) {
            boolean draining = state.node(node.name()).state() == NodeEntry.State.DRAINING;
            // The plan may be older than the node's latest stream.
            boolean drained = draining
                    && node.replicas() == 0
                    && state.groupStreams(SoloNames.group(node.name())).size() == 0
                    && state.groups().values().stream()
                            .noneMatch(group -> group.target().contains(node.name())
                                    && state.groupStreams(group.name()).size() > 0);
            return new NodeView(
                    node.name(),
                    node.zone(),
                    label(node.presence()),
                    drained ? "drained" : draining ? "draining" : "none",
                    node.bytes(),
                    node.capacity(),
                    Math.round(node.busy() * 100),
                    node.replicas(),
                    node.leaders(),
                    node.soloStreams());
        }
    }

    /** A move; {@code subject} is a group, or an account and its stream. */
    public record MoveView(
            @JsonProperty("kind") String kind,
            @JsonProperty("subject") String subject,
            @JsonProperty("from") String from,
            @JsonProperty("to") String to,
            @JsonProperty("bytes") long bytes,
            @JsonProperty("reason") String reason,
            @JsonProperty("running") boolean running) {
        static MoveView of(Move move, boolean running) {
            String subject =
                    move.stream() == null ? move.group() : move.stream().account() + " > " + move.stream().stream();
            return new MoveView(
                    label(move.kind()),
                    subject,
                    place(move.from()),
                    place(move.to()),
                    move.bytes(),
                    label(move.reason()),
                    running);
        }

        private static String place(String name) {
            return Objects.requireNonNullElse(SoloNames.node(name), name);
        }

        String describe() {
            if (to.isEmpty()) {
                return kind.equals(label(Move.Kind.STREAM))
                        ? "cancelling the move of stream %s, because its target is offline or full".formatted(subject)
                        : "dropping replica %s from %s (%s)".formatted(subject, from, reason);
            }
            return "moving %s %s%s to %s (%s, %d bytes)"
                    .formatted(kind, subject, from.isEmpty() ? "" : " from " + from, to, reason, bytes);
        }
    }

    /** See {@link Obstacle}. */
    public record ObstacleView(
            @JsonProperty("kind") String kind,
            @JsonProperty("node") String node,
            @JsonProperty("message") String message) {}

    /** @param unplaced why streams with one replica cannot leave, by draining node */
    static BalancerStatus of(
            ClusterSettings settings,
            MetaState metadata,
            Plan plan,
            Map<String, String> unplaced,
            Map<String, Ailment> avoided,
            Map<Move.Reason, Long> started) {
        List<Obstacle> obstacles = new ArrayList<>();
        avoided.forEach((node, ailment) -> {
            if (ailment != Ailment.NONE) {
                String message = "Node %s is sick: %s. It leaves leading to the others. Check its disk and its log.";
                obstacles.add(new Obstacle(Obstacle.Kind.SICK_NODE, node, message.formatted(node, ailment.cause())));
            }
        });
        obstacles.addAll(plan.obstacles());
        unplaced.forEach((node, why) -> obstacles.add(new Obstacle(Obstacle.Kind.NO_NODE, node, why)));
        Stream<MoveView> running =
                Stream.concat(plan.running().stream(), plan.starting().stream()).map(move -> MoveView.of(move, true));
        Map<String, Long> counts = new TreeMap<>();
        EnumSet.range(Move.Reason.NODE_LOST, Move.Reason.SPREAD)
                .forEach(reason -> counts.put(label(reason), started.getOrDefault(reason, 0L)));
        return new BalancerStatus(
                settings.cluster(),
                settings.name(),
                label(state(metadata, plan, !obstacles.isEmpty())),
                Duration.ofNanos(settings.replaceNanos()).toSeconds(),
                plan.nodes().stream().map(node -> NodeView.of(node, metadata)).toList(),
                plan.running().size() + plan.starting().size(),
                plan.waiting().size(),
                Stream.concat(running, plan.waiting().stream().map(move -> MoveView.of(move, false)))
                        .limit(MAX_LISTED)
                        .toList(),
                obstacles.stream()
                        .limit(MAX_LISTED)
                        .map(one -> new ObstacleView(label(one.kind()), one.node(), one.message()))
                        .toList(),
                counts);
    }

    private static State state(MetaState metadata, Plan plan, boolean blocked) {
        if (metadata.balancerPaused()) {
            return State.PAUSED;
        }
        if (blocked) {
            return State.BLOCKED;
        }
        if (plan.hasMoves()) {
            return State.MOVING;
        }
        boolean settled = plan.nodes().size() == metadata.members().size()
                && plan.nodes().stream()
                        .allMatch(node -> node.presence() == Plan.Presence.ONLINE
                                || (node.presence() == Plan.Presence.LOST && node.replicas() == 0));
        return settled ? State.BALANCED : State.WAITING;
    }

    public static String label(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
