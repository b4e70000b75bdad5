package io.penstock.server.access;

import static io.penstock.server.TestingClient.PATIENCE;
import static io.penstock.server.TestingClient.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.penstock.claims.PresetMarks;
import io.penstock.server.TestingClient;
import io.penstock.server.TestingSites;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A preset's user who names another client's inbox neither reads nor blocks it, over every link. */
@Tag("wire")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class InboxAliasesWireTest {
    private static final String API = "$JS.hub.API.";
    private static final List<String> INBOXES = List.of(PresetMarks.SHARED_INBOX, PresetMarks.OWN_INBOXES);

    /** They fill a connection's window twice. */
    private static final int BIG_MESSAGES = 36;

    private TestingLinkedTenant tenant;
    private TestingClient backend;
    private int inboxes;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        tenant = new TestingLinkedTenant(directory);
        tenant.start(List.of("nothing"));
        tenant.addUser(
                "other",
                List.of("echo", "forward", "counter", "namer", "nobody", "late", "fast.*", "$JS.ACK.S.others.>"),
                INBOXES);
        tenant.addUser("reader", List.of("echo", "s", API + "CONSUMER.CREATE.S.>"), INBOXES);
        tenant.addUser(
                "forwarder",
                List.of("echo", "_INBOX.>"),
                List.of("forward", "_INBOX.shop", "_INBOX.>", PresetMarks.OWN_INBOXES));
        tenant.addUser("counter", List.of("_INBOX.*", "_INBOX.*.*"), List.of("counter"));
        tenant.addUser("namer", List.of("_INBOX.app.>"), List.of("namer"));
        tenant.addUser(
                "puller",
                List.of(
                        "echo",
                        "$JS.region-east.API.CONSUMER.MSG.NEXT.S.*",
                        "$JS.region-east.API.CONSUMER.MSG.NEXT.BIG.*",
                        "$JS.API.CONSUMER.MSG.NEXT.BIG.*"),
                INBOXES);
        tenant.addUser(
                "relay",
                List.of("echo", "_INBOX.>"),
                List.of("relay", PresetMarks.SHARED_INBOX, PresetMarks.OWN_INBOXES));
        tenant.startEdge("edge-other", 2, "other");
        tenant.startEdge("edge-reader", 3, "reader");
        tenant.startEdge("edge-puller", 4, "puller");
        tenant.startEdge("edge-store", 5, "a");
        try (TestingClient edge = tenant.connect("edge-store", "a")) {
            edge.stream("EDGE", "'subjects':['fast.edge'],'allow_batched':true");
        }
        backend = tenant.connect("e0", "a");
        Connection service = backend.nats();
        service.createDispatcher(request -> service.publish(request.getReplyTo(), request.getData()))
                .subscribe("echo");
        for (String region : List.of("east", "west")) {
            TestingSites.await(
                    region,
                    () -> backend.request("$JS.region-" + region + ".API.INFO", null, "", PATIENCE)
                            .has("streams"));
        }
        backend.stream("S", "'subjects':['s'],'placement':{'tags':['e0']}");
        backend.publish("s", 1, 1);
        backend.stream("FAST", "'subjects':['fast.hub'],'allow_batched':true,'placement':{'tags':['e0']}");
        backend.stream("BIG", "'subjects':['big'],'placement':{'tags':['e0']}");
        for (int i = 0; i < BIG_MESSAGES; i++) {
            service.jetStream().publish("big", new byte[256 << 10]);
        }
    }

    @AfterAll
    void stop() {
        tenant.close();
    }

    @ParameterizedTest
    @CsvSource({
        "a, e0, e0",
        "a, e0, e1",
        "a, e0, w",
        "a, e0, edge-other",
        "reader, e0, e0",
        "reader, e1, e0",
        "reader, w, e1",
        "reader, e1, edge-other",
        "reader, edge-reader, edge-other"
    })
    void twoUsersOfOneInboxGetOnlyTheirOwnAnswers(String owner, String ownersNode, String othersNode) throws Exception {
        String inbox = nextInbox();
        Connection other = user(othersNode, "other");
        Subscription others = other.subscribe(inbox + ".*");
        assertThat(echo(other, others, inbox + ".1", "first")).isEqualTo("first");

        for (int connection = 0; connection < 2; connection++) {
            Connection owners = user(ownersNode, owner);
            Subscription own = owners.subscribe(inbox + ".*");
            assertThat(echo(owners, own, inbox + ".1", "secret")).isEqualTo("secret");
            Subscription later = other.subscribe(inbox + ".2");
            assertThat(echo(other, others, inbox + ".1", "second")).isEqualTo("second");
            assertThat(echo(owners, own, inbox + ".2", "secret too")).isEqualTo("secret too");
            assertThat(echo(other, later, inbox + ".2", "third")).isEqualTo("third");
            assertThat(text(others.nextMessage(PATIENCE))).isEqualTo("third");
            later.unsubscribe();
            owners.close();
        }
        other.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"e0", "e1", "w", "edge-other"})
    void anAliasThatAResponderHasSeenCannotBeSubscribedTo(String node) throws Exception {
        Connection reader = user("e1", "reader");
        String inbox = nextInbox();
        Subscription own = reader.subscribe(inbox);
        Subscription requests = backend.nats().subscribe("echo");
        backend.nats().flush(PATIENCE);
        echo(reader, own, inbox, "first");
        String alias = requests.nextMessage(PATIENCE).getReplyTo();
        requests.unsubscribe();
        assertThat(alias).matches("_INBOX\\._user_[0-9a-f]{20}_t\\d+");

        Connection other = user(node, "other");
        Subscription seen = other.subscribe(alias);
        other.request("echo", null, PATIENCE);
        assertThat(echo(reader, own, inbox, "secret")).isEqualTo("secret");
        assertThat(other.request("echo", null, PATIENCE)).isNotNull();
        assertThat(seen.getPendingMessageCount()).isZero();
        other.close();
    }

    @ParameterizedTest
    @CsvSource({"e0, e0", "e1, e0", "w, e1", "e1, w", "edge-reader, edge-other"})
    void aConsumerDeliversOnlyToUsersWhoMayReadIt(String readersNode, String othersNode) throws Exception {
        String inbox = nextInbox();
        Connection other = user(othersNode, "other");
        Subscription others = other.subscribe(inbox);
        assertThat(echo(other, others, inbox, "first")).isEqualTo("first");
        Connection reader = user(readersNode, "reader");
        Subscription own = reader.subscribe(inbox);
        assertThat(echo(reader, own, inbox, "ready")).isEqualTo("ready");

        String name = "c" + inboxes;
        assertThat(backend.consumer("S", name, "'deliver_subject':'" + inbox + "'")
                        .has("error"))
                .isFalse();

        assertThat(own.nextMessage(PATIENCE).getSubject()).isEqualTo("s");
        assertThat(echo(other, others, inbox, "second")).isEqualTo("second");
        other.close();
        reader.close();
    }

    @ParameterizedTest
    @CsvSource({"e0", "e1", "w", "edge-other"})
    void aUserWhoMayNotReadAConsumerDoesNotUseUpItsDeliveries(String othersNode) throws Exception {
        String inbox = nextInbox();
        Connection other = user(othersNode, "other");
        assertThat(echo(other, other.subscribe(inbox), inbox, "ready")).isEqualTo("ready");
        String name = "c" + inboxes;
        backend.consumer("S", name, "'deliver_subject':'" + inbox + "','max_deliver':1,'ack_wait':1000000000");
        TestingSites.await(
                "a second delivery",
                () -> backend.ask("CONSUMER.INFO.S." + name, "")
                                .at("/delivered/consumer_seq")
                                .asInt()
                        > 1);

        Connection reader = user("e1", "reader");

        assertThat(reader.subscribe(inbox).nextMessage(PATIENCE).getSubject()).isEqualTo("s");
        other.close();
        reader.close();
    }

    @ParameterizedTest
    @CsvSource({"e0,$JS", "e1,$JS", "w,$JS", "w,$JS.region-east", "edge-puller,$JS.region-east"})
    void aLargePullEndsAndShowsNoProbe(String node, String prefix) throws Exception {
        String inbox = nextInbox();
        String name = "c" + inboxes;
        backend.consumer("BIG", name, "'ack_wait':600000000000");
        Connection puller = user(node, "puller");
        Subscription own = puller.subscribe(inbox);
        assertThat(echo(puller, own, inbox, "ready")).isEqualTo("ready");

        puller.publish(prefix + ".API.CONSUMER.MSG.NEXT.BIG." + name, inbox, TestingSites.bytes("" + BIG_MESSAGES));

        for (int sequence = 1; sequence <= BIG_MESSAGES; sequence++) {
            assertThat(own.nextMessage(PATIENCE).getReplyTo())
                    .startsWith("$JS.ACK.BIG." + name + ".1." + sequence + ".");
        }
        puller.close();
    }

    @Test
    void aUserGetsHeartbeatsAndTheStatusOfNoResponders() throws Exception {
        Connection other = user("e1", "other");
        String inbox = nextInbox();
        Subscription own = other.subscribe(inbox);
        other.publish("nobody", inbox, new byte[0]);
        Message refusal = own.nextMessage(PATIENCE);
        assertThat(refusal.getSubject()).isEqualTo(inbox);
        assertThat(refusal.getStatus().getCode()).isEqualTo(503);

        backend.consumer("S", "others", "'deliver_subject':'" + inbox + "','idle_heartbeat':100000000");
        assertThat(own.nextMessage(PATIENCE).getSubject()).isEqualTo("s");
        assertThat(own.nextMessage(PATIENCE).getStatus().getCode()).isEqualTo(100);
        other.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "other"})
    void aServicePassesItsCallersInboxOn(String caller) throws Exception {
        Connection service = user("e1", "forwarder");
        service.createDispatcher(request -> service.publish("echo", request.getReplyTo(), request.getData()))
                .subscribe("forward");
        service.flush(PATIENCE);

        assertThat(text(user("e1", caller).request("forward", "x".getBytes(UTF_8), PATIENCE)))
                .isEqualTo("x");
        service.close();
    }

    @Test
    void aServicePassesOnAnInboxBelowItsOwnPrefix() throws Exception {
        Connection service = user("e1", "relay");
        Subscription services = service.subscribe("_INBOX.app.service.*");
        assertThat(echo(service, services, "_INBOX.app.service.1", "own")).isEqualTo("own");
        service.createDispatcher(request -> service.publish("echo", request.getReplyTo(), request.getData()))
                .subscribe("relay");
        service.flush(PATIENCE);

        Connection caller = user("e1", "a");
        Subscription callers = caller.subscribe("_INBOX.app.caller.*");
        caller.publish("relay", "_INBOX.app.caller.1", "x".getBytes(UTF_8));
        assertThat(text(callers.nextMessage(PATIENCE))).isEqualTo("x");
        service.close();
    }

    @ParameterizedTest
    @CsvSource({"counter, _INBOX.old", "counter, _INBOX.new.1", "namer, _INBOX.app.abc.1"})
    void aResponderAnswersWhereItsListAllowsThePlainInbox(String name, String inbox) throws Exception {
        Connection service = tenant.connect("e1", name).nats();
        service.createDispatcher(request -> service.publish(request.getReplyTo(), request.getData()))
                .subscribe(name);
        service.flush(PATIENCE);

        Connection caller = user("e1", "other");
        Subscription own = caller.subscribe(inbox);
        caller.publish(name, inbox, "x".getBytes(UTF_8));
        assertThat(text(own.nextMessage(PATIENCE))).isEqualTo("x");
        caller.close();
        service.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"e0", "e1", "w", "edge-puller"})
    void aPullThroughAnotherApiPrefixNeedsNoRightToAcknowledge(String node) throws Exception {
        Connection puller = user(node, "puller");
        String inbox = nextInbox();
        backend.consumer("S", "p" + inboxes, "'ack_policy':'none'");
        Subscription own = puller.subscribe(inbox);
        assertThat(echo(puller, own, inbox, "ready")).isEqualTo("ready");

        puller.publish("$JS.region-east.API.CONSUMER.MSG.NEXT.S.p" + inboxes, inbox, "1".getBytes(UTF_8));
        assertThat(own.nextMessage(PATIENCE).getSubject()).isEqualTo("s");
        puller.close();
    }

    @ParameterizedTest
    @CsvSource({"e0, fast.hub", "edge-other, fast.hub", "e0, fast.edge", "w, fast.edge", "edge-other, fast.edge"})
    void aFastBatchKeepsTheIdThatItsInboxGivesIt(String node, String subject) throws Exception {
        Connection publisher = user(node, "other");
        TestingSites.await(subject, () -> publisher.request(subject, null, Duration.ofSeconds(2)) != null);
        String inbox = nextInbox();
        Subscription acks = publisher.subscribe(inbox + ".>");
        assertThat(echo(publisher, acks, inbox + ".1", "ready")).isEqualTo("ready");
        publisher.publish(subject, inbox + ".10.fail.1.2.$FI", new byte[0]);

        assertThat(text(acks.nextMessage(PATIENCE))).contains("\"batch\":\"t" + inboxes + "\",\"count\":1}");
        publisher.close();
    }

    @Test
    void aFastBatchKeepsItsIdThroughAnImportOfAnEdgeSitesStream() throws Exception {
        Connection publisher = tenant.connect("e0", "b-preset").nats();
        TestingSites.await("import", () -> publisher.request("a.fast.edge", null, Duration.ofSeconds(2)) != null);
        Subscription acks = publisher.subscribe("_INBOX.batch.>");
        publisher.publish("a.fast.edge", "_INBOX.batch.10.fail.1.2.$FI", new byte[0]);

        assertThat(text(acks.nextMessage(PATIENCE))).contains("\"batch\":\"batch\"");
        publisher.close();
    }

    @Test
    void anOpenRequestIsAnsweredAfterAReconnectToAnotherNode() throws Exception {
        Connection service = user("e0", "a");
        Subscription requests = service.subscribe("late");
        service.flush(PATIENCE);
        String inbox = nextInbox();
        Connection before = user("e0", "other");
        before.subscribe(inbox + ".*");
        before.publish("late", inbox + ".1", new byte[0]);
        Message request = requests.nextMessage(PATIENCE);
        before.close();

        Connection after = user("e1", "other");
        Subscription answers = after.subscribe(inbox + ".*");
        assertThat(echo(after, answers, inbox + ".2", "ready")).isEqualTo("ready");
        service.publish(request.getReplyTo(), "late".getBytes(UTF_8));
        assertThat(answers.nextMessage(PATIENCE).getSubject()).isEqualTo(inbox + ".1");
        after.close();
        service.close();
    }

    @Test
    void anInboxThatAnEntryNamesGetsEverything() throws Exception {
        Connection named = user("e0", "forwarder");
        Subscription shop = named.subscribe("_INBOX.shop");
        named.flush(PATIENCE);
        backend.nats().publish("_INBOX.shop", "unasked".getBytes(UTF_8));
        assertThat(text(shop.nextMessage(PATIENCE))).isEqualTo("unasked");
        named.close();
    }

    private String nextInbox() {
        return "_INBOX.t" + ++inboxes;
    }

    /** A connection that reaches the service. */
    private Connection user(String node, String name) throws Exception {
        Connection user = tenant.connect(node, name).nats();
        TestingSites.await(name + " at " + node, () -> user.request("echo", null, Duration.ofSeconds(2)) != null);
        return user;
    }

    /** Asks the service, and returns the next message of the subscription. */
    private static String echo(Connection user, Subscription answers, String reply, String text) throws Exception {
        user.publish("echo", reply, text.getBytes(UTF_8));
        Message answer = answers.nextMessage(PATIENCE);
        assertThat(answer.getSubject()).isEqualTo(reply);
        return text(answer);
    }
}
