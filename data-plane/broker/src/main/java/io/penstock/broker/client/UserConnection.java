package io.penstock.broker.client;

import io.netty.channel.Channel;
import io.penstock.broker.Account;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.ConnectRequest;
import io.penstock.broker.ConnectionInfo;
import io.penstock.broker.Identity;
import io.penstock.broker.Subscription;
import io.penstock.broker.UserLimits;
import io.penstock.broker.account.LocalAccount;
import io.penstock.broker.internal.MessageOrigin;
import io.penstock.broker.permission.DenyFilter;
import io.penstock.broker.permission.Permissions;
import io.penstock.broker.routing.AccountLane;
import io.penstock.broker.routing.ClientEndpoint;
import io.penstock.broker.routing.SubscriptionEntry;
import io.penstock.broker.transport.ErrorText;
import io.penstock.broker.transport.Lane;
import io.penstock.broker.transport.LoopLane;
import io.penstock.broker.transport.Transfer;
import java.util.Collection;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What NATS and MQTT clients share: login, permissions, limits, subscriptions, metering and monitoring. A subclass adds the
 * protocol; its abstract methods are called on the connection's loop.
 */
public abstract class UserConnection extends AccountConnection implements ClientEndpoint {
    private static final Logger LOG = LoggerFactory.getLogger(UserConnection.class);

    public final ClientContext context;
    public final SubscriptionMemory memory;
    public final Login login;
    public final Publisher publisher;
    public final ConnectionSubscriptions subscriptions;

    /** Whether deliveries must note their reply subjects, which the user may then publish to. */
    protected volatile boolean tracksReplies;

    private volatile String label;
    private volatile String forwardedFor;

    private CookieCredentials cookies = CookieCredentials.NONE;

    @SuppressWarnings("this-escape") // The parts only read fields that are already set.
    protected UserConnection(ClientContext context, LoopLane lane, Channel channel, ConnectionInfo info) {
        super(context, lane, channel, info);
        this.context = context;
        this.label = ConnectionLabel.of(info);
        this.memory = new SubscriptionMemory(this);
        this.login = new Login(this);
        this.publisher = new Publisher(this);
        this.subscriptions = new ConnectionSubscriptions(this);
        applyOptions();
    }

    /** Begins the protocol, after the TLS and WebSocket handshakes. */
    public abstract void start();

    /** Returns the throttle that this connection's publishes pass. */
    protected abstract RateThrottle throttle();

    /** Called when the client is authenticated and admitted to its account. */
    protected abstract void loggedIn();

    /** Applies changed {@link #permissions()} to the subscriptions. */
    protected abstract void permissionsChanged();

    /**
     * Called before {@link #loggedIn} and whenever limits may have changed.
     *
     * @param announce whether a connected client's {@link Login#maxPayload} changed
     */
    protected abstract void limitsChanged(boolean announce);

    /** Called once when the connection ends, before it leaves its account. */
    protected abstract void stopping(ClosedReason reason);

    /** Called after a reload of the node's options. */
    protected void optionsChanged() {}

    public boolean canSubscribe(String pattern, String queue) {
        return permissions().canSubscribe(pattern, queue);
    }

    /** Returns what a subscription must not receive, or null. */
    protected DenyFilter denyFilter(String pattern, String queue) {
        return permissions().denyFilter(pattern, queue);
    }

    /** The MQTT client id, once CONNECT is read; empty for other clients. */
    protected String sessionId() {
        return "";
    }

    void unsubscribed(String sid) {}

    void subscribed(String subject) {}

    /** Called after its subscriptions have ended, when it logs in again. */
    void leftAccount() {}

    /** Tells the client about the cluster's nodes, if its protocol can; from any thread. */
    void updateInfo(boolean lameDuck) {}

    /** Takes over options that may change while it lives. */
    private void applyOptions() {
        backpressure.apply(context.options().maxPending(), context.options().noFastProducerStall());
    }

    /** How the log names it. */
    @Override
    public String label() {
        String claimed = forwardedFor;
        return claimed == null ? label : claimed + "/" + label;
    }

    /** Puts an address that nobody vouches for in front of the label; null for none. */
    public void setForwardedFor(String claimed) {
        forwardedFor = claimed;
    }

    void setLabel(String changed) {
        label = changed;
    }

    /** Sends an error about one operation and reports it to the account; on the loop. */
    public final void refuse(String error) {
        sendError(error);
        context.clients().refused(account(), this, error);
    }

    CookieCredentials cookies() {
        return cookies;
    }

    public void setCookies(CookieCredentials credentials) {
        cookies = credentials;
    }

    @Override
    public void setInfo(ConnectionInfo changed) {
        super.setInfo(changed);
        label = ConnectionLabel.of(changed);
    }

    @Override
    public boolean isConnected() {
        return login.isConnected();
    }

    @Override
    protected void countOutput(Lane from, int messages, long bytes) {
        LocalAccount account = login.account();
        if (account != null) {
            AccountLane counters = account.graph().lane(from);
            counters.outMessages += messages;
            counters.outBytes += bytes;
        }
    }

    @Override
    protected void stalled() {
        context.clients().counters().stalledClients.increment();
    }

    @Override
    public boolean livesOn(Lane other) {
        return other == lane;
    }

    @Override
    public void log(String text, Object detail) {
        if (LOG.isDebugEnabled()) {
            LOG.debug("{} - " + text, label(), detail);
        }
    }

    @Override
    public void beforeTake(Transfer transfer) {
        if (transfer.replies() != null) {
            publisher.trackReplies(transfer.replies());
        }
    }

    @Override
    public long writeDeadlineNanos() {
        return context.options().writeDeadline().toNanos();
    }

    @Override
    public void reportSlow(ClosedReason reason) {
        context.clients().slowConsumer(this, reason);
    }

    @Override
    protected void reportMemory(ClosedReason reason) {
        LOG.warn("{} - closing the connection: {}", label(), reason);
    }

    @Override
    public void stale() {
        context.clients().counters().staleConnections.increment();
        close(ClosedReason.STALE_CONNECTION, ErrorText.STALE);
    }

    @Override
    public void stopped(ClosedReason reason) {
        stopping(reason);
        login.stop();
        if (isSilenced() && !lane.loop.isShuttingDown()) {
            // The client loses what it sends until it sees the close, so that goes out before the events are made.
            lane.loop.execute(() -> context.clients().ended(this, reason));
        } else {
            context.clients().ended(this, reason);
        }
    }

    @Override
    public void forget(SubscriptionEntry sub) {
        onLoop(() -> subscriptions.forget(sub));
    }

    @Override
    public ConnectRequest request() {
        return login.request();
    }

    @Override
    public Account account() {
        return login.account();
    }

    @Override
    public Identity identity() {
        return login.identity();
    }

    @Override
    public Permissions permissions() {
        return login.permissions();
    }

    @Override
    public UserLimits limits() {
        return login.limits();
    }

    @Override
    public long inMessages() {
        return publisher.messages();
    }

    @Override
    public long inBytes() {
        return publisher.bytes();
    }

    @Override
    public int subscriptionCount() {
        return subscriptions.count();
    }

    @Override
    public Collection<Subscription> subscriptions() {
        return List.copyOf(subscriptions.all());
    }

    @Override
    public MessageOrigin origin() {
        return login.origin();
    }

    @Override
    public void updatePermissions(Permissions permissions) {
        onLoop(() -> login.replacePermissions(permissions));
    }

    @Override
    public void updateLimits(UserLimits limits) {
        onLoop(() -> login.replaceLimits(limits));
    }

    @Override
    public void updateIdentity(Identity identity) {
        onLoop(() -> login.replaceIdentity(identity));
    }

    @Override
    public void accountLimitsChanged() {
        onLoop(() -> login.refreshLimits(true));
    }

    @Override
    public void sending(byte[] bytes) {}

    @Override
    public void sendLameDuck() {
        updateInfo(true);
    }

    /** Takes over the node's options after a reload. */
    final void reload() {
        applyOptions();
        onLoop(() -> {
            optionsChanged();
            login.refreshLimits(true);
        });
    }
}
