package io.penstock.chaos.check;

import io.penstock.chaos.check.Consumption.Delivery;
import io.penstock.chaos.check.Consumption.Kind;
import io.penstock.chaos.check.Consumption.Reply;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** I8: nothing comes again once its acknowledgement is answered, nor before {@code ack_wait} unless it was refused. */
public final class RedeliveryCheck {
    private RedeliveryCheck() {}

    public static void check(Consumption seen, Violations violations) {
        Map<Long, Long> answered = seen.first(Kind.ACK_ANSWERED);
        for (Delivery delivery : seen.deliveries()) {
            Long answer = answered.get(delivery.sequence());
            // What an older pull brings may have been on its way.
            if (answer != null && answer < delivery.pulled()) {
                violations.add(
                        "I8",
                        "%d came again to %s, on a pull sent %d ms after its acknowledgement was answered"
                                .formatted(delivery.sequence(), seen.consumer(), millis(delivery.pulled() - answer)));
            }
        }
        Map<Long, List<Reply>> refusals = seen.replies().stream()
                .filter(reply -> reply.kind() == Kind.NAK)
                .collect(Collectors.groupingBy(Reply::sequence));
        seen.deliveries().stream()
                .collect(Collectors.groupingBy(Delivery::sequence))
                .forEach((sequence, all) -> early(seen, all, refusals.getOrDefault(sequence, List.of()), violations));
    }

    /** Each refusal explains one count that rose early, whichever: it may have been long on its way. */
    private static void early(Consumption seen, List<Delivery> ofOne, List<Reply> refusals, Violations violations) {
        Set<Integer> early = new HashSet<>();
        for (Delivery again : ofOne) {
            long waited = longestWait(ofOne, again);
            if (waited >= seen.ackWait().toNanos()) {
                continue;
            }
            early.add(again.count());
            long counts = early.stream().filter(count -> count <= again.count()).count();
            if (counts
                    > refusals.stream()
                            .filter(nak -> nak.time() < again.received())
                            .count()) {
                violations.add(
                        "I8",
                        "%d came to %s for the %d. time after %d ms at most, unrefused; ack_wait is %d ms"
                                .formatted(
                                        again.sequence(),
                                        seen.consumer(),
                                        again.count(),
                                        millis(waited),
                                        seen.ackWait().toMillis()));
            }
        }
    }

    /**
     * The most that can have passed since the delivery before, if one is known to have come before. A count that is
     * repeated has none: it is a delivery that the log had not got, and a new leader makes it at once.
     */
    private static long longestWait(List<Delivery> ofOne, Delivery again) {
        return ofOne.stream()
                .filter(before -> before.count() == again.count() - 1 && before.received() < again.pulled())
                .mapToLong(before -> again.received() - before.pulled())
                .max()
                .orElse(Long.MAX_VALUE);
    }

    private static long millis(long nanos) {
        return nanos / 1_000_000;
    }
}
