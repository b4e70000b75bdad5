package io.penstock.jetstream.failover.wire;

import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.protocol.jetstream.AckPolicy;
import org.agrona.collections.Hashing;

/** Tells whether consumers have handed messages over to other streams. An origin and its standby must judge that alike. */
public final class HandOverProgress {
    private HandOverProgress() {}

    /** Changes whenever one of an origin's consumers hands a message over. */
    public static long of(StreamMachine origin) {
        return origin.consumers().stream().mapToLong(HandOverProgress::of).sum();
    }

    /** Changes whenever the consumer hands a message over; 0 if it never has. */
    public static long of(ConsumerState consumer) {
        long count = feedsSource(consumer) ? consumer.ackFloorStream() + consumer.ackedAt() : 0;
        count += consumer.deadLetters() == null ? 0 : consumer.deadLetters().stored();
        return count == 0 ? 0 : Hashing.hash(Hashing.hash(consumer.created()) + count);
    }

    public static boolean feedsSource(ConsumerState consumer) {
        return consumer.config().ackPolicy() == AckPolicy.FLOW_CONTROL;
    }

    public static boolean hasRedriven(ConsumerState consumer) {
        return consumer.deadLetters() != null
                && !consumer.deadLetters().redriven().isEmpty();
    }
}
