package io.penstock.server.stream;

import static io.penstock.server.TestingClient.PATIENCE;
import static io.penstock.server.TestingClient.consumerRequest;
import static io.penstock.server.TestingClient.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.ConsumerContext;
import io.nats.client.Message;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.impl.Headers;
import io.penstock.server.TestingClient;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProcessCluster;
import io.penstock.server.TestingProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Dead letters and redrive with the Java client: who may use them, and who may not. */
@Tag("wire")
class DeadLettersWireTest {
    private static final String ACCOUNTS = """
            accounts {
              $SYS { users: [{user: sys, password: sys}] }
              A {
                jetstream: enabled
                exports: [{service: "$JS.API.>", accounts: [GUEST]}]
                users: [
                  {user: a, password: a}
                  {user: limited, password: limited, permissions: {publish: {deny: "*.secret"}}}
                  {user: blind, password: blind, permissions: {publish: {deny: "$JS.API.STREAM.MSG.>"}}}
                ]
              }
              B { jetstream: enabled, users: [{user: b, password: b}] }
              GUEST {
                users: [{user: guest, password: guest}]
                imports: [{service: {account: A, subject: "$JS.API.>"}, to: "a.API.>"}]
              }
            }
            """;

    /** Where the streams are, as seen from the clients. */
    enum Way {
        ALONE(""),
        /** The clients are on n0, the consumer on n1 and its dead letters on n2. */
        OVER_ROUTES(",'placement':{'tags':['az:%s']}");

        private final String placement;

        Way(String placement) {
            this.placement = placement;
        }

        TestingClient connect(String user) throws IOException, InterruptedException {
            return TestingClient.connect(this == ALONE ? alone : nodes.node(0), user);
        }

        /** Creates the stream {@code name} and the stream {@code name_DEAD}, which takes {@code name.*}. */
        void streams(TestingClient client, String name, String retention) {
            client.stream(name, "'retention':'" + retention + "'" + placement.formatted("b"));
            client.stream(name + "_DEAD", "'subjects':['" + name + ".*']" + placement.formatted("c"));
        }
    }

    @TempDir
    private static Path directory;

    private static TestingNodeProcess alone;
    private static TestingProcessCluster nodes;

    @BeforeAll
    static void start() throws IOException {
        nodes = new TestingProcessCluster(directory, 3, null, null);
        nodes.accounts(ACCOUNTS);
        nodes.startAll();
        Path home = directory.resolve("alone");
        alone = TestingProgram.OURS.start(home, "jetstream { store_dir: \"%s\" }\n%s".formatted(home, ACCOUNTS));
    }

    @AfterAll
    static void stop() {
        TestingNodeProcess.closeAll(Arrays.asList(nodes, alone));
    }

    private static String deadLettersTo(String subject) {
        return "'metadata':{'penstock.dead_letter_subject':'" + subject + "'}";
    }

    private static Message next(TestingClient client, String stream, String consumer) throws Exception {
        return client.nats().getConsumerContext(stream, consumer).next(PATIENCE);
    }

    private static void reply(TestingClient client, Message message, String reply) throws InterruptedException {
        assertThat(client.nats().request(message.getReplyTo(), reply.getBytes(UTF_8), PATIENCE))
                .isNotNull();
    }

    /** Leaves one dead letter of consumer {@code c} in {@code stream_DEAD}. */
    private static void terminateOne(Way way, TestingClient owner, String stream) throws Exception {
        way.streams(owner, stream, "limits");
        assertThat(owner.consumer(stream, "c", deadLettersTo(stream + ".dead")).has("error"))
                .isFalse();
        owner.publish(stream, 1, 1);
        reply(owner, next(owner, stream, "c"), "+TERM");
        owner.awaitMessages(stream + "_DEAD", 1);
    }

    @ParameterizedTest
    @EnumSource
    void aPoisonMessageIsStoredRedrivenAndAcknowledged(Way way) throws Exception {
        try (TestingClient client = way.connect("a")) {
            way.streams(client, "P", "interest");
            ConsumerContext worker = client.nats()
                    .getStreamContext("P")
                    .createOrUpdateConsumer(ConsumerConfiguration.builder()
                            .durable("worker")
                            .maxDeliver(3)
                            .metadata(Map.of("penstock.dead_letter_subject", "P.dead"))
                            .build());
            client.consumer("P", "other", "'max_deliver':-1");
            Headers headers = new Headers()
                    .add("Nats-Msg-Id", "id")
                    .add("Nats-Expected-Stream", "P")
                    .add("Trace", "t");
            client.nats().jetStream().publish("P", headers, "poison".getBytes(UTF_8));
            next(client, "P", "other").ackSync(PATIENCE);
            for (int attempt = 0; attempt < 3; attempt++) {
                worker.next(PATIENCE).nak();
            }

            Message letter = client.read("P_DEAD", 1).getFirst();
            assertThat(text(letter)).isEqualTo("poison");
            assertThat(new String(letter.getHeaders().getSerialized(), UTF_8).lines())
                    .contains(
                            "Trace:t",
                            "Penstock-Dead-Reason:max_deliver",
                            "Penstock-Dead-Stream:P",
                            "Penstock-Dead-Consumer:worker",
                            "Penstock-Dead-Subject:P",
                            "Penstock-Dead-Sequence:1",
                            "Penstock-Dead-Deliveries:3")
                    .doesNotContain("Nats-Msg-Id:id", "Nats-Expected-Stream:P");
            client.awaitMessages("P", 0);

            assertThat(client.require("CONSUMER.REDRIVE.P.worker", "{'all':true,'dry_run':true}")
                            .path("matched")
                            .asInt())
                    .isEqualTo(1);
            client.require("CONSUMER.REDRIVE.P.worker", "{'sequences':[1]}");
            Message again = worker.next(PATIENCE);
            assertThat(again.getSubject() + " " + text(again) + " "
                            + again.getHeaders().getFirst("Trace"))
                    .isEqualTo("P poison t");
            again.ackSync(PATIENCE);
            client.awaitMessages("P_DEAD", 0);
            client.await("CONSUMER.INFO.P.worker", "/num_ack_pending", 0);
            client.publish("P", 2, 2);
            assertThat(text(next(client, "P", "other"))).isEqualTo("2");
        }
    }

    @ParameterizedTest
    @EnumSource
    void aTerminatedMessageWaitsInItsWorkQueueForAStreamOfItsOwnAccount(Way way) throws Exception {
        try (TestingClient client = way.connect("a");
                TestingClient stranger = way.connect("b")) {
            way.streams(client, "W", "workqueue");
            stranger.stream("LATER", "'subjects':['later']");
            client.consumer("W", "c", deadLettersTo("later"));
            client.publish("W", 1, 1);
            reply(client, next(client, "W", "c"), "+TERM unknown customer");

            client.await("CONSUMER.STATUS.W.c", "/stall_reason", "dead_letter_refused");
            client.awaitMessages("W", 1);
            client.stream("LATER", "'subjects':['later']");

            Headers headers = client.read("LATER", 1).getFirst().getHeaders();
            assertThat(headers.getFirst("Penstock-Dead-Reason")).isEqualTo("terminated");
            assertThat(headers.getFirst("Penstock-Dead-Detail")).isEqualTo("unknown customer");
            client.awaitMessages("W", 0);
            stranger.awaitMessages("LATER", 0);
        }
    }

    @ParameterizedTest
    @EnumSource
    void theDeadLetterSubjectNeedsPublishPermission(Way way) throws Exception {
        try (TestingClient limited = way.connect("limited");
                TestingClient guest = way.connect("guest")) {
            way.streams(limited, "S", "limits");
            String forbidden = consumerRequest("S", "c", deadLettersTo("S.secret"));
            Headers claim = new Headers().add("Nats-Request-Info", "{\"acc\":\"A\",\"user\":\"a\"}");

            assertForbidden(limited.ask("CONSUMER.CREATE.S.c", forbidden));
            assertForbidden(limited.ask("CONSUMER.DURABLE.CREATE.S.c", forbidden));
            assertForbidden(limited.ask("CONSUMER.CREATE.S", forbidden.replace("'durable_name':'c',", "")));
            assertForbidden(limited.ask("CONSUMER.CREATE.S.c", forbidden.replace("metadata", "METADATA")));
            assertForbidden(limited.request("$JS.API.CONSUMER.CREATE.S.c", claim, forbidden, PATIENCE));
            assertForbidden(guest.request("a.API.CONSUMER.CREATE.S.c", null, forbidden, PATIENCE));
            limited.await("CONSUMER.NAMES.S", "/total", 0);

            limited.require("CONSUMER.CREATE.S.c", consumerRequest("S", "c", deadLettersTo("S.open")));
            assertForbidden(limited.ask("CONSUMER.CREATE.S.c", forbidden));
            limited.await("CONSUMER.INFO.S.c", "/config/metadata/penstock.dead_letter_subject", "S.open");
        }
    }

    @ParameterizedTest
    @EnumSource
    void aRedriveNeedsPermissionToReadAndToPublish(Way way) throws Exception {
        try (TestingClient limited = way.connect("limited");
                TestingClient blind = way.connect("blind");
                TestingClient guest = way.connect("guest")) {
            terminateOne(way, limited, "R");
            limited.stream("R_OUT", "'subjects':['out.*']");

            assertForbidden(limited.ask("CONSUMER.REDRIVE.R.c", "{'all':true,'subject':'out.secret'}"));
            assertForbidden(blind.ask("CONSUMER.REDRIVE.R.c", "{'all':true}"));
            assertForbidden(blind.ask("CONSUMER.REDRIVE.R.c", "{'all':true,'subject':'out.open'}"));
            assertForbidden(guest.request("a.API.CONSUMER.REDRIVE.R.c", null, "{'all':true}", PATIENCE));

            limited.require("CONSUMER.REDRIVE.R.c", "{'all':true,'subject':'out.open'}");
            limited.awaitMessages("R_DEAD", 0);
            assertThat(limited.read("R_OUT", 1).getFirst().getSubject()).isEqualTo("out.open");
        }
    }

    @ParameterizedTest
    @EnumSource
    void anotherAccountReachesNeitherStatusNorRedrive(Way way) throws Exception {
        try (TestingClient owner = way.connect("a");
                TestingClient stranger = way.connect("b")) {
            terminateOne(way, owner, "I");
            Map<String, String> requests =
                    Map.of("STREAM.STATUS.I", "", "CONSUMER.STATUS.I.c", "", "CONSUMER.REDRIVE.I.c", "{'all':true}");

            requests.forEach((subject, body) -> assertThat(
                            stranger.ask(subject, body).at("/error/err_code").asInt())
                    .as(subject)
                    .isEqualTo(10059));

            owner.awaitMessages("I_DEAD", 1);
            requests.forEach(owner::require);
        }
    }

    private static void assertForbidden(JsonNode answer) {
        assertThat(answer.at("/error/code").asInt()).as("%s", answer).isEqualTo(403);
    }
}
