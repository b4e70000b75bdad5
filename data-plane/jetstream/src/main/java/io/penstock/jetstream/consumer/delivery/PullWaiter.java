package io.penstock.jetstream.consumer.delivery;

import io.penstock.broker.internal.WorkerLink;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.PullRequest;

/** A pull request that waits for messages. Owned by the loop. */
final class PullWaiter implements LinkPace.Receiver {
    /** No request keeps the loop busy with heartbeats more frequent than this. */
    private static final long SHORTEST_HEARTBEAT = 1_000_000L;

    private final String names;
    private final String reply;
    private final Puller puller;
    private final long linkKey;
    private final long expires;
    private final boolean noWait;
    private final long heartbeat;
    private final boolean limitsBytes;
    private final String group;
    private final int priority;
    private final long minPending;
    private final long minAckPending;
    private String pinId;
    private int left;
    private long bytesLeft;
    private int delivered;
    private long nextHeartbeat;
    private boolean probed;
    private Prefetchers.Worker worker;

    /**
     * A request.
     *
     * @param expires by the steady clock, 0 for never
     * @param priority the lower, the sooner it is served
     */
    PullWaiter(
            String names,
            String reply,
            Puller puller,
            long linkKey,
            PullRequest request,
            int priority,
            long expires,
            long now) {
        this.names = names;
        this.reply = reply;
        this.puller = puller;
        this.linkKey = linkKey;
        this.left = request.batch();
        this.bytesLeft = request.maxBytes();
        this.limitsBytes = request.maxBytes() > 0;
        this.noWait = request.noWait();
        this.expires = expires;
        this.group = request.group();
        this.priority = priority;
        this.minPending = request.minPending();
        this.minAckPending = request.minAckPending();
        this.pinId = request.id();
        long heartbeat = request.idleHeartbeat();
        this.heartbeat = heartbeat <= 0 ? 0 : Math.clamp(heartbeat, SHORTEST_HEARTBEAT, GoTime.LONGEST_WAIT);
        this.nextHeartbeat = this.heartbeat == 0 ? Long.MAX_VALUE : now + this.heartbeat;
    }

    long recipient() {
        return puller.recipient();
    }

    Puller puller() {
        return puller;
    }

    @Override
    public WorkerLink link() {
        return puller.link();
    }

    @Override
    public long linkKey() {
        return linkKey;
    }

    @Override
    public boolean wasProbed() {
        return probed;
    }

    @Override
    public boolean probed() {
        probed = true;
        return true;
    }

    /** The stream and the consumer as the request named them, as tokens of a subject. */
    @Override
    public String names() {
        return names;
    }

    @Override
    public String route() {
        return reply;
    }

    String reply() {
        return reply;
    }

    /** Null unless the consumer tells idle workers from busy ones, and the request is for several messages. */
    Prefetchers.Worker worker() {
        return worker;
    }

    void worker(Prefetchers.Worker sender) {
        worker = sender;
    }

    /** Empty when the request names none. */
    String group() {
        return group;
    }

    int priority() {
        return priority;
    }

    /** Empty when the request has none. */
    String pinId() {
        return pinId;
    }

    void pin(String id) {
        pinId = id;
    }

    /** Whether the consumer is as far behind as this request asks under priority policy overflow. */
    boolean overflows(long pending, long ackPending) {
        return (minPending <= 0 && minAckPending <= 0)
                || (minPending > 0 && pending >= minPending)
                || (minAckPending > 0 && ackPending >= minAckPending);
    }

    boolean noWait() {
        return noWait;
    }

    boolean expires() {
        return expires > 0;
    }

    boolean expired(long now) {
        return expires > 0 && now >= expires;
    }

    /** When something has to be sent, whatever happens. */
    long nextTime() {
        return Math.min(nextHeartbeat, expires > 0 ? expires : Long.MAX_VALUE);
    }

    boolean heartbeatDue(long now) {
        return now >= nextHeartbeat;
    }

    void heartbeatSent(long now) {
        nextHeartbeat = heartbeat == 0 ? Long.MAX_VALUE : now + heartbeat;
    }

    /** @param size of the message without the {@link #names} in its ack subject */
    boolean fits(long size) {
        return !limitsBytes || size + names.length() <= bytesLeft;
    }

    /** Notes that a message of this size went out. */
    void sent(long size, long now) {
        left--;
        delivered++;
        if (limitsBytes) {
            bytesLeft -= size;
            if (bytesLeft == 0) {
                left = 0;
            }
        }
        heartbeatSent(now);
    }

    /** A request for what this one has yet to get. */
    PullRequest remainder(long now) {
        long nanos = expires == 0 || (noWait && delivered > 0) ? 0 : Math.max(1, expires - now);
        long beat = Math.min(heartbeat, nanos / 2);
        // Without a group the priority is the queue's own, which no request may name.
        int asked = group.isEmpty() ? 0 : priority;
        return new PullRequest(
                nanos, left, (int) bytesLeft, noWait, beat, group, minPending, minAckPending, pinId, asked);
    }

    /** Whether a bare count asks for the same. */
    boolean isCount() {
        return expires == 0 && !noWait && !limitsBytes && group.isEmpty() && pinId.isEmpty();
    }

    boolean done() {
        return left <= 0;
    }

    /** Whether bytes were left over when the batch was done. */
    boolean bytesRemain() {
        return limitsBytes && bytesLeft > 0;
    }

    int left() {
        return left;
    }

    long bytesLeft() {
        return bytesLeft;
    }

    int delivered() {
        return delivered;
    }
}
