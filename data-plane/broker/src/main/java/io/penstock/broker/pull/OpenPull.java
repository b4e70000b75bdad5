package io.penstock.broker.pull;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.penstock.broker.Connection;
import io.penstock.broker.internal.PullBody;
import io.penstock.broker.internal.Resent;
import io.penstock.broker.internal.StreamLeaders.Leader;
import io.penstock.broker.pull.PullAction.Resend;
import io.penstock.broker.pull.PullAction.Status;
import io.penstock.broker.pull.PullTicket.Rest;
import io.penstock.broker.pull.PullTicket.State;
import io.penstock.protocol.jetstream.PullRequest;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * The requests of one reply subject to one consumer. Deliveries do not say which request they answer, so it keeps totals,
 * and the oldest request counts as served first. The monitor of its {@link InboxPulls} guards it.
 *
 * <p>The present leader may still serve a request that counts as lost: it has survived a broken route, or the former leader has
 * handed the request over. So the requests are cancelled there first, and their rest is resent after the leader's answer.
 */
final class OpenPull {
    /** A leader's status for an expired request may be under way for this long. */
    private static final long GRACE_NANOS = 2_000_000_000L;

    /** A lost request ends after this time. Client libraries have pulled again by then; the Java client takes 90 s. */
    static final long MAX_WAIT_NANOS = 120_000_000_000L;

    private static final int FIXED_BYTES = 320;
    private static final int REQUEST_BYTES = 256;

    final InboxPulls inbox;
    final String subject;
    final String reply;
    final byte[] replyBytes;

    /** How the reply subjects of the consumer's deliveries begin. */
    final byte[] ackPrefix;

    private final ArrayDeque<PullTicket> requests = new ArrayDeque<>(2);

    /** What the client still waits for. */
    private long messages;

    private long bytes;

    /** The deliveries that the client has got. */
    long received;

    /** The node that lost requests last, or null. */
    private String lostAt;

    /** Whether that node still takes itself for the leader although another leads, as one does that wakes from a pause. */
    private BooleanSupplier staleLeader;

    /** Whether its requests have been resent since. */
    private boolean deposed;

    /** The cancellation that awaits its answer, or null. */
    private PullTicket cancellation;

    OpenPull(InboxPulls inbox, String subject, String reply) {
        this.inbox = inbox;
        this.subject = subject;
        this.reply = reply;
        this.replyBytes = reply.getBytes(ISO_8859_1);
        this.ackPrefix = ("$JS.ACK." + subject.substring(Connection.PULL_PREFIX.length()) + ".").getBytes(ISO_8859_1);
    }

    PullTicket add(PullRequest request, long now) {
        if (requests.isEmpty()) {
            messages = 0;
            bytes = 0;
        }
        PullTicket ticket = new PullTicket(this, request, false, now);
        requests.add(ticket);
        messages += ticket.batch();
        bytes += ticket.maxBytes();
        return ticket;
    }

    boolean isDeposed(String node) {
        return deposed && lostAt.equals(node) && staleLeader.getAsBoolean();
    }

    boolean wouldExceed(Rest most, PullRequest added) {
        return added.maxBytes() > 0
                ? bytes + added.maxBytes() > most.bytes()
                : messages + added.batch() > most.messages();
    }

    void dropLost() {
        for (PullTicket ticket : List.copyOf(requests)) {
            if (ticket.isDue()) {
                requests.remove(ticket);
                subtract(ticket.rest.messages(), ticket.rest.bytes());
            }
        }
    }

    /** Until its first request expires; {@link Long#MAX_VALUE} if it waits for nothing. */
    long nanosLeft(long now) {
        return messages == 0
                ? Long.MAX_VALUE
                : requests.stream()
                        .mapToLong(ticket -> ticket.nanosLeft(now))
                        .min()
                        .orElse(Long.MAX_VALUE);
    }

    void subtract(long fewerMessages, long fewerBytes) {
        messages = Math.max(0, messages - fewerMessages);
        bytes = Math.max(0, bytes - fewerBytes);
    }

    /** The leader has refused the newest request. */
    void endNewest() {
        if (!requests.isEmpty()) {
            requests.getLast().state = State.ENDED;
            withdraw(requests.getLast());
        }
    }

    /** Ends the oldest request with {@code no_wait}, which may have been served in part. */
    void endFirstWithoutWait() {
        for (PullTicket ticket : requests) {
            if (ticket.request.noWait()) {
                ticket.state = State.ENDED;
                requests.remove(ticket);
                limitTotals();
                return;
            }
        }
    }

    void dropOldest() {
        requests.poll();
        limitTotals();
    }

    private void limitTotals() {
        messages = Math.min(
                messages, requests.stream().mapToLong(PullTicket::batch).sum());
        bytes = Math.min(
                bytes, requests.stream().mapToLong(PullTicket::maxBytes).sum());
    }

    /** Forgets the requests that are served or have expired. Returns whether nothing is left to remember. */
    boolean prune(long now) {
        long newerMessages = 0;
        long newerBytes = 0;
        for (PullTicket ticket : requests) {
            newerMessages += ticket.batch();
            newerBytes += ticket.maxBytes();
        }
        for (PullTicket oldest = requests.peek(); oldest != null && oldest.rest == null; oldest = requests.peek()) {
            newerMessages -= oldest.batch();
            newerBytes -= oldest.maxBytes();
            if (newerMessages >= messages || (oldest.maxBytes() > 0 && newerBytes >= bytes)) {
                requests.remove().state = State.ENDED;
            } else if (oldest.nanosLeft(now) < -GRACE_NANOS) {
                dropOldest();
            } else {
                break;
            }
        }
        return requests.isEmpty()
                && !isDeposed(lostAt)
                && (cancellation == null || now - cancellation.since > GRACE_NANOS);
    }

    /** Gives each request's part of what the client still waits for. */
    private void forEachShare(BiConsumer<PullTicket, Rest> use) {
        long messagesLeft = messages;
        long bytesLeft = bytes;
        for (PullTicket ticket : requests.reversed()) {
            Rest share = new Rest(
                    (int) Math.min(ticket.batch(), messagesLeft), (int) Math.min(ticket.maxBytes(), bytesLeft));
            messagesLeft -= share.messages();
            bytesLeft -= share.bytes();
            use.accept(ticket, share);
        }
    }

    private void markLost(Predicate<PullTicket> which, long now) {
        forEachShare((ticket, share) -> {
            if (ticket.rest == null && which.test(ticket)) {
                ticket.since = now;
                ticket.rest = share;
            }
        });
    }

    /** @param node null if it is in another region */
    void leaderLost(String node, InboxPulls.Streams streams, long now) {
        Leader current = streams.leader(subject);
        Predicate<PullTicket> lost = ticket -> ticket.rest == null && ticket.mayBeAt(node, current);
        prune(now);
        boolean cancellationLost = cancellation != null && lost.test(cancellation);
        if (node != null && (cancellationLost || requests.stream().anyMatch(lost))) {
            lostAt = node;
            staleLeader = streams.staleLeader(subject, node);
            deposed = false;
        }
        if (cancellationLost) {
            cancellation.rest = new Rest(0, 0);
        }
        markLost(lost, now);
    }

    /** What a request has yet to get, or null for nothing. Its first leader may have delivered without confirming it. */
    PullRequest unserved(PullTicket wanted, long now) {
        deposed |= lostAt != null && wanted.rest != null;
        Map<PullTicket, Rest> shares = new HashMap<>();
        forEachShare(shares::put);
        Rest share = shares.get(wanted);
        if (share == null || share.equals(new Rest(wanted.batch(), wanted.maxBytes()))) {
            return wanted.state == State.ENDED ? null : wanted.request;
        }
        return isEmpty(wanted, share) ? null : wanted.remainder(share, now);
    }

    /** Returns false if the request was already forgotten. */
    boolean withdraw(PullTicket ticket) {
        boolean known = requests.remove(ticket);
        if (known) {
            subtract(ticket.batch(), ticket.maxBytes());
        }
        return known;
    }

    boolean waitsForLeader() {
        return requests.stream().anyMatch(ticket -> ticket.rest != null || ticket.state == State.CANCELLING);
    }

    /** Ends the lost requests whose time is up. */
    void expire(long now, List<PullAction> actions) {
        for (PullTicket ticket : List.copyOf(requests)) {
            if (ticket.isDue() && (ticket.nanosLeft(now) <= 0 || now - ticket.since > MAX_WAIT_NANOS)) {
                requests.remove(ticket);
                if (limitRest(ticket, messages, bytes)) {
                    subtract(ticket.rest.messages(), ticket.rest.bytes());
                    actions.add(Status.timeout(reply, ticket.rest.messages(), ticket.rest.bytes()));
                }
            }
        }
    }

    /** Returns whether anything is left. */
    private static boolean limitRest(PullTicket ticket, long mostMessages, long mostBytes) {
        ticket.rest = new Rest(
                (int) Math.min(ticket.rest.messages(), mostMessages), (int) Math.min(ticket.rest.bytes(), mostBytes));
        return !isEmpty(ticket, ticket.rest);
    }

    private static boolean isEmpty(PullTicket ticket, Rest rest) {
        return rest.messages() == 0 || (ticket.maxBytes() > 0 && rest.bytes() == 0);
    }

    /** The stream has a leader again. */
    void resume(long now, List<PullAction> actions) {
        deposed |= lostAt != null && requests.stream().anyMatch(PullTicket::isDue);
        if (requests.stream().anyMatch(ticket -> ticket.state == State.CANCELLING)) {
            if (cancellation.isDue() || (!cancellation.isQueued() && now - cancellation.since > GRACE_NANOS)) {
                cancel(now, actions);
            }
        } else if (requests.stream().anyMatch(ticket -> ticket.isDue() && ticket.state == State.OPEN)) {
            cancel(now, actions);
        } else {
            resendCancelled(now, actions);
        }
    }

    private void cancel(long now, List<PullAction> actions) {
        markLost(_ -> true, now);
        requests.forEach(ticket -> ticket.state = State.CANCELLING);
        cancellation = new PullTicket(this, requests.getLast().expired(), true, now);
        actions.add(new Resend(subject, reply, PullBody.write(cancellation.request), Resent.REPLACES, cancellation));
    }

    /** Takes a status that counts nothing as pending. Returns whether it answers the cancellation. */
    boolean takeCancelled() {
        if (cancellation == null) {
            return false;
        }
        cancellation = null;
        forEachShare((ticket, share) -> {
            if (ticket.state == State.CANCELLING) {
                ticket.state = State.CANCELLED;
                ticket.rest = share;
            }
        });
        return true;
    }

    /** Only such a request of the client ends with a status that counts nothing as pending. */
    boolean hasEmptyBatch() {
        return requests.stream().anyMatch(ticket -> ticket.request.batch() < 1);
    }

    private void resendCancelled(long now, List<PullAction> actions) {
        long messagesLeft = messages;
        long bytesLeft = bytes;
        ArrayDeque<PullTicket> resent = new ArrayDeque<>(2);
        for (PullTicket ticket : List.copyOf(requests).reversed()) {
            if (ticket.isDue() && requests.remove(ticket) && limitRest(ticket, messagesLeft, bytesLeft)) {
                messagesLeft -= ticket.rest.messages();
                bytesLeft -= ticket.rest.bytes();
                resent.addFirst(new PullTicket(this, ticket.remainder(ticket.rest, now), true, now));
                resent.getFirst().since = ticket.since;
            }
        }
        for (PullTicket ticket : resent) {
            actions.add(new Resend(subject, reply, PullBody.write(ticket.request), Resent.ADDS, ticket));
            requests.add(ticket);
        }
    }

    int size() {
        return Math.max(1, requests.size());
    }

    long memoryBytes() {
        long sum = FIXED_BYTES + 2L * (subject.length() + reply.length());
        for (PullTicket ticket : requests) {
            sum += REQUEST_BYTES
                    + 2L
                            * (ticket.request.group().length()
                                    + ticket.request.id().length());
        }
        return sum;
    }
}
