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
import io.penstock.broker.options.TraceOptions;
import io.penstock.broker.permission.Permissions;
import io.penstock.broker.routing.AccountLane;
import io.penstock.broker.routing.ClientEndpoint;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.routing.SubscriptionEntry;
import io.penstock.broker.routing.SubscriptionTarget;
import io.penstock.broker.trace.ProtocolTrace;
import io.penstock.broker.transport.ErrorText;
import io.penstock.broker.transport.Lane;
import io.penstock.broker.transport.LoopLane;
import io.penstock.broker.transport.Outbox;
import io.penstock.broker.transport.Slice;
import io.penstock.broker.transport.Transfer;
import java.util.Collection;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One client, from accept to close. The protocol itself is in {@link ClientSession}. */
public final class ClientConnection extends AccountConnection implements ClientEndpoint {
    private static final Logger LOG = LoggerFactory.getLogger(ClientConnection.class);

    final ClientContext context;
    final SubscriptionMemory memory;
    public final ClientSession session;

    /** Written by the loop before the connection is in any graph; read by all lanes. */
    boolean echo = true;

    /** Whether it takes header blocks; written and read as {@link #echo} is. */
    boolean headers;

    /** Whether it must be told which reply subjects it was given. */
    volatile boolean tracksReplies;

    /** Null while nothing is traced. Written by the loop; lanes may see a change a moment later. */
    public ProtocolTrace trace;

    private volatile String label;
    private volatile String forwardedFor;

    private CookieCredentials cookies = CookieCredentials.NONE;

    public ClientConnection(ClientContext context, LoopLane lane, Channel channel, ConnectionInfo info) {
        super(context, lane, channel, info);
        this.context = context;

        this.label = ConnectionLabel.of(info);
        this.memory = new SubscriptionMemory(this);
        this.session = new ClientSession(this);
        applyOptions();
        applyTrace();
    }

    /** Takes over options that may change while it lives. */
    void applyOptions() {
        backpressure.apply(context.options().maxPending(), context.options().noFastProducerStall());
    }

    /** On the loop. */
    void applyTrace() {
        TraceOptions wanted = context.options().trace();
        trace = wanted.clients() ? new ProtocolTrace(wanted, this::label) : null;
        session.parser().setTap(trace);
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

    @Override
    public void sending(byte[] bytes) {
        if (trace != null) {
            trace.sent(bytes);
        }
    }

    /** Sends an error about one operation and reports it to the account; on the loop. */
    void refuse(String error) {
        send(ErrorText.line(error));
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
        return session.isConnected();
    }

    @Override
    protected void countOutput(Lane from, int messages, long bytes) {
        LocalAccount account = session.account();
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
    public boolean echoes() {
        return echo;
    }

    @Override
    public void deliver(Lane from, Envelope message, SubscriptionTarget.Client subscription, Slice subject) {
        Outbox outbox = from.outbox(this);
        if (tracksReplies && !message.replySlice().isEmpty()) {
            outbox.addReply(message.reply());
        }
        ClientEncoder.write(outbox, message, subject, subscription.sidField(), headers);
        ProtocolTrace tracing = trace;
        if (tracing != null) {
            tracing.delivered(message, headers, subscription.sid(), subject);
        }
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
            session.trackReplies(transfer.replies());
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
    protected byte[] explain(ClosedReason reason) {
        return ErrorText.line(ErrorText.cutOff(
                isSlow(reason) ? ErrorText.SLOW_CONSUMER : reason.text(),
                request().language()));
    }

    @Override
    public void stale() {
        context.clients().counters().staleConnections.increment();
        close(ClosedReason.STALE_CONNECTION, ErrorText.STALE);
    }

    @Override
    public void stopped(ClosedReason reason) {
        session.stop();
        context.clients().ended(this, reason);
    }

    @Override
    public void forget(SubscriptionEntry sub) {
        onLoop(() -> session.forget(sub));
    }

    // The view of others.

    @Override
    public ConnectRequest request() {
        return session.request();
    }

    @Override
    public Account account() {
        return session.account();
    }

    @Override
    public Identity identity() {
        return session.identity();
    }

    @Override
    public Permissions permissions() {
        return session.permissions();
    }

    @Override
    public UserLimits limits() {
        return session.limits();
    }

    @Override
    public long inMessages() {
        return session.inMessages();
    }

    @Override
    public long inBytes() {
        return session.inBytes();
    }

    @Override
    public int subscriptionCount() {
        return session.subscriptionCount();
    }

    @Override
    public Collection<Subscription> subscriptions() {
        return List.copyOf(session.subscriptions());
    }

    @Override
    public List<String> pulledConsumers() {
        return session.pulledConsumers();
    }

    @Override
    public MessageOrigin origin() {
        return session.origin();
    }

    @Override
    public void updatePermissions(Permissions permissions) {
        onLoop(() -> session.replacePermissions(permissions));
    }

    @Override
    public void updateLimits(UserLimits limits) {
        onLoop(() -> session.replaceLimits(limits));
    }

    @Override
    public void updateIdentity(Identity identity) {
        onLoop(() -> session.replaceIdentity(identity));
    }

    @Override
    public void sendLameDuck() {
        onLoop(() -> session.updateInfo(true));
    }

    @Override
    public void accountLimitsChanged() {
        onLoop(() -> session.refreshLimits(true));
    }

    /** Takes over the node's options after a reload. */
    void reload() {
        applyOptions();
        onLoop(() -> {
            applyTrace();
            session.refreshLimits(true);
            keepAlive().setInterval(context.pingInterval(type()).toNanos());
        });
    }
}
