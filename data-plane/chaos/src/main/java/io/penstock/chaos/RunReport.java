package io.penstock.chaos;

import io.penstock.chaos.fault.Fault;
import java.util.List;

/**
 * One run.
 *
 * @param strikes how often the fault struck, each proved
 * @param acked operations answered
 * @param longestGapMillis longest time without an acknowledgement, faults and recovery included
 * @param recoveryMillis from the end of the faults to all nodes healthy, -1 when they were not in time
 * @param passed no violation, and nothing was stuck
 * @param violations the first of each invariant of safety
 * @param misses of I13: what was slow, and what was stuck
 */
record RunReport(
        String workload,
        Fault fault,
        long seed,
        int strikes,
        long acked,
        long longestGapMillis,
        long recoveryMillis,
        boolean passed,
        int violationCount,
        List<String> violations,
        List<String> misses) {
    String line() {
        return "%s %-3s seed %-20d strikes %2d  acked %7d  longest gap %6d ms  recovery %6d ms  %s"
                .formatted(workload, fault, seed, strikes, acked, longestGapMillis, recoveryMillis, verdict());
    }

    private String verdict() {
        if (violationCount > 0) {
            return violationCount + " VIOLATIONS";
        }
        if (!passed) {
            return "STUCK";
        }
        return misses.isEmpty() ? "ok" : "ok, I13 missed";
    }
}
