package io.penstock.jetstream.state;

import io.penstock.jetstream.state.resend.RecentPublishes;
import io.penstock.protocol.jetstream.ApiError;

/** What became of a publish. One instance is filled again and again; read it before the next record is applied. */
public final class PublishResult implements ApplyResult {
    /** Sequence the message was given, or that of the first copy of a duplicate. */
    public long sequence;

    /** Whether its id was seen before. */
    public boolean duplicate;

    /** Why it was refused, or null. */
    public ApiError error;

    /** Whether a message is held now (interest retention drops what nobody waits for). */
    public boolean stored;

    /** The subject it was stored under, after the stream's transform. */
    public String subject;

    /** The new total of a counter, or null. */
    public String total;

    /** The result of a resent publish, which stores nothing. */
    public static PublishResult repeating(RecentPublishes.Outcome first) {
        PublishResult result = new PublishResult();
        result.sequence = first.sequence();
        result.duplicate = first.duplicate();
        result.total = first.total();
        result.error = first.error();
        return result;
    }

    void clear() {
        total = null;
        sequence = 0;
        duplicate = false;
        error = null;
        stored = false;
        subject = null;
    }

    void refuse(ApiError reason) {
        error = reason;
    }
}
