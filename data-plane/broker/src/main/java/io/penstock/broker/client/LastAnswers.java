package io.penstock.broker.client;

import io.netty.util.concurrent.ScheduledFuture;
import io.penstock.broker.routing.AuthorityRules;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.transport.Lanes;
import io.penstock.broker.transport.Slice;
import io.penstock.broker.transport.SocketConnection;
import io.penstock.protocol.SubjectHash;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Lets a client whose login has ended learn the results of its open requests, because no library repeats a request after a
 * reconnection. The client is silenced meanwhile. On the connection's loop, except where noted.
 */
final class LastAnswers {
    /**
     * An answer makes many clients send their next request, which would be dropped. So answers wait this long for the close, and
     * the library learns of both at once.
     */
    private static final long GATHER_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final int MAX_ACK_BYTES = 1024;
    private static final Pattern PUBLISH_ACK =
            Pattern.compile("\\{\"stream\":\"[^\"]+\",(\"domain\":\"[^\"]+\",)?\"seq\":\\d+(,\"duplicate\": ?true)?}");

    private final Lanes lanes;
    private final SocketConnection connection;

    /** Null until the first request. */
    private volatile RecentRequests requests;

    /** How many messages the connection had taken when the last answer was routed. Its lane hands it over later. */
    private volatile long takenBeforeAnswer = -1;

    /** Null until the login has ended. */
    private volatile Runnable close;

    private ScheduledFuture<?> timer;

    /** The close waits for fewer than so many further reads of input. */
    private int readsLeft;

    LastAnswers(Lanes lanes, SocketConnection connection) {
        this.lanes = lanes;
        this.connection = connection;
    }

    /** Call before the request is routed, because another lane may answer it at once. Returns the request's key. */
    int asked(Slice reply) {
        if (requests == null) {
            requests = new RecentRequests();
        }
        int hash = SubjectHash.of(reply.bytes(), reply.offset(), reply.length());
        requests.add(hash, connection.lane.now());
        return hash;
    }

    /** The request reached nobody. */
    void unanswerable(int key) {
        requests.remove(key);
    }

    /** Notes a message for the client; from any lane. */
    void arrived(Envelope message) {
        RecentRequests open = requests;
        if (open != null && open.remove(message.subjectHash())) {
            takenBeforeAnswer = connection.outMessages();
            if (close != null) {
                connection.lane.loop.execute(this::closeIfAnswered);
            }
        }
    }

    /**
     * Whether the silenced client still gets this message: an answer on an inbox, or the acknowledgement of a publish. A client
     * may name any reply subject, so nothing else passes. From any lane.
     */
    boolean passes(Envelope message) {
        RecentRequests open = requests;
        if (open == null) {
            return false;
        }
        long now = System.nanoTime();
        if ((open.isAwaited(message.subjectHash(), now) && AuthorityRules.isInbox(message.subjectSlice()))
                || (isPublishAck(message) && open.awaited(now) > 0)) {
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

    /** Runs the close after the answers, or at once if none is awaited. Only the first close counts. */
    void thenClose(Runnable task) {
        if (close != null) {
            return;
        }
        close = task;
        readsLeft = requests == null ? 0 : requests.awaited(System.nanoTime());
        if (readsLeft == 0 && takenBeforeAnswer != connection.outMessages()) {
            task.run();
            return;
        }
        connection.outbound.pauseFor(GATHER_NANOS);
        closeIfAnswered();
    }

    private void closeIfAnswered() {
        if (connection.isClosing()) {
            return;
        }
        if (timer != null) {
            timer.cancel(false);
        }
        int millis = requests.longestWait(System.nanoTime());
        if (millis == 0) {
            lanes.afterFlush(connection.lane, close);
        } else {
            timer = connection.lane.loop.schedule(this::closeIfAnswered, millis, TimeUnit.MILLISECONDS);
        }
    }

    /** Ends the wait once the client has lost as much by it as it could gain. */
    void inputDropped() {
        if (close != null && --readsLeft <= 0) {
            close.run();
        }
    }
}
