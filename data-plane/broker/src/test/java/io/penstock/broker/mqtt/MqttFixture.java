package io.penstock.broker.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.penstock.broker.Account;
import io.penstock.broker.AuthResult;
import io.penstock.broker.Authenticator;
import io.penstock.broker.ConnectRequest;
import io.penstock.broker.Connection;
import io.penstock.broker.ConnectionInfo;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.ConnectionType;
import io.penstock.broker.Identity;
import io.penstock.broker.UserLimits;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.mqtt.port.Delivery;
import io.penstock.broker.mqtt.port.MqttMessage;
import io.penstock.broker.mqtt.port.Queued;
import io.penstock.broker.mqtt.port.Result;
import io.penstock.broker.permission.Permissions;
import io.penstock.broker.permission.SubjectPermission;
import io.penstock.testkit.mqtt.Connect;
import io.penstock.testkit.mqtt.MqttWireClient;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;

/** One client at a time, each in an account of its own, on a node whose {@code max_payload} is 4,096 bytes. */
abstract class MqttFixture {
    static final int MAX_MESSAGE = 4096 - 256;
    static final int NO_LOCAL = 0x04;
    static final int NO_RETAINED = 0x20;
    static final Result<Queued> QUEUED = new Result.Done<>(new Queued(false, null, false));

    @AutoClose
    static TestingMqttNode node;

    private static int accounts;

    MqttWireClient client;
    TestingSession session;
    Account account;
    InternalClient server;
    volatile Identity identity = Identity.ofUser("device");
    volatile Permissions permissions = Permissions.ALL;
    volatile UserLimits limits = UserLimits.UNLIMITED;

    @BeforeAll
    static void startNode() throws Exception {
        node = new TestingMqttNode(TestingMqttNode.options(false).maxPayload(4096));
    }

    @BeforeEach
    void createAccount() {
        account = node.broker.accounts().getOrCreate("A" + accounts++);
        server = account.internalClient(ConnectionKind.JETSTREAM);
        node.stored = List.of();
        node.broker.setAuthenticator(new TestingLogin());
    }

    @AfterEach
    void closeClient() {
        if (client != null) {
            client.close();
        }
    }

    void connect(Connect connect) {
        client = MqttWireClient.connect(node.port(), connect);
        session = node.attached.remove();
    }

    Connection connection() {
        return node.broker.connections().stream()
                .filter(one -> account.equals(one.account()))
                .findAny()
                .orElseThrow();
    }

    /** Routes a message as a NATS client of the account would. */
    void route(String subject, String reply, byte[] headers, String payload) {
        server.publish(subject, reply, headers, payload.getBytes(UTF_8));
        server.flush();
    }

    void route(String subject) {
        route(subject, null, new byte[0], "live");
    }

    void deliver(int packetId, int qos, MqttMessage message) {
        session.listener.deliver(new Delivery(packetId, 10 + packetId, qos, false, null, message));
    }

    /** @param headers names and values in turn */
    static MqttMessage message(String subject, int qos, String... headers) {
        byte[] block = PublishHeaders.plain(qos, false);
        for (int i = 0; i < headers.length; i += 2) {
            block = PublishHeaders.with(block, headers[i], headers[i + 1]);
        }
        return new MqttMessage(subject, block, "x".getBytes(UTF_8));
    }

    static Permissions denying(String pattern) {
        SubjectPermission rest = new SubjectPermission(List.of(), List.of(pattern));
        return new Permissions(rest, rest, null);
    }

    static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits.replace(" ", ""));
    }

    /** Admits all who give no password or the password "right". */
    private final class TestingLogin implements Authenticator {
        @Override
        public boolean announcesAuthentication(ConnectionType type) {
            return true;
        }

        @Override
        public boolean needsNonce() {
            return false;
        }

        @Override
        public boolean acceptsImplicit(ConnectionType type) {
            return false;
        }

        @Override
        public void authenticate(ConnectRequest request, ConnectionInfo connection, Consumer<AuthResult> answer) {
            boolean known = request.password() == null
                    || ("user".equals(request.user()) && request.password().equals("right"));
            answer.accept(
                    known
                            ? new AuthResult.Accepted(account, identity, permissions, limits)
                            : AuthResult.violation("wrong password"));
        }
    }
}
