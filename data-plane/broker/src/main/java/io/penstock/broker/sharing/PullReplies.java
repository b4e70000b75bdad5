package io.penstock.broker.sharing;

import io.penstock.broker.Account;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.internal.InternalClient.InternalSubscription;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The reply routes of JetStream pull requests that came into one exporting account. A pull waits as long as there is
 * interest in its reply subject. So each inbox gets routes with a subscription of their own, which ends with the
 * requester's interest; the consumer's leader then sees the end on whichever node it is. Any thread.
 */
final class PullReplies implements AutoCloseable {
    /** Most inboxes that are watched for one exporting account. */
    static final int MAX_INBOXES = 10_000;

    /** Heap bytes of a watched inbox with its subscription. */
    private static final int INBOX_BYTES = 1024;

    private static final String PULL = "CONSUMER.MSG.NEXT.";

    private record Inbox(Account requester, String reply) {}

    private final Account exporter;
    private final LongSupplier nanoTime;
    private final AtomicInteger total;
    private final Map<Inbox, Watched> inboxes = new ConcurrentHashMap<>();

    /** @param total counts the open routes of the exporting account */
    PullReplies(Account exporter, LongSupplier nanoTime, AtomicInteger total) {
        this.total = total;
        this.exporter = exporter;
        this.nanoTime = nanoTime;
    }

    static boolean isPull(String subject) {
        return subject.contains(PULL);
    }

    /**
     * The reply subject that {@code opening} makes in the routes of this inbox.
     *
     * @return null when too many inboxes are watched, or the inbox has just been closed
     */
    String open(Account requester, String reply, Function<ReplyRoutes, String> opening) {
        Inbox inbox = new Inbox(requester, reply);
        Watched known = inboxes.get(inbox);
        if (known != null) {
            return known.open(opening);
        }
        if (inboxes.size() >= MAX_INBOXES || !requester.memory().subscriptions().tryCharge(INBOX_BYTES)) {
            return null;
        }
        Watched made = new Watched(inbox);
        String routed = made.open(opening);
        if (inboxes.putIfAbsent(inbox, made) != null) {
            made.close();
            return open(requester, reply, opening);
        }
        made.watch();
        return routed;
    }

    /** Closes routes that have timed out, and inboxes that have no route left. */
    void expire() {
        inboxes.values().forEach(Watched::expire);
    }

    @Override
    public void close() {
        inboxes.values().forEach(Watched::close);
    }

    /** The routes to one inbox. No subscription changes under its monitor, because a watcher is called under another. */
    private final class Watched {
        private final Inbox inbox;
        private final ReplyRoutes routes;
        private InternalSubscription watch;
        private boolean closed;
        private final AtomicBoolean charged = new AtomicBoolean(true);

        Watched(Inbox inbox) {
            this.inbox = inbox;
            this.routes = new ReplyRoutes(exporter, nanoTime, total, null);
        }

        synchronized String open(Function<ReplyRoutes, String> opening) {
            return closed ? null : opening.apply(routes);
        }

        void watch() {
            InternalSubscription started = inbox.requester()
                    .internalClient(ConnectionKind.ACCOUNT)
                    .watchInterest(inbox.reply(), present -> {
                        if (!present) {
                            close();
                        }
                    });
            synchronized (this) {
                if (!closed) {
                    watch = started;
                    return;
                }
            }
            started.close();
        }

        void expire() {
            routes.expire();
            synchronized (this) {
                if (!routes.isEmpty()) {
                    return;
                }
                closed = true;
            }
            close();
        }

        void close() {
            InternalSubscription ended;
            synchronized (this) {
                closed = true;
                ended = watch;
                watch = null;
            }
            inboxes.remove(inbox, this);
            if (charged.getAndSet(false)) {
                inbox.requester().memory().subscriptions().release(INBOX_BYTES);
            }
            routes.close();
            if (ended != null) {
                ended.close();
            }
        }
    }
}
