package io.penstock.jetstream.cluster.recovery;

import io.penstock.consensus.RaftGroup;
import io.penstock.jetstream.cluster.rpc.ReplicaReport;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * How a group without a majority can go on.
 *
 * @param survivor the replica with the newest data; empty when no node has a replica
 * @param lost voters whose state is gone
 * @param waitsFor voters that did not answer and may return
 * @param lossless whether the survivor has every committed entry, because the lost voters were no majority
 */
record RecoveryPlan(
        String group,
        Map<String, ReplicaReport> replicas,
        String survivor,
        List<String> lost,
        List<String> waitsFor,
        boolean lossless) {
    private static final Comparator<ReplicaReport> NEWEST = Comparator.<ReplicaReport>comparingLong(
                    replica -> replica.log().lastTerm())
            .thenComparingLong(ReplicaReport::position);

    /**
     * Empty when the group has a leader or can elect one.
     *
     * @param replicas the answers, by node
     * @param target the voters to assume when no log names any
     * @param gone whether a node that reports no replica has lost it for good
     */
    static Optional<RecoveryPlan> of(
            String group,
            Map<String, ReplicaReport> replicas,
            List<String> target,
            Predicate<String> online,
            Predicate<String> gone) {
        Predicate<String> leads = node -> replicas.containsKey(node)
                ? replicas.get(node).leader().equals(node)
                : !node.isEmpty() && !gone.test(node) && online.test(node);
        if (replicas.values().stream().map(ReplicaReport::leader).anyMatch(leads)) {
            return Optional.empty();
        }
        Predicate<String> intact =
                node -> replicas.containsKey(node) && !replicas.get(node).log().waiting();
        Predicate<String> isLost = node -> replicas.containsKey(node) ? !intact.test(node) : gone.test(node);
        String newestIntact = newest(replicas, intact, NEWEST);
        String reference = newestIntact.isEmpty() ? newest(replicas, node -> true, NEWEST) : newestIntact;
        List<List<String>> logged =
                reference.isEmpty() ? List.of() : replicas.get(reference).log().quorums();
        List<List<String>> quorums = logged.isEmpty() ? List.of(target) : logged;
        if (quorums.stream().allMatch(voters -> isMajority(voters, intact))) {
            return Optional.empty();
        }
        List<String> voters =
                quorums.stream().flatMap(List::stream).distinct().sorted().toList();
        // A learner may be as new as the voters, but only a voter is sure to have every committed entry.
        String newestVoter = newest(replicas, intact.and(voters::contains), NEWEST);
        boolean lossless = !newestVoter.isEmpty() && quorums.stream().noneMatch(q -> isMajority(q, isLost));
        return Optional.of(new RecoveryPlan(
                group,
                replicas,
                lossless ? newestVoter : best(replicas),
                voters.stream().filter(isLost).toList(),
                voters.stream().filter(intact.or(isLost).negate()).toList(),
                lossless));
    }

    private static boolean isMajority(List<String> voters, Predicate<String> counted) {
        return voters.stream().filter(counted).count() * 2 > voters.size();
    }

    /** The newest log, unless a replica that lost its log has checkpoints beyond it. */
    static String best(Map<String, ReplicaReport> replicas) {
        String byLog = newest(replicas, node -> true, NEWEST);
        String byCheckpoint = newest(
                replicas,
                node -> replicas.get(node).checkpointIndex()
                        > replicas.get(byLog).position(),
                Comparator.comparingLong(ReplicaReport::checkpointIndex));
        return byCheckpoint.isEmpty() ? byLog : byCheckpoint;
    }

    /** Of equal replicas it takes the lowest name, so that every node chooses the same. */
    private static String newest(
            Map<String, ReplicaReport> replicas, Predicate<String> eligible, Comparator<ReplicaReport> order) {
        return replicas.keySet().stream()
                .filter(eligible)
                .max(Comparator.<String, ReplicaReport>comparing(replicas::get, order)
                        .thenComparing(Comparator.reverseOrder()))
                .orElse("");
    }

    /** Whether nothing but a decision is missing. */
    boolean ready() {
        return waitsFor.isEmpty() && !survivor.isEmpty();
    }

    boolean hasData() {
        return !survivor.isEmpty() && replicas.get(survivor).position() > 0;
    }

    boolean holdsNoStreams() {
        return reports().allMatch(replica -> replica.streamCount() == 0);
    }

    /** Lost voters that were a majority may have gone on among themselves, so the term must be far above theirs. */
    long nextTerm() {
        return reports().mapToLong(replica -> replica.log().term()).max().orElse(0)
                + (lossless ? 1 : RaftGroup.RECOVERY_TERM_STEP);
    }

    private Stream<ReplicaReport> reports() {
        return replicas.values().stream();
    }
}
