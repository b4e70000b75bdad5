package io.penstock.controlplane.recovery;

import static io.penstock.controlplane.testing.RealClient.until;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.Await;
import io.penstock.controlplane.testing.RealBrokerProfile;
import io.penstock.controlplane.testing.RealClient;
import io.penstock.controlplane.testing.Tenant;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Snapshots of streams, with a real account-service and a real node. */
@Tag("deploy")
@QuarkusTest
@TestProfile(RealBrokerProfile.class)
class RealSnapshotsTest extends ApiTest {
    private static final int MESSAGES = 4;

    private Tenant tenant;
    private ApiClient api;
    private String streams;
    private String snapshots;
    private RealClient client;

    @BeforeEach
    void fillAStream() throws Exception {
        tenant = Tenant.signedUp(base, "snapshots");
        api = tenant.api();
        streams = tenant.accountPath() + "/streams";
        snapshots = tenant.accountPath() + "/snapshots";
        client = RealClient.of(tenant);
        api.post(streams, Map.of("name", "ORDERS", "subjects", List.of("orders.>"), "max_age", "24h"));
        api.post(streams + "/ORDERS/consumers", Map.of("name", "reader"));
        // Random bytes do not compress, so the archive has several chunks.
        Random random = new Random(1);
        for (int i = 0; i < MESSAGES; i++) {
            byte[] payload = new byte[300_000];
            random.nextBytes(payload);
            assertThat(client.connection().request("orders." + i, payload, RealClient.PATIENCE))
                    .isNotNull();
        }
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    @Test
    void aSnapshotOutlivesItsStreamAndComesBackUnderAnotherName() throws Exception {
        client.connection()
                .getConsumerContext("ORDERS", "reader")
                .next(RealClient.PATIENCE)
                .ackSync(RealClient.PATIENCE);
        JsonNode last =
                client.ask("$JS.API.STREAM.MSG.GET.ORDERS", "{\"seq\": 4}").path("message");
        long used = client.ask("$JS.API.INFO", "").path("storage").asLong();

        String snapshot = api.post(snapshots, Map.of("stream", "ORDERS"))
                .header("Location")
                .replaceAll(".*/v1/", "/v1/");
        Answer ready = until(api, snapshot, "state", "ready");

        assertThat(List.of(ready.text("messages"), ready.text("consumers"))).containsExactly("4", "1");
        assertThat(client.ask("$JS.API.INFO", "").path("storage").asLong() - used)
                .isGreaterThan(MESSAGES * 300_000L);
        assertThat(api.get(streams).body().path("data").findValuesAsText("name"))
                .containsOnly("ORDERS");
        String store = "PENSTOCK_SNAPSHOT_" + ready.text("id");
        byte[] chunk = client.ask("$JS.API.STREAM.MSG.GET." + store, "{\"seq\": 1}")
                .at("/message/data")
                .binaryValue();
        assertThat(new String(chunk, StandardCharsets.ISO_8859_1)).isNotEmpty().doesNotContain("NATSARC1", "orders.0");
        assertThat(client.ask("$JS.API.STREAM.PURGE." + store, "").has("error")).isTrue();
        assertThat(client.ask("$JS.API.STREAM.DELETE." + store, "").has("error"))
                .isTrue();

        String restore = snapshot + "/actions/restore";
        assertThat(api.post(restore, Map.of("name", "ORDERS")).code()).isEqualTo("already_exists");
        assertThat(api.post(restore, Map.of("name", "KV_x")).code()).isEqualTo("validation_failed");
        assertThat(api.post(restore, Map.of("name", "COPY", "keep_settings", true))
                        .code())
                .isEqualTo("subject_overlap");
        assertThat(api.delete(streams + "/ORDERS?permanent=true", "If-Match", "*")
                        .status())
                .isEqualTo(204);
        assertThat(api.post(restore, Map.of("name", "COPY")).status()).isEqualTo(202);
        until(api, snapshot, "restore.state", "done");

        assertThat(client.ask("$JS.API.STREAM.MSG.GET.COPY", "{\"seq\": 4}").path("message"))
                .isEqualTo(last);
        assertThat(client.ask("$JS.API.CONSUMER.INFO.COPY.reader", "")
                        .at("/ack_floor/stream_seq")
                        .asInt())
                .isOne();
        JsonNode config = client.ask("$JS.API.STREAM.INFO.COPY", "").path("config");
        assertThat(config.path("subjects") + " " + config.path("max_age")).isEqualTo("[\"COPY\"] 0");

        assertThat(api.delete(snapshot).status()).isEqualTo(204);
        assertThat(api.get(snapshot).status()).isEqualTo(404);
        Await.until(
                RealClient.PATIENCE,
                () -> client.ask("$JS.API.STREAM.INFO." + store, "").get("error"));
        assertThat(api.get("/v1/orgs/" + tenant.org() + "/audit-events").body().findValuesAsText("action"))
                .contains("snapshot.created", "snapshot.restored", "snapshot.deleted");
    }

    @Test
    void aCopyBesideItsStreamSendsNothingToTheWorkers() {
        api.post(streams, Map.of("name", "DEAD"));
        client.ask("$JS.API.CONSUMER.CREATE.ORDERS.push", """
                {"stream_name": "ORDERS", "config": {"durable_name": "push", "ack_policy": "explicit",
                 "deliver_subject": "workers", "metadata": {"penstock.dead_letter_subject": "DEAD"}}}""");
        String snapshot = snapshots + "/"
                + api.post(snapshots, Map.of("stream", "ORDERS")).text("id");
        until(api, snapshot, "state", "ready");

        api.post(snapshot + "/actions/restore", Map.of("name", "COPY"));
        until(api, snapshot, "restore.state", "done");
        api.delete(streams + "/ORDERS?permanent=true", "If-Match", "*");
        api.post(snapshot + "/actions/restore", Map.of("name", "RENAMED", "keep_settings", true));
        until(api, snapshot, "restore.state", "done");

        JsonNode quiet = client.ask("$JS.API.CONSUMER.INFO.COPY.push", "");
        assertThat(quiet.path("paused").asBoolean()).isTrue();
        assertThat(quiet.toString()).doesNotContain("dead_letter_subject");
        JsonNode working = client.ask("$JS.API.CONSUMER.INFO.RENAMED.push", "");
        assertThat(working.path("paused").asBoolean()).isFalse();
        assertThat(working.toString()).contains("dead_letter_subject");
    }

    @Test
    void aStreamThatReservesMostOfItsAccountIsRestoredBesideItself() {
        api.patch(tenant.accountPath(), Map.of("limits", Map.of("jetstream", Map.of("storage_bytes", 20_000_000))));
        until(api, tenant.accountPath(), "sync.state", "synced");
        api.patch(streams + "/ORDERS", Map.of("max_bytes", 12_000_000), "If-Match", "*");
        String snapshot = snapshots + "/"
                + api.post(snapshots, Map.of("stream", "ORDERS")).text("id");
        until(api, snapshot, "state", "ready");
        Answer account = api.get(tenant.accountPath());
        assertThat(account.text("usage.hidden_streams")).isEqualTo("1");
        assertThat(Long.parseLong(account.text("usage.unused_reserved_storage_bytes")))
                .isEqualTo(
                        12_000_000 - Long.parseLong(api.get(streams + "/ORDERS").text("state.bytes")));

        String restore = snapshot + "/actions/restore";
        assertThat(api.post(restore, Map.of("name", "SMALL", "max_bytes", 1_000_000))
                        .text("invalid_parameters.0.field"))
                .isEqualTo("max_bytes");
        assertThat(api.post(restore, Map.of("name", "COPY")).status()).isEqualTo(202);
        long exact =
                Long.parseLong(until(api, snapshot, "restore.state", "done").text("stream_bytes"));
        assertThat(api.post(restore, Map.of("name", "SIZED", "max_bytes", exact))
                        .status())
                .isEqualTo(202);
        until(api, snapshot, "restore.state", "done");
        Answer sized = api.get(streams + "/SIZED");
        assertThat(sized.text("max_bytes") + " " + sized.text("state.messages")).isEqualTo(exact + " 4");
    }

    @Test
    void aSnapshotBeyondTheAccountsStorageFailsAndLeavesNothing() {
        Answer lowered = api.patch(
                tenant.accountPath(), Map.of("limits", Map.of("jetstream", Map.of("storage_bytes", 1_900_000))));
        assertThat(lowered.status()).as("%s", lowered.body()).isEqualTo(200);
        until(api, tenant.accountPath(), "sync.state", "synced");

        String snapshot = snapshots + "/"
                + api.post(snapshots, Map.of("stream", "ORDERS")).text("id");

        assertThat(until(api, snapshot, "state", "failed").text("error")).contains("limits leave no room");
        assertThat(client.ask("$JS.API.INFO", "").path("streams").asInt()).isOne();
        assertThat(api.post(snapshot + "/actions/restore", Map.of("name", "COPY"))
                        .code())
                .isEqualTo("state_conflict");
    }
}
