package io.penstock.controlplane.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.Await;
import io.penstock.controlplane.testing.PostgresResource;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TestingBroker;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Schedules, buckets and the right to download. {@link RealSnapshotsTest} has the data. */
@QuarkusTest
@TestProfile(QuickProfile.class)
public class SnapshotSchedulesTest extends ApiTest {
    private Tenant tenant;
    private ApiClient api;
    private String schedules;
    private String snapshots;

    @BeforeEach
    void makeABucket() {
        tenant = Tenant.signedUp(base, "scheduled");
        api = tenant.api();
        schedules = tenant.accountPath() + "/snapshot-schedules";
        snapshots = tenant.accountPath() + "/snapshots";
        api.post(tenant.accountPath() + "/kv", Map.of("name", "B"));
    }

    private ApiClient.Answer schedule(String stream, String every, int keep) {
        return api.post(
                schedules, Map.of("stream", stream, "every", every, "keep", keep, "start_at", "2020-01-01T03:00:00Z"));
    }

    /** Makes the schedule of KV_B due and returns the snapshot of that run. */
    public static JsonNode run(Tenant tenant) throws SQLException {
        ApiClient api = tenant.api();
        String schedules = tenant.accountPath() + "/snapshot-schedules";
        JsonNode before = api.get(schedules + "/KV_B").body().at("/last_snapshot/id");
        try (Connection app = PostgresResource.connect(PostgresResource.APP);
                Statement sql = app.createStatement()) {
            sql.execute("""
                    select set_config('app.org_id', '%s', false);
                    update snapshot_schedule set next_at = now() - interval '3 days';
                    update due_task set due_at = now() where kind = 'snapshot.schedule' and org_id = app_org()
                    """.formatted(tenant.org()));
        }
        return Await.until(Duration.ofSeconds(60), () -> {
            JsonNode last = api.get(schedules + "/KV_B").body().path("last_snapshot");
            return last.path("id").equals(before)
                            || "creating".equals(last.path("state").asText())
                    ? null
                    : last;
        });
    }

    private List<String> ids() {
        return api.get(snapshots).body().path("data").findValuesAsText("id");
    }

    @Test
    void onlyASuccessDeletesOldSnapshotsAndAFailureSaysWhy() throws SQLException {
        String byHand = api.post(snapshots, Map.of("stream", "KV_B")).text("id");
        schedule("KV_B", "1d", 1);
        run(tenant);
        String kept = run(tenant).path("id").asText();
        assertThat(ids()).containsExactly(byHand, kept);
        assertThat(api.get(schedules + "/KV_B").text("next_at")).contains("T03:00:00");

        bean(TestingBroker.class).publish(tenant.account(), "$KV.B.k", "v");
        api.delete(tenant.accountPath() + "/kv/B", "If-Match", "*");
        JsonNode failed = run(tenant);
        assertThat(failed.path("error").asText()).contains("KV_B was deleted");
        assertThat(ids()).containsExactly(byHand, kept, failed.path("id").asText());
        assertThat(api.get(snapshots + "/" + failed.path("id").asText() + "/content")
                        .status())
                .isEqualTo(409);

        assertThat(api.delete(schedules + "/KV_B").status()).isEqualTo(204);
        assertThat(ids()).containsExactly(byHand, kept);
    }

    @Test
    void noRunDuringASlowRollbackDeletesTheSnapshotThatItNeeds() throws SQLException {
        schedule("KV_B", "1d", 1);
        String wanted = run(tenant).path("id").asText();
        String byHand = api.post(snapshots, Map.of("stream", "KV_B")).text("id");

        run(tenant);
        String unchanged = run(tenant).path("id").asText();
        assertThat(ids()).containsExactly(wanted, byHand, unchanged);

        api.delete(tenant.accountPath() + "/kv/B", "If-Match", "*");
        assertThat(run(tenant).path("state").asText()).isEqualTo("failed");
        api.post(tenant.accountPath() + "/kv", Map.of("name", "B"));
        run(tenant);
        String empty = run(tenant).path("id").asText();
        assertThat(ids()).containsExactly(wanted, byHand, unchanged, empty);
    }

    @Test
    void aFailedRunFiresAnAlertUntilARunSucceeds() throws SQLException {
        api.post(
                tenant.accountPath() + "/alert-rules",
                Map.of("name", "backups", "findings", List.of("snapshot_failed"), "duration", "0s"));
        schedule("KV_B", "1d", 1);
        run(tenant);
        assertThat(alertsAfterACheck()).isEmpty();

        api.delete(tenant.accountPath() + "/kv/B", "If-Match", "*");
        run(tenant);
        JsonNode alerts = alertsAfterACheck();
        assertThat(alerts.findValuesAsText("state")).containsExactly("firing");
        assertThat(alerts.toString()).contains("KV_B was deleted");

        api.post(tenant.accountPath() + "/kv", Map.of("name", "B"));
        run(tenant);
        assertThat(alertsAfterACheck().findValuesAsText("state")).containsOnly("resolved");
    }

    private JsonNode alertsAfterACheck() {
        api.post(tenant.accountPath() + "/advisor/actions/check", null);
        return api.get(tenant.accountPath() + "/alerts").body().path("data");
    }

    @Test
    void aBucketComesBackUnderItsOwnNameAndAViewerCannotDownloadIt() {
        String snapshot =
                snapshots + "/" + api.post(snapshots, Map.of("stream", "KV_B")).text("id");
        Await.until(
                Duration.ofSeconds(60), () -> "ready".equals(api.get(snapshot).text("state")) ? snapshot : null);

        assertThat(api.get(snapshot + "/content").header("Content-Type")).isEqualTo("application/zip");
        assertThat(tenant.join(base, "viewer", null).get(snapshot + "/content").text("params.permission"))
                .isEqualTo("messages:read");

        String restore = snapshot + "/actions/restore";
        assertThat(api.post(restore, Map.of("name", "KV_other")).code()).isEqualTo("validation_failed");
        assertThat(api.post(restore, Map.of("name", "KV_B")).code()).isEqualTo("already_exists");
        api.delete(tenant.accountPath() + "/kv/B", "If-Match", "*");
        assertThat(api.post(restore, Map.of("name", "KV_B")).status()).isEqualTo(202);
    }

    @Test
    void schedulesAreBounded() {
        for (String every : List.of("59m59s", "744h1s", "daily")) {
            assertThat(schedule("KV_B", every, 1).text("invalid_parameters.0.field"))
                    .isEqualTo("every");
        }
        assertThat(schedule("KV_B", "744h", 80).status()).isEqualTo(201);
        assertThat(schedule("KV_B", "24h", 1).code()).isEqualTo("already_exists");
        for (int i = 2; i <= 21; i++) {
            api.post(tenant.accountPath() + "/streams", Map.of("name", "S" + i));
            assertThat(schedule("S" + i, "744h", 1).status()).isEqualTo(i <= 20 ? 201 : 409);
        }
        assertThat(api.patch(schedules + "/KV_B", Map.of("keep", 81), "If-Match", "*")
                        .status())
                .isEqualTo(200);
        assertThat(api.patch(schedules + "/KV_B", Map.of("keep", 82), "If-Match", "*")
                        .text("invalid_parameters.0.reason"))
                .contains("the others keep 19");
    }
}
