package io.penstock.consensus;

import java.util.Set;

/**
 * What a node knows at one moment about who is fit to lead.
 *
 * @param hang what hangs on this node, in words; empty for nothing
 * @param cannotWrite whether the hang keeps this node from storing votes and entries
 * @param responsive the peers that are known to work while this node hangs
 * @param avoided the nodes, this one too, that are sick or were so lately
 */
public record Fitness(String hang, boolean cannotWrite, Set<String> responsive, Set<String> avoided) {
    public static final Fitness ALL_WELL = new Fitness("", false, Set.of(), Set.of());

    public boolean hangs() {
        return !hang.isEmpty();
    }
}
