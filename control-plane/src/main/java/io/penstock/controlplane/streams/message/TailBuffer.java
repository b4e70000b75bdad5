package io.penstock.controlplane.streams.message;

import io.penstock.controlplane.clients.broker.RawMessage;
import io.penstock.controlplane.streams.stream.Browser;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Holds what a tail will show next, up to its rate. Every message that is offered is shown, ruled out by the filter, or counted as
 * dropped. Thread-safe.
 */
final class TailBuffer {
    /** Bytes of messages, and time in the filter, between two calls of {@link #drain}. */
    static final int MAX_BYTES = 1 << 20;

    static final Duration MAX_FILTER_TIME = Duration.ofMillis(50);

    private static final double NANOS_A_SECOND = 1e9;

    private final int rate;
    private final Browser.Filter filter;
    private final LongSupplier nanoTime;
    private List<RawMessage> waiting = new ArrayList<>();
    private double credit;
    private long drainedAt;
    private long bytes;
    private long filterNanos;
    private long shown;
    private long dropped;

    /** The counts are those since the tail began. */
    record Drained(List<RawMessage> messages, long shown, long dropped) {}

    /** @param rate messages a second; as many may come at once */
    TailBuffer(int rate, Browser.Filter filter, LongSupplier nanoTime) {
        this.rate = rate;
        this.filter = filter;
        this.nanoTime = nanoTime;
        this.credit = rate;
        this.drainedAt = nanoTime.getAsLong();
    }

    /** How many more messages it would show now. */
    synchronized int room() {
        return bytes >= MAX_BYTES || filterNanos >= MAX_FILTER_TIME.toNanos() ? 0 : (int) credit;
    }

    synchronized void offer(Supplier<RawMessage> offered) {
        if (room() == 0) {
            dropped++;
            return;
        }
        long began = nanoTime.getAsLong();
        RawMessage message = offered.get();
        boolean matches = filter.test(message);
        filterNanos += filter.isEmpty() ? 0 : nanoTime.getAsLong() - began;
        if (matches) {
            waiting.add(message);
            bytes += (long) message.headers().length + message.payload().length;
            credit--;
        }
    }

    /** Counts messages that were never fetched. */
    synchronized void drop(long messages) {
        dropped += messages;
    }

    synchronized Drained drain() {
        long now = nanoTime.getAsLong();
        credit = Math.min(rate, credit + rate * ((now - drainedAt) / NANOS_A_SECOND));
        drainedAt = now;
        bytes = 0;
        filterNanos = 0;
        shown += waiting.size();
        Drained drained = new Drained(waiting, shown, dropped);
        waiting = new ArrayList<>();
        return drained;
    }
}
