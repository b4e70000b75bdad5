package io.penstock.broker.pull;

import io.penstock.broker.internal.PullBody;
import io.penstock.broker.internal.Resent;
import io.penstock.broker.internal.StreamLeaders.Leader;
import io.penstock.broker.sharing.HeaderBlock;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.PullRequest;

/** One pull request of a client, and where it went. The monitor of its {@link InboxPulls} guards it. */
public final class PullTicket {
    /** What a lost request has yet to get. */
    record Rest(int messages, int bytes) {}

    /** Whether a leader may still serve the request. */
    enum State {
        OPEN,
        /** A cancellation is on its way to the leader. */
        CANCELLING,
        /** The leader has answered the cancellation, behind its last delivery. */
        CANCELLED,
        ENDED
    }

    final OpenPull pull;
    final PullRequest request;

    /** When it was made or first lost, by its inbox's clock. */
    long since;

    /** Null unless its leader is lost. */
    Rest rest;

    /** Null unless it went through a resend queue to a known leader. */
    Leader leader;

    State state = State.OPEN;

    private final long deadline;
    private final boolean resumed;
    private volatile boolean queued;

    PullTicket(OpenPull pull, PullRequest request, boolean resumed, long now) {
        this.pull = pull;
        this.request = request;
        this.resumed = resumed;
        this.since = now;
        this.deadline = now + Math.clamp(request.expires(), 0, GoTime.LONGEST_WAIT);
    }

    /** A resend queue keeps the request until a leader confirms it. */
    public void enteredQueue() {
        queued = true;
    }

    /** Any thread. */
    public void leftQueue() {
        queued = false;
    }

    /** The queue sends the request; {@code to} is null if it is routed by interest. */
    public void sent(Leader to) {
        synchronized (pull.inbox) {
            leader = to;
            rest = null;
            state = state == State.CANCELLED ? State.OPEN : state;
        }
    }

    /** The body with which a queue sends the request again, or null if an earlier transmission has been served in full. */
    public byte[] unservedBody() {
        PullRequest unserved = pull.inbox.unserved(this);
        return unserved == null ? null : PullBody.write(unserved);
    }

    /** The headers with which the request is sent again. A cancellation must reach the consumer, so it gets no count. */
    public byte[] withReceived(byte[] headers) {
        if (resumed && request.expires() < 0) {
            return headers;
        }
        synchronized (pull.inbox) {
            return HeaderBlock.with(headers, Resent.RECEIVED_HEADER, Long.toString(pull.received));
        }
    }

    /** The request reached nobody. Returns whether its client is to get "no responders". */
    public boolean unrouted() {
        pull.inbox.unrouted(this);
        return !resumed;
    }

    /** Gives up all requests with its reply subject. */
    public void forget() {
        pull.inbox.forget(pull.reply);
    }

    boolean isResumed() {
        return resumed;
    }

    /** A leader sends one message for a batch below one. */
    int batch() {
        return Math.max(1, request.batch());
    }

    int maxBytes() {
        return Math.max(0, request.maxBytes());
    }

    /** {@link Long#MAX_VALUE} if it does not expire. */
    long nanosLeft(long now) {
        return request.expires() == 0 ? Long.MAX_VALUE : deadline - now;
    }

    /** Whether it can be waiting at a node that has lost its requests. */
    boolean mayBeAt(String node, Leader current) {
        return leader == null
                ? !queued
                : !leader.equals(current) || leader.node().equals(node);
    }

    /** Whether it is lost, and no queue will send it again. */
    boolean isDue() {
        return rest != null && !queued;
    }

    boolean isQueued() {
        return queued;
    }

    /** A request that has expired already. Every release answers it with a status that counts nothing as pending. */
    PullRequest expired() {
        return new PullRequest(-1, 0, 0, false, 0, request.group(), 0, 0, request.id(), request.priority());
    }

    PullRequest remainder(Rest left, long now) {
        boolean endsNow = request.noWait() && left.messages < batch();
        long expires = request.expires() == 0 || endsNow ? 0 : Math.max(1, nanosLeft(now));
        return new PullRequest(
                expires,
                left.messages,
                left.bytes,
                request.noWait(),
                Math.min(request.idleHeartbeat(), expires / 2),
                request.group(),
                request.minPending(),
                request.minAckPending(),
                request.id(),
                request.priority());
    }
}
