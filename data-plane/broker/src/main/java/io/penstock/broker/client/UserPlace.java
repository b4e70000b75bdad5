package io.penstock.broker.client;

import io.netty.util.concurrent.ScheduledFuture;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.account.LocalAccount;
import io.penstock.broker.transport.ErrorText;
import io.penstock.broker.userbound.ConnectionBound;
import io.penstock.broker.userbound.CountedConnection;
import io.penstock.broker.userbound.RollCall;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A connection's place under its user's bound. Owned by the connection's loop, except for the methods of the interface. */
final class UserPlace implements CountedConnection {
    private static final long RETRY_MILLIS = 50;
    private static final long TRIES_FOR_ANSWERS = RollCall.ANSWER_MILLIS / RETRY_MILLIS;

    /** The further tries give other nodes time to tell that they have closed a connection. */
    private static final long MOST_TRIES = TRIES_FOR_ANSWERS + 6;

    private final UserConnection connection;
    private final LocalAccount account;
    private final String session;

    private ConnectionBound bound;
    private ScheduledFuture<?> timer;

    UserPlace(UserConnection connection, LocalAccount account, ConnectionBound bound) {
        this.connection = connection;
        this.account = account;
        this.bound = bound;
        String id = connection.sessionId();
        this.session = id.isEmpty() ? "" : ConnectionBound.digest(id);
    }

    /** Tells {@code outcome} whether the login has a place, at once or after a roll call. */
    void take(Consumer<Boolean> outcome) {
        if (account.userConnections().admit(bound, this)) {
            outcome.accept(true);
        } else {
            call(RollCall.Step.ASK);
            retry(0, outcome);
        }
    }

    private void retry(int tries, Consumer<Boolean> outcome) {
        if (account.userConnections().admit(bound, this)) {
            outcome.accept(true);
        } else if (tries == MOST_TRIES) {
            outcome.accept(false);
        } else {
            if (tries == TRIES_FOR_ANSWERS) {
                call(RollCall.Step.CLOSE_SILENT);
            }
            timer = connection.lane.loop.schedule(() -> retry(tries + 1, outcome), RETRY_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void call(RollCall.Step step) {
        account.callRoll(new RollCall(step, bound.user(), session));
    }

    /** Moves an open connection under another bound. */
    void rebind(ConnectionBound changed) {
        if (!changed.user().equals(bound.user())) {
            leave();
        }
        bound = changed;
        account.userConnections().rebind(changed, this);
    }

    void leave() {
        if (timer != null) {
            timer.cancel(false);
        }
        account.userConnections().release(bound.user(), this);
    }

    @Override
    public String session() {
        return session;
    }

    @Override
    public long lastHeard() {
        return connection.lastHeard();
    }

    @Override
    public void ping() {
        if (!connection.type().isMqtt()) {
            connection.onLoop(() -> connection.keepAlive().ping());
        }
    }

    @Override
    public void giveWay(int most) {
        connection.close(
                ClosedReason.MAX_USER_CONNECTIONS_EXCEEDED,
                ErrorText.cutOff(
                        ErrorText.userConnections(most), connection.request().language()));
    }

    @Override
    public void handOver() {
        connection.close(ClosedReason.DUPLICATE_CLIENT_ID);
    }
}
