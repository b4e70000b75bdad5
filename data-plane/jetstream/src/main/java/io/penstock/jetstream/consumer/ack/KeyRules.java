package io.penstock.jetstream.consumer.ack;

import io.penstock.jetstream.consumer.context.ConsumerContext;
import io.penstock.jetstream.state.consumer.ConsumerState;

/**
 * The settings that a {@link KeyOrder} was built for.
 *
 * @param limit how many messages of a key may be with workers; 0 for one, in strict order
 * @param mostRetries a key with a limit starts no new message while so many of its messages wait for a retry
 */
record KeyRules(int token, int limit, int mostRetries) {
    private static final int MOST_RETRIES = 100;

    /** Retries count towards max_ack_pending, so one key gets a tenth of it for them. */
    private static final int WINDOW_SHARE = 10;

    static KeyRules of(ConsumerContext context, ConsumerState consumer) {
        return new KeyRules(
                consumer.features().keyToken(), consumer.features().keyLimit(), mostRetries(context, consumer));
    }

    boolean fit(ConsumerContext context, ConsumerState consumer) {
        return token == consumer.features().keyToken()
                && limit == consumer.features().keyLimit()
                && mostRetries == mostRetries(context, consumer);
    }

    private static int mostRetries(ConsumerContext context, ConsumerState consumer) {
        if (consumer.features().keyLimit() == 0) {
            return 1;
        }
        int window = context.ackWindow(consumer.config());
        return window > 0 ? Math.clamp(window / WINDOW_SHARE, 1, MOST_RETRIES) : MOST_RETRIES;
    }

    boolean isStrict() {
        return limit == 0;
    }

    int mostRunning() {
        return Math.max(1, limit);
    }
}
