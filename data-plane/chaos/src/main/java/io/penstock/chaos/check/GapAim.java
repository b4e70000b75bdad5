package io.penstock.chaos.check;

import java.util.Collections;
import java.util.List;

/** I13: how long acknowledgements may stay away, in the middle of several losses and at worst. */
public record GapAim(long medianMillis, long mostMillis) {
    /** One node of three is lost, on any machine. */
    public static final GapAim ONE_NODE_LOST = new GapAim(3_000, 6_000);

    /** The leader's process dies, on a quiet machine. */
    public static final GapAim LEADER_KILLED = new GapAim(500, 1_000);

    /** The leader's host is cut off, on a quiet machine. */
    public static final GapAim LEADER_CUT_OFF = new GapAim(3_000, 3_000);

    /** Judges the longest gap of one run. */
    public void check(long gapMillis, Violations violations) {
        if (gapMillis > mostMillis) {
            violations.slow("nobody was answered for %d ms, the aim is %d ms".formatted(gapMillis, mostMillis));
        }
    }

    public boolean isMet(List<Long> gapsMillis) {
        return median(gapsMillis) <= medianMillis && Collections.max(gapsMillis) <= mostMillis;
    }

    /** Figures, aim and whether it is met. */
    public String verdict(List<Long> gapsMillis) {
        return "p50 %d ms, max %d ms; aim p50 <= %d, max <= %d: %s"
                .formatted(
                        median(gapsMillis),
                        Collections.max(gapsMillis),
                        medianMillis,
                        mostMillis,
                        isMet(gapsMillis) ? "met" : "MISSED");
    }

    /** The upper one of an even number. */
    public static long median(List<Long> values) {
        return values.stream().sorted().toList().get(values.size() / 2);
    }
}
