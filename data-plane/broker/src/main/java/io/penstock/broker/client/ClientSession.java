package io.penstock.broker.client;

import io.netty.util.concurrent.ScheduledFuture;
import io.penstock.broker.AuthResult;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.ConnectRequest;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.Identity;
import io.penstock.broker.Management;
import io.penstock.broker.Subscription;
import io.penstock.broker.UserLimits;
import io.penstock.broker.account.LocalAccount;
import io.penstock.broker.internal.MessageOrigin;
import io.penstock.broker.internal.ReadPause;
import io.penstock.broker.internal.Restriction;
import io.penstock.broker.permission.Permissions;
import io.penstock.broker.routing.SubscriptionEntry;
import io.penstock.broker.transport.ErrorText;
import io.penstock.broker.transport.Lane;
import io.penstock.broker.transport.Slice;
import io.penstock.protocol.ParseFailure;
import io.penstock.protocol.ProtocolParser;
import io.penstock.protocol.ProtocolSink;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The client protocol of one connection: from CONNECT to the last operation. On the connection's loop, but for the fields
 * marked volatile, which others read.
 */
public final class ClientSession implements ProtocolSink {
    private static final byte[] OK = "+OK\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] PONG = "PONG\r\n".getBytes(StandardCharsets.US_ASCII);

    /** How far the connection has come. */
    private enum Stage {
        /** CONNECT is awaited. */
        NEW,
        /** The authenticator has not answered yet. */
        AUTHENTICATING,
        /** Bound to an account. */
        CONNECTED,
        /** Nothing more is read. */
        ENDED
    }

    private final ClientConnection connection;
    private final ClientContext context;
    private final ProtocolParser parser;
    private final ConnectionSubscriptions subscriptions;
    private final Publisher publisher;
    private final RateThrottle throttle;

    private Stage stage = Stage.NEW;
    private ScheduledFuture<?> authTimer;
    private ScheduledFuture<?> expiryTimer;
    private boolean connectInfoSent;
    /** Null unless an answer of the authenticator is awaited. */
    private ReadPause authenticating;

    private int maxPayload;

    private volatile LocalAccount account;
    private volatile ConnectRequest request = ConnectRequest.IMPLICIT;
    private volatile Identity identity = Identity.ANONYMOUS;
    private volatile Permissions permissions = Permissions.ALL;
    private volatile UserLimits limits = UserLimits.UNLIMITED;

    ClientSession(ClientConnection connection) {
        this.connection = connection;
        this.context = connection.context;
        this.maxPayload = context.options().maxPayload();
        this.parser = new ProtocolParser(this, context.options().maxControlLine(), maxPayload);
        this.subscriptions = new ConnectionSubscriptions(connection);
        this.publisher = new Publisher(connection, this::mapped);
        this.throttle =
                new RateThrottle(connection, context.clients(), parser, bytes -> publisher.publish(parser, bytes));
        parser.setAwaitingConnect(true);
    }

    ProtocolParser parser() {
        return parser;
    }

    /** Sends INFO and begins to wait for CONNECT. */
    public void start() {
        greet();
        awaitConnect();
    }

    /** Begins to wait for CONNECT, after INFO and TLS. */
    void awaitConnect() {
        if (context.access().authenticator().announcesAuthentication(connection.type())) {
            Duration timeout = context.authTimeout(connection.type());
            authTimer = connection.lane.loop.schedule(this::connectOverdue, timeout.toNanos(), TimeUnit.NANOSECONDS);
        }
        connection.startKeepAlive();
    }

    /** A busy loop may not have read a CONNECT that came in time, so it polls its sockets once more first. */
    private void connectOverdue() {
        authTimer = connection.lane.loop.schedule(
                () -> connection.close(ClosedReason.AUTHENTICATION_TIMEOUT, ErrorText.AUTHENTICATION_TIMEOUT),
                1,
                TimeUnit.MILLISECONDS);
    }

    void greet() {
        sendInfo(false);
    }

    /** Clients expect PONG first. The INFO behind that PONG has every change up to then. */
    public void updateInfo(boolean lameDuck) {
        if (connectInfoSent && request.protocol() >= 1 && !connection.isClosed()) {
            sendInfo(lameDuck);
        }
    }

    private void sendInfo(boolean lameDuck) {
        connection.send(context.serverInfo()
                .line(connection, maxPayload, lameDuck || context.node().isLameDuck(), null));
    }

    // Operations.

    @Override
    public void onImplicitConnect() {
        if (!context.access().authenticator().acceptsImplicit(connection.type())) {
            refuse(AuthResult.violation("another operation came before CONNECT"));
            return;
        }
        parser.setAwaitingConnect(false);
        authenticate(ConnectRequest.IMPLICIT);
    }

    @Override
    public void onConnect(byte[] bytes, int offset, int length) {
        connection.lane.spend(Lane.WORK_BETWEEN_CHECKS);
        ConnectRequest read;
        try {
            read = ConnectJson.read(bytes, offset, length);
        } catch (IOException e) {
            connection.log("CONNECT cannot be read: {}", e.getMessage());
            connection.close(ClosedReason.PROTOCOL_VIOLATION);
            return;
        }
        parser.setAwaitingConnect(false);
        connection.keepAlive().greeted();
        if (stage == Stage.CONNECTED) {
            leaveAccount();
        }
        if (read.hasAccount()) {
            refuse(AuthResult.violation("CONNECT names an account"));
            return;
        }
        authenticate(connection.cookies().addTo(read));
    }

    private void authenticate(ConnectRequest read) {
        stage = Stage.AUTHENTICATING;
        request = read;
        // The timeout covers the wait for CONNECT. The time that the check takes is the server's.
        if (authTimer != null) {
            authTimer.cancel(false);
        }
        Thread loop = Thread.currentThread();
        context.access().authenticator().authenticate(read, connection.info(), answer -> {
            if (Thread.currentThread() == loop) {
                authenticated(answer);
            } else {
                connection.lane.loop.execute(() -> authenticated(answer));
            }
        });
        if (stage == Stage.AUTHENTICATING) {
            authenticating = connection.pauseInput();
        }
    }

    private void authenticated(AuthResult answer) {
        if (stage != Stage.AUTHENTICATING) {
            return;
        }
        switch (answer) {
            case AuthResult.Rejected rejected -> refuse(rejected);
            case AuthResult.Accepted accepted -> bind(accepted);
        }
        if (authenticating != null) {
            authenticating.resume();
            authenticating = null;
        }
    }

    private void refuse(AuthResult.Rejected rejected) {
        if (rejected.reason() != ClosedReason.CONNECT_RATE_EXCEEDED) {
            context.clients().authenticationFailed(connection, rejected);
        }
        connection.close(rejected.reason(), rejected.error());
    }

    private void bind(AuthResult.Accepted accepted) {
        LocalAccount bound = (LocalAccount) accepted.account();
        identity = accepted.identity();
        connection.setLabel(ConnectionLabel.of(connection.info(), request, bound, identity));
        if (!throttle.admitConnect(bound, accepted.limits().rates())) {
            return;
        }

        if (!connection.memory.bind(bound, identity, request)) {
            turnAway(bound, ClosedReason.SUBSCRIPTION_MEMORY_EXCEEDED, ErrorText.ACCOUNT_CONNECTIONS);
            return;
        }
        if (!bound.admit(connection)) {
            Restriction restriction = bound.restriction();
            if (restriction.stopsAll() && !identity.management()) {
                turnAway(bound, ClosedReason.ACCOUNT_SUSPENDED, ErrorText.suspended(restriction));
            } else {
                turnAway(bound, ClosedReason.MAX_ACCOUNT_CONNECTIONS_EXCEEDED, ErrorText.ACCOUNT_CONNECTIONS);
            }
            return;
        }
        connection.bindMemory(bound.memory());
        account = bound;
        stage = Stage.CONNECTED;
        connection.echo = request.echo();
        connection.headers = request.headers() && context.options().headers();
        parser.setHeadersAllowed(connection.headers);
        permissions = accepted.permissions();
        connection.tracksReplies = permissions.responses() != null;
        publisher.bind(bound, request, permissions);
        limits = accepted.limits();
        refreshLimits(false);
        scheduleExpiry();
        context.clients().connected(connection);
        if (refuseCapabilities()) {
            return;
        }
        if (request.verbose() && !request.implicit()) {
            connection.send(OK);
        }
    }

    private void turnAway(LocalAccount from, ClosedReason reason, String error) {
        context.clients().refused(from, connection, error);
        connection.close(reason, error);
    }

    private boolean refuseCapabilities() {
        if (request.protocol() < 0 || request.protocol() > 1) {
            connection.close(ClosedReason.BAD_CLIENT_PROTOCOL_VERSION, ErrorText.CLIENT_PROTOCOL);
            return true;
        }
        if (request.noResponders() && !connection.headers) {
            connection.close(ClosedReason.NO_RESPONDERS_REQUIRES_HEADERS, ErrorText.NO_RESPONDERS);
            return true;
        }
        return false;
    }

    @Override
    public void onPing() {
        connection.send(PONG);
        if (!connectInfoSent && stage == Stage.CONNECTED && request.protocol() >= 1) {
            connectInfoSent = true;
            connection.send(context.serverInfo()
                    .line(connection, maxPayload, context.node().isLameDuck(), account));
        }
    }

    @Override
    public void onPong() {
        connection.keepAlive().answered();
    }

    @Override
    public void onSubscribe(
            byte[] bytes,
            int subjectOffset,
            int subjectLength,
            int queueOffset,
            int queueLength,
            int sidOffset,
            int sidLength) {
        connection.lane.spend(Lane.WORK_BETWEEN_CHECKS);
        String subject = text(bytes, subjectOffset, subjectLength);
        String queue = queueLength == 0 ? null : text(bytes, queueOffset, queueLength);
        String error = subscriptions.add(account, permissions, subject, queue, text(bytes, sidOffset, sidLength));
        if (error != null) {
            connection.refuse(error);
        } else if (request.verbose()) {
            connection.send(OK);
        }
    }

    @Override
    public void onUnsubscribe(byte[] bytes, int sidOffset, int sidLength, int max) {
        connection.lane.spend(Lane.WORK_BETWEEN_CHECKS);
        subscriptions.end(text(bytes, sidOffset, sidLength), max);
        if (request.verbose()) {
            connection.send(OK);
        }
    }

    @Override
    public void onPublish(ProtocolParser message, byte[] bytes) {
        throttle.publish(bytes);
    }

    private void mapped(Slice subject) {
        throttle.mapped(subject);
    }

    /** Bytes of a message that waits for a rate limit. */
    int heldBytes() {
        return throttle.heldBytes();
    }

    @Override
    public void onFailure(ParseFailure failure) {
        switch (failure) {
            case UNKNOWN_OPERATION -> connection.close(ClosedReason.PROTOCOL_VIOLATION, ErrorText.UNKNOWN_OPERATION);
            case MALFORMED_ARGUMENTS, HEADERS_NOT_AGREED -> connection.close(ClosedReason.PROTOCOL_VIOLATION);
            case CONTROL_LINE_TOO_LONG ->
                connection.close(ClosedReason.MAX_CONTROL_LINE_EXCEEDED, ErrorText.CONTROL_LINE);
            case PAYLOAD_TOO_LARGE -> connection.close(ClosedReason.MAX_PAYLOAD_EXCEEDED, ErrorText.PAYLOAD);
            case ERROR_FROM_PEER -> connection.close(ClosedReason.PARSE_ERROR);
        }
    }

    private static String text(byte[] bytes, int offset, int length) {
        return new String(bytes, offset, length, StandardCharsets.ISO_8859_1);
    }

    // Changes from outside.

    void replacePermissions(Permissions changed) {
        if (stage != Stage.CONNECTED) {
            return;
        }
        permissions = changed;
        connection.tracksReplies = changed.responses() != null;
        publisher.bind(account, request, changed);
        for (String error : subscriptions.apply(changed)) {
            connection.refuse(error);
        }
    }

    void replaceLimits(UserLimits changed) {
        limits = changed;
        refreshLimits(true);
    }

    void replaceIdentity(Identity changed) {
        identity = changed;
        scheduleExpiry();
    }

    /** Works out the limits from those of user, account and server. */
    void refreshLimits(boolean announce) {
        LocalAccount bound = account;
        if (bound == null || stage != Stage.CONNECTED) {
            return;
        }
        boolean carriesSchemas = identity.management() && Management.SCHEMAS_CONNECTION.equals(request.name());
        long payload = UserLimits.lowest(
                UserLimits.lowest(
                        limits.maxPayload(),
                        carriesSchemas ? -1 : bound.limits().maxPayload()),
                context.options().maxPayload());
        int serverSubscriptions = context.options().maxSubscriptions();
        long ofAccount = identity.management()
                ? Management.MAX_SUBSCRIPTIONS
                : bound.limits().maxSubscriptions();
        long most = UserLimits.lowest(limits.maxSubscriptions(), ofAccount);
        subscriptions.setMax(UserLimits.lowest(most, serverSubscriptions == 0 ? -1 : serverSubscriptions));
        parser.setMaxControlLine(context.options().maxControlLine());
        parser.setMaxPayload((int) payload);
        throttle.refresh(limits.rates());
        boolean changed = payload != maxPayload;
        maxPayload = (int) payload;
        if (changed && announce) {
            updateInfo(false);
        }
    }

    private void scheduleExpiry() {
        if (expiryTimer != null) {
            expiryTimer.cancel(false);
            expiryTimer = null;
        }
        Instant expires = identity.expires();
        if (expires == null) {
            return;
        }
        String error = identity.expiryError();
        long delay = Math.max(0, Duration.between(Instant.now(), expires).toMillis());
        expiryTimer = connection.lane.loop.schedule(
                () -> connection.close(ClosedReason.AUTHENTICATION_EXPIRED, error), delay, TimeUnit.MILLISECONDS);
    }

    private void leaveAccount() {
        LocalAccount bound = account;
        if (bound != null) {
            subscriptions.removeAll();
            throttle.close();
            publisher.unbind();
            connection.memory.unbind();
            bound.release(connection);
            account = null;
        }
    }

    /** Ends everything; the connection's own list of subscriptions is kept for those who look at closed ones. */
    void stop() {
        stage = Stage.ENDED;
        throttle.close();
        parser.stop();
        if (authTimer != null) {
            authTimer.cancel(false);
        }
        if (expiryTimer != null) {
            expiryTimer.cancel(false);
        }
        LocalAccount bound = account;
        subscriptions.removeFromGraph();
        if (bound != null) {
            bound.release(connection);
        }
    }

    void forget(SubscriptionEntry sub) {
        subscriptions.forget(sub);
    }

    void trackReplies(List<String> replies) {
        publisher.trackReplies(replies);
    }

    public boolean isConnected() {
        return stage == Stage.CONNECTED;
    }

    LocalAccount account() {
        return account;
    }

    ConnectRequest request() {
        return request;
    }

    Identity identity() {
        return identity;
    }

    Permissions permissions() {
        return permissions;
    }

    UserLimits limits() {
        return limits;
    }

    int maxPayload() {
        return maxPayload;
    }

    long inMessages() {
        return publisher.messages();
    }

    long inBytes() {
        return publisher.bytes();
    }

    List<String> pulledConsumers() {
        return publisher.pulledConsumers();
    }

    int subscriptionCount() {
        return subscriptions.count();
    }

    Collection<Subscription> subscriptions() {
        return subscriptions.all();
    }

    MessageOrigin origin() {
        LocalAccount bound = account;
        Identity who = identity;
        ConnectRequest said = request;
        return new MessageOrigin(
                who.management() ? MessageOrigin.MANAGEMENT : ConnectionKind.CLIENT.text(),
                connection.id(),
                bound == null ? "" : bound.name(),
                "",
                who.user(),
                orEmpty(said.name()),
                orEmpty(said.language()),
                orEmpty(said.version()),
                connection.info().remoteHost(),
                orEmpty(who.shownJwt()),
                orEmpty(who.issuerKey()),
                orEmpty(who.nameTag()),
                TimeUnit.MILLISECONDS.toNanos(connection.started().toEpochMilli()),
                connection.roundTripNanos(),
                permissions.publishRights());
    }

    private static String orEmpty(String text) {
        return text == null ? "" : text;
    }
}
