package io.penstock.jetstream.consumer.delivery;

import io.penstock.broker.Management;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.PullBody;
import io.penstock.consensus.GroupLoop;
import io.penstock.consensus.link.ClusterFeature;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.consumer.context.ConsumerContext;
import io.penstock.jetstream.consumer.context.LinkWindows;
import io.penstock.jetstream.consumer.context.ProgressWriter;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.PriorityPolicy;
import io.penstock.protocol.jetstream.PullRequest;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The pull requests of one consumer, served in turn: one that got a message and wants more goes to the end. Owned by the
 * loop.
 */
final class PullQueue {
    /** Heap of a request beside its reply subject. */
    private static final int WAITER_BYTES = 200;

    private final ConsumerContext context;
    private final ProgressWriter progress;
    private final LongSupplier available;
    private final Runnable wake;
    private final AccountContext account;
    private final GroupLoop loop;
    private final Waiters waiting = new Waiters();
    private final CancelledPulls cancelled = new CancelledPulls();
    private final Pin pin;
    private final Outlet outlet;
    private final LinkPace links;
    private final LongPredicate isWithWorker;

    /** Null until a consumer with keys or a rate gets a request for several messages. */
    private Prefetchers prefetchers;

    /** Whether a request has had to wait for its link since the last look at them. */
    private boolean heldBack;

    /** Whether the request that {@link #next} answered has just been pinned. */
    private boolean newlyPinned;

    private GroupLoop.Timer timer;
    private long timerAt = Long.MAX_VALUE;
    private long lastActive = Long.MIN_VALUE;

    /** False when surely no request with {@code no_wait} is there. */
    private boolean anyImpatient;

    private int longestReply;

    /** @param available how many messages could be handed out now */
    PullQueue(
            ConsumerContext context,
            ProgressWriter progress,
            Outlet outlet,
            LongSupplier available,
            LongPredicate isWithWorker,
            Runnable wake) {
        this.context = context;
        this.progress = progress;
        this.available = available;
        this.isWithWorker = isWithWorker;
        this.wake = wake;
        this.account = context.account();
        this.loop = context.loop();
        this.outlet = outlet;
        this.links = new LinkPace(context, outlet, wake);
        this.pin = new Pin(context, progress, wake);
    }

    // --- requests -------------------------------------------------------------------------------------------------

    /**
     * Takes a request in.
     *
     * @param resent whether its client takes it for a waiting request, whose refusal must therefore have counts
     */
    void request(String names, String reply, Puller puller, boolean resent, byte[] body) {
        PullRequest request;
        try {
            request = PullBody.parse(body);
        } catch (InvalidJsonException e) {
            status(reply, "400 Bad Request - " + e.getMessage(), "");
            return;
        }
        String refusal = refusal(request);
        if (refusal == null && progress.live().config().priorityPolicy() != null && PullBody.isJson(body)) {
            refusal = joinGroup(request);
        }
        if (refusal != null) {
            status(reply, refusal, resent ? PullBody.pendingHeaders(request.batch(), request.maxBytes()) : "");
            return;
        }
        long now = loop.steady();
        ConsumerConfig config = progress.live().config();
        if (waiting.size() >= config.maxWaiting()) {
            dropDead(now);
        }
        if (request.noWait() && !worthWaiting(request, reply, now)) {
            return;
        }
        if (waiting.size() >= config.maxWaiting()) {
            if (request.idleHeartbeat() == 0) {
                status(reply, "409 Exceeded MaxWaiting", "");
            }
            return;
        }
        lastActive = now;
        // A negative duration has run out already.
        long expires = request.expires() == 0 ? 0 : Math.max(1, now + Math.min(request.expires(), GoTime.LONGEST_WAIT));
        // A node of 0.6.0 shows probes to its subscribers, and keeps the link of a pull from an edge site.
        Puller sender =
                context.group().supports(ClusterFeature.SAFE_DEFAULTS) ? puller : new Puller(puller.recipient(), null);
        long linkKey = sender.link() == null ? 0 : links.key(sender.link().id(), names);
        PullWaiter waiter = new PullWaiter(names, reply, sender, linkKey, request, priority(request), expires, now);
        noteWorker(waiter);
        waiting.add(waiter);
        anyImpatient |= waiter.noWait();
        longestReply = Math.max(
                longestReply,
                reply.length() + request.group().length() + request.id().length());
        schedule(waiter.nextTime());
        wake.run();
    }

    private void noteWorker(PullWaiter waiter) {
        if (waiter.left() > 1
                && (progress.features().keyToken() > 0 || progress.features().rateGapNanos() > 0)) {
            if (prefetchers == null) {
                prefetchers = new Prefetchers(isWithWorker);
            }
            waiter.worker(prefetchers.of(waiter.reply()));
        }
    }

    /** Drops one user's requests with this reply subject, because its node is about to send their rest. */
    void cancel(String reply, long recipient) {
        waiting.removeIf(
                waiter -> waiter.recipient() == recipient && waiter.reply().equals(reply));
        cancelled.add(reply, recipient);
    }

    boolean wasCancelled(String reply, long recipient) {
        return cancelled.contains(reply, recipient);
    }

    /** Whether a request that does not want to wait is kept; it is answered when it is not. */
    private boolean worthWaiting(PullRequest request, String reply, long now) {
        long pending = available.getAsLong();
        if (pending == 0) {
            // Another may lead and have some: that is told once it is known.
            if (request.expires() != 0 || !context.group().sure()) {
                return true;
            }
            lastActive = now;
            status(reply, "404 No Messages", "");
            return false;
        }
        long wanted = 0;
        for (PullWaiter waiter : waiting) {
            wanted += waiter.left();
        }
        if (pending < wanted) {
            lastActive = now;
            status(reply, "408 Requests Pending", "");
            return false;
        }
        return true;
    }

    private String refusal(PullRequest request) {
        ConsumerConfig config = progress.live().config();
        if (config.maxBatch() > 0 && request.batch() > config.maxBatch()) {
            return "409 Exceeded MaxRequestBatch of " + config.maxBatch();
        }
        if (config.maxExpires() > 0 && request.expires() > config.maxExpires()) {
            return "409 Exceeded MaxRequestExpires of " + GoTime.formatDuration(config.maxExpires());
        }
        if (config.maxBytes() > 0 && request.maxBytes() > config.maxBytes()) {
            return "409 Exceeded MaxRequestMaxBytes of " + config.maxBytes();
        }
        if ((request.minPending() != 0 || request.minAckPending() != 0)
                && config.priorityPolicy() != PriorityPolicy.OVERFLOW) {
            return "400 Bad Request - Not a Overflow Priority consumer";
        }
        if (!request.id().isEmpty() && config.priorityPolicy() != PriorityPolicy.PINNED_CLIENT) {
            return "400 Bad Request - Not a Pinned Client Priority consumer";
        }
        if (request.priority() < 0 || request.priority() > 9) {
            return "400 Bad Request - Priority must be between 0 and 9";
        }
        return null;
    }

    /** Checks a request's priority group and renews its pin; answers the status that refuses it, or null. */
    private String joinGroup(PullRequest request) {
        if (request.group().isEmpty()) {
            return "400 Bad Request - Priority Group missing";
        }
        if (!progress.live().config().priorityGroups().contains(request.group())) {
            return "400 Bad Request - Invalid Priority Group";
        }
        if (pin.id().isEmpty() || request.id().isEmpty()) {
            return null;
        }
        if (!request.id().equals(pin.id())) {
            return "423 Nats-Pin-Id mismatch";
        }
        pin.renew(request.group());
        return null;
    }

    private int priority(PullRequest request) {
        if (progress.live().config().priorityPolicy() != PriorityPolicy.PRIORITIZED) {
            return 0;
        }
        return request.group().isEmpty() ? Waiters.LAST_PRIORITY : request.priority();
    }

    /** An update changed the priority policy. */
    void policyChanged() {
        pin.release();
    }

    Pin pin() {
        return pin;
    }

    // --- serving --------------------------------------------------------------------------------------------------

    /** Acks may have arrived since the last message went out. */
    void beginTurn() {
        if (prefetchers != null) {
            prefetchers.beginTurn();
        }
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** Whether a request waits whose link has room. */
    boolean canTake() {
        heldBack = false;
        return !waiting.isEmpty()
                && (!waitsForLink(waiting.first()) || waiting.stream().anyMatch(waiter -> !waitsForLink(waiter)));
    }

    private boolean waitsForLink(PullWaiter waiter) {
        if (!links.holdsBack(waiter)) {
            return false;
        }
        heldBack = true;
        schedule(loop.steady() + LinkWindows.RETRY_NANOS);
        return true;
    }

    /** Whether a request would have got the message if its link had room. */
    boolean isHoldingBack() {
        return heldBack;
    }

    int size() {
        return waiting.size();
    }

    /**
     * The request that a message of this size goes to, or null; requests that cannot take it any more are told.
     *
     * @param pending the undelivered messages, with this one
     */
    PullWaiter next(long size, long pending, long now) {
        PriorityPolicy policy = progress.live().config().priorityPolicy();
        newlyPinned = false;
        if (prefetchers != null && policy == null) {
            prefetchers.preferIdle(waiting);
        }
        int passed = 0;
        while (passed < waiting.size()) {
            PullWaiter first = waiting.first();
            if (first.expired(now)) {
                waiting.removeFirst();
                timedOut(first);
            } else if (policy == PriorityPolicy.PINNED_CLIENT
                    && !first.pinId().isEmpty()
                    && !first.pinId().equals(pin.id())) {
                waiting.removeFirst();
                status(first.reply(), "423 Nats-Wrong-Pin-Id", left(first));
            } else if (policy != null && standsBy(policy, first, pending)) {
                waiting.passOver();
                passed++;
            } else if (waitsForLink(first)) {
                if (policy == PriorityPolicy.PRIORITIZED) {
                    // A moment's wait must not hand the message to a lower priority.
                    return null;
                }
                waiting.passOver();
                passed++;
            } else if (!first.fits(size)) {
                waiting.removeFirst();
                status(first.reply(), "409 Message Size Exceeds MaxBytes", left(first));
            } else {
                if (policy == PriorityPolicy.PINNED_CLIENT
                        && pin.id().isEmpty()
                        && !first.group().isEmpty()) {
                    first.pin(pin.assign(first.group()));
                    newlyPinned = true;
                }
                return first;
            }
        }
        return null;
    }

    /** Whether the policy keeps messages from this request for now. */
    private boolean standsBy(PriorityPolicy policy, PullWaiter waiter, long pending) {
        return switch (policy) {
            case PINNED_CLIENT -> !waiter.pinId().equals(pin.id());
            case OVERFLOW -> !waiter.overflows(pending, progress.live().ackPending());
            case PRIORITIZED, NONE -> false;
        };
    }

    /** The message went to the request that {@link #next} answered. */
    void sent(PullWaiter waiter, long sequence, long size, long now) {
        if (waiter.worker() != null) {
            waiter.worker().last = sequence;
        }
        waiting.removeFirst();
        waiter.sent(size, now);
        links.sent(waiter, size);
        if (!waiter.done()) {
            waiting.add(waiter);
        } else if (waiter.bytesRemain()) {
            status(waiter.reply(), "409 Batch Completed", left(waiter));
        }
    }

    /** Nobody listens any more to the request that {@link #next} answered. */
    void gone() {
        waiting.removeFirst();
        if (newlyPinned) {
            pin.release();
        }
    }

    /** There is nothing more to hand out now: requests that do not want to wait are told. */
    void atEnd() {
        endImpatient(_ -> true);
    }

    /** Only acknowledgements can make room for more. As in nats-server, most requests wait for them. */
    void atStall() {
        endImpatient(waiter -> waiter.reply().endsWith(PullBody.PROMPT_REPLY));
    }

    private void endImpatient(Predicate<PullWaiter> which) {
        if (!anyImpatient) {
            return;
        }
        anyImpatient = false;
        waiting.removeIf(waiter -> {
            if (waiter.noWait() && (!waiter.expires() || waiter.delivered() > 0) && which.test(waiter)) {
                lastActive = loop.steady();
                status(waiter.reply(), "404 No Messages", "");
                return true;
            }
            anyImpatient |= waiter.noWait();
            return false;
        });
    }

    private void timedOut(PullWaiter waiter) {
        lastActive = loop.steady();
        status(waiter.reply(), "408 Request Timeout", left(waiter));
    }

    private static String left(PullWaiter waiter) {
        return PullBody.pendingHeaders(waiter.left(), waiter.bytesLeft());
    }

    private void status(String reply, String status, String lines) {
        outlet.status(Authority.REPLY, reply, null, Headers.status(status, lines));
    }

    // --- time -----------------------------------------------------------------------------------------------------

    private void schedule(long next) {
        if (next == Long.MAX_VALUE || (timer != null && timerAt <= next)) {
            return;
        }
        if (timer != null) {
            timer.cancel();
        }
        timerAt = next;
        timer = loop.schedule(Math.max(0, next - loop.steady()), this::onTime);
    }

    private void onTime() {
        timer = null;
        timerAt = Long.MAX_VALUE;
        long now = loop.steady();
        dropDead(now);
        if (heldBack) {
            wake.run();
        }
        long next = Long.MAX_VALUE;
        for (PullWaiter waiter : waiting) {
            if (waiter.heartbeatDue(now)) {
                waiter.heartbeatSent(now);
                account.send(waiter.reply(), null, Outgoing.idleHeartbeat(progress.live(), ""), Headers.NONE);
            }
            next = Math.min(next, waiter.nextTime());
        }
        schedule(next);
    }

    /** Forgets requests that nobody listens to any more. */
    void dropDead(long now) {
        waiting.removeIf(waiter -> {
            if (waiter.expired(now)) {
                timedOut(waiter);
                return true;
            }
            return !account.hasInterest(waiter.reply());
        });
    }

    long memoryBytes() {
        return (long) waiting.size() * (WAITER_BYTES + longestReply)
                + cancelled.memoryBytes()
                + (prefetchers == null ? 0 : prefetchers.memoryBytes());
    }

    /** When somebody last asked, by the steady clock; {@link Long#MIN_VALUE} when nobody has. */
    long lastActive() {
        return lastActive;
    }

    /** Removes the requests that can be sent again on this subject. */
    void withdraw(List<WithdrawnPull> into) {
        // After a failed transfer these requests return to this queue.
        cancelled.clear();
        waiting.removeIf(waiter -> {
            if (!canResend(waiter)) {
                return false;
            }
            lastActive = loop.steady();
            return into.add(new WithdrawnPull(account, "$JS.API.CONSUMER.MSG.NEXT." + waiter.names(), waiter));
        });
    }

    /** JSON must name a priority group, and tenants must not see the control plane's requests. */
    private boolean canResend(PullWaiter waiter) {
        return (progress.live().config().priorityPolicy() == null
                        || !waiter.group().isEmpty()
                        || waiter.isCount())
                && !Management.isInbox(waiter.reply());
    }

    /** Ends every request as if it had timed out. */
    void expireAll() {
        waiting.forEach(this::timedOut);
        waiting.clear();
    }

    /** Tells every request that it will not be served, and why. */
    void close(String reason) {
        waiting.forEach(waiter -> status(waiter.reply(), "409 " + reason, ""));
        waiting.clear();
        pin.release();
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }
}
