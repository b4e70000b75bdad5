package io.penstock.server.stream;

import static io.penstock.server.TestingClient.PATIENCE;
import static io.penstock.server.TestingClient.eventually;
import static io.penstock.server.TestingClient.numbers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.ConsumerContext;
import io.nats.client.KeyValue;
import io.nats.client.KeyValueManagement;
import io.nats.client.Message;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.Mirror;
import io.nats.client.api.Source;
import io.nats.client.api.SubjectTransform;
import io.penstock.server.TestingCli;
import io.penstock.server.TestingClient;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProcessCluster;
import io.penstock.server.TestingProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Mirrors and sources on one node, with the Java client and the command line. */
@Tag("wire")
class MirrorsWireTest {
    private static final String EXTERNAL = "'external':{'api':'a.API','deliver':'to.b'}";
    private static final String IMPORTS = """
            {service: {account: A, subject: "$JS.API.CONSUMER.>"}, to: "a.API.CONSUMER.>"}
            {service: {account: A, subject: "$JS.FC.>"}}
            {stream: {account: A, subject: "to.b.>"}}
            {stream: {account: A, subject: "$JS.M.>"}}
            """;

    @TempDir
    private static Path directory;

    @AutoClose
    private static TestingNodeProcess node;

    private TestingClient a;
    private TestingClient b;

    private static String configuration(String imports) {
        return """
                jetstream { store_dir: "%s", max_file: 1G }
                accounts {
                  A {
                    jetstream: enabled, users: [{user: a, password: a}]
                    exports: [
                      {service: "$JS.API.CONSUMER.>", accounts: [B]}
                      {service: "$JS.FC.>", accounts: [B]}
                      {service: "$JS.API.CONSUMER.SHARED.OFFERED.t.>", accounts: [C]}
                      {stream: "to.b.>", accounts: [B]}
                      {stream: "$JS.M.>", accounts: [B]}
                    ]
                  }
                  B { jetstream: enabled, users: [{user: b, password: b}], imports: [%s] }
                  C { jetstream: enabled, users: [{user: c, password: c}] }
                }
                """.formatted(directory.resolve("store"), imports);
    }

    @BeforeAll
    static void start() throws IOException {
        node = TestingProgram.OURS.start(directory, configuration(IMPORTS));
    }

    @BeforeEach
    void connect() throws IOException, InterruptedException {
        a = TestingClient.connect(node, "a");
        b = TestingClient.connect(node, "b");
    }

    @AfterEach
    void disconnect() {
        a.close();
        b.close();
    }

    @Test
    void aWorkQueueKeepsItsMessagesWhileTheImportIsGone() throws Exception {
        a.stream("Q", "'retention':'workqueue'");
        b.stream("HUB", "'sources':[{'name':'Q'," + EXTERNAL + "}]");
        a.publish("Q", 1, 1_500);
        b.awaitMessages("HUB", 1_500);

        TestingProgram.reload(node, directory, configuration(""));
        a.publish("Q", 1_501, 3_500);
        assertThat(a.ask("STREAM.INFO.Q", "").at("/state/messages").asLong()).isGreaterThanOrEqualTo(2_000);
        b.awaitMessages("HUB", 1_500);
        TestingProgram.reload(node, directory, configuration(IMPORTS));

        assertThat(b.texts("HUB", 3_500)).isEqualTo(numbers(1, 3_500));
        assertThat(b.read("HUB", 3_500)).extracting(Message::getSubject).containsOnly("Q");
        a.awaitMessages("Q", 0);
    }

    @Test
    void onlyAnAccountWithImportsCanMirrorAnotherAccountsStream() throws Exception {
        a.stream("SHARED", "'subjects':['shared']");
        a.publish("shared", 1, 3);
        try (TestingClient c = TestingClient.connect(node, "c")) {
            c.stream("EXTERNAL", "'mirror':{'name':'SHARED'," + EXTERNAL + "}");
            c.stream("LOCAL", "'sources':[{'name':'SHARED'}]");
            b.stream("COPY", "'mirror':{'name':'SHARED'," + EXTERNAL + "}");

            assertThat(b.texts("COPY", 3)).isEqualTo(numbers(1, 3));
            assertThat(b.read("COPY", 3)).extracting(Message::getSubject).containsOnly("shared");
            c.await("STREAM.INFO.LOCAL", "/sources/0/error/err_code", 10059);
            c.await("STREAM.STATUS.EXTERNAL", "/mirror/stall_reason", "origin_unreachable");
            c.awaitMessages("EXTERNAL", 0);
            c.awaitMessages("LOCAL", 0);
            assertThat(c.ask("STREAM.STATUS.COPY", "").at("/error/err_code").asInt())
                    .isEqualTo(10059);
        }
    }

    @Test
    void aMirrorWithoutADeliverPrefixGetsItsMessagesThroughAnImportOfTheDefaultSubjects() throws Exception {
        a.stream("PLAIN", "'subjects':['plain']");
        a.publish("plain", 1, 3);

        b.stream("PLAIN_COPY", "'mirror':{'name':'PLAIN','external':{'api':'a.API'}}");

        assertThat(b.read("PLAIN_COPY", 3)).extracting(Message::getSubject).containsOnly("plain");
    }

    @Test
    void aSourceNoticesThatItsOriginWasCreatedAgain() throws Exception {
        a.stream("AGAIN", "'subjects':['again']");
        a.stream("FOLLOWS", "'sources':[{'name':'AGAIN'}]");
        a.publish("again", 1, 150);
        a.awaitMessages("FOLLOWS", 150);

        a.require("STREAM.DELETE.AGAIN", "");
        a.await("STREAM.INFO.FOLLOWS", "/sources/0/error/err_code", 10059);
        a.stream("AGAIN", "'subjects':['again']");
        a.publish("again", 151, 250);

        assertThat(a.texts("FOLLOWS", 250)).isEqualTo(numbers(1, 250));
        assertThat(a.await("STREAM.INFO.FOLLOWS", "/sources/0/lag", 0)
                        .at("/sources/0")
                        .has("error"))
                .isFalse();
    }

    @Test
    void aMirrorWithAStartTimeSkipsOlderAndDeletedMessages() throws Exception {
        a.stream("SPARSE", "'subjects':['sparse.*'],'max_msgs_per_subject':1000");
        a.publish("sparse.old", 1, 5_000);
        a.publish("sparse.first", 1, 1);
        String start = a.require("STREAM.MSG.GET.SPARSE", "{'seq':5001}")
                .at("/message/time")
                .asText();
        for (String subject : List.of("sparse.a", "sparse.b", "sparse.c")) {
            a.publish(subject, 1, 5_000);
        }

        a.stream("RECENT", "'mirror':{'name':'SPARSE','opt_start_time':'" + start + "'}");

        JsonNode state = a.awaitMessages("RECENT", 3_001).path("state");
        assertThat(state.path("first_seq").asLong()).isEqualTo(5_001);
        assertThat(state.path("first_ts").asText()).isEqualTo(start);
        assertThat(state.path("last_seq").asLong()).isEqualTo(20_001);
    }

    @Test
    void mirrorsSourcesAndTheirConsumersGoOnAfterAKill() throws Exception {
        a.stream("S", "'subjects':['m.s1.*']");
        a.stream("M", "'mirror':{'name':'S'}");
        a.stream("SOURCED", "'sources':[{'name':'S'}]");
        // The position must not depend on the messages that the target still has.
        a.stream("PURGED", "'sources':[{'name':'S'}]");
        a.consumer("SOURCED", "c", "'filter_subject':'m.>'");
        a.publish("m.s1.x", 1, 10);
        a.nats().getConsumerContext("SOURCED", "c").next(PATIENCE).ackSync(PATIENCE);
        JsonNode mirror = a.awaitMessages("M", 10);
        a.awaitMessages("PURGED", 10);
        a.require("STREAM.PURGE.PURGED", "");

        disconnect();
        node.close();
        start();
        connect();

        JsonNode again = a.awaitMessages("M", 10);
        assertThat(again.path("config")).isEqualTo(mirror.path("config"));
        assertThat(again.path("state")).isEqualTo(mirror.path("state"));
        a.publish("m.s1.x", 11, 12);
        assertThat(a.texts("M", 12)).isEqualTo(numbers(1, 12));
        assertThat(a.texts("SOURCED", 12)).isEqualTo(numbers(1, 12));
        assertThat(a.texts("PURGED", 2)).isEqualTo(numbers(11, 12));
        ConsumerContext consumer = a.nats().getConsumerContext("SOURCED", "c");
        assertThat(consumer.getConsumerInfo().getAckFloor().getStreamSequence()).isEqualTo(1);
        Message next = consumer.next(PATIENCE);
        assertThat(TestingClient.text(next)).isEqualTo("2");
    }

    @Test
    void theJavaClientMirrorsAndSourcesABucket() throws Exception {
        KeyValueManagement buckets = a.nats().keyValueManagement();
        buckets.create(
                KeyValueConfiguration.builder().name("home").maxHistoryPerKey(5).build());
        KeyValue home = a.nats().keyValue("home");
        home.put("kept", "1");
        home.put("kept", "2");
        home.put("purged", "1");
        buckets.create(KeyValueConfiguration.builder()
                .name("mirrored")
                .maxHistoryPerKey(5)
                .mirror(Mirror.builder().name("home").build())
                .build());
        buckets.create(KeyValueConfiguration.builder()
                .name("sourced")
                .maxHistoryPerKey(5)
                .addSource(Source.builder()
                        .name("home")
                        .subjectTransforms(new SubjectTransform("$KV.home.>", "$KV.sourced.>"))
                        .build())
                .build());
        a.awaitMessages("KV_mirrored", 3);
        a.awaitMessages("KV_sourced", 3);

        home.purge("purged");

        for (String copy : List.of("KV_mirrored", "KV_sourced")) {
            a.await("STREAM.INFO." + copy, "/state/last_seq", 4);
            a.awaitMessages(copy, 3);
        }
        KeyValue sourced = a.nats().keyValue("sourced");
        assertThat(sourced.keys()).containsExactly("kept");
        assertThat(sourced.history("kept")).hasSize(2);
        KeyValue mirrored = a.nats().keyValue("mirrored");
        buckets.delete("home");
        assertThat(sourced.get("kept").getValueAsString()).isEqualTo("2");
        assertThat(mirrored.getStatus().getEntryCount()).isEqualTo(3);
        eventually()
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(home.get("kept").getRevision()).isEqualTo(2));
    }

    @Test
    void theCommandLineMirrorsAndSourcesABucket() throws Exception {
        assumeThat(TestingProcessCluster.cli())
                .as("the nats command is installed")
                .isNotNull();
        nats("kv add first");
        nats("kv put first colour blue");
        nats("kv add second --mirror first");
        nats("kv add third --source first");
        a.awaitMessages("KV_second", 1);
        a.awaitMessages("KV_third", 1);

        assertThat(nats("kv get third colour --raw")).isEqualTo("blue");
        nats("kv put second colour green");
        a.await("STREAM.INFO.KV_second", "/state/last_seq", 2);
        assertThat(nats("kv get first colour --raw")).isEqualTo("green");
        assertThat(nats("stream info KV_second")).contains("Mirror Information", "KV_first");
        assertThat(nats("stream report")).contains("Replication Report", "KV_third");
    }

    private static String nats(String arguments) throws IOException, InterruptedException {
        return new TestingCli("--timeout=60s", "--server=nats://a:a@127.0.0.1:" + node.port("nats"))
                .run(0, arguments.split(" "))
                .strip();
    }

    @Test
    void aSharedStreamCannotChangeToInterest() throws Exception {
        a.stream("OFFERED", "'subjects':['OFFERED']");
        a.stream("OFFER", "'subjects':['OFFER']");
        assertThat(a.ask("STREAM.UPDATE.OFFERED", "{'name':'OFFERED','retention':'interest'}")
                        .toString())
                .contains("revoke its shares");
        a.require("STREAM.UPDATE.OFFER", "{'name':'OFFER','retention':'interest'}");
    }
}
