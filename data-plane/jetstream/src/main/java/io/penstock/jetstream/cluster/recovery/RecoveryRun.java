package io.penstock.jetstream.cluster.recovery;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.cluster.meta.GroupIndex;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.cluster.meta.MetaRecord;
import io.penstock.jetstream.cluster.meta.MetaState;
import io.penstock.jetstream.cluster.meta.NodeEntry;
import io.penstock.jetstream.cluster.meta.SoloNames;
import io.penstock.jetstream.cluster.rpc.PeerRequest;
import io.penstock.jetstream.cluster.rpc.PeerRpc;
import io.penstock.jetstream.cluster.rpc.ReplicaReport;
import io.penstock.jetstream.loop.Countdown;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * One request for a recovery: finds the groups without a majority and, if asked to, recovers the metadata, removes the
 * lost nodes and recovers the other groups. Owned by the control loop.
 */
final class RecoveryRun {
    private static final long STEP_NANOS = 500_000_000L;
    private static final long LIMIT_NANOS = 24_000_000_000L;

    /** Longer than a round of the balancer. */
    private static final long BALANCER_NANOS = 8_000_000_000L;

    /** How long a preview waits for replicas that are being opened. */
    private static final long OPENING_NANOS = 10_000_000_000L;

    /** The most streams that an answer lists. */
    private static final int MAX_STREAMS = 2000;

    private final RecoveryRequests.Body request;
    private final MetaMachine machine;
    private final Replicas replicas;
    private final PeerRpc rpc;
    private final GroupLoop loop;
    private final Consumer<ObjectNode> reply;
    private final long began;

    /** The last plan of each group that had no majority during this run. */
    private final Map<String, RecoveryPlan> plans = new TreeMap<>();

    /** Null in a preview. A survivor applies the end of its log only once it leads. */
    private Replicas.Survey last;

    private int listed;

    RecoveryRun(
            RecoveryRequests.Body request,
            MetaMachine machine,
            Replicas replicas,
            PeerRpc rpc,
            GroupLoop loop,
            Consumer<ObjectNode> reply) {
        this.request = request;
        this.machine = machine;
        this.replicas = replicas;
        this.rpc = rpc;
        this.loop = loop;
        this.reply = reply;
        this.began = loop.steady();
    }

    void start() {
        Set<String> surveyed = Set.copyOf(machine.state().groups().keySet());
        survey(survey -> {
            String refusal = refusal(survey);
            if (refusal != null) {
                reply.accept(RecoveryRequests.error(JsError.STREAM_GENERAL_ERROR.of(refusal)));
            } else if (!request.apply() && !isComplete(survey, surveyed) && loop.steady() - began < OPENING_NANOS) {
                loop.schedule(STEP_NANOS, this::start);
            } else if (request.apply()) {
                apply(survey);
            } else {
                plan(survey);
                answer(false);
            }
        });
    }

    /** A survey replays the metadata's log, which can name more groups. Nodes then open their replicas of them. */
    private boolean isComplete(Replicas.Survey survey, Set<String> surveyed) {
        return machine.state().groups().keySet().stream()
                .allMatch(group -> surveyed.contains(group) && !survey.awaitsReplica(group));
    }

    private void survey(Consumer<Replicas.Survey> done) {
        List<String> groups = new ArrayList<>(List.of(MetaMachine.GROUP));
        groups.addAll(machine.state().groups().keySet());
        replicas.survey(groups, true, done);
    }

    private String refusal(Replicas.Survey survey) {
        Map<String, ReplicaReport> metadata = survey.of(MetaMachine.GROUP);
        Set<String> known = new TreeSet<>(machine.state().nodes().keySet());
        metadata.values().forEach(replica -> replica.log().quorums().forEach(known::addAll));
        for (String node : request.lost()) {
            if (!known.contains(node)) {
                return "'" + node + "' is no node of this cluster, which has " + String.join(", ", known);
            }
            if (rpc.online(node) && !hasNewStore(survey, node) && !machine.leading()) {
                return "'" + node + "' is running with its store, so it is not lost";
            }
        }
        return null;
    }

    private static boolean hasNewStore(Replicas.Survey survey, String node) {
        ReplicaReport metadata = survey.of(MetaMachine.GROUP).get(node);
        return metadata != null && metadata.log().waiting();
    }

    /** The plans of the groups that have no majority now. */
    private List<RecoveryPlan> plan(Replicas.Survey survey) {
        MetaState state = machine.state();
        List<RecoveryPlan> found = new ArrayList<>();
        plan(survey, MetaMachine.GROUP, state.members()).ifPresent(found::add);
        state.groups()
                .values()
                .forEach(group -> plan(survey, group.name(), group.target()).ifPresent(found::add));
        found.forEach(plan -> plans.put(plan.group(), plan));
        return found;
    }

    private Optional<RecoveryPlan> plan(Replicas.Survey survey, String group, List<String> target) {
        return RecoveryPlan.of(group, survey.of(group), target, rpc::online, node -> {
            if (survey.answered(node)) {
                // A node with a new store opens its groups once it has joined, and they may have checkpoints.
                return !target.contains(node) || (!request.apply() && hasNewStore(survey, node));
            }
            NodeEntry entry = machine.state().node(node);
            boolean removed = entry != null && entry.state() == NodeEntry.State.REMOVED;
            return !rpc.online(node) && (removed || request.lost().contains(node));
        });
    }

    // --- applying -------------------------------------------------------------------------------------------------

    private void apply(Replicas.Survey survey) {
        List<RecoveryPlan> due = plan(survey);
        last = survey;
        if (!due.isEmpty() && due.getFirst().group().equals(MetaMachine.GROUP)) {
            if (due.getFirst().ready()) {
                carryOut(due.subList(0, 1));
            } else {
                answer(false);
            }
        } else if (!machine.leading()) {
            again();
        } else if (!removals().isEmpty()) {
            giveUp(request.lost());
            machine.propose(removals(), MetaMachine.Outcome.always(this::again));
        } else if (due.stream().allMatch(plan -> waitsForOfflineNode(plan) || hasNoNode(plan))) {
            answer(due.stream().noneMatch(this::waitsForOfflineNode));
        } else {
            carryOut(due.stream()
                    .filter(plan -> plan.ready() && !survey.awaitsReplica(plan.group()))
                    .toList());
        }
    }

    private boolean waitsForOfflineNode(RecoveryPlan plan) {
        return !plan.waitsFor().stream().allMatch(rpc::online);
    }

    /** Whether all replicas are lost and the balancer has found no other node for the group. */
    private boolean hasNoNode(RecoveryPlan plan) {
        return loop.steady() - began > BALANCER_NANOS
                && machine.state().replicas(plan.group()).stream().noneMatch(rpc::online);
    }

    private List<MetaRecord> removals() {
        return request.lost().stream()
                .filter(node -> !rpc.online(node) && machine.state().members().contains(node))
                .<MetaRecord>map(node -> new MetaRecord.NodeChanged(node, NodeEntry.State.REMOVED))
                .toList();
    }

    private void carryOut(List<RecoveryPlan> ready) {
        Countdown all = new Countdown(this::again);
        for (RecoveryPlan plan : ready) {
            giveUp(plan.lost());
            replicas.carryOut(plan, all.part());
        }
        all.start();
    }

    private void giveUp(List<String> lost) {
        replicas.nodes().stream().sorted().forEach(node -> rpc.tell(node, new PeerRequest.GivenUp(lost)));
    }

    private void again() {
        if (loop.steady() - began > LIMIT_NANOS) {
            answer(false);
        } else {
            loop.schedule(STEP_NANOS, () -> survey(this::apply));
        }
    }

    // --- the answer -----------------------------------------------------------------------------------------------

    private void answer(boolean applied) {
        Set<String> lost = new TreeSet<>(request.lost());
        plans.values().forEach(plan -> lost.addAll(plan.lost()));
        // A node that runs reports its own missing streams, and may have adopted a store that has them all.
        lost.removeIf(rpc::online);
        ObjectNode answer = JetStreamJson.object().put("applied", applied);
        lost.forEach(answer.putArray("lost")::add);
        ArrayNode groups = answer.putArray("groups");
        plans.values().forEach(plan -> describe(plan, groups.addObject()));
        ArrayNode alone = answer.putArray("lost_streams");
        int count = 0;
        for (String node : lost) {
            for (StreamAssignment stream :
                    machine.state().groupStreams(SoloNames.group(node)).all()) {
                if (stream.group().equals(SoloNames.group(node)) && count++ < MAX_STREAMS) {
                    name(alone.addObject(), stream).put("node", node);
                }
            }
        }
        reply.accept(answer.put("lost_stream_count", count));
    }

    private void describe(RecoveryPlan plan, ObjectNode group) {
        ReplicaReport survivor = plan.hasData() ? plan.replicas().get(plan.survivor()) : null;
        GroupIndex assigned = machine.state().groupStreams(plan.group());
        group.put("group", plan.group()).put("survivor", survivor == null ? "" : plan.survivor());
        group.put("last_index", survivor == null ? 0 : survivor.position());
        plan.waitsFor().forEach(group.putArray("waits_for")::add);
        ArrayNode streams = group.put("stream_count", assigned.size()).putArray("streams");
        Map<Long, ReplicaReport.StreamEnd> ends = new TreeMap<>();
        if (survivor != null) {
            ReplicaReport now = last == null ? survivor : last.of(plan.group()).getOrDefault(plan.survivor(), survivor);
            now.streams().forEach(end -> ends.put(end.generation(), end));
        }
        assigned.all().stream()
                .limit(Math.min(Replicas.MAX_STREAMS, MAX_STREAMS - listed))
                .forEach(stream -> {
                    ReplicaReport.StreamEnd end = ends.get(stream.generation());
                    name(streams.addObject(), stream)
                            .put("messages", end == null ? -1 : end.messages())
                            .put("last_seq", end == null ? -1 : end.lastSequence());
                });
        listed += streams.size();
    }

    private static ObjectNode name(ObjectNode json, StreamAssignment stream) {
        return json.put("account", stream.account()).put("stream", stream.stream());
    }
}
