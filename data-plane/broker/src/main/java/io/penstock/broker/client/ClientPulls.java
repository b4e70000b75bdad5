package io.penstock.broker.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.penstock.broker.Connection;
import io.penstock.broker.internal.PullBody;
import io.penstock.broker.internal.StreamLeaders;
import io.penstock.broker.pull.InboxPulls;
import io.penstock.broker.pull.OrderedRestarts;
import io.penstock.broker.pull.PullAction;
import io.penstock.broker.routing.AuthorityRules;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.routing.InterestGraph;
import io.penstock.broker.routing.LeaderRouter;
import io.penstock.broker.routing.SubscriptionEntry;
import io.penstock.broker.transport.ErrorText;
import io.penstock.broker.transport.Slice;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.PullRequest;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;

/** Follows a client's pull requests, and continues those of a lost leader at the next one. Owned by the client's loop. */
final class ClientPulls implements InboxPulls.Streams {
    /** The time between two checks grows within this range while they find nothing to do. */
    private static final long MIN_CHECK_MILLIS = 50;

    private static final long MAX_CHECK_MILLIS = 1000;

    /** A check ends with the subscription at which it has seen this many requests. */
    private static final int REQUESTS_IN_A_CHECK = 256;

    /** The names of a stream and a consumer, and the dot between them. */
    private static final int MAX_NAME_BYTES = 511;

    /** A request with a longer body is not followed. */
    private static final int MAX_BODY_BYTES = 512;

    private static final byte[] PULL = Connection.PULL_PREFIX.getBytes(US_ASCII);
    private static final String SHARED_NAME_PULL = "$JS.API.CONSUMER.MSG.*.";

    private final ClientConnection connection;
    final PulledConsumers consumers;

    /** How a pull begins that names this node's domain; null without one. */
    private final byte[] domainPull;

    /** By sid. */
    private final Map<String, Inbox> inboxes = new HashMap<>(0);

    /** The inboxes that may have lost requests, in the order of their checks. */
    private final SequencedSet<Inbox> waiting = new LinkedHashSet<>(0);

    private final OrderedRestarts restarts;

    /** Null while no check is due. */
    private ScheduledFuture<?> timer;

    private long checkMillis = MIN_CHECK_MILLIS;

    private static final class Inbox {
        final InboxPulls pulls = new InboxPulls(System::nanoTime);
        final SubscriptionEntry subscription;
        long charged;

        Inbox(SubscriptionEntry subscription) {
            this.subscription = subscription;
        }
    }

    ClientPulls(ClientConnection connection) {
        this.connection = connection;
        String domain = connection.context.node().identity().domain();
        this.domainPull = domain == null ? null : Connection.pullPrefix(domain).getBytes(ISO_8859_1);
        this.consumers = new PulledConsumers(connection.memory);
        this.restarts = new OrderedRestarts(connection.memory::tryCharge, connection.memory::release);
    }

    /** Notes a request that is about to be routed. If it is a pull, the message gets its ticket, and loses this node's domain. */
    void note(Envelope message) {
        Slice subject = message.subjectSlice();
        if (domainPull != null
                && subject.startsWith(domainPull)
                && connection.publisher.account().jetStream() != null) {
            message.setSubject(Connection.PULL_PREFIX + message.route().substring(domainPull.length));
        }
        int length = subject.length() - PULL.length;
        if (length > 0 && length <= MAX_NAME_BYTES && subject.startsWith(PULL)) {
            consumers.add(message.route().substring(PULL.length));
            follow(message, read(message));
        } else if (!inboxes.isEmpty() && AuthorityRules.isAck(subject) && AuthorityRules.isPull(message)) {
            follow(message, null);
        }
    }

    /** Null if the request cannot be followed. */
    private PullRequest read(Envelope message) {
        if (message.trace() != null || message.payloadLength() > MAX_BODY_BYTES) {
            return null;
        }
        try {
            return PullBody.parse(message.payload());
        } catch (InvalidJsonException _) {
            return null;
        }
    }

    private void follow(Envelope message, PullRequest request) {
        String reply = message.reply();
        SubscriptionEntry subscription = graph().plainMatch(connection, reply);
        if (subscription == null) {
            return;
        }
        Inbox inbox = inboxes.computeIfAbsent(subscription.sid(), _ -> new Inbox(subscription));
        subscription.setPulls(inbox.pulls);
        if (request == null) {
            inbox.pulls.forget(reply);
        } else {
            PullAction.Status correction = inbox.charged == 0 ? restarts.take(reply, request, inbox.pulls) : null;
            if (correction != null) {
                perform(correction);
            }
            message.setPull(inbox.pulls.add(message.route(), reply, request, this));
            connection.lane.spend(inbox.pulls.size());
        }
        long more = inbox.pulls.memoryBytes() - inbox.charged;
        if (more < 0) {
            connection.memory.release(-more);
        } else if (more > 0 && !connection.memory.tryCharge(more)) {
            forget(inbox);
            return;
        }
        inbox.charged += more;
    }

    /** The subscription's messages stay held, because a fetch unsubscribes before its work begins. */
    void unsubscribed(String sid) {
        Inbox inbox = inboxes.get(sid);
        if (inbox != null) {
            forget(inbox);
            inbox.subscription.account().graph().abandonedPulls().add(inbox.pulls.openReplies(), connection.lane.loop);
            if (isJavaScript()) {
                restarts.unsubscribed(inbox.subscription.pattern(), inbox.pulls);
            }
        }
    }

    void subscribed(String subject) {
        restarts.subscribed(subject);
    }

    /** Its transports call themselves nats.js, nats.ws and nats.deno. */
    private boolean isJavaScript() {
        return String.valueOf(connection.request().language()).startsWith("nats.");
    }

    /** The subscriptions have ended. */
    void clear() {
        consumers.clear();
        restarts.clear();
    }

    private void forget(Inbox inbox) {
        inboxes.remove(inbox.subscription.sid());
        inbox.subscription.setPulls(null);
        waiting.remove(inbox);
        connection.memory.release(inbox.charged);
    }

    /** A node, or a region if {@code node} is null, has lost the pulls that it took on these patterns. */
    void leadersLost(Set<String> patterns, String node) {
        inboxes.values().forEach(inbox -> lost(inbox, (subject, _) -> patterns.contains(leaderPattern(subject)), node));
    }

    /** A node has given up the pulls with this reply subject. */
    void givenUp(String sid, String reply, String node) {
        Inbox inbox = inboxes.get(sid);
        if (inbox != null) {
            lost(inbox, (_, each) -> each.equals(reply), node);
        }
    }

    private void lost(Inbox inbox, BiPredicate<String, String> which, String node) {
        inbox.pulls.leaderLost(which, node, this);
        if (timer != null && checkMillis > MIN_CHECK_MILLIS) {
            timer.cancel(false);
            timer = null;
        }
        checkMillis = MIN_CHECK_MILLIS;
        watch(inbox);
    }

    /** A pull reached nobody, as happens during an election. Returns whether the client is to get "no responders". */
    boolean unrouted(Envelope pull) {
        boolean told = pull.pull().unrouted();
        SubscriptionEntry subscription = graph().plainMatch(connection, pull.reply());
        if (subscription != null && inboxes.containsKey(subscription.sid())) {
            watch(inboxes.get(subscription.sid()));
        }
        return told;
    }

    private void watch(Inbox inbox) {
        if (inbox.pulls.waitsForLeader()) {
            waiting.add(inbox);
        }
        schedule();
    }

    private void schedule() {
        if (timer == null && !waiting.isEmpty() && !connection.isClosing()) {
            timer = connection.lane.loop.schedule(
                    () -> connection.inBurst(this::check), checkMillis, TimeUnit.MILLISECONDS);
        }
    }

    private void check() {
        boolean acted = false;
        int seen = 0;
        for (int left = waiting.size(); left > 0 && seen < REQUESTS_IN_A_CHECK && !waiting.isEmpty(); left--) {
            if (connection.isClosing() || connection.isSilenced()) {
                return;
            }
            Inbox inbox = waiting.removeFirst();
            seen += 1 + inbox.pulls.size();
            List<PullAction> actions = inbox.pulls.resume(this);
            actions.forEach(this::perform);
            acted |= !actions.isEmpty();
            if (inbox.subscription.pulls() != null) {
                watch(inbox);
            }
        }
        checkMillis = acted || waiting.isEmpty() ? MIN_CHECK_MILLIS : Math.min(checkMillis * 9 / 8, MAX_CHECK_MILLIS);
        timer = null;
        schedule();
    }

    private void perform(PullAction action) {
        switch (action) {
            case PullAction.Status status -> connection.sendStatus(status.reply(), status.block());
            case PullAction.Resend resend -> resend(resend);
        }
    }

    private void resend(PullAction.Resend pull) {
        Publisher publisher = connection.publisher;
        Envelope message = publisher.open();
        try {
            message.setSubject(pull.subject());
            message.setReply(pull.reply());
            message.content().set(pull.ticket().withReceived(pull.kind().headers()), pull.body());
            message.setPull(pull.ticket());
            if (!publisher.mayRepeat(message, withDomain(pull.subject()))) {
                pull.ticket().forget();
                connection.refuse(ErrorText.publishDenied(pull.subject()));
            } else if (publisher.route(message) == 0) {
                unrouted(message);
            }
        } finally {
            publisher.end(message);
        }
    }

    private String withDomain(String subject) {
        return domainPull == null ? subject : new String(domainPull, ISO_8859_1) + subject.substring(PULL.length);
    }

    /** A completed pull gets no heartbeats from the leader. The Java client would then discard messages that stay held. */
    void sendHeartbeats() {
        for (Inbox inbox : List.copyOf(inboxes.values())) {
            String last = connection.workerHolds.lastDelivery(inbox.subscription.sid());
            PullAction.Status heartbeat = last == null ? null : inbox.pulls.heartbeat(last);
            if (heartbeat != null) {
                perform(heartbeat);
            }
        }
    }

    /** The pattern on which the leader of a consumer's stream takes pulls. */
    private static String leaderPattern(String subject) {
        return subject.substring(0, subject.indexOf('.', PULL.length) + 1) + "*";
    }

    /** A stream that shares its name with one of another region has a wildcard in place of {@code NEXT}. */
    @Override
    public boolean isServed(String subject) {
        String pattern = leaderPattern(subject);
        return graph().hasSubscription(pattern)
                || graph().hasSubscription(SHARED_NAME_PULL + pattern.substring(PULL.length));
    }

    @Override
    public BooleanSupplier staleLeader(String subject, String node) {
        BooleanSupplier subscribed = graph().subscriptionOf(node, leaderPattern(subject));
        StreamLeaders.Target stream = stream(subject);
        return () -> {
            StreamLeaders.Leader known = stream != null && subscribed.getAsBoolean() ? stream.leader() : null;
            return known != null && !known.node().equals(node);
        };
    }

    @Override
    public StreamLeaders.Leader leader(String subject) {
        StreamLeaders.Target stream = stream(subject);
        return stream == null ? null : stream.leader();
    }

    /** Null if it is not in this cluster. */
    private StreamLeaders.Target stream(String subject) {
        LeaderRouter.Resender resender =
                connection.context.routers().of(connection.lane).leaders().resender();
        return resender == null
                ? null
                : resender.leaders().find(connection.publisher.account().name(), subject);
    }

    private InterestGraph graph() {
        return connection.publisher.account().graph();
    }
}
