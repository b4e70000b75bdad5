package io.penstock.jetstream.cluster.balance;

import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.cluster.health.NodeHealth;
import io.penstock.jetstream.cluster.membership.ClusterSettings;
import io.penstock.jetstream.cluster.meta.GroupEntry;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.cluster.meta.MetaRecord;
import io.penstock.jetstream.cluster.meta.MetaState;
import io.penstock.jetstream.cluster.placement.GroupPlacer;
import io.penstock.jetstream.cluster.placement.Relocations;
import io.penstock.jetstream.cluster.rpc.NodeLoad;
import io.penstock.jetstream.cluster.rpc.PeerRequest;
import io.penstock.jetstream.cluster.rpc.PeerRpc;
import io.penstock.jetstream.loop.LoopContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the balancer on the metadata leader. A round asks every node for its load, plans on the background pool, and
 * proposes the moves. Owned by the control loop.
 */
public final class BalancerRounds {
    private static final Logger LOG = LoggerFactory.getLogger(BalancerRounds.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final long ACTIVE_INTERVAL_NANOS = 1_000_000_000L;
    private static final long IDLE_INTERVAL_NANOS = 5_000_000_000L;

    private final ClusterSettings settings;
    private final MetaMachine machine;
    private final PeerRpc rpc;
    private final GroupPlacer placer;
    private final NodeHealth health;
    private final Relocations relocations;
    private final LoopContext control;
    private final History history;
    private final Map<Move.Reason, Long> started = new EnumMap<>(Move.Reason.class);

    private Plan plan = Plan.EMPTY;

    /** The metadata that the plan was made from; null before this leader's first round. */
    private MetaState planned;

    private boolean inRound;
    private long roundAt;

    public BalancerRounds(
            ClusterSettings settings,
            MetaMachine machine,
            PeerRpc rpc,
            GroupPlacer placer,
            NodeHealth health,
            LoopContext control) {
        this.settings = settings;
        this.machine = machine;
        this.rpc = rpc;
        this.placer = placer;
        this.health = health;
        this.relocations = new Relocations(machine, placer);
        this.control = control;
        this.history = new History(settings.replaceNanos());
    }

    /** Starts a round if one is due. Only the metadata leader calls this. */
    public void step() {
        boolean active = !planIsCurrent()
                || placer.room().isOutdated()
                || !plan.running().isEmpty()
                || !plan.starting().isEmpty();
        long interval = Math.min(settings.replaceNanos(), active ? ACTIVE_INTERVAL_NANOS : IDLE_INTERVAL_NANOS);
        if (inRound || now() - roundAt < interval) {
            return;
        }
        inRound = true;
        roundAt = now();
        placer.room().measuring();
        List<String> online =
                machine.state().members().stream().filter(rpc::online).toList();
        rpc.askAll(online, new PeerRequest.Load(), TIMEOUT, this::plan);
    }

    private void plan(Map<String, NodeLoad> loads) {
        if (!machine.ledAt(roundAt)) {
            inRound = false;
            return;
        }
        health.avoided().keySet().forEach(node -> history.unsettle(node, now()));
        Observation seen = history.observe(machine.state(), loads, now());
        control.background(() -> Balancer.plan(seen, settings.uniqueTag(), settings.maxHaAssets()), (next, failure) -> {
            inRound = false;
            if (failure != null) {
                LOG.error("the balancer failed to make a plan", failure);
            } else if (machine.ledAt(roundAt) && sameTopology(seen.state())) {
                adopt(next, seen);
                propose();
                placer.room().measured(next.spaces(), next.streamBytes());
            }
        });
    }

    private void adopt(Plan next, Observation seen) {
        next.obstacles().stream()
                .filter(obstacle -> !plan.obstacles().contains(obstacle))
                .forEach(obstacle -> LOG.warn("balancer: {}", obstacle.message()));
        plan = next;
        planned = seen.state();
        history.planned(plan, now());
        placer.advise(
                plan.nodes().stream()
                        .filter(Plan.NodeSummary::full)
                        .map(Plan.NodeSummary::name)
                        .collect(Collectors.toSet()),
                Stream.concat(plan.running().stream(), plan.starting().stream())
                        .filter(move -> move.stream() != null && move.reason() != Move.Reason.OTHER)
                        .map(move -> move.stream().generation())
                        .collect(Collectors.toSet()),
                seen.leaderless());
        plan.starting().stream()
                .filter(move -> move.stream() != null && move.to().isEmpty())
                .forEach(move -> placer.room().cancelled(move.stream().generation(), move.bytes()));
    }

    private void propose() {
        List<MetaRecord> records = new ArrayList<>();
        for (Move move : plan.starting()) {
            // A stream with other tags may have joined the group while the plan was made.
            if (planned.groupStreams(move.group())
                    .tags()
                    .equals(machine.state().groupStreams(move.group()).tags())) {
                LOG.info("balancer: {}", BalancerStatus.MoveView.of(move, true).describe());
                started.merge(move.reason(), 1L, Long::sum);
                records.add(move.record(planned));
            }
        }
        if (!records.isEmpty()) {
            inRound = true;
            machine.propose(records, MetaMachine.Outcome.always(() -> inRound = false));
        }
    }

    private boolean planIsCurrent() {
        return planned != null && sameTopology(planned);
    }

    private boolean sameTopology(MetaState before) {
        MetaState state = machine.state();
        return before.balancerPaused() == state.balancerPaused()
                && before.nodes().equals(state.nodes())
                && before.groups().equals(state.groups());
    }

    /** The records that move the next stream out of a group that no node can take whole; empty for none. */
    public List<MetaRecord> nextRelocation() {
        return planIsCurrent() ? relocations.next(plan.stuck()::contains, lost()) : List.of();
    }

    /** Why single streams find no node. */
    public List<String> waiting() {
        return relocations.waiting();
    }

    /** The nodes whose replicas and metadata vote are being replaced. */
    public Set<String> lost() {
        return plan.lost();
    }

    /** The latest plan; null unless this node leads the metadata. */
    public BalancerStatus status() {
        return machine.leading()
                ? BalancerStatus.of(
                        settings, machine.state(), plan, relocations.waitingNodes(), health.avoided(), started)
                : null;
    }

    public void leaderChanged() {
        history.leaderChanged();
        plan = Plan.EMPTY;
        planned = null;
        placer.advise(Set.of(), Set.of(), Set.of());
        placer.room().measuring();
        placer.room().measured(Map.of(), Map.of());
    }

    public void groupChanged(GroupEntry before, GroupEntry after) {
        history.groupChanged(before, after, now());
    }

    public void streamChanged(StreamAssignment stream) {
        history.streamChanged(stream, now());
    }

    private long now() {
        return control.loop().steady();
    }
}
