package io.penstock.jetstream.state;

import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.resend.Outbox;
import io.penstock.protocol.jetstream.ConsumerConfig;

/**
 * Hears what happens to a stream while its state is applied: how the leader learns what to deliver. Calls come on the
 * loop, between the changes, and must not change the stream.
 */
public interface StreamEvents {
    /** Hears nothing: replay, followers. */
    StreamEvents NONE = new StreamEvents() {};

    /** Whether {@link #removed} needs to know the subject of this message. */
    default boolean wantsSubject(long sequence) {
        return false;
    }

    /** A message was stored and is held. */
    default void stored(long sequence, String subject) {}

    /** A stream that republishes has stored a message. */
    default void toRepublish(Outbox.Entry entry, boolean inOutbox) {}

    /** A message was erased, so no copy of it may stay. */
    default void erased(long sequence) {}

    /** Sequence was used up without holding a message. */
    default void skipped(long sequence) {}

    /** One message went. {@code subject} is null when it is not known. */
    default void removed(long sequence, String subject) {}

    /** A message that is still held is about to be a schedule no more. */
    default void unscheduling(long sequence) {}

    /** A limit removed a message under {@code discard: old}; {@link #removed} was called before. */
    default void discarded() {}

    /** {@code max_msgs} or {@code max_bytes} is about to remove a message. */
    default void discarding(long sequence) {}

    /** A message is about to be removed by {@code max_age} or its own TTL. */
    default void expiring(long sequence, String subject) {}

    /** Many messages went at once. */
    default void purged() {}

    /** The archived share of the stream may have changed. */
    default void archiveChanged() {}

    /** Stored messages may expire earlier than was known. */
    default void expiryChanged() {}

    /** The stream's schemas changed. */
    default void schemasChanged() {}

    /** A consumer came into being, and its start is known. */
    default void consumerAdded(ConsumerState state) {}

    /** A consumer's configuration changed. */
    default void consumerChanged(ConsumerState state, ConsumerConfig before) {}

    /** A consumer was set back. */
    default void consumerReset(ConsumerState state) {}

    /** A consumer is gone. */
    default void consumerRemoved(ConsumerState state) {}

    /** A record left the removal of messages to {@link RecordType#CLEANUP} records. */
    default void cleanupDeferred() {}

    /** The stream was fenced, or goes on after all. */
    default void phaseChanged() {}

    /** The stream's configuration changed. */
    default void reconfigured() {}
}
