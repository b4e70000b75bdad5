package io.penstock.broker.pull;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.penstock.broker.internal.StreamLeaders.Leader;
import io.penstock.broker.pull.PullAction.Status;
import io.penstock.broker.pull.PullTicket.Rest;
import io.penstock.broker.sharing.HeaderBlock;
import io.penstock.broker.transport.Slice;
import io.penstock.protocol.jetstream.PullRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The open pull requests of one subscription. Any lane may call {@link #take} and {@link #takeStatus}; the other methods are for
 * the client's loop.
 */
public final class InboxPulls {
    /** The default of a consumer's {@code max_waiting}. Beyond it the oldest request is forgotten. */
    public static final int MAX_REQUESTS = 512;

    private static final int FIXED_BYTES = 256;
    private static final byte[] STATUS = "NATS/1.0 ".getBytes(US_ASCII);
    private static final byte[] HEARTBEAT = "NATS/1.0 100".getBytes(US_ASCII);
    private static final byte[] NO_RESPONDERS = "NATS/1.0 503".getBytes(US_ASCII);
    private static final byte[] NO_MESSAGES = "NATS/1.0 404".getBytes(US_ASCII);
    private static final byte[] TIMEOUT = "NATS/1.0 408 Request Timeout".getBytes(US_ASCII);
    private static final byte[] LEADER_CHANGED = "NATS/1.0 409 Leadership Change".getBytes(US_ASCII);
    private static final byte[] QUEUE_FULL = "NATS/1.0 409 Exceeded MaxWaiting".getBytes(US_ASCII);
    private static final byte[] SHUTDOWN = "NATS/1.0 409 Server Shutdown".getBytes(US_ASCII);

    /** What the client's node knows of the streams, by the subject of a pull. */
    public interface Streams {
        /** Whether some node takes such pulls. */
        boolean isServed(String subject);

        /** Null if the stream is not in this cluster, or has no leader. */
        Leader leader(String subject);

        /**
         * A test for any thread. It holds while another node keeps the subscription to such pulls that it has now, although a different
         * node is known to lead.
         */
        BooleanSupplier staleLeader(String subject, String node);
    }

    /** What happens to a status. */
    public enum Verdict {
        /** The client gets it. */
        PASS,
        /** It is for a request that has gone to another leader, or answers this node's cancellation. */
        STALE,
        /** Its leader has given the request up, and this node continues it. */
        GIVEN_UP
    }

    /** What the requests to one consumer asked for that got "no responders". A consume loop still counts on them. */
    private record Refused(String subject, String reply, Rest asked, long at) {}

    private final LongSupplier nanoTime;
    private final List<OpenPull> open = new ArrayList<>(2);

    /** Null if there are none. Only the last consumer's are kept. */
    private Refused refused;

    /** The reply subject of the last request if that asked for heartbeats, else null. */
    private String heartbeatReply;

    /** A consume loop never waits for more than its largest request. */
    private Rest largest = new Rest(0, 0);

    public InboxPulls(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    public synchronized PullTicket add(String subject, String reply, PullRequest request, Streams streams) {
        long now = nanoTime.getAsLong();
        open.removeIf(pull -> pull.prune(now));
        if (size() >= MAX_REQUESTS) {
            if (open.getFirst().size() > 1) {
                open.getFirst().dropOldest();
            } else {
                open.removeFirst();
            }
        }
        heartbeatReply = request.idleHeartbeat() > 0 ? reply : null;
        noteSize(Math.max(1, request.batch()), request.maxBytes());
        if (refused != null && refused.subject.equals(subject) && streams.isServed(subject)) {
            // The client has pulled again by itself.
            refused = null;
        }
        OpenPull pull = find(subject, reply);
        if (request.idleHeartbeat() > 0 && pull.wouldExceed(largest, request)) {
            // The loop has missed its heartbeats, and has given its lost requests up.
            pull.dropLost();
        }
        return pull.add(request, now);
    }

    /** Moves the pull to the end, so that the list is in the order of the last requests. */
    private OpenPull find(String subject, String reply) {
        int at = open.size() - 1;
        while (at >= 0
                && !(open.get(at).reply.equals(reply) && open.get(at).subject.equals(subject))) {
            at--;
        }
        open.add(at < 0 ? new OpenPull(this, subject, reply) : open.remove(at));
        return open.getLast();
    }

    void noteSize(int messages, int bytes) {
        if (messages > largest.messages() || bytes > largest.bytes()) {
            largest = new Rest(Math.max(largest.messages(), messages), Math.max(largest.bytes(), bytes));
        }
    }

    Rest largest() {
        return largest;
    }

    /** Gives a reply subject up, because it also takes the answers to a request that is not counted. */
    public synchronized void forget(String reply) {
        open.removeIf(pull -> pull.reply.equals(reply));
    }

    /** A resent request goes on waiting for a leader. The client's own gets a timeout once there is one, so that it pulls again. */
    synchronized void unrouted(PullTicket ticket) {
        OpenPull pull = ticket.pull;
        if (ticket.isResumed()) {
            ticket.rest = new Rest(ticket.batch(), ticket.maxBytes());
        } else if (pull.withdraw(ticket)) {
            Rest before = refused != null && refused.subject.equals(pull.subject) ? refused.asked : new Rest(0, 0);
            Rest asked = new Rest((int) Math.min((long) before.messages() + ticket.batch(), largest.messages()), (int)
                    Math.min((long) before.bytes() + ticket.maxBytes(), largest.bytes()));
            refused = new Refused(pull.subject, pull.reply, asked, nanoTime.getAsLong());
        }
    }

    /**
     * Counts a consumer's delivery. Returns false if it is from a deposed leader, whose requests the next one serves.
     *
     * @param node the node that sent it, or null for another region
     */
    public synchronized boolean take(Slice reply, Slice ackSubject, long size, String node) {
        for (int i = 0; i < open.size(); i++) {
            OpenPull pull = open.get(i);
            if (ackSubject.startsWith(pull.ackPrefix) && isReply(pull, reply)) {
                if (pull.isDeposed(node)) {
                    return false;
                }
                pull.subtract(1, size);
                pull.received++;
                break;
            }
        }
        return true;
    }

    private static boolean isReply(OpenPull pull, Slice reply) {
        return reply.length() == pull.replyBytes.length && reply.startsWith(pull.replyBytes);
    }

    /** Whether the headers are a status that ends a request. */
    public static boolean endsRequest(Slice headers) {
        return headers.startsWith(STATUS) && !headers.startsWith(HEARTBEAT);
    }

    /**
     * Counts a status that {@link #endsRequest ends a request}.
     *
     * @param node as for {@link #take}
     * @param remote whether that is not this node, which resumes nothing when it shuts down
     */
    public synchronized Verdict takeStatus(Slice reply, Slice headers, String node, boolean remote) {
        OpenPull pull = addressee(reply, headers.startsWith(TIMEOUT));
        if (pull == null || (headers.startsWith(NO_RESPONDERS) && refused != null)) {
            return Verdict.PASS;
        }
        if (pull.isDeposed(node)) {
            return Verdict.STALE;
        }
        if (headers.startsWith(LEADER_CHANGED) || (remote && headers.startsWith(SHUTDOWN))) {
            return Verdict.GIVEN_UP;
        }
        byte[] block = headers.toArray();
        try {
            long messages = count(block, "Nats-Pending-Messages");
            long bytes = count(block, "Nats-Pending-Bytes");
            if (messages == 0 && bytes == 0 && (takeCancelled(reply) || !pull.hasEmptyBatch())) {
                return Verdict.STALE;
            }
            pull.subtract(messages, bytes);
        } catch (NumberFormatException _) {
            if (headers.startsWith(QUEUE_FULL) && takeCancelled(reply)) {
                // A leader cancels the requests before it looks for room.
                return Verdict.STALE;
            } else if (headers.startsWith(NO_MESSAGES)) {
                pull.endFirstWithoutWait();
            } else {
                pull.endNewest();
            }
        }
        return Verdict.PASS;
    }

    private boolean takeCancelled(Slice reply) {
        for (OpenPull pull : open) {
            if (isReply(pull, reply) && pull.takeCancelled()) {
                return true;
            }
        }
        return false;
    }

    synchronized PullRequest unserved(PullTicket ticket) {
        return ticket.pull.unserved(ticket, nanoTime.getAsLong());
    }

    /** A status names no consumer. Among several on one reply subject, it is for the last one asked, or the first to expire. */
    private OpenPull addressee(Slice reply, boolean timeout) {
        long now = nanoTime.getAsLong();
        OpenPull found = null;
        for (OpenPull pull : open) {
            if (isReply(pull, reply) && (found == null || !timeout || pull.nanosLeft(now) < found.nanosLeft(now))) {
                found = pull;
            }
        }
        return found;
    }

    private static long count(byte[] block, String header) {
        return Math.max(0, Long.parseLong(HeaderBlock.first(block, header)));
    }

    /**
     * Notes that a node has lost requests.
     *
     * @param which selects them by their subject and their reply subject
     * @param node null if it is in another region
     */
    public synchronized void leaderLost(BiPredicate<String, String> which, String node, Streams streams) {
        for (OpenPull pull : open) {
            if (which.test(pull.subject, pull.reply)) {
                pull.leaderLost(node, streams, nanoTime.getAsLong());
            }
        }
    }

    /** The reply subjects to which a leader may still deliver. */
    public synchronized List<String> openReplies() {
        long now = nanoTime.getAsLong();
        return open.stream()
                .filter(pull -> !pull.prune(now))
                .map(pull -> pull.reply)
                .toList();
    }

    public synchronized boolean waitsForLeader() {
        return refused != null || open.stream().anyMatch(OpenPull::waitsForLeader);
    }

    /** What is to be done now about the lost and the refused requests. */
    public synchronized List<PullAction> resume(Streams streams) {
        long now = nanoTime.getAsLong();
        List<PullAction> actions = new ArrayList<>(0);
        if (refused != null && now - refused.at > OpenPull.MAX_WAIT_NANOS) {
            refused = null;
        } else if (refused != null && streams.isServed(refused.subject)) {
            actions.add(Status.timeout(refused.reply, refused.asked.messages(), refused.asked.bytes()));
            refused = null;
        }
        for (OpenPull pull : open) {
            if (pull.waitsForLeader()) {
                pull.expire(now, actions);
                if (streams.isServed(pull.subject)) {
                    pull.resume(now, actions);
                }
            }
        }
        return actions;
    }

    /** A heartbeat for the last request, or null if it asked for none. */
    public Status heartbeat(String lastAckSubject) {
        return heartbeatReply == null ? null : Status.heartbeat(heartbeatReply, lastAckSubject);
    }

    /** The number of requests, which the work of most methods follows. */
    public synchronized int size() {
        return open.stream().mapToInt(OpenPull::size).sum();
    }

    public synchronized long memoryBytes() {
        return FIXED_BYTES + open.stream().mapToLong(OpenPull::memoryBytes).sum();
    }
}
