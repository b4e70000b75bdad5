package io.penstock.jetstream.state.mqtt;

import io.penstock.protocol.jetstream.ApiError;

/** The result of applying an {@link MqttRecord}. */
public sealed interface MqttOutcome {
    enum Status implements MqttOutcome {
        DONE,
        /** The packet id to release was not open. */
        NOT_OPEN,
        /** The session or will is gone, or the connection no longer owns it. Nothing changed. */
        STALE,
        /** There are too many sessions, filters or unpublished wills, or the publish was refused when it first came. */
        LIMIT
    }

    /** The queue did not take the message, and its packet id stays free. */
    record Refused(ApiError error) implements MqttOutcome {}

    record Attached(MqttSessionState session) implements MqttOutcome {}

    /** @param from the first sequence to which the new subscriptions apply, also in a repeat */
    record Changed(long from) implements MqttOutcome {}

    /** @param session as it was last; its owner has to be closed */
    record Removed(MqttSessionState session) implements MqttOutcome {}

    /**
     * @param sequence in the queue, even if no session needs the message. Repeats at QoS 2 and of a will get the same
     *     one, and a repeated request at QoS 1 gets 0.
     * @param duplicate whether the client had sent this QoS 2 packet before, or the will was already queued
     */
    record Published(long sequence, boolean duplicate) implements MqttOutcome {}
}
