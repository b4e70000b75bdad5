package io.penstock.chaos.check;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What a stream has acknowledged is in the stream that it republishes into, once and in order. */
public final class RepublishCheck {
    private static final String NAME = "republish";

    private RepublishCheck() {}

    public static void check(List<Acked> acked, List<Entry> second, Violations violations) {
        Map<Long, String> bySequence = new HashMap<>();
        long last = 0;
        for (Entry entry : second) {
            long sequence = Long.parseLong(entry.header("Nats-Sequence"));
            if (bySequence.put(sequence, entry.value()) != null) {
                violations.add(NAME, "message %d is in the second stream twice".formatted(sequence));
            } else if (sequence < last) {
                violations.add(NAME, "message %d is in the second stream behind %d".formatted(sequence, last));
            }
            last = Math.max(last, sequence);
        }
        for (Acked ack : acked) {
            if (!ack.value().equals(bySequence.get(ack.sequence()))) {
                violations.add(
                        NAME,
                        "%s was acknowledged as %d, and the second stream has %s for that"
                                .formatted(ack.value(), ack.sequence(), bySequence.get(ack.sequence())));
            }
        }
    }
}
