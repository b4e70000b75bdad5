package io.penstock.jetstream.state.consumer;

import io.penstock.protocol.jetstream.StreamConfig;

/** Rules for a standby's copies of its origin's consumers. Pure. */
public final class ConsumerCopy {
    public static final String NAME_TAKEN = "the mirror has a consumer of its own with this name";

    private ConsumerCopy() {}

    /** Whether a consumer is a copy that waits for its stream's promotion. */
    public static boolean waits(StreamConfig stream, ConsumerState consumer) {
        return stream.mirror() != null && consumer != null && consumer.origin() != null;
    }
}
