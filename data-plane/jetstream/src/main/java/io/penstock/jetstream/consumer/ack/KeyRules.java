package io.penstock.jetstream.consumer.ack;

import io.penstock.jetstream.state.consumer.ConsumerFeatures;

/**
 * The settings that a {@link KeyOrder} was built for.
 *
 * @param limit how many messages of a key may be with workers; 0 for one, in strict order
 */
record KeyRules(int token, int limit) {
    private static final int MOST_RETRIES = 100;

    static KeyRules of(ConsumerFeatures features) {
        return new KeyRules(features.keyToken(), features.keyLimit());
    }

    boolean fit(ConsumerFeatures features) {
        return token == features.keyToken() && limit == features.keyLimit();
    }

    boolean isStrict() {
        return limit == 0;
    }

    int mostRunning() {
        return Math.max(1, limit);
    }

    /** A key starts no new message while so many of its messages wait for a retry. */
    int mostRetries() {
        return isStrict() ? 1 : MOST_RETRIES;
    }
}
