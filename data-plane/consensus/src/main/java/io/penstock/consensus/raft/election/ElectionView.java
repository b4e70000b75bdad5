package io.penstock.consensus.raft.election;

import java.util.List;
import java.util.Set;

/**
 * What a replica knows at one moment, as far as elections depend on it.
 *
 * @param leader empty when none is known
 * @param votedFor whom it voted for in {@code term}; empty for nobody
 * @param voters in the order of their names
 * @param ranked the preferred leaders, best first
 * @param reachable the other members that it has a link to
 * @param running whether its Raft engine runs
 * @param mayStand false while it may have forgotten votes or entries, or is sick
 */
public record ElectionView(
        String leader,
        long term,
        String votedFor,
        Set<String> voters,
        List<String> ranked,
        Set<String> reachable,
        boolean running,
        boolean mayStand) {}
