package io.penstock.jetstream.consumer.ack;

import io.penstock.jetstream.consumer.context.ConsumerContext;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.consumer.PendingSet;
import java.util.Random;

/** Picks the acknowledgements that are reported, as a share in percent. */
final class AckSampler {
    private AckSampler() {}

    /** Whether this one is picked; {@code frequency} is empty, a number or a number with a percent sign. */
    static boolean picks(String frequency, Random random) {
        if (frequency.isEmpty()) {
            return false;
        }
        int end = frequency.endsWith("%") ? frequency.length() - 1 : frequency.length();
        int percent = Integer.parseInt(frequency, 0, end, 10);
        return percent >= 100 || random.nextInt(100) < percent;
    }

    /** Reports the acknowledgement of a pending message when it is picked. */
    static void report(ConsumerContext context, ConsumerState consumer, PendingSet.Entry entry, long taken) {
        String frequency = consumer.config().sampleFreq();
        if (!picks(frequency, context.group().random())) {
            return;
        }

        context.account()
                .advisories()
                .acked(
                        context.streamName(),
                        consumer.name(),
                        entry.consumerSequence(),
                        consumer.shownSequence(entry.streamSequence()),
                        taken,
                        entry.deliveries());
    }
}
