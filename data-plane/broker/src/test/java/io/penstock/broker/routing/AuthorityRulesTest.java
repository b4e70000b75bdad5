package io.penstock.broker.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.Account;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.MessageTarget;
import io.penstock.broker.RoutedMessage;
import io.penstock.broker.auth.AccountConfig;
import io.penstock.broker.auth.AuthConfig;
import io.penstock.broker.auth.AuthorizationConfig;
import io.penstock.broker.auth.PermissionsConfig;
import io.penstock.broker.auth.UserConfig;
import io.penstock.broker.internal.AccountListener;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.broker.internal.Recipient;
import io.penstock.broker.internal.Restriction;
import io.penstock.broker.internal.StreamSubjects;
import io.penstock.broker.sharing.ExportConfig;
import io.penstock.broker.sharing.ImportConfig;
import io.penstock.broker.sharing.ShareKind;
import io.penstock.broker.testing.TestingBroker;
import io.penstock.broker.testing.TestingSide;
import io.penstock.broker.testing.TestingWire;
import io.penstock.protocol.Subjects;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a message may cause in the managed accounts A and B. B imports A's {@code svc.>} and {@code ev.>}. */
class AuthorityRulesTest {
    private static final byte[] EMPTY = {};
    private static final String DENIED = "-ERR 'Permissions Violation for Publish ";
    private static final String PULL = "$JS.API.CONSUMER.MSG.NEXT.S.c";
    private static final String ACK = "$JS.ACK.S.c.1.1.1.1.0";

    @AutoClose
    private static TestingBroker one;

    @AutoClose
    private static TestingBroker two;

    private final BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    private final List<Runnable> endings = new ArrayList<>();

    enum Receiver {
        FUNCTION,
        STREAM,
        MIRROR,
        IMPORT
    }

    private record TestingTarget(Receiver kind, Consumer<RoutedMessage> taker) implements MessageTarget {
        @Override
        public int deliver(RoutedMessage message) {
            taker.accept(message);
            return 1;
        }

        @Override
        public boolean leavesAccount() {
            return kind == Receiver.IMPORT;
        }

        @Override
        public boolean isStream() {
            return kind == Receiver.STREAM;
        }

        @Override
        public boolean stores() {
            return kind == Receiver.STREAM || kind == Receiver.MIRROR;
        }
    }

    private static final class TestingStreams implements AccountListener {
        private static final StreamSubjects STREAM = new StreamSubjects("S", List.of("in.*", "svc.*", "ev.*"));

        @Override
        public void accountEnabled(String account, InternalClient client, JetStreamLimits limits) {}

        @Override
        public void accountDisabled(String account) {}

        @Override
        public StreamSubjects streamFor(String account, String subject) {
            return STREAM.subjects().stream().anyMatch(pattern -> Subjects.matches(pattern, subject)) ? STREAM : null;
        }
    }

    @BeforeAll
    static void start() throws Exception {
        List<String> writes =
                List.of("in.a", "free.*", "svc.a", "svc.b", "ev.*", "$JS.API.INFO", PULL, ACK, "$JS.hub.>");
        PermissionsConfig narrow =
                new PermissionsConfig(writes, List.of(), List.of("read.*", "$KV.>", "_INBOX.>"), List.of(), null);
        PermissionsConfig responder =
                new PermissionsConfig(List.of(), List.of(), List.of(), List.of(), PermissionsConfig.Responses.DEFAULT);
        List<AccountConfig> accounts = List.of(
                account(
                        "A",
                        List.of(user("a", null), user("narrow", narrow), user("responder", responder)),
                        List.of(export(ShareKind.SERVICE, "svc.>"), export(ShareKind.STREAM, "ev.>")),
                        List.of()),
                account(
                        "B",
                        List.of(user("b", null), user("b-narrow", narrow)),
                        List.of(),
                        List.of(
                                new ImportConfig(ShareKind.SERVICE, "A", "svc.>", null, null, false, false),
                                new ImportConfig(ShareKind.STREAM, "A", "ev.>", null, null, false, false))),
                account("PLAIN", List.of(user("plain", narrow)), List.of(), List.of()));
        AuthConfig config = new AuthConfig(AuthorizationConfig.NONE, accounts, List.of(), null, null, false, null);
        one = TestingBroker.node(config, "one");
        two = TestingBroker.node(config, "two", one);
        for (TestingBroker node : List.of(one, two)) {
            node.broker().accounts().addListener(new TestingStreams());
            in(node, "A").setManaged(true);
            in(node, "B").setManaged(true);
        }
    }

    @AfterEach
    void unsubscribe() {
        endings.forEach(Runnable::run);
    }

    private static UserConfig user(String name, PermissionsConfig permissions) {
        return new UserConfig(name, null, null, permissions, List.of(), false);
    }

    private static ExportConfig export(ShareKind kind, String subject) {
        return new ExportConfig(kind, subject, List.of(), ExportConfig.ResponseType.SINGLETON, null, null, 0, false);
    }

    private static AccountConfig account(
            String name, List<UserConfig> users, List<ExportConfig> exports, List<ImportConfig> imports) {
        return new AccountConfig(
                name, null, users, exports, imports, List.of(), AccountConfig.Limits.UNLIMITED, null, null);
    }

    private static Account in(TestingBroker node, String account) {
        return node.broker().accounts().find(account);
    }

    private void listen(Account account, String pattern, Receiver kind, Function<RoutedMessage, byte[]> part) {
        Consumer<RoutedMessage> taker =
                message -> heard.add(new String(part.apply(message), StandardCharsets.US_ASCII));
        endings.add(account.subscribe(pattern, null, new TestingTarget(kind, taker))::remove);
    }

    private void storeImported() {
        InternalClient.StreamHandler stream = message -> heard.add(message.subject());
        endings.add(in(one, "B").internalClient(ConnectionKind.JETSTREAM).subscribe("ev.*", stream)::close);
    }

    /** Publishes with every authority, a command last, and gives those that arrive. */
    private String arriving(String account, String subject) throws InterruptedException {
        InternalClient client = in(one, account).internalClient(ConnectionKind.JETSTREAM);
        for (Authority authority : Authority.values()) {
            client.publish(authority, subject, null, EMPTY, authority.name().getBytes(StandardCharsets.US_ASCII));
        }
        client.flush();
        List<String> arrived = new ArrayList<>();
        while (!arrived.contains("COMMAND")) {
            arrived.add(Objects.requireNonNull(heard.poll(60, TimeUnit.SECONDS), "the command"));
        }
        return String.join(" ", arrived);
    }

    private static TestingWire as(String user) throws IOException {
        return TestingWire.admitted(one.port(), "\"user\":\"" + user + "\"");
    }

    /** Gives the error that a message draws, or null. The target is a subject, and a reply subject after a blank. */
    private static String send(String user, String target, String header, String payload) throws IOException {
        try (TestingWire wire = as(user)) {
            String block = "NATS/1.0\r\n" + header + "\r\n\r\n";
            wire.send("HPUB %s %d %d\r\n%s%s\r\nPING"
                    .formatted(target, block.length(), block.length() + payload.length(), block, payload));
            String line = wire.next();
            return line.equals("PONG") ? null : line;
        }
    }

    @ParameterizedTest
    @CsvSource({
        "orders, REPLY COPY DATA FOREIGN_ACK COMMAND",
        "$KV.b.k, REPLY COPY DATA FOREIGN_ACK COMMAND",
        "$JS.API.STREAM.DELETE.S, COMMAND",
        "$JS.hub.API.STREAM.DELETE.S, COMMAND",
        "$JS.REGION.CALL.x, COMMAND",
        "$JS.SNAPSHOT.RESTORE.S.1, COMMAND",
        "$NRG.x, COMMAND",
        "$SYS.REQ.x, COMMAND",
        "$SYS.DEBUG.x, COMMAND",
        "$SYS.MANAGE.QUESTION.x, COMMAND",
        "$SYS.ACCOUNT.A.CLAIMS.x, COMMAND",
        "$JS.ACK.S.c.1, FOREIGN_ACK COMMAND",
        "$JS.ACK.API.$KV.S.c, FOREIGN_ACK COMMAND",
        "$JS.FC.S.c.1, FOREIGN_ACK COMMAND",
        "$JS.SNAPSHOT.ACK.S.1, FOREIGN_ACK COMMAND",
        "$JS.hub.API.$KV.b.k, DATA COMMAND",
        "$JS.hub.API.$O.b.k, DATA COMMAND",
        "$JS.hub.API.$OBJ.b.k, DATA COMMAND",
        "$MQTT.send.t, DATA COMMAND",
        "$SYS.ACCOUNT.A.SERVER.x, DATA COMMAND",
        "$SYS.MANAGE.ANSWER.x, REPLY FOREIGN_ACK COMMAND",
        "$SYS.SERVER.n.CLAIMS.ANSWER, REPLY FOREIGN_ACK COMMAND"
    })
    void aServicesSubjectTakesOnlyWhatMayActThere(String subject, String expected) throws Exception {
        listen(in(one, "PLAIN"), subject, Receiver.IMPORT, RoutedMessage::payload);
        assertThat(arriving("PLAIN", subject)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "A, FUNCTION, REPLY COPY DATA COMMAND",
        "A, STREAM, DATA COMMAND",
        "A, MIRROR, COPY DATA COMMAND",
        "A, IMPORT, REPLY COPY DATA FOREIGN_ACK COMMAND",
        "PLAIN, STREAM, REPLY DATA COMMAND"
    })
    void aReceiverTakesTheSameOnEveryNode(String account, Receiver kind, String expected) throws Exception {
        for (TestingBroker node : List.of(one, two)) {
            String subject = kind + "." + node.broker().identity().name();
            listen(in(node, account), subject, kind, RoutedMessage::payload);
            TestingSide.await(() -> in(one, account).hasInterest(subject));
            assertThat(arriving(account, subject)).as(subject).isEqualTo(expected);
        }
    }

    @Test
    void noDeliveryReachesAService() {
        listen(in(one, "PLAIN"), PULL, Receiver.FUNCTION, RoutedMessage::payload);
        assertThat(in(one, "PLAIN")
                        .internalClient(ConnectionKind.JETSTREAM)
                        .offer(Authority.COMMAND, Recipient.ANY, PULL, "shown", null, EMPTY, ByteBuffer.wrap(EMPTY)))
                .isEqualTo(InternalClient.Outcome.NO_RECEIVER);
    }

    @ParameterizedTest
    @CsvSource({
        "narrow, in.a, Nats-Schedule-Target: free.x, false",
        "narrow, in.a, Nats-Schedule-Target: read.x, true",
        "narrow, in.a, Nats-Schedule-Source: read.x, false",
        "narrow, in.a, Nats-Schedule-Source: free.x, true",
        "narrow, in.a, Nats-Scheduler: in.b, true",
        "narrow, $JS.hub.API.$KV.b.k, Nats-Schedule-Target: in.b, true",
        "narrow, free.x, Nats-Schedule-Target: in.b, false",
        "b-narrow, in.a, Nats-Rollup: all, true",
        "b-narrow, in.a, Nats-Rollup: sub, false",
        "a, in.a, Nats-Rollup: all, false",
        "plain, in.a, Nats-Schedule-Target: in.b, false"
    })
    void aHeaderNeedsItsPermissionWhereAManagedStreamMayStoreIt(
            String user, String subject, String header, boolean refused) throws Exception {
        String error = DENIED + "to \"" + subject + "\": no permission for its "
                + header.substring(0, header.indexOf(':')) + "'";
        assertThat(send(user, subject, header, "")).isEqualTo(refused ? error : null);
    }

    @ParameterizedTest
    @CsvSource({
        "narrow, free.x, _INBOX.x, false",
        "narrow, free.x, _INBOX_bob.x, false",
        "narrow, $JS.API.INFO, _INBOX_bob.x, true",
        "narrow, free.x, in.a, false",
        "narrow, free.x, read.x, false",
        "narrow, free.x, in.b, true",
        "narrow, free.x, $KV.b.k, true",
        "plain, free.x, in.b, false",
        "a, free.x, $SYS.REQ.x, true",
        "a, free.x, _GR_.x, true"
    })
    void aReplySubjectMustBeOneThatTheUserMayWriteOrRead(String user, String subject, String reply, boolean refused)
            throws Exception {
        assertThat(send(user, subject + " " + reply, "X: 1", ""))
                .isEqualTo(refused ? DENIED + "with Reply of \"" + reply + "\"'" : null);
    }

    @ParameterizedTest
    @CsvSource({"in.a, true", "read.x, false", "_INBOX.x, false"})
    void anAnswerIsStoredOnlyWhereTheRequesterMayWrite(String reply, boolean stored) throws Exception {
        listen(in(one, "A"), reply, Receiver.STREAM, RoutedMessage::payload);
        try (TestingWire responder = as("responder")) {
            responder.send("SUB free.ask 1");
            responder.flush();
            assertThat(send("narrow", "free.ask " + reply, "X: 1", "")).isNull();
            responder.publish(responder.message().reply(), "", "answer");
            responder.flush();
        }
        assertThat(heard.poll()).isEqualTo(stored ? "answer" : null);
    }

    @ParameterizedTest
    @CsvSource({
        PULL + ", read.x, 1, true",
        PULL + ", in.a, 1, false",
        "$JS.hub.API.CONSUMER.MSG.NEXT.S.c, read.x, 1, true",
        ACK + ", read.x, +NXT, true",
        ACK + ", read.x, +ACK, false",
        "$JS.API.INFO, read.x, 1, false"
    })
    void aPullForASubjectThatItsUserOnlyReadsNamesThatUser(String subject, String reply, String body, boolean marked)
            throws Exception {
        listen(in(one, "A"), subject, Receiver.FUNCTION, RoutedMessage::headers);
        assertThat(send("narrow", subject + " " + reply, "X: 1", body)).isNull();
        assertThat(heard.remove().contains(Recipient.HEADER)).isEqualTo(marked);
    }

    @ParameterizedTest
    @CsvSource({
        "b, svc.a, svc.b, stored",
        "b, svc.a, in.a, dropped",
        "b-narrow, svc.a, svc.a, stored",
        "b-narrow, svc.a, svc.b, dropped",
        "b, svc.no.stream, svc.b, stored",
        "b, svc.no.stream, in.a, marked"
    })
    void throughAServiceHeadersReachOnlyTheImportedSubjects(String user, String subject, String target, String outcome)
            throws Exception {
        listen(in(one, "A"), subject, Receiver.FUNCTION, RoutedMessage::headers);
        assertThat(send(user, subject, "Nats-Schedule-Target: " + target, "")).isNull();
        String headers = heard.poll();
        assertThat(headers == null ? "dropped" : headers.contains("Nats-Expected-Stream: *") ? "marked" : "stored")
                .isEqualTo(outcome);
    }

    @ParameterizedTest
    @CsvSource({
        "Nats-Schedule-Target: ev.a, true",
        "Nats-Schedule-Target: ev.b, false",
        "Nats-Rollup: all, false",
        "Nats-Rollup: sub, true"
    })
    void throughAStreamImportTheyReachOnlyTheMessagesOwn(String header, boolean stored) throws Exception {
        storeImported();
        assertThat(send("a", "ev.a", header, "event")).isNull();
        assertThat(heard.poll()).isEqualTo(stored ? "ev.a" : null);
    }

    @ParameterizedTest
    @CsvSource({"ev.b, true", "foreign.x, true", "in.a, false"})
    void anExportersDeliveryDoesNotPassForTheImportersOwnMessage(String shown, boolean stored) {
        storeImported();
        InternalClient exporter = in(one, "A").internalClient(ConnectionKind.JETSTREAM);
        exporter.offer(Authority.DATA, Recipient.ANY, "ev.a", shown, null, EMPTY, ByteBuffer.wrap(EMPTY));
        exporter.flush();
        assertThat(heard).hasSize(stored ? 1 : 0);
    }

    @ParameterizedTest
    @CsvSource({
        "BLOCK_GROWTH, free.x, false",
        "STOP_PUBLISH, free.x, true",
        "STOP_PUBLISH, $JS.API.INFO, false",
        "STOP_PUBLISH, $SYS.REQ.x, false"
    })
    void anAccountThatMayNotPublishStillUsesTheApi(Restriction.Level level, String subject, boolean refused)
            throws Exception {
        Account account = in(one, "B");
        listen(account, subject, Receiver.FUNCTION, RoutedMessage::payload);
        account.restrict(new Restriction(level, "unpaid"));
        try (TestingWire wire = as("b")) {
            wire.publish(subject, "", "x");
            wire.send("PING");
            assertThat(wire.next())
                    .isEqualTo(refused ? DENIED + "to \"free.x\": stop_publish is in force: unpaid'" : "PONG");
            assertThat(heard).hasSize(refused ? 0 : 1);
        } finally {
            account.restrict(Restriction.NONE);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "$JS.ACK.S.@.1.1.1.1.0, true",
        "$JS.ACK.hub.hash.S.@.1.1.1.1.0, true",
        "$JS.API.CONSUMER.MSG.NEXT.S.@, true",
        "$JS.hub.API.CONSUMER.DELETE.S.@-reset, true",
        "$JS.API.CONSUMER.CREATE.S.@.filter, true",
        "$JS.API.CONSUMER.DURABLE.CREATE.S.@, true",
        "$JS.API.CONSUMER.PAUSE.S.@, true",
        "$JS.API.CONSUMER.RESET.S.@, true",
        "$JS.API.CONSUMER.INFO.S.@, false",
        "$JS.API.CONSUMER.DELETE.S.@x, false"
    })
    void aConnectorsConsumerMayOnlyBeLookedAt(String pattern, boolean refused) throws Exception {
        String subject = pattern.replace("@", "connector-conn_" + "0".repeat(26));
        assertThat(send("a", subject, "X: 1", ""))
                .isEqualTo(refused ? DENIED + "to \"" + subject + "\": the consumer belongs to a connector'" : null);
    }
}
