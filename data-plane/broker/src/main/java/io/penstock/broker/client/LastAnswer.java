package io.penstock.broker.client;

import io.netty.util.concurrent.ScheduledFuture;
import io.penstock.broker.routing.AuthorityRules;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.transport.Lanes;
import io.penstock.broker.transport.LoopLane;
import io.penstock.broker.transport.Slice;
import io.penstock.protocol.SubjectHash;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;

/**
 * Lets a client whose login has ended learn the result of its last request, because no library repeats a request after a
 * reconnection. The client is silenced meanwhile. On the connection's loop, except where noted.
 */
final class LastAnswer {
    /** How long after a request its answer is awaited. */
    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final int NONE = 0;
    private static final int MAX_ACK_BYTES = 1024;
    private static final Pattern PUBLISH_ACK =
            Pattern.compile("\\{\"stream\":\"[^\"]+\",(\"domain\":\"[^\"]+\",)?\"seq\":\\d+(,\"duplicate\": ?true)?}");

    private final Lanes lanes;
    private final LoopLane lane;

    /** The hash of the last request's reply subject, until its answer is routed. */
    private final AtomicInteger awaited = new AtomicInteger(NONE);

    private long askedAt;

    /** Whether a message has passed the silence. Its lane may not have handed it over yet. */
    private volatile boolean passed;

    /** Null until the login has ended. */
    private volatile Runnable close;

    private ScheduledFuture<?> timer;

    LastAnswer(Lanes lanes, LoopLane lane) {
        this.lanes = lanes;
        this.lane = lane;
    }

    /** Call before the request is routed, because another lane may answer it at once. */
    void asked(Slice reply) {
        askedAt = lane.now();
        awaited.lazySet(SubjectHash.of(reply.bytes(), reply.offset(), reply.length()));
    }

    /** The last request reached nobody. */
    void unanswerable() {
        awaited.lazySet(NONE);
    }

    /** Notes a message for the client; from any lane. */
    void arrived(Envelope message) {
        int hash = message.subjectHash();
        if (hash == awaited.get() && awaited.compareAndSet(hash, NONE) && close != null) {
            lane.loop.execute(this::closeAfterFlush);
        }
    }

    private void closeAfterFlush() {
        lanes.afterFlush(lane, this::closeNow);
    }

    /**
     * Whether the silenced client still gets this message: the answer on an inbox, or the acknowledgement of a publish. A client
     * may name any reply subject, so nothing else passes. From any lane.
     */
    boolean passes(Envelope message) {
        int hash = awaited.get();
        if (hash == NONE) {
            return false;
        }
        if (isPublishAck(message)
                || (message.subjectHash() == hash && AuthorityRules.isInbox(message.subjectSlice()))) {
            passed = true;
            return true;
        }
        arrived(message);
        return false;
    }

    private static boolean isPublishAck(Envelope message) {
        Slice payload = message.content().payloadInArray();
        return payload != null
                && payload.length() <= MAX_ACK_BYTES
                && message.content().headers().isEmpty()
                && PUBLISH_ACK.matcher(payload.text()).matches();
    }

    /** Runs the close after the answer, or at once if none is awaited. Only the first close counts. */
    void thenClose(Runnable task) {
        if (close != null) {
            return;
        }
        close = task;
        long left = askedAt + WAIT_NANOS - System.nanoTime();
        boolean answered = awaited.get() == NONE;
        if (left <= 0 || (answered && !passed)) {
            task.run();
            return;
        }
        timer = lane.loop.schedule(task, left, TimeUnit.NANOSECONDS);
        if (answered) {
            closeAfterFlush();
        }
    }

    /** Runs a close that waits. */
    void closeNow() {
        if (timer != null && timer.cancel(false)) {
            close.run();
        }
    }
}
