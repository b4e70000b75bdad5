package io.penstock.broker.resend;

import io.penstock.broker.internal.RequestId;

/** A request in a {@link RequestQueue}, which guards its fields. */
public abstract class OpenRequest {
    /** How often a request may be sent. */
    public enum Policy {
        /** It is resent until it has an answer. */
        REPEATABLE,
        /** It is resent only if no leader can have taken it. */
        AT_MOST_ONCE,
        /** There is no memory for its payload, so it is sent at once or not at all. */
        UNKEPT,
        /** It waits for its turn, and then takes ordinary routing. Only for batches in a cluster with older nodes. */
        UNNUMBERED
    }

    final RequestId.Kind kind;
    final Policy policy;

    int bytes;
    long number;
    long addedAt;
    long abandonedAt;

    /** The attempt in which it was last sent. */
    long attempt;

    /** How many of its transmissions a leader may have taken. */
    int copies;

    boolean closed;

    protected OpenRequest(RequestId.Kind kind, Policy policy, int bytes) {
        this.kind = kind;
        this.policy = policy;
        this.bytes = bytes;
    }

    /** Sends it to the leader. On the sender's thread. */
    protected abstract void send(RequestId id);

    /** Routes it by interest, and refuses it if nobody listens. On the sender's thread. */
    protected abstract void route();

    /** Whether its client has closed the connection. On the sender's thread. */
    protected boolean isOfClosedConnection() {
        return false;
    }

    /** The queue will not send it again. Any thread, under the queue's lock. */
    protected void leftQueue() {}

    /** It will be neither sent nor routed again. Returns the bytes that this frees. On the sender's thread. */
    protected int dropPayload() {
        return 0;
    }

    /** Whether it is a publish whose client waits for the stream's answer. */
    protected boolean awaitsAck() {
        return false;
    }

    /** Tells a client that waits for a publish or a get that no answer will come. Any thread. */
    protected void giveUp() {}

    /** Tells the client that nobody took it. Any thread. */
    protected abstract void refuse();

    /** Any thread. */
    protected abstract void answer(byte[] headers, byte[] payload);
}
