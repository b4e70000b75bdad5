package io.penstock.jetstream.backup;

import io.penstock.jetstream.state.consumer.ConsumerFeatures;
import io.penstock.protocol.jetstream.ConsumerConfig;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/** Keeps the consumers of a stream that is restored beside its original from reaching the original's workers. Pure. */
public final class QuietCopy {
    private static final Instant PAUSED_UNTIL = Instant.parse("2200-01-01T00:00:00Z");

    private QuietCopy() {}

    /** Whether the consumer sends anything without being asked. */
    static boolean sends(ConsumerConfig consumer) {
        return !consumer.deliverSubject().isEmpty()
                || consumer.metadata().containsKey(ConsumerFeatures.DEAD_LETTER_SUBJECT);
    }

    /** A push consumer is paused, and no consumer has a dead-letter subject. */
    public static ConsumerConfig of(ConsumerConfig consumer) {
        Map<String, String> metadata = new HashMap<>(consumer.metadata());
        metadata.remove(ConsumerFeatures.DEAD_LETTER_SUBJECT);
        return consumer.toBuilder()
                .metadata(metadata)
                .pauseUntil(consumer.deliverSubject().isEmpty() ? consumer.pauseUntil() : PAUSED_UNTIL)
                .build();
    }
}
