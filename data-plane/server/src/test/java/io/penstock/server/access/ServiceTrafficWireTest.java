package io.penstock.server.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.penstock.broker.Management;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.AccountLimits;
import io.penstock.claims.JetStreamClaimLimits;
import io.penstock.server.TestingIdentities;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProcessCluster;
import io.penstock.server.TestingUsage;
import io.penstock.testkit.FreePorts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A tenant's subscriber of everything receives, and so pays for, nothing that the service sends for its own work. */
@Tag("wire")
@SuppressWarnings("try") // close() of a client may be interrupted; the test then fails anyway
class ServiceTrafficWireTest {
    private static final Duration PATIENCE = TestingProcessCluster.PATIENCE;
    private static final int MESSAGES = 10;
    private static final int LEAF_PORT = FreePorts.take(1).getFirst();

    private static TestingIdentities identities;
    private static TestingNodeProcess node;
    private static Connection control;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        identities = new TestingIdentities(directory);
        String claims = identities.signed(AccountClaims.builder(identities.account(), "tenant")
                .limits(AccountLimits.UNLIMITED.withJetStream(
                        new JetStreamClaimLimits(-1, -1, -1, -1, -1, -1, -1, false)))
                .signingKeys(List.of(identities.addManagement()))
                .build());
        Path file = Files.writeString(directory.resolve("node.conf"), """
                listen: "127.0.0.1:-1"
                authorization { timeout: 10 }
                leafnodes { listen: "127.0.0.1:%d", authorization { timeout: 60 } }
                jetstream { store_dir: "%s" }
                %s""".formatted(
                        LEAF_PORT, directory.resolve("store"), identities.configuration(directory.resolve("claims"))));
        node = TestingNodeProcess.start(directory, "-c", file.toString());
        try (Connection system = connect("sys", "_INBOX.")) {
            call(system, "$SYS.REQ.CLAIMS.UPDATE", claims);
        }
        control = connect("management", Management.INBOX_PREFIX);
        api("STREAM.CREATE.S", "{'name':'S','subjects':['s']}");
        byte[] incompressible = new byte[100_000];
        for (int i = 0; i < MESSAGES; i++) {
            new Random(i).nextBytes(incompressible);
            assertThat(control.request("s", incompressible, PATIENCE)).isNotNull();
        }
    }

    @AfterAll
    static void stop() throws InterruptedException {
        control.close();
        node.close();
    }

    @Test
    void hearsNothingOfTheControlPlanesPolling() throws Exception {
        assertThat(heardOn(">", () -> {
                    connect("management", Management.INBOX_PREFIX).close();
                    for (String request : List.of("INFO", "STREAM.LIST", "STREAM.INFO.S", "CONSUMER.LIST.S")) {
                        api(request, "");
                    }
                    api("STREAM.MSG.GET.S", "{'seq':1}");
                    call(control, "$SYS.REQ.ACCOUNT.PING.STATZ", "{}");
                }))
                .isEmpty();
    }

    @Test
    void hearsNothingOfABackupOrAnExport() throws Exception {
        assertThat(heardOn(">", ServiceTrafficWireTest::backup)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {">", "$PENSTOCK.>"})
    void hearsNothingOfASnapshot(String pattern) throws Exception {
        String store = Management.SNAPSHOT_STREAM_PREFIX + "1";
        String subject = Management.SNAPSHOT_CHUNK_PREFIX + "a";
        String config = "{'name':'%s','subjects':['%s']".formatted(store, subject);
        assertThat(heardOn(pattern, () -> {
                    api("STREAM.CREATE." + store, config + "}");
                    for (byte[] chunk : backup()) {
                        assertThat(control.request(subject, chunk, PATIENCE).getData())
                                .asString(StandardCharsets.UTF_8)
                                .contains("\"seq\"");
                    }
                    api("STREAM.UPDATE." + store, config + ",'sealed':true}");
                    api("STREAM.DELETE." + store, "");
                }))
                .isEmpty();
    }

    @Test
    void hearsOfANewMirrorButNotItsCopying() throws Exception {
        assertThat(heardOn(">", () -> mirror("M")))
                .containsKey("$JS.EVENT.ADVISORY.STREAM.CREATED.M")
                .allSatisfy((subject, _) ->
                        assertThat(subject).matches("\\$JS.EVENT.ADVISORY.(STREAM|CONSUMER).CREATED..*"));
    }

    @Test
    void aSubscriberThatNamesTheCopiesSubjectsGetsThem() throws Exception {
        assertThat(heardOn("$JS.M.>", () -> mirror("N")).get("s")).isGreaterThan(MESSAGES * 100_000L);
    }

    @Test
    void anEdgeSiteWithASubscriberOfEverythingGetsNoCopies(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(
                directory.resolve("edge.conf"), """
                listen: "127.0.0.1:-1"
                authorization { timeout: 10 }
                leafnodes { remotes: [{url: "nats://127.0.0.1:%d", credentials: "%s"}] }
                """.formatted(LEAF_PORT, identities.credentials("a")));
        try (TestingNodeProcess edge = TestingNodeProcess.start(directory, "-c", file.toString());
                Connection site = Nats.connect(new Options.Builder()
                        .server("nats://127.0.0.1:" + edge.port("nats"))
                        .connectionTimeout(PATIENCE)
                        .build())) {
            Map<String, Long> heard = heardOn(site, ">", () -> {
                site.createDispatcher(ping -> site.publish(ping.getReplyTo(), null))
                        .subscribe("linked");
                try (Connection tenant = connect("a", "_INBOX.")) {
                    TestingUsage.eventually(() -> assertThat(tenant.request("linked", null, Duration.ofSeconds(1)))
                            .isNotNull());
                }
                mirror("E");
            });
            assertThat(heard).containsKey("linked").doesNotContainKey("s");
        }
    }

    private static void mirror(String name) throws Exception {
        api("STREAM.CREATE." + name, "{'name':'%s','mirror':{'name':'S'}}".formatted(name));
        TestingUsage.eventually(() -> assertThat(api("STREAM.INFO." + name, "")).contains("\"messages\":" + MESSAGES));
    }

    private static List<byte[]> backup() throws Exception {
        String inbox = control.createInbox();
        Subscription archive = control.subscribe(inbox);
        api("STREAM.SNAPSHOT.S", "{'deliver_subject':'%s'}".formatted(inbox));
        List<byte[]> chunks = new ArrayList<>();
        for (Message chunk = archive.nextMessage(PATIENCE);
                chunk.getReplyTo() != null;
                chunk = archive.nextMessage(PATIENCE)) {
            chunks.add(chunk.getData());
            control.publish(chunk.getReplyTo(), null);
        }
        return chunks;
    }

    private interface Work {
        void run() throws Exception;
    }

    /** The bytes that a tenant's subscriber gets during the work, by subject. */
    private static Map<String, Long> heardOn(String pattern, Work work) throws Exception {
        try (Connection tenant = connect("a", "_INBOX.")) {
            return heardOn(tenant, pattern, work);
        }
    }

    private static Map<String, Long> heardOn(Connection tenant, String pattern, Work work) throws Exception {
        Subscription subscription = tenant.subscribe(pattern);
        tenant.flush(PATIENCE);
        work.run();
        String end = pattern.replace(">", "end");
        control.publish(end, null);
        Map<String, Long> heard = new TreeMap<>();
        for (Message message = subscription.nextMessage(PATIENCE);
                !message.getSubject().equals(end);
                message = subscription.nextMessage(PATIENCE)) {
            heard.merge(message.getSubject(), message.consumeByteCount(), Long::sum);
        }
        return heard;
    }

    private static String api(String request, String body) throws InterruptedException {
        return call(control, "$JS.API." + request, body.replace('\'', '"'));
    }

    private static String call(Connection from, String subject, String body) throws InterruptedException {
        String answer = new String(
                from.request(subject, body.getBytes(StandardCharsets.UTF_8), PATIENCE)
                        .getData(),
                StandardCharsets.UTF_8);
        assertThat(answer).doesNotContain("\"error\"");
        return answer;
    }

    private static Connection connect(String user, String inboxes) throws Exception {
        return Nats.connect(new Options.Builder()
                .server("nats://127.0.0.1:" + node.port("nats"))
                .authHandler(Nats.credentials(identities.credentials(user).toString()))
                .inboxPrefix(inboxes)
                .connectionTimeout(PATIENCE)
                .build());
    }
}
