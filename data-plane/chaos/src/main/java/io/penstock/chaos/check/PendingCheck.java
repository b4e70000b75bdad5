package io.penstock.chaos.check;

import io.penstock.chaos.check.Consumption.Delivery;
import io.penstock.chaos.check.Consumption.Kind;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/**
 * I7 and I9 at any moment: what was handed out is pending until a worker acknowledges it, and no more is pending than
 * {@code max_ack_pending}. An acknowledgement counts from before it is sent, so a slow one accuses nobody.
 */
public final class PendingCheck {
    private PendingCheck() {}

    /** For a stream that loses no message but by acknowledgements. */
    public static void check(Consumption seen, List<ConsumerSample> samples, Violations violations) {
        Map<Long, Long> acks = seen.first(Kind.ACK);
        long[] times =
                acks.values().stream().mapToLong(Long::longValue).sorted().toArray();
        for (Delivery delivery : seen.deliveries()) {
            long pending = delivery.sequence() - upTo(times, delivery.received());
            if (pending > seen.maxAckPending()) {
                violations.add(
                        "I9",
                        "%s got %d with at least %d unacknowledged; max_ack_pending is %d"
                                .formatted(seen.consumer(), delivery.sequence(), pending, seen.maxAckPending()));
            }
        }
        LimitCheck.ackPending(seen.consumer(), seen.maxAckPending(), samples, violations);
        for (ConsumerSample sample : samples) {
            long[] open = LongStream.rangeClosed(1, sample.delivered())
                    .filter(sequence -> acks.getOrDefault(sequence, Long.MAX_VALUE) > sample.answered())
                    .toArray();
            if (open.length > sample.ackPending() || (open.length > 0 && open[0] <= sample.ackFloor())) {
                violations.add(
                        "I7",
                        "%s is at %s, though nobody had acknowledged %d of its messages, the first %d"
                                .formatted(seen.consumer(), sample, open.length, open[0]));
            }
        }
    }

    /** How many of the sorted times are not after this one. */
    private static int upTo(long[] times, long time) {
        int at = Arrays.binarySearch(times, time);
        int count = at < 0 ? -at - 1 : at;
        while (count < times.length && times[count] <= time) {
            count++;
        }
        return count;
    }
}
