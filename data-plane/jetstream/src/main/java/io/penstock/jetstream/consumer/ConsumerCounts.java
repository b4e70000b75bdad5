package io.penstock.jetstream.consumer;

import io.penstock.jetstream.consumer.ack.AckCounts;
import io.penstock.jetstream.consumer.context.ConsumerContext;
import io.penstock.jetstream.state.consumer.ConsumerState;
import java.util.HashMap;
import java.util.Map;

/** The {@link AckCounts} of one stream's consumers since this node began to serve it. Owned by the loop. */
final class ConsumerCounts {
    private static final AckCounts NONE = new AckCounts();

    private final ConsumerContext context;
    private Map<String, AckCounts> byName = new HashMap<>(0);
    private long since;

    ConsumerCounts(ConsumerContext context) {
        this.context = context;
    }

    /** The counts to add to. */
    AckCounts of(String name) {
        return byName.computeIfAbsent(name, _ -> {
            context.charge(AckCounts.BYTES);
            return new AckCounts();
        });
    }

    /** The counts to read. */
    AckCounts shown(String name) {
        return byName.getOrDefault(name, NONE);
    }

    /** Nanoseconds since the epoch. */
    long since(ConsumerState consumer) {
        return Math.max(since, consumer.created());
    }

    void remove(String name) {
        if (byName.remove(name) != null) {
            context.charge(-AckCounts.BYTES);
        }
    }

    void restart() {
        context.charge(-(long) AckCounts.BYTES * byName.size());
        byName = new HashMap<>(0);
        since = context.loop().now();
    }
}
