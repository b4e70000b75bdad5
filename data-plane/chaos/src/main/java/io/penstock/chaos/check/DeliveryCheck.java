package io.penstock.chaos.check;

import io.penstock.chaos.check.Consumption.Delivery;
import io.penstock.chaos.check.Consumption.Kind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** I1 to I7 and I12 on what a consumer delivered, once it is drained: together its deliveries are the whole stream. */
public final class DeliveryCheck {
    private DeliveryCheck() {}

    /** @param lastSequence of the stream */
    public static void check(Publishes publishes, Consumption seen, long lastSequence, Violations violations) {
        TreeMap<Long, Entry> stream = new TreeMap<>();
        for (Delivery delivery : seen.deliveries()) {
            Entry before = stream.putIfAbsent(delivery.sequence(), delivery.entry());
            if (before != null && !before.equals(delivery.entry())) {
                violations.add("I2", "%s got %s and %s".formatted(seen.consumer(), before, delivery.entry()));
            }
        }
        long last = publishes.acked().stream().mapToLong(Acked::sequence).reduce(lastSequence, Math::max);
        for (long sequence = 1; sequence <= last; sequence++) {
            if (!stream.containsKey(sequence)) {
                violations.add("I7", "%d was never delivered to %s".formatted(sequence, seen.consumer()));
            }
        }
        // What is missing has been told.
        PublishCheck.check(publishes, List.copyOf(stream.values()), sequence -> true, seen.consumer(), violations);
        orderWithinPulls(seen, violations);
        orderAcrossPulls(seen, violations);
    }

    /** Neighbours by the consumer's own count only: they come from one leader. */
    private static void orderWithinPulls(Consumption seen, Violations violations) {
        Map<Long, Delivery> lastOfPull = new HashMap<>();
        for (Delivery delivery : seen.deliveries()) {
            if (delivery.count() > 1) {
                continue;
            }
            Delivery before = lastOfPull.put(delivery.pull(), delivery);
            if (before != null
                    && Math.abs(delivery.consumerSequence() - before.consumerSequence()) == 1
                    && delivery.sequence() <= before.sequence()) {
                violations.add(
                        "I3",
                        "%s got %d after %d in one pull, both for the first time"
                                .formatted(seen.consumer(), delivery.sequence(), before.sequence()));
            }
        }
    }

    /**
     * A new leader repeats first deliveries that the log had not got. An answered acknowledgement says that the log has all
     * of them up to that message.
     */
    private static void orderAcrossPulls(Consumption seen, Violations violations) {
        HighWater logged =
                new HighWater(seen.first(Kind.ACK_ANSWERED).entrySet(), Map.Entry::getValue, Map.Entry::getKey);
        for (Delivery delivery : seen.deliveries()) {
            long passed = logged.before(delivery.pulled());
            if (delivery.count() == 1 && delivery.sequence() <= passed) {
                violations.add(
                        "I3",
                        "%s got %d as a first delivery after the acknowledgement of %d was answered"
                                .formatted(seen.consumer(), delivery.sequence(), passed));
            }
        }
    }
}
