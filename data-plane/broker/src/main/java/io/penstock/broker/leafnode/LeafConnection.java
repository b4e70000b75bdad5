package io.penstock.broker.leafnode;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.penstock.broker.Account;
import io.penstock.broker.AuthResult;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.ConnectRequest;
import io.penstock.broker.ConnectionInfo;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.ConnectionType;
import io.penstock.broker.Identity;
import io.penstock.broker.Subscription;
import io.penstock.broker.UserLimits;
import io.penstock.broker.client.AccountConnection;
import io.penstock.broker.client.TlsStart;
import io.penstock.broker.internal.MessageOrigin;
import io.penstock.broker.internal.ReadPause;
import io.penstock.broker.internal.Recipient;
import io.penstock.broker.leaf.LeafCompression;
import io.penstock.broker.leaf.LeafPeer;
import io.penstock.broker.permission.DenyFilter;
import io.penstock.broker.permission.Permissions;
import io.penstock.broker.route.CompressionMode;
import io.penstock.broker.route.FrameEncoder;
import io.penstock.broker.route.WireName;
import io.penstock.broker.routing.AccountLane;
import io.penstock.broker.routing.AuthorityRules;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.routing.LeafEndpoint;
import io.penstock.broker.routing.LeafInterest;
import io.penstock.broker.transport.ErrorText;
import io.penstock.broker.transport.Lane;
import io.penstock.broker.transport.LinkWatch;
import io.penstock.broker.transport.LoopLane;
import io.penstock.broker.transport.Outbox;
import io.penstock.broker.transport.Slice;
import io.penstock.broker.transport.Transfer;
import io.penstock.protocol.binary.Fnv;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One leaf link, from its first byte to its close. The protocol itself is in {@link LeafSession}. */
public final class LeafConnection extends AccountConnection implements LeafEndpoint {
    private static final Logger LOG = LoggerFactory.getLogger(LeafConnection.class);
    private static final String INPUT = "leaf";

    /** The heap bytes of the tables that the better levels of compression need. */
    private static final int SEARCH_BYTES = 128 * 1024;

    final LeafContext context;
    final LeafSession session;
    final LinkWatch watch;

    private volatile ConnectRequest request = ConnectRequest.IMPLICIT;
    private volatile LeafCompression compression = LeafCompression.OFF;

    /** These four are set once, before the link is in any graph. */
    private volatile LinkTerms terms;

    private String peerCluster;
    private boolean headers;
    private DenyFilter shownFilter;

    private volatile AuthResult.Accepted login =
            new AuthResult.Accepted(null, Identity.ANONYMOUS, Permissions.ALL, UserLimits.UNLIMITED);
    private boolean searchCharged;
    private volatile boolean reportedLarge;

    /** The id of the link's user, once it was needed. */
    private volatile long recipient;

    private LeafConnection(
            LeafContext context, LoopLane lane, Channel channel, ConnectionInfo info, Handshake handshake) {
        super(context.clients(), lane, channel, info);
        this.context = context;
        this.watch = new LinkWatch(
                this,
                () -> context.options().pingInterval(),
                () -> context.options().pingMax());
        this.session = new LeafSession(this, handshake);
    }

    /** Makes a link at the end of a channel's pipeline; on its loop. */
    static LeafConnection attach(
            LeafContext context,
            LoopLane lane,
            Channel channel,
            ConnectionType type,
            InetSocketAddress peer,
            Handshake handshake) {

        ConnectionInfo info = new ConnectionInfo(
                context.node().nextId(),
                ConnectionKind.LEAF,
                type,
                peer.getAddress().getHostAddress(),
                peer.getPort(),
                context.clients().access().randomText(),
                false,
                null,
                null,
                List.of(),
                null);
        LeafConnection link = new LeafConnection(context, lane, channel, info, handshake);
        link.noteEncryption();
        link.applyOptions();
        channel.pipeline().addLast(INPUT, new LeafInput(link));
        context.links().add(link);
        return link;
    }

    void applyOptions() {
        backpressure.apply(context.options().maxPending(), context.options().noFastProducerStall());
    }

    /** Takes over what a completed TLS handshake has settled, if there was one. */
    void noteEncryption() {
        SslHandler tls = channel().pipeline().get(SslHandler.class);
        if (tls != null) {
            setInfo(TlsStart.encrypted(info(), tls.engine().getSession()));
        }
    }

    /** Puts all further bytes of both directions into S2 frames. */
    void compress(LeafCompression agreed) {
        flush();
        compression = agreed;
        S2Decoder decoder = new S2Decoder(this);
        channel()
                .pipeline()
                .addBefore(INPUT, "decompress", decoder)
                .addBefore(INPUT, "compress", new FrameEncoder(this::nextLevel));
        input().setDecoder(decoder);
        // What came behind the INFO in the same read is framed already.
        ReadPause pause = pauseInput();
        lane.loop.execute(() -> {
            ((LeafInput) input()).decodeDeferred(decoder);
            pause.resume();
        });
    }

    CompressionMode compressionLevel() {
        return compression.level(roundTripNanos());
    }

    /** The other side decides how long a round trip seems, so it must not get the costly levels for much data. */
    private CompressionMode nextLevel() {
        CompressionMode level = compressionLevel();
        if (level != CompressionMode.BETTER && level != CompressionMode.BEST) {
            return level;
        }
        searchCharged = searchCharged || session.memory.tryCharge(SEARCH_BYTES);
        return searchCharged && !watch.isSendingMuch() ? level : CompressionMode.FAST;
    }

    void setRequest(ConnectRequest said) {
        request = said;
    }

    void setLogin(AuthResult.Accepted accepted) {
        login = accepted;
    }

    void settle(LinkTerms agreed) {
        LeafPeer peer = agreed.peer();
        String cluster = peer.cluster().isEmpty() ? peer.name() : peer.cluster();
        peerCluster = WireName.encode(cluster.isEmpty() ? context.identity().id() + id() : cluster);
        headers = peer.headers() && context.options().headers();
        shownFilter = agreed.rules().shownFilter();
        terms = agreed;
    }

    /** Null until the handshake is over. */
    LinkTerms terms() {
        return terms;
    }

    @Override
    public String label() {
        return info().remoteHost() + ":" + info().remotePort() + " - lid:" + id();
    }

    /** Logs an error, sends it and closes; on the loop. */
    void fail(ClosedReason reason, String error) {
        LOG.error("{} - {}", label(), error);
        if (login.account() != null) {
            context.clients().clients().refused(login.account(), this, error);
        }
        session.handshake.onError(error);
        close(reason, error);
    }

    @Override
    public void log(String text, Object detail) {
        if (LOG.isDebugEnabled()) {
            LOG.debug("{} - " + text, label(), detail);
        }
    }

    // Delivery.

    @Override
    public String peerCluster() {
        return peerCluster;
    }

    /** Deliveries may take any link to the cluster that a pull came from. */
    @Override
    public long linkId() {
        return Fnv.hash(peerCluster) | 1;
    }

    @Override
    public String peerName() {
        return terms.peer().name();
    }

    @Override
    public boolean tracesMessages() {
        return headers && terms.peer().protocol() >= AcceptHandshake.PROTOCOL;
    }

    @Override
    public boolean relaysQueues() {
        return terms.peer().relaysQueues();
    }

    @Override
    public boolean isSpoke() {
        return terms.spoke();
    }

    @Override
    public boolean isIsolated() {
        return terms.isolated();
    }

    @Override
    public void interestChanged(LeafInterest.Key key) {
        session.feed.mark(key);
    }

    private boolean isShownDenied(Envelope message) {
        return (shownFilter != null && shownFilter.denies(message.subject()))
                || AuthorityRules.exceedsOwnersRights(message, this);
    }

    @Override
    public boolean deliver(Lane from, Envelope message, Slice subject, int place) {
        if (MqttCopies.staysHere(message, terms)) {
            return false;
        }
        byte[] changed = UnstoredAnswers.headers(
                message,
                terms.account(),
                subject,
                terms.peerIsPenstock() ? null : MqttCopies.headersForNatsServer(message));
        if ((!message.shownSlice().isEmpty() && isShownDenied(message))
                || isTooLarge(message, changed == null ? message.headersLength() : changed.length)) {
            message.withhold();
            return false;
        }
        if (!takesMore(from, message.publisherSocket())) {
            return false;
        }
        Outbox outbox = from.outbox(this);
        String inbox = AuthorityRules.inboxToHide(message, this);
        String replaced = inbox == null && isForAnotherUser(message) ? message.reply() : inbox;
        if (replaced != null) {
            message.setReply(inbox == null ? UnstoredAnswers.asRedelivery(replaced) : null);
        }
        if (changed == null) {
            LeafEncoder.write(outbox, message, subject, place, headers);
        } else {
            byte[] original = message.headers();
            message.content().setHeaders(changed);
            LeafEncoder.write(outbox, message, subject, place, headers);
            message.content().setHeaders(original);
        }
        if (replaced != null) {
            message.setReply(replaced);
        }
        outbox.passFrom(watch.pieceBytes());
        return true;
    }

    private boolean isForAnotherUser(Envelope message) {
        if (message.recipient() == Recipient.ANY) {
            return false;
        }
        if (recipient == Recipient.ANY) {
            recipient = Recipient.parse(Recipient.of(origin()));
        }
        return message.recipient() != recipient;
    }

    /** The other side would close the link. A nats-server that dials does not tell its limit, so ours is assumed. */
    private boolean isTooLarge(Envelope message, int headerBytes) {
        int most = terms.peerMaxPayload() > 0
                ? terms.peerMaxPayload()
                : context.options().maxPayload();
        if (message.payloadLength() + Math.max(0, headerBytes - terms.peerExtraHeaders()) <= most) {
            return false;
        }
        if (!reportedLarge) {
            reportedLarge = true;
            LOG.warn(
                    "{} - messages above the link's max_payload of {} bytes are not sent, first on \"{}\"",
                    label(),
                    most,
                    message.subject());
        }
        return true;
    }

    @Override
    public void beforeTake(Transfer transfer) {
        session.feed.drain();
        watch.widenIfFast();
    }

    @Override
    protected void countOutput(Lane from, int messages, long bytes) {
        AccountLane counters = terms.account().graph().lane(from);
        counters.leafOutMessages += messages;
        counters.leafOutBytes += bytes;
    }

    @Override
    public void sending(byte[] bytes) {
        // Links are not part of the protocol trace.
    }

    // The end.

    @Override
    public long writeDeadlineNanos() {
        return Objects.requireNonNullElse(
                        context.leaves().writeDeadline(), context.options().writeDeadline())
                .toNanos();
    }

    @Override
    public boolean bearsSlow() {
        return context.leaves().retryWrites();
    }

    /** One large message can take longer than the deadline. {@link LinkWatch} finds a link that is dead. */
    @Override
    public boolean bearsStuck() {
        return bearsSlow();
    }

    @Override
    public void stale() {
        context.links().stale.increment();
        close(ClosedReason.STALE_CONNECTION, ErrorText.STALE);
    }

    @Override
    protected void reportSlow(ClosedReason reason) {
        context.links().slow.increment();
        LOG.warn("{} - Slow Consumer Detected: {}", label(), reason);
    }

    @Override
    protected void reportMemory(ClosedReason reason) {
        LOG.warn("{} - closing the leaf link: {}", label(), reason);
    }

    @Override
    protected byte[] explain(ClosedReason reason) {
        return ErrorText.line(isSlow(reason) ? ErrorText.SLOW_CONSUMER : reason.text());
    }

    @Override
    public void stopped(ClosedReason reason) {
        context.links().remove(this);
        watch.stop();
        session.stop(reason);
    }

    // The view of others.

    @Override
    public boolean isConnected() {
        return terms != null && !isClosing();
    }

    @Override
    public long roundTripNanos() {
        return watch.roundTripNanos();
    }

    @Override
    public ConnectRequest request() {
        return request;
    }

    @Override
    public Account account() {
        LinkTerms agreed = terms;
        return agreed == null ? null : agreed.account();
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
        return session.publisher.messages();
    }

    @Override
    public long inBytes() {
        return session.publisher.bytes();
    }

    @Override
    public int subscriptionCount() {
        return session.subscriptions.count();
    }

    @Override
    public Collection<Subscription> subscriptions() {
        return session.subscriptions.all();
    }

    @Override
    public MessageOrigin origin() {
        Identity who = identity();
        LinkTerms agreed = terms;
        LeafPeer peer = agreed == null ? LeafPeer.UNKNOWN : agreed.peer();
        return new MessageOrigin(
                ConnectionKind.LEAF.text(),
                id(),
                agreed == null ? "" : agreed.account().name(),
                "",
                who.user(),
                peer.name(),
                "",
                peer.version(),
                info().remoteHost(),
                Objects.requireNonNullElse(who.shownJwt(), ""),
                Objects.requireNonNullElse(who.issuerKey(), ""),
                Objects.requireNonNullElse(who.nameTag(), ""),
                TimeUnit.MILLISECONDS.toNanos(started().toEpochMilli()),
                roundTripNanos(),
                permissions().publishRights(),
                permissions().subscribeRights(),
                who.tenantSigned());
    }

    /** The other side learns its permissions only in the handshake, so it has to connect again. */
    @Override
    public void updatePermissions(Permissions changed) {
        close(ClosedReason.KICKED, "the permissions of this leaf node have changed; reconnect");
    }

    @Override
    public void updateLimits(UserLimits changed) {
        onLoop(() -> {
            login = new AuthResult.Accepted(account(), identity(), permissions(), changed);
            session.refreshLimits();
        });
    }

    @Override
    public void updateIdentity(Identity changed) {
        onLoop(() -> {
            login = new AuthResult.Accepted(account(), changed, permissions(), limits());
            session.scheduleExpiry();
        });
    }

    @Override
    public void accountLimitsChanged() {
        onLoop(session::refreshLimits);
    }

    @Override
    public void sendLameDuck() {
        // The protocol of leaf links has no such notice; the link ends when the node stops.
    }
}
