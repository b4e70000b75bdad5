package io.penstock.chaos.check;

import io.penstock.chaos.check.Consumption.Delivery;
import io.penstock.chaos.check.Consumption.Kind;
import io.penstock.chaos.check.Consumption.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Writes down a consumer's history by hand; times are milliseconds, {@code ack_wait} is 5,000 of them. */
final class TestingConsumer {
    private final List<Delivery> deliveries = new ArrayList<>();
    private final List<Reply> replies = new ArrayList<>();

    /** Deliveries with one time of pulling belong to one pull. */
    void deliver(long sequence, int count, long pulled, long received) {
        deliver(sequence, "v" + sequence, count, pulled, received);
    }

    void deliver(long sequence, String value, int count, long pulled, long received) {
        Entry entry = new Entry(sequence, "s", "", value);
        deliveries.add(new Delivery(entry, count, deliveries.size() + 1, pulled, nanos(pulled), nanos(received)));
    }

    void reply(Kind kind, long sequence, long time) {
        replies.add(new Reply(kind, sequence, nanos(time)));
    }

    Consumption seen() {
        return new Consumption("c", Duration.ofSeconds(5), 2, deliveries, replies);
    }

    static long nanos(long millis) {
        return millis * 1_000_000;
    }
}
