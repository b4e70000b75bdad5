package io.penstock.jetstream.backup;

import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.state.AuditEvent;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.function.Consumer;

/** Where a stream that comes from a backup is to live. Called on the control loop. */
public interface RestoreTarget {
    /** The configuration it will have. */
    StreamConfig config();

    /** The configuration while it is brought in, in the log only this node has. */
    default StreamConfig localConfig() {
        return config();
    }

    /**
     * Sees to it that the stream may come to be; asked more than once, since much may happen meanwhile.
     *
     * @param bytes what its messages count for
     * @throws io.penstock.protocol.jetstream.JsException when it may not
     */
    void check(long bytes);

    /**
     * Makes the stream whole and shows it to everybody.
     *
     */
    void complete(Restored restored, Outcome outcome);

    /** Offers the audit event of a finished restore to a replicated log, and tells whether that has it. */
    default void replicate(AuditEvent event, Consumer<Boolean> logged) {
        logged.accept(false);
    }

    /**
     * A stream whose messages are all in a solo log, and that is still hidden.
     *
     * @param stream to be used on the loop of {@code group} only
     * @param bytes what its messages count for
     * @param end the last part of its state, which makes it whole
     */
    record Restored(GroupContext group, StreamMachine stream, long bytes, byte[] end) {}

    /** How it went; one of these is told, on the loop. */
    interface Outcome {
        /** The stream counts towards the account's limits by now. This is no outcome yet. */
        default void counted() {}

        /** The stream is there; {@code info} shows it. */
        void done(com.fasterxml.jackson.databind.node.ObjectNode info);

        /** It is not, and what was brought in is to be removed. */
        void refused(ApiError error);

        /** It may be there or not. */
        void unknown(Throwable cause);
    }
}
