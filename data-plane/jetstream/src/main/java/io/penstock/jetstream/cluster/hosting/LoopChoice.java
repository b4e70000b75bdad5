package io.penstock.jetstream.cluster.hosting;

import java.util.Collection;
import java.util.Comparator;
import java.util.stream.IntStream;

/** Chooses the loop of each placement group. Pure. */
final class LoopChoice {
    /** @param preferredLeader the node that should lead the group */
    record Placed(int loop, String preferredLeader) {}

    private LoopChoice() {}

    /**
     * A leader does most of a group's work, so the groups of each preferred leader are spread first, then all groups.
     *
     * @return a loop from 0 to {@code loops - 1}
     */
    static int next(int loops, Collection<Placed> placed, String preferredLeader) {
        int[] all = new int[loops];
        int[] sameLeader = new int[loops];
        for (Placed group : placed) {
            all[group.loop()]++;
            sameLeader[group.loop()] += group.preferredLeader().equals(preferredLeader) ? 1 : 0;
        }
        return IntStream.range(0, loops)
                .boxed()
                .min(Comparator.<Integer>comparingInt(loop -> sameLeader[loop]).thenComparingInt(loop -> all[loop]))
                .orElseThrow();
    }
}
