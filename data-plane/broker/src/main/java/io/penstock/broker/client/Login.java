package io.penstock.broker.client;

import io.netty.util.concurrent.ScheduledFuture;
import io.penstock.broker.AuthResult;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.ConnectRequest;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.Identity;
import io.penstock.broker.Management;
import io.penstock.broker.UserLimits;
import io.penstock.broker.account.LocalAccount;
import io.penstock.broker.internal.MessageOrigin;
import io.penstock.broker.internal.ReadPause;
import io.penstock.broker.internal.Restriction;
import io.penstock.broker.permission.Permissions;
import io.penstock.broker.transport.ErrorText;
import io.penstock.broker.userbound.ConnectionBound;
import io.penstock.claims.PostQuantum;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;

/**
 * Authenticates a client, admits it to its account, and keeps its permissions, limits and expiry up to date. Runs on the
 * connection's loop; other threads read the volatile fields.
 */
public final class Login {
    /** The control plane must be able to list an account's streams, or no lower limit would reach the organisation. */
    private static final long MIN_MANAGEMENT_PAYLOAD_BYTES = 128;

    /** How far the connection has come. */
    private enum Stage {
        /** CONNECT is awaited. */
        NEW,
        /** The authenticator has not answered yet, or the login waits at its user's bound. */
        AUTHENTICATING,
        /** Bound to an account. */
        CONNECTED,
        /** Nothing more is read. */
        ENDED
    }

    private final UserConnection connection;
    private final ClientContext context;

    private Stage stage = Stage.NEW;
    private ScheduledFuture<?> authTimer;
    private ScheduledFuture<?> expiryTimer;
    /** Null unless the login waits in that stage. */
    private ReadPause authenticating;

    /** Null while the user has no bound on connections. */
    private UserPlace place;

    /** The account before a second CONNECT, else null. */
    private LocalAccount left;

    private int maxPayload;

    private volatile LocalAccount account;
    private volatile ConnectRequest request = ConnectRequest.IMPLICIT;
    private volatile Identity identity = Identity.ANONYMOUS;
    private volatile Permissions permissions = Permissions.ALL;
    private volatile UserLimits limits = UserLimits.UNLIMITED;

    Login(UserConnection connection) {
        this.connection = connection;
        this.context = connection.context;
        this.maxPayload = context.options().maxPayload();
    }

    /** Closes the connection unless {@link #authenticate} is called within the authentication timeout. */
    public void awaitConnect() {
        Duration timeout = context.authTimeout(connection.type());
        authTimer = connection.lane.loop.schedule(this::connectOverdue, timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** A busy loop may not have read a CONNECT that came in time, so it polls its sockets once more first. */
    private void connectOverdue() {
        authTimer = connection.lane.loop.schedule(
                () -> connection.close(ClosedReason.AUTHENTICATION_TIMEOUT, ErrorText.AUTHENTICATION_TIMEOUT),
                1,
                TimeUnit.MILLISECONDS);
    }

    /** Ends in {@link UserConnection#loggedIn} or a close. Input is paused until then. */
    public void authenticate(ConnectRequest read) {
        stage = Stage.AUTHENTICATING;
        request = read.implicit() ? read : connection.cookies().addTo(read);
        // The timeout covers the wait for CONNECT. The time that the check takes is the server's.
        if (authTimer != null) {
            authTimer.cancel(false);
        }
        Thread loop = Thread.currentThread();
        context.access().authenticator().authenticate(request, connection.info(), answer -> {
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
        assert connection.lane.checkCurrent();
        if (stage != Stage.AUTHENTICATING) {
            return;
        }
        switch (answer) {
            case AuthResult.Rejected rejected -> {
                refuse(named(rejected));
                resumeInput();
            }
            case AuthResult.Accepted accepted
            when changesUser(accepted) -> {
                refuse(AuthResult.violation("a second CONNECT names another user"));
                resumeInput();
            }
            case AuthResult.Accepted accepted -> takePlace(accepted);
        }
    }

    /** Other threads may still be checking the first user, and would give its rights to the second. */
    private boolean changesUser(AuthResult.Accepted accepted) {
        return left != null
                && (accepted.account() != left || !accepted.identity().equals(identity));
    }

    /** The user's bound comes first, so that its refused logins spend nothing of the account's rate of connects. */
    private void takePlace(AuthResult.Accepted accepted) {
        LocalAccount to = (LocalAccount) accepted.account();
        identity = accepted.identity();
        connection.setLabel(ConnectionLabel.of(connection.info(), request, to, identity));
        ConnectionBound most = accepted.limits().connections();
        if (most.isNone()) {
            bind(to, accepted);
            resumeInput();
            return;
        }
        place = new UserPlace(connection, to, most);
        place.take(taken -> {
            if (taken) {
                bind(to, accepted);
            } else {
                turnAway(to, ClosedReason.MAX_USER_CONNECTIONS_EXCEEDED, ErrorText.userConnections(most.most()));
            }
            resumeInput();
        });
    }

    private void leavePlace() {
        if (place != null) {
            place.leave();
            place = null;
        }
    }

    private void resumeInput() {
        if (authenticating != null) {
            authenticating.resume();
            authenticating = null;
        }
    }

    /** A client learns that its key is of a kind that no user can have. Libraries know the error by its beginning. */
    private AuthResult.Rejected named(AuthResult.Rejected rejected) {
        if (!rejected.error().equals(AuthResult.VIOLATION)
                || !(PostQuantum.isKey(request.nkey()) || PostQuantum.isJwt(request.jwt()))) {
            return rejected;
        }
        String error = AuthResult.VIOLATION + ": " + PostQuantum.REFUSAL;
        return new AuthResult.Rejected(
                error, rejected.reason(), PostQuantum.REFUSAL, rejected.callout(), rejected.known());
    }

    void refuse(AuthResult.Rejected rejected) {
        if (rejected.reason() != ClosedReason.CONNECT_RATE_EXCEEDED) {
            context.clients().authenticationFailed(connection, rejected);
        }
        connection.close(rejected.reason(), rejected.error());
    }

    private void bind(LocalAccount bound, AuthResult.Accepted accepted) {
        if (!connection.throttle().admitConnect(bound, accepted.limits().rates())) {
            return;
        }

        if (!connection.memory.bind(bound, identity, request)
                || !connection.memory.chargePermissions(identity, accepted.permissions())) {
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
        permissions = accepted.permissions();
        connection.tracksReplies = permissions.responses() != null;
        connection.publisher.bind(bound, permissions);
        limits = accepted.limits();
        refreshLimits(false);
        scheduleExpiry();
        context.clients().connected(connection);
        connection.loggedIn();
    }

    private void turnAway(LocalAccount from, ClosedReason reason, String error) {
        context.clients().refused(from, connection, error);
        connection.close(reason, error);
    }

    void replacePermissions(Permissions changed) {
        assert connection.lane.checkCurrent();
        if (stage != Stage.CONNECTED) {
            return;
        }
        if (!connection.memory.chargePermissions(identity, changed)) {
            connection.closeWithReason(ClosedReason.SUBSCRIPTION_MEMORY_EXCEEDED);
            return;
        }
        permissions = changed;
        connection.tracksReplies = changed.responses() != null;
        connection.publisher.bind(account, changed);
        connection.permissionsChanged();
    }

    void replaceLimits(UserLimits changed) {
        ConnectionBound most = changed.connections();
        boolean rebound = stage == Stage.CONNECTED && !most.equals(limits.connections());
        limits = changed;
        refreshLimits(true);
        if (rebound && most.isNone()) {
            leavePlace();
        } else if (rebound && !connection.isClosing()) {
            place = place == null ? new UserPlace(connection, account, most) : place;
            place.rebind(most);
        }
    }

    void replaceIdentity(Identity changed) {
        assert connection.lane.checkCurrent();
        identity = changed;
        scheduleExpiry();
    }

    /** Works out the limits from those of user, account and server. */
    void refreshLimits(boolean announce) {
        assert connection.lane.checkCurrent();
        LocalAccount bound = account;
        if (bound == null || stage != Stage.CONNECTED) {
            return;
        }
        long payload = UserLimits.lowest(
                UserLimits.lowest(limits.maxPayload(), payloadOf(bound)),
                context.options().maxPayload());
        int serverSubscriptions = context.options().maxSubscriptions();
        long ofAccount = identity.management()
                ? Management.MAX_SUBSCRIPTIONS
                : bound.limits().maxSubscriptions();
        long most = UserLimits.lowest(limits.maxSubscriptions(), ofAccount);
        connection.subscriptions.setMax(UserLimits.lowest(most, serverSubscriptions == 0 ? -1 : serverSubscriptions));
        connection.throttle().refresh(limits.rates());
        boolean changed = payload != maxPayload;
        maxPayload = (int) payload;
        connection.limitsChanged(changed && announce);
    }

    /** The account's payload limit as it applies to this connection; -1 is none. */
    private long payloadOf(LocalAccount bound) {
        long limit = bound.limits().maxPayload();
        if (!identity.management() || limit < 0) {
            return limit;
        }
        return Management.SCHEMAS_CONNECTION.equals(request.name())
                ? -1
                : Math.max(limit, MIN_MANAGEMENT_PAYLOAD_BYTES);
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

    /** Call when the connection has no subscriptions left. */
    void leaveAccount() {
        leavePlace();
        LocalAccount bound = account;
        if (bound != null) {
            connection.throttle().close();
            connection.publisher.unbind();
            connection.leftAccount();
            connection.memory.unbind();
            bound.release(connection);
            left = bound;
            account = null;
        }
    }

    /** Ends everything; the connection's own list of subscriptions is kept for those who look at closed ones. */
    void stop() {
        stage = Stage.ENDED;
        leavePlace();
        connection.throttle().close();
        if (authTimer != null) {
            authTimer.cancel(false);
        }
        if (expiryTimer != null) {
            expiryTimer.cancel(false);
        }
        LocalAccount bound = account;
        connection.subscriptions.removeFromGraph();
        if (bound != null) {
            bound.release(connection);
        }
    }

    public boolean isConnected() {
        return stage == Stage.CONNECTED;
    }

    public LocalAccount account() {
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

    public int maxPayload() {
        return maxPayload;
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
                permissions.publishRights(),
                permissions.subscribeRights(),
                who.tenantSigned());
    }

    private static String orEmpty(String text) {
        return text == null ? "" : text;
    }
}
