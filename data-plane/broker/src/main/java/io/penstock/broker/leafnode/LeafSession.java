package io.penstock.broker.leafnode;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.netty.util.concurrent.ScheduledFuture;
import io.penstock.broker.AuthResult;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.Connection;
import io.penstock.broker.Identity;
import io.penstock.broker.UserLimits;
import io.penstock.broker.account.LocalAccount;
import io.penstock.broker.client.RateThrottle;
import io.penstock.broker.client.SubscriptionMemory;
import io.penstock.broker.leaf.LeafJson;
import io.penstock.broker.route.RouteParser;
import io.penstock.broker.route.RouteSink;
import io.penstock.broker.routing.InboxAliases;
import io.penstock.broker.routing.LeafInterest;
import io.penstock.broker.transport.ErrorText;
import io.penstock.broker.transport.Lane;
import io.penstock.broker.transport.Slice;
import io.penstock.protocol.ParseFailure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The protocol of one leaf link: what both roles do with each operation. On the link's loop. */
final class LeafSession implements RouteSink {
    private static final Logger LOG = LoggerFactory.getLogger(LeafSession.class);

    /** A line between servers may be this many times {@code max_control_line}. */
    private static final int LINE_FACTOR = 16;

    private static final int LOGGED_ERRORS = 10;
    private static final int LOGGED_ERROR_BYTES = 512;

    /** The heap bytes of a link beyond those of a client. */
    private static final int LINK_BYTES = 4 * 1024;

    final Handshake handshake;
    final RouteParser parser;
    final LeafPublisher publisher;
    final LeafSubscriptions subscriptions;
    final LeafFeed feed;
    final SubscriptionMemory memory;

    private final LeafConnection link;
    private final LeafContext context;

    private final RateThrottle throttle;

    /** Ends the handshake, and later the login. */
    private ScheduledFuture<?> timer;

    private int errors;

    LeafSession(LeafConnection link, Handshake handshake) {
        this.link = link;
        this.context = link.context;
        this.handshake = handshake;
        this.parser = RouteParser.ofLeafLink(this, context.options().maxControlLine() * LINE_FACTOR);
        this.memory = new SubscriptionMemory(link);
        InboxAliases aliases = new InboxAliases(link, context.identity().domain());
        this.publisher = new LeafPublisher(link, parser, aliases, this::mapped);
        this.throttle = new RateThrottle(link, context.clients().clients(), parser, publisher::publish);
        this.subscriptions = new LeafSubscriptions(link, memory, aliases);
        this.feed = new LeafFeed(link, memory);
    }

    void start() {
        Duration timeout = handshake.start(link);
        closeAfter(timeout, ClosedReason.AUTHENTICATION_TIMEOUT, ErrorText.AUTHENTICATION_TIMEOUT);
    }

    private void closeAfter(Duration delay, ClosedReason reason, String error) {
        if (!link.isClosing()) {
            timer = link.lane.loop.schedule(
                    () -> link.close(reason, error), Math.max(0, delay.toMillis()), TimeUnit.MILLISECONDS);
        }
    }

    void stopTimer() {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    /**
     * Binds the link to its account, or closes it with the reason.
     *
     * @param onBound runs before any interest is sent
     */
    void open(LinkTerms terms, AuthResult.Accepted login, Runnable onBound) {
        LocalAccount account = terms.account();
        link.setLogin(login);
        if (!admit(terms, login)) {
            return;
        }
        link.bindMemory(account.memory());
        link.settle(terms);
        publisher.bind(terms, memory);
        parser.open();
        refreshLimits();
        scheduleExpiry();
        onBound.run();
        link.flush();
        feed.begin(terms);
        link.watch.start();
        context.links().opened.increment();
        LOG.info(
                "{} - Leafnode connection created for account: {}, remote: {}",
                link.label(),
                account.name(),
                terms.peer().name());
        context.clients().clients().connected(link);
        if (account.isGone()) {
            link.close(ClosedReason.MISSING_ACCOUNT);
        }
    }

    private boolean admit(LinkTerms terms, AuthResult.Accepted login) {
        LocalAccount account = terms.account();
        if (terms.extendsJetStream(context)) {
            link.fail(ClosedReason.PROTOCOL_VIOLATION, LeafErrors.EXTENSION);
            return false;
        }
        if (!throttle.admitConnect(account, login.limits().rates())) {
            return false;
        }

        long bytes = LINK_BYTES + terms.rules().bytes();
        if (!memory.bind(account, login.identity(), link.request())
                || !memory.tryCharge(bytes)
                || !memory.chargePermissions(login.identity(), login.permissions())) {
            link.fail(ClosedReason.SUBSCRIPTION_MEMORY_EXCEEDED, ErrorText.ACCOUNT_CONNECTIONS);
            return false;
        }
        if (terms.accepted()) {
            replaceOlder(terms, login.identity());
        }
        if (account.admit(link)) {
            return true;
        }
        if (account.restriction().stopsAll()) {
            link.close(ClosedReason.ACCOUNT_SUSPENDED, ErrorText.suspended(account.restriction()));
        } else {
            link.fail(ClosedReason.MAX_ACCOUNT_CONNECTIONS_EXCEEDED, ErrorText.ACCOUNT_CONNECTIONS);
        }
        return false;
    }

    /** A server that dials again has given up its former link, which must not keep its place under the limit. */
    private static void replaceOlder(LinkTerms terms, Identity user) {
        for (Connection other : terms.account().leafLinks()) {
            LinkTerms older = ((LeafConnection) other).terms();
            if (older == null || !older.accepted() || !terms.peer().replaces(older.peer())) {
                continue;
            }
            // An auth callout may name another user at each login.
            boolean sameCaller = user.grant() != null
                    && other.identity().grant() != null
                    && terms.peer().id().equals(older.peer().id());
            boolean sameUser = user.user().equals(other.identity().user())
                    && user.tenantSigned() == other.identity().tenantSigned();
            if (sameCaller || sameUser) {
                terms.account().release((LeafConnection) other);
                other.close(ClosedReason.DUPLICATE_REMOTE_LEAF_NODE, LeafErrors.DUPLICATE);
            }
        }
    }

    /** Works out the limits from those of user, account and server. */
    void refreshLimits() {
        assert link.lane.checkCurrent();
        if (!link.isConnected()) {
            return;
        }
        UserLimits limits = link.limits().within(link.account().limits(), context.options());
        parser.setMaxContent((int) limits.maxPayload());
        subscriptions.setMax(limits.maxSubscriptions());
        throttle.refresh(limits.rates());
    }

    void scheduleExpiry() {
        assert link.lane.checkCurrent();
        stopTimer();
        Identity identity = link.identity();
        if (identity.expires() != null) {
            closeAfter(
                    Duration.between(Instant.now(), identity.expires()),
                    ClosedReason.AUTHENTICATION_EXPIRED,
                    identity.expiryError());
        }
    }

    @Override
    public void onInfo(byte[] bytes, int offset, int length) {
        link.lane.spend(Lane.WORK_BETWEEN_CHECKS);
        try {
            if (!link.isClosing()) {
                handshake.onInfo(link, LeafJson.read(bytes, offset, length));
            }
        } catch (IOException e) {
            refuse("INFO", e);
        }
    }

    @Override
    public void onConnect(byte[] bytes, int offset, int length) {
        link.lane.spend(Lane.WORK_BETWEEN_CHECKS);
        try {
            handshake.onConnect(link, bytes, offset, length);
        } catch (IOException e) {
            refuse("CONNECT", e);
        }
    }

    /** The message of a JSON error quotes the input, which may hold a secret. */
    private void refuse(String verb, IOException cause) {
        String detail = verb + " is refused: "
                + (cause instanceof JsonProcessingException ? "it is not valid JSON" : cause.getMessage());
        link.log("{}", detail);
        handshake.onError(detail);
        link.close(ClosedReason.PROTOCOL_VIOLATION, detail);
    }

    @Override
    public void onPing() {
        if (link.isConnected()) {
            link.lane.spend(1);
            link.watch.pinged();
        } else {
            link.close(ClosedReason.AUTHENTICATION_FAILURE, ErrorText.AUTHORIZATION);
        }
    }

    @Override
    public void onPong() {
        link.watch.answered();
    }

    /** The other side closes the link itself after an error that it cannot bear. */
    @Override
    public void onError(byte[] bytes, int offset, int length) {
        int quote = length >= 2 && bytes[offset] == '\'' ? 1 : 0;
        String error = new String(
                        bytes, offset + quote, Math.min(length - 2 * quote, LOGGED_ERROR_BYTES), StandardCharsets.UTF_8)
                .replaceAll("\\p{Cntrl}", "?");
        handshake.onError(error);
        link.lane.spend(Lane.WORK_BETWEEN_CHECKS);
        if (!link.isConnected()) {
            link.close(ClosedReason.PARSE_ERROR);
        } else if (errors++ < LOGGED_ERRORS) {
            LOG.error("{} - Leafnode Error '{}'", link.label(), error);
        }
    }

    @Override
    public void onInterest(String leafCluster, String account, String pattern, String queue, int weight) {
        link.lane.spend(Lane.WORK_BETWEEN_CHECKS);
        subscriptions.set(new LeafInterest.Key(pattern, queue), weight);
    }

    @Override
    public void onMessage(RouteParser message, byte[] bytes) {
        throttle.publish(bytes);
    }

    private void mapped(Slice subject) {
        throttle.mapped(subject);
    }

    /** Bytes of an unfinished operation, and of a message that waits for a rate limit. */
    long heldBytes() {
        return (long) parser.bufferedBytes() + throttle.heldBytes();
    }

    @Override
    public void onFailure(ParseFailure failure) {
        switch (failure) {
            case CONTROL_LINE_TOO_LONG -> link.close(ClosedReason.MAX_CONTROL_LINE_EXCEEDED, ErrorText.CONTROL_LINE);
            case PAYLOAD_TOO_LARGE -> link.fail(ClosedReason.MAX_PAYLOAD_EXCEEDED, ErrorText.PAYLOAD);
            default ->
                link.close(
                        ClosedReason.PROTOCOL_VIOLATION,
                        link.isConnected() ? ErrorText.UNKNOWN_OPERATION : ErrorText.AUTHORIZATION);
        }
    }

    void stop(ClosedReason reason) {
        parser.stop();
        stopTimer();
        throttle.close();
        feed.stop();
        subscriptions.removeAll();
        LinkTerms terms = link.terms();
        if (terms != null) {
            terms.account().release(link);
            LOG.info(
                    "{} - Leafnode connection closed: {} - Remote: {}",
                    link.label(),
                    reason.text(),
                    terms.peer().name());
            context.events().tell(listener -> listener.disconnected(link, reason));
        }
    }
}
