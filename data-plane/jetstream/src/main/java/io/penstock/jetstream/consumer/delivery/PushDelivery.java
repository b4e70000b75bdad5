package io.penstock.jetstream.consumer.delivery;

import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.InternalClient.InternalSubscription;
import io.penstock.broker.internal.WorkerLink;
import io.penstock.consensus.GroupLoop;
import io.penstock.consensus.SendWindow;
import io.penstock.consensus.link.ClusterFeature;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.config.DeliverRights;
import io.penstock.jetstream.config.ShareSubjects;
import io.penstock.jetstream.consumer.context.ConsumerContext;
import io.penstock.jetstream.consumer.context.LinkWindows;
import io.penstock.jetstream.consumer.context.ProgressWriter;
import io.penstock.jetstream.loop.OnLoop;
import io.penstock.jetstream.state.Cut;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.AckPolicy;
import io.penstock.protocol.jetstream.ConsumerConfig;

/**
 * How a push consumer sends: only while somebody listens, no faster than its rate, with heartbeats in silence and with
 * flow control when asked for. Unless it feeds a mirror or source, it also keeps to the pace of its subscribers' connections. Owned by the loop.
 *
 * <p>Flow control keeps a window of bytes on their way. It begins at a sixteenth of the limit and doubles with each
 * answer. When half of it is used a request is sent behind the messages; its answer frees what was sent before it.
 */
final class PushDelivery implements LinkPace.Receiver {
    private static final long WINDOW_LIMIT = 32L << 20;

    /** A mirror or source holds its window in memory until its log has it, so it gets more only if the distance needs it. */
    private static final long SOURCING_WINDOW = 8L << 20;

    /** Under ack policy flow_control, the end of a burst is acknowledged after this time, however rare heartbeats are. */
    private static final long BURST_END_NANOS = 1_000_000_000L;

    private static final String TOKEN_LETTERS = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

    private final ConsumerContext context;
    private final ProgressWriter progress;
    private final String subjectNames;
    private final Runnable wake;
    private final AccountContext account;
    private final Outlet outlet;
    private final LinkPace links;
    private final long linkKey;
    private String subject;
    private Authority authority;
    private long recipient;
    private InternalSubscription watch;
    private boolean active;
    private long inactiveSince = Long.MIN_VALUE;

    private GroupLoop.Timer heartbeatTimer;
    private long lastSent;

    private long window = WINDOW_LIMIT / 16;
    private long onTheirWay;
    private String requestSubject = "";
    private long requestCovers;
    private long requestedAt;
    private final SendWindow sourcingLimit = new SendWindow(SOURCING_WINDOW, 2 * SOURCING_WINDOW);
    private boolean hasLargeWindow;

    /** The earliest time at which the rate allows another message. */
    private long rateFree;

    /** @param subjectNames stream and consumer as tokens of a subject */
    PushDelivery(ConsumerContext context, ProgressWriter progress, Outlet outlet, String subjectNames, Runnable wake) {
        this.context = context;
        this.progress = progress;
        this.subjectNames = subjectNames;
        this.wake = wake;
        this.account = context.account();
        this.outlet = outlet;
        this.links = new LinkPace(context, outlet, wake);
        this.linkKey = links.key(WorkerLink.SUBSCRIBERS, subjectNames);
    }

    Authority authority() {
        return authority;
    }

    long recipient() {
        return recipient;
    }

    void start() {
        ConsumerConfig config = progress.live().config();
        subject = Subjects.fromUtf8(config.deliverSubject());
        authority = DeliverRights.authority(config);
        recipient = DeliverRights.recipient(config);
        lastSent = context.loop().steady();
        String watched = subject;
        active = account.hasReceiver(config);
        watch = account.watchReceivers(config, present -> context.loop().execute(() -> interest(watched, present)));
        if (config.idleHeartbeat() > 0) {
            scheduleHeartbeat(config.idleHeartbeat());
        }
        // The watch tells later; whoever asks for the consumer now is told the truth already.
        if (account.hasReceiver(config)) {
            interest(watched, true);
        }
    }

    void stop() {
        if (watch != null) {
            watch.close();
            watch = null;
        }
        if (heartbeatTimer != null) {
            heartbeatTimer.cancel();
            heartbeatTimer = null;
        }
        releaseLargeWindow();
        active = false;
    }

    private void interest(String watched, boolean present) {
        assert OnLoop.check(context.loop());
        if (watch == null || !watched.equals(subject) || present == active) {
            return;
        }
        active = present;
        if (present) {
            wake.run();
        } else {
            lostInterest();
        }
    }

    /** Nobody took the last message. */
    void lostInterest() {
        active = false;
        inactiveSince = context.loop().steady();
        forgetWindow();
    }

    /** What is on its way will not be answered for: the receiver left, or the consumer was set back. */
    void forgetWindow() {
        links.release(this);
        sourcingLimit.reset();
        releaseLargeWindow();
        onTheirWay = 0;
        requestSubject = "";
        requestCovers = 0;
    }

    boolean active() {
        return active;
    }

    long inactiveSince() {
        return inactiveSince;
    }

    @Override
    public String route() {
        return subject;
    }

    @Override
    public WorkerLink link() {
        ConsumerConfig config = progress.live().config();
        return config.flowControl() && isSourcing(config) ? null : WorkerLink.PUSH;
    }

    private static boolean isSourcing(ConsumerConfig config) {
        return config.sourcing() || config.direct() || config.ackPolicy() == AckPolicy.FLOW_CONTROL;
    }

    @Override
    public long linkKey() {
        return linkKey;
    }

    @Override
    public String names() {
        return subjectNames;
    }

    @Override
    public boolean wasProbed() {
        return true;
    }

    /** A node of 0.6.0 would show the probe to its subscribers. */
    @Override
    public boolean probed() {
        return context.group().supports(ClusterFeature.SAFE_DEFAULTS)
                && !account.node().hasOlderRegion()
                && account.client().answersProbes(subject);
    }

    /** Whether somebody listens, and flow control lets a message go. */
    boolean open() {
        return active && !(progress.live().config().flowControl() && onTheirWay > window);
    }

    /** The wait that an earlier rate has caused is over. */
    void rateChanged() {
        rateFree = context.loop().steady();
    }

    /** Nanoseconds until the rate or the subscribers' connections may allow another message, 0 when they do. */
    long nextWait(long now) {
        if (rateFree > now) {
            return rateFree - now;
        }
        return links.holdsBack(this) ? LinkWindows.RETRY_NANOS : 0;
    }

    /** A message of this size went out. */
    void sent(long size, long now) {
        lastSent = now;
        long bits = progress.live().config().rateLimitBps();
        if (bits > 0) {
            rateFree = Math.max(now, rateFree) + (long) (size * 8e9 / bits);
        }
        links.sent(this, size);
        if (!progress.live().config().flowControl()) {
            return;
        }
        onTheirWay += size;
        if (requestSubject.isEmpty()
                && (onTheirWay > window / 2
                        || awaitsAcks(context.ackWindow(progress.live().config())))) {
            requestAnswer();
        }
    }

    /** Whether answers to flow control acknowledge, and at least so many messages wait for that. */
    private boolean awaitsAcks(int least) {
        ConsumerState live = progress.live();
        return live.config().ackPolicy() == AckPolicy.FLOW_CONTROL
                && live.pending().size() >= least;
    }

    private void requestAnswer() {
        StringBuilder token = new StringBuilder(4);
        for (int i = 0; i < 4; i++) {
            token.append(TOKEN_LETTERS.charAt(context.group().random().nextInt(TOKEN_LETTERS.length())));
        }
        requestSubject = ShareSubjects.flowControlPrefix(subject) + subjectNames + "." + token;
        requestCovers = onTheirWay;
        requestedAt = context.loop().steady();
        outlet.status(authority, subject, requestSubject, Headers.status("100 FlowControl Request", ""));
    }

    /** The receiver has dealt with what was sent before the request. Answers false when no such request is open. */
    boolean answered(String answerSubject) {
        if (!answerSubject.equals(requestSubject)) {
            return false;
        }
        boolean sourcing = isSourcing(progress.live().config());
        // Only half of the window is free in a round trip, so it needs twice what was sent since the request.
        sourcingLimit.answered(2 * (onTheirWay - requestCovers), context.loop().steady() - requestedAt);
        window = Math.min(window * 2, sourcing ? sourcingWindow() : WINDOW_LIMIT);
        onTheirWay = Math.max(0, onTheirWay - requestCovers);
        requestSubject = "";
        requestCovers = 0;
        if (onTheirWay > window) {
            // The window is still full, so no delivery will trigger the next request.
            requestAnswer();
        }
        wake.run();
        return true;
    }

    /** Returns the most that a mirror or source may have in flight now, and takes or releases the account's permit. */
    private long sourcingWindow() {
        if (sourcingLimit.size() == SOURCING_WINDOW) {
            releaseLargeWindow();
        } else if (!hasLargeWindow) {
            hasLargeWindow = account.shared().largeSourcingWindow().tryAcquire();
        }
        return hasLargeWindow ? sourcingLimit.size() : SOURCING_WINDOW;
    }

    private void releaseLargeWindow() {
        if (hasLargeWindow) {
            hasLargeWindow = false;
            window = Math.min(window, SOURCING_WINDOW);
            account.shared().largeSourcingWindow().release();
        }
    }

    private void heartbeat() {
        assert OnLoop.check(context.loop());
        heartbeatTimer = null;
        long pause = progress.live().config().idleHeartbeat();
        long now = context.loop().steady();
        long due = lastSent + pause;
        if (now >= due) {
            lastSent = now;
            due = now + pause;
            if (requestSubject.isEmpty()) {
                releaseLargeWindow();
            }
            if (active) {
                String stalled = requestSubject.isEmpty() ? "" : "Nats-Consumer-Stalled: " + requestSubject + "\r\n";
                String forMirror = Cut.removalsOf(context.machine())
                        .heartbeatLines(progress.live().name());
                outlet.status(authority, subject, null, Outgoing.idleHeartbeat(progress.live(), stalled + forMirror));
                if (requestSubject.isEmpty() && (onTheirWay > window || awaitsAcks(1))) {
                    requestAnswer();
                }
            }
        } else if (active && now - lastSent >= BURST_END_NANOS && requestSubject.isEmpty() && awaitsAcks(1)) {
            requestAnswer();
        }
        scheduleHeartbeat(Math.max(1, due - now));
    }

    private void scheduleHeartbeat(long nanos) {
        boolean acknowledges = progress.live().config().ackPolicy() == AckPolicy.FLOW_CONTROL;
        heartbeatTimer =
                context.loop().schedule(acknowledges ? Math.min(nanos, BURST_END_NANOS) : nanos, this::heartbeat);
    }
}
