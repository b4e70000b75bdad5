package io.penstock.consensus;

import java.util.Map;
import java.util.Set;

/**
 * What a node knows at one moment about who is fit to lead.
 *
 * @param cause why this node must give up leading, in words; empty if it need not
 * @param cannotWrite whether a hang keeps this node from storing votes and entries
 * @param responsive the peers that are known to be free of that cause
 * @param avoided the nodes, this one too, that are sick or were so lately
 * @param hears for each peer that this node hears, the nodes that the peer hears
 * @param full the nodes, this one too, whose disks are at their reserve
 */
public record Fitness(
        String cause,
        boolean cannotWrite,
        Set<String> responsive,
        Set<String> avoided,
        Map<String, Set<String>> hears,
        Set<String> full) {
    public static final Fitness ALL_WELL = new Fitness("", false, Set.of(), Set.of());

    /** With room on all disks. */
    public Fitness(
            String cause,
            boolean cannotWrite,
            Set<String> responsive,
            Set<String> avoided,
            Map<String, Set<String>> hears) {
        this(cause, cannotWrite, responsive, avoided, hears, Set.of());
    }

    /** Without knowledge of the peers' links. */
    public Fitness(String cause, boolean cannotWrite, Set<String> responsive, Set<String> avoided) {
        this(cause, cannotWrite, responsive, avoided, Map.of());
    }

    public boolean resigns() {
        return !cause.isEmpty();
    }
}
