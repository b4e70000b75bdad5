package io.penstock.server.account;

import static io.penstock.server.TestingClient.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.AccountLimits;
import io.penstock.claims.JetStreamClaimLimits;
import io.penstock.server.TestingClient;
import io.penstock.server.TestingIdentities;
import io.penstock.server.TestingProcessCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes are killed straight after an answer, while nobody subscribes to the audit events of a managed account. */
@Tag("wire")
class AuditEventsWireTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    private Path directory;

    @AutoClose
    private TestingProcessCluster nodes;

    private void start(int count) throws IOException, InterruptedException {
        TestingIdentities identities = new TestingIdentities(directory);
        nodes = new TestingProcessCluster(directory, count, identities, null);
        launch(count);
        nodes.push(identities.signed(AccountClaims.builder(identities.account(), "a")
                .signingKeys(List.of(identities.addManagement()))
                .limits(AccountLimits.UNLIMITED.withJetStream(
                        new JetStreamClaimLimits(-1, -1, -1, -1, -1, -1, -1, false)))
                .build()));
    }

    private void launch(int count) throws IOException {
        for (int node = 0; node < count; node++) {
            nodes.start(node, count > 1);
        }
        nodes.awaitReady();
    }

    /** Repeats have the id of the first event, and the audit log takes each id once. */
    private void assertAudited(String... expected) throws IOException, InterruptedException {
        Map<String, String> byId = new HashMap<>();
        try (TestingClient system = nodes.connect(0, "sys")) {
            Subscription events = system.nats().subscribe("$SYS.ACCOUNT.*.JS.AUDIT");
            Message next;
            while ((next = events.nextMessage(byId.size() < expected.length ? PATIENCE : Duration.ofSeconds(2)))
                    != null) {
                JsonNode event = JSON.readTree(next.getData());
                byId.put(
                        event.path("id").asText(),
                        event.path("action").asText() + " "
                                + event.path("stream").asText() + " "
                                + event.at("/error/err_code").asInt());
            }
        }
        assertThat(byId.values()).containsExactlyInAnyOrder(expected);
    }

    private static void refuse(TestingClient client) {
        assertThat(client.ask("STREAM.DELETE.absent", "").at("/error/err_code").asInt())
                .isEqualTo(10059);
    }

    @Test
    void theRefusalOfAnAccountWithoutStreamsOutlastsTwoKills() throws Exception {
        start(1);
        try (TestingClient client = nodes.connect(0, "a")) {
            refuse(client);
            nodes.kill(0);
        }
        launch(1);
        nodes.kill(0);
        launch(1);

        assertAudited("stream.delete absent 10059");
    }

    @Test
    void everyAnsweredActionOutlastsAKillOfAllNodes() throws Exception {
        start(3);
        String backup = directory.resolve("backup").toString();
        try (TestingClient client = nodes.connect(0, "a")) {
            client.stream("S", "'subjects':['S'],'num_replicas':1");
            client.stream("DEAD", "'subjects':['dead'],'num_replicas':1");
            client.publish("S", 1, 1);
            nodes.succeed(0, "stream", "backup", "S", backup, "--no-progress");
            client.require("STREAM.DELETE.S", "");
            nodes.succeed(0, "stream", "restore", backup, "--no-progress");
            client.require(
                    "CONSUMER.CREATE.S.c",
                    TestingClient.consumerRequest("S", "c", "'metadata':{'penstock.dead_letter_subject':'dead'}"));
            client.nats().getConsumerContext("S", "c").next(PATIENCE).term();
            client.awaitMessages("DEAD", 1);
            client.require("CONSUMER.REDRIVE.S.c", "{'all':true}");
            client.require("STREAM.PURGE.S", "");
            refuse(client);
            for (int node = 0; node < 3; node++) {
                nodes.kill(node);
            }
        }
        launch(3);

        assertAudited(
                "stream.create S 0",
                "stream.create DEAD 0",
                "stream.delete S 0",
                "stream.restore S 0",
                "consumer.create S 0",
                "consumer.update S 0",
                "stream.purge S 0",
                "stream.delete absent 10059");
    }
}
