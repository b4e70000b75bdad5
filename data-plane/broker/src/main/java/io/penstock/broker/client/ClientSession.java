package io.penstock.broker.client;

import io.penstock.broker.AuthResult;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.ConnectRequest;
import io.penstock.broker.internal.ReadPause;
import io.penstock.broker.transport.ErrorText;
import io.penstock.broker.transport.Lane;
import io.penstock.protocol.ParseFailure;
import io.penstock.protocol.ProtocolParser;
import io.penstock.protocol.ProtocolSink;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** The NATS protocol of one connection, from CONNECT to the last operation. On the connection's loop. */
public final class ClientSession implements ProtocolSink {
    private static final byte[] OK = "+OK\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] PONG = "PONG\r\n".getBytes(StandardCharsets.US_ASCII);

    private final ClientConnection connection;
    private final ClientContext context;
    private final ProtocolParser parser;
    private final ConnectionSubscriptions subscriptions;
    private final Login login;
    private final RateThrottle throttle;

    private boolean connectInfoSent;

    /** Whether an UNSUB has come since the last PING. */
    private boolean unsubscribed;

    ClientSession(ClientConnection connection) {
        this.connection = connection;
        this.context = connection.context;
        this.login = connection.login;
        this.parser = new ProtocolParser(this, context.options().maxConnectLine(), login.maxPayload());
        this.subscriptions = connection.subscriptions;
        this.throttle = new RateThrottle(connection, context.clients(), parser, new NatsPublisher(connection, parser));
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
            login.awaitConnect();
        }
        connection.startKeepAlive();
    }

    void greet() {
        sendInfo(false);
    }

    /** Clients expect PONG first. The INFO behind that PONG has every change up to then. */
    public void updateInfo(boolean lameDuck) {
        if (connectInfoSent && login.request().protocol() >= 1 && !connection.isClosed()) {
            sendInfo(lameDuck);
        }
    }

    private void sendInfo(boolean lameDuck) {
        connection.send(context.serverInfo()
                .line(connection, login.maxPayload(), lameDuck || context.node().isLameDuck(), null));
    }

    // Operations.

    @Override
    public void onImplicitConnect() {
        if (!context.access().authenticator().acceptsImplicit(connection.type())) {
            login.refuse(AuthResult.violation("another operation came before CONNECT"));
            return;
        }
        parser.setAwaitingConnect(false);
        login.authenticate(ConnectRequest.IMPLICIT);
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
        subscriptions.removeAll(() -> logIn(read));
    }

    private void logIn(ConnectRequest read) {
        if (login.isConnected()) {
            login.leaveAccount();
        }
        if (read.hasAccount()) {
            login.refuse(AuthResult.violation("CONNECT names an account"));
            return;
        }
        login.authenticate(read);
    }

    void loggedIn() {
        ConnectRequest request = login.request();
        connection.echo = request.echo();
        connection.headers = request.headers() && context.options().headers();
        parser.setHeadersAllowed(connection.headers);
        if (!refuseCapabilities() && request.verbose() && !request.implicit()) {
            connection.send(OK);
        }
    }

    private boolean refuseCapabilities() {
        if (login.request().protocol() < 0 || login.request().protocol() > 1) {
            connection.close(ClosedReason.BAD_CLIENT_PROTOCOL_VERSION, ErrorText.CLIENT_PROTOCOL);
            return true;
        }
        if (login.request().noResponders() && !connection.headers) {
            connection.close(ClosedReason.NO_RESPONDERS_REQUIRES_HEADERS, ErrorText.NO_RESPONDERS);
            return true;
        }
        return false;
    }

    /** A client that drains discards what follows this PONG, so other lanes must first hand over what they have routed. */
    @Override
    public void onPing() {
        if (!unsubscribed) {
            pong();
            return;
        }
        unsubscribed = false;
        ReadPause pause = connection.pauseInput();
        context.routers().lanes().afterFlush(connection.lane, () -> {
            pong();
            pause.resume();
        });
    }

    private void pong() {
        connection.send(PONG);
        if (!connectInfoSent && login.isConnected() && login.request().protocol() >= 1) {
            connectInfoSent = true;
            connection.send(context.serverInfo()
                    .line(connection, login.maxPayload(), context.node().isLameDuck(), login.account()));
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
        String error = subscriptions.add(subject, queue, text(bytes, sidOffset, sidLength));
        if (error != null) {
            connection.refuse(error);
        } else if (login.request().verbose()) {
            connection.send(OK);
        }
    }

    @Override
    public void onUnsubscribe(byte[] bytes, int sidOffset, int sidLength, int max) {
        connection.lane.spend(Lane.WORK_BETWEEN_CHECKS);
        subscriptions.end(text(bytes, sidOffset, sidLength), max);
        unsubscribed = true;
        if (login.request().verbose()) {
            connection.send(OK);
        }
    }

    @Override
    public void onPublish(ProtocolParser message, byte[] bytes) {
        throttle.publish(bytes);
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

    void limitsChanged(boolean announce) {
        parser.setMaxControlLine(context.options().maxControlLine());
        // Some libraries know only the limit of the first INFO. NatsPublisher refuses what lies between the two.
        boolean tenant = login.account().isManaged() && !connection.identity().management();
        parser.setMaxPayload(tenant ? context.options().maxPayload() : login.maxPayload());
        if (announce) {
            updateInfo(false);
        }
    }

    RateThrottle throttle() {
        return throttle;
    }
}
