package io.penstock.jetstream.stream;

import io.penstock.jetstream.state.StreamEvents;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Work of a leader that only some streams have. It runs while the stream serves here and is not fenced, and then hears
 * the events {@code stored}, {@code removed}, {@code purged} and {@code reconfigured}. Called on the loop.
 */
public interface StreamFeature extends StreamEvents {
    void start();

    /** It may be started again, and then goes on from the stream's state. */
    void stop();

    /** The stream was deleted. Called after {@link #stop}. */
    default void deleted() {}

    /** Whether it has work that must come before the expiry of this time. */
    default boolean precedesExpiry(long time) {
        return false;
    }

    /** The account's streams in other regions have changed. */
    default void regionsChanged() {}

    /** @param wanted asked when a stream begins to serve and when its configuration changes, until it is true */
    record Kind(
            Class<? extends StreamFeature> type,
            Predicate<StreamConfig> wanted,
            Function<StreamLeader, StreamFeature> create) {}
}
