package io.penstock.broker.remote;

import io.penstock.broker.ClosedReason;
import io.penstock.broker.auth.Secrets;
import io.penstock.broker.route.PeerAdmission;
import io.penstock.broker.route.RouteAddress;
import io.penstock.broker.transport.ErrorText;
import io.penstock.broker.transport.SocketConnection;
import io.penstock.protocol.ParseFailure;
import java.util.Objects;
import java.util.function.Consumer;

/** The steps that the greetings of routes and gateways have in common. */
public final class Greeting {
    /** The longest line of another server, as a multiple of a client's. */
    public static final int LINE_FACTOR = 16;

    private static final long DIAL_MILLIS = 5000;

    private Greeting() {}

    /** How long a greeting may take. */
    public static long timeoutMillis(PeerAdmission admission, boolean dialled) {
        long tls = admission.tls() == null ? 0 : admission.tls().timeout().toMillis();
        return tls + (dialled ? DIAL_MILLIS : admission.authTimeout().toMillis());
    }

    /** The secret shown at an address that names none. A hash is of no use there, so another address lends its own. */
    public static String dialSecret(PeerAdmission admission) {
        String secret = admission.password();
        if (secret == null || !Secrets.isHashed(secret)) {
            return secret;
        }
        return admission.knownAddresses().stream()
                .map(RouteAddress::password)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** Checks what a caller has shown, and gives the verdict on the connection's loop. */
    public static void checkSecret(
            SocketConnection connection,
            PeerAdmission admission,
            String user,
            String password,
            Consumer<Boolean> verdict) {
        if (!admission.asksForPassword()) {
            verdict.accept(true);
            return;
        }
        // A hashed secret takes longer than a loop may be held up.
        Thread.startVirtualThread(() -> {
            boolean secret = Secrets.matches(admission.password(), password == null ? "" : password);
            connection.onLoop(() -> verdict.accept(secret && admission.user().equals(user)));
        });
    }

    /** Closes a connection whose input cannot be read; on its loop. */
    public static void closeUnreadable(SocketConnection connection, ParseFailure failure) {
        switch (failure) {
            case UNKNOWN_OPERATION ->
                connection.closeOnLoop(ClosedReason.PROTOCOL_VIOLATION, ErrorText.line(ErrorText.UNKNOWN_OPERATION));
            case CONTROL_LINE_TOO_LONG ->
                connection.closeOnLoop(ClosedReason.MAX_CONTROL_LINE_EXCEEDED, ErrorText.line(ErrorText.CONTROL_LINE));
            default -> connection.closeOnLoop(ClosedReason.PROTOCOL_VIOLATION, null);
        }
    }
}
