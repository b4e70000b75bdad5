package io.penstock.chaos.check;

import java.util.List;

/** I2 while it runs: a stream's last sequence never falls, and is never below one that was acknowledged. */
public final class SequenceCheck {
    private SequenceCheck() {}

    /** @param samples each asked for after the one before was answered */
    public static void check(String stream, List<StreamSample> samples, List<Acked> acked, Violations violations) {
        HighWater acknowledged = new HighWater(acked, Acked::answered, Acked::sequence);
        long told = 0;
        for (StreamSample sample : samples) {
            long known = Math.max(told, acknowledged.before(sample.asked()));
            if (sample.lastSequence() < known) {
                violations.add(
                        "I2",
                        "%s: the last sequence fell from %d to %d".formatted(stream, known, sample.lastSequence()));
            }
            told = sample.lastSequence();
        }
    }
}
