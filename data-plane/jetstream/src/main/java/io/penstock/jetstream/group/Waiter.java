package io.penstock.jetstream.group;

import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.AuditEvent;

/** Who waits for a record to be applied. Called on the loop. */
public interface Waiter {
    /** Nobody waits. */
    Waiter NOBODY = (result) -> {};

    /** The record was applied; {@code result} is what {@code StreamSet.apply} answered. */
    void applied(ApplyResult result);

    /** Whether the record may be applied once it is written, before it is forced to disk. */
    default boolean async() {
        return false;
    }

    /** The bytes that applying the record stores, where that may be far more than its length; else 0. It must not change. */
    default long storedBytes() {
        return 0;
    }

    /** Hands over the audit event of the record's change, for the log to publish. Null if there is none. */
    default AuditEvent takeAuditEvent() {
        return null;
    }

    /** The record came to a stream that is on its way to another group: nothing changed. */
    default void moving() {
        unknown(new IllegalStateException("the stream is on its way to another group"));
    }

    /** There is no outcome: the record may have been committed or not. */
    default void unknown(Throwable cause) {}

    /** The record is surely not in the log and never will be: whoever asked may ask again, here or elsewhere. */
    default void notProposed(Throwable cause) {
        unknown(cause);
    }
}
