package io.penstock.broker.sharing;

import io.penstock.broker.Account;
import io.penstock.broker.MessageTarget;
import io.penstock.broker.RoutedMessage;
import io.penstock.broker.Subscription;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.sharing.ExportConfig.ResponseType;
import io.penstock.broker.sharing.LatencyTracker.Measurement;
import io.penstock.broker.sharing.LatencyTracker.Outcome;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * The ways back of requests that came into one exporting account: reply subjects {@code _R_.PREFIX.TOKEN}, each good for
 * one answer, or for a stream of them. The token cannot be guessed, so nobody in the exporting account can answer a
 * request that was not given to it.
 */
final class ReplyRoutes implements MessageTarget, AutoCloseable {
    /** Most requests of one exporting account that may wait for an answer; more are refused as unanswerable. */
    static final int MAX_OPEN = 1 << 20;

    private static final char[] ALPHABET =
            "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789".toCharArray();

    /** Heap bytes of a route with its token and map entry, and of a measurement with its description of the requester. */
    private static final int ROUTE_BYTES = 192;

    private static final int MEASUREMENT_BYTES = 2048;

    private static final int PREFIX_LENGTH = 6;
    private static final int TOKEN_LENGTH = 11;

    // One generator a thread: a shared one is a lock that all event loops would meet at.
    private static final ThreadLocal<SecureRandom> RANDOM = ThreadLocal.withInitial(SecureRandom::new);

    /** One open way back. */
    private static final class Route {
        final Account requester;
        final String reply;
        final Authority authority;
        final boolean single;
        final long thresholdNanos;
        // Both null when the request is not measured.
        final LatencyTracker latency;
        final Measurement measurement;
        volatile long deadline;

        Route(
                Account requester,
                String reply,
                Authority authority,
                boolean single,
                long thresholdNanos,
                long now,
                LatencyTracker latency,
                Measurement measurement) {
            this.requester = requester;
            this.reply = reply;
            this.authority = authority;
            this.single = single;
            this.thresholdNanos = thresholdNanos;
            this.deadline = now + thresholdNanos;
            this.latency = latency;
            this.measurement = measurement;
        }

        long cost() {
            long bytes = (long) ROUTE_BYTES + reply.length();
            if (measurement != null) {
                bytes += MEASUREMENT_BYTES
                        + measurement.headers().values().stream()
                                .mapToLong(String::length)
                                .sum();
            }
            return bytes;
        }
    }

    private final String prefix;
    private final LongSupplier nanoTime;
    private final ConcurrentHashMap<String, Route> open = new ConcurrentHashMap<>();
    private final AtomicInteger count;
    private final Subscription subscription;
    // Null in the routes of a single inbox, which PullReplies makes.
    private final PullReplies pulls;

    ReplyRoutes(Account exporter, LongSupplier nanoTime) {
        this(exporter, nanoTime, new AtomicInteger());
    }

    private ReplyRoutes(Account exporter, LongSupplier nanoTime, AtomicInteger count) {
        this(exporter, nanoTime, count, new PullReplies(exporter, nanoTime, count));
    }

    ReplyRoutes(Account exporter, LongSupplier nanoTime, AtomicInteger count, PullReplies pulls) {
        this.count = count;
        this.pulls = pulls;
        this.prefix = "_R_." + token(PREFIX_LENGTH) + ".";
        this.nanoTime = nanoTime;
        this.subscription = exporter.subscribe(prefix + "*", null, this);
    }

    /** As the other, without measuring. */
    String open(Account requester, String reply, Authority authority, ResponseType type, Duration threshold) {
        return open(requester, reply, authority, type, threshold, null, null);
    }

    /**
     * A reply subject in the exporting account that leads to {@code reply} in the requester's.
     *
     * @param authority what an answer may cause there, whoever sends it
     * @param measurement what the answer ends, or null
     * @return null when too many wait for an answer, or the requester is refused the memory
     */
    String open(
            Account requester,
            String reply,
            Authority authority,
            ResponseType type,
            Duration threshold,
            LatencyTracker latency,
            Measurement measurement) {
        if (count.get() >= MAX_OPEN) {
            return null;
        }
        Route route = new Route(
                requester,
                reply,
                authority,
                type == ResponseType.SINGLETON,
                threshold.toNanos(),
                nanoTime.getAsLong(),
                latency,
                measurement);
        if (!requester.memory().subscriptions().tryCharge(route.cost())) {
            return null;
        }
        String token = token(TOKEN_LENGTH);
        open.put(token, route);
        count.incrementAndGet();
        return prefix + token;
    }

    /** As {@link #open}, for a request on {@code subject}: the route of a pull ends with the requester's interest. */
    String openFor(
            String subject,
            Account requester,
            String reply,
            Authority authority,
            ExportSpec export,
            LatencyTracker latency,
            Measurement measurement) {
        // A measured request keeps its route until it is answered or timed out, and is then reported.
        String watched = measurement == null && PullReplies.isPull(subject)
                ? pulls.open(
                        requester,
                        reply,
                        routes -> routes.open(requester, reply, authority, export.responseType(), export.threshold()))
                : null;
        return watched != null
                ? watched
                : open(requester, reply, authority, export.responseType(), export.threshold(), latency, measurement);
    }

    /** The route of a pull is not found here; it ends with its inbox or its threshold. */
    void cancel(String routed) {
        remove(routed.substring(prefix.length()));
    }

    private Route remove(String token) {
        Route route = open.remove(token);
        if (route != null) {
            count.decrementAndGet();
            route.requester.memory().subscriptions().release(route.cost());
        }
        return route;
    }

    @Override
    public int deliver(RoutedMessage message) {
        String token = message.route().substring(prefix.length());
        Route route = open.get(token);
        if (route != null && message.isProbe()) {
            // A probe is no answer, so it neither uses up the route nor ends a measurement.
            return message.relay(route.requester, route.reply, Authority.REPLY);
        }
        if (route == null || (route.single && remove(token) == null)) {
            return 0;
        }
        // An empty message is how a responder says that its stream of answers has ended.
        if (!route.single && message.payloadLength() == 0 && message.headersLength() == 0) {
            remove(token);
        }
        route.deadline = nanoTime.getAsLong() + route.thresholdNanos;
        int reached = message.relay(route.requester, route.reply, route.authority);
        if (route.measurement != null) {
            route.latency.answered(route.measurement, message, reached > 0 ? Outcome.ANSWERED : Outcome.REQUESTER_GONE);
        }
        if (reached == 0 && !route.single && !route.requester.hasInterest(route.reply)) {
            remove(token);
        }
        return reached;
    }

    /** Closes ways that nobody has used for their export's threshold. */
    void expire() {
        long now = nanoTime.getAsLong();
        open.forEach((token, route) -> {
            if (now - route.deadline >= 0 && remove(token) != null && route.measurement != null) {
                route.latency.failed(route.measurement, Outcome.TIMED_OUT);
            }
        });
        if (pulls != null) {
            pulls.expire();
        }
    }

    boolean isEmpty() {
        return open.isEmpty();
    }

    int openCount() {
        return count.get();
    }

    private static String token(int length) {
        SecureRandom random = RANDOM.get();
        char[] token = new char[length];
        for (int i = 0; i < length; i++) {
            token[i] = ALPHABET[random.nextInt(ALPHABET.length)];
        }
        return new String(token);
    }

    @Override
    public void close() {
        subscription.remove();
        open.keySet().forEach(this::remove);
        if (pulls != null) {
            pulls.close();
        }
    }
}
