package io.penstock.controlplane.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.testing.Await;
import io.penstock.controlplane.testing.PostgresResource;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Bounds and leases of snapshots. {@link RealSnapshotsTest} has their data. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class SnapshotJobsTest extends ApiTest {
    private Tenant tenant;
    private String snapshots;

    @BeforeEach
    void makeAStream() {
        tenant = Tenant.signedUp(base, "jobs");
        snapshots = tenant.accountPath() + "/snapshots";
        tenant.api().post(tenant.accountPath() + "/streams", Map.of("name", "S"));
    }

    /** Rows as a control plane leaves them. Their ids end in 1, 2 and so on. */
    private void insert(int count, String state, String attempts) throws SQLException {
        try (Connection app = PostgresResource.connect(PostgresResource.APP);
                Statement sql = app.createStatement()) {
            sql.execute("""
                    select set_config('app.org_id', '%1$s', false);
                    insert into stream_snapshot (id, org_id, account_id, stream, description, with_consumers, state, config,
                      messages, consumers, stream_bytes, stored_bytes, restored_bytes, attempts, lease_holder, lease_until, created_at)
                    select 'snap_' || right('%2$s', 24) || lpad(n::text, 2, '0'), app_org(), '%2$s', 'S', '', true, '%3$s', '{}',
                      0, 0, 0, 0, 0, %4$s, 'a process that died', now() - interval '1 second', now()
                    from generate_series(1, %5$d) n;
                    insert into due_task (kind, ref, org_id, account_id, attempts, due_at)
                    select 'snapshot.work', id, org_id, account_id, 0, now() from stream_snapshot where state = 'CREATING'
                    """.formatted(tenant.org(), tenant.account(), state, attempts, count));
        }
    }

    @Test
    void workOfADeadControlPlaneIsTakenOverButNotForEver() throws SQLException {
        insert(2, "CREATING", "n + 1");

        JsonNode ended = Await.until(Duration.ofSeconds(60), () -> {
            JsonNode all = tenant.api().get(snapshots).body().path("data");
            return all.findValuesAsText("state").contains("creating") ? null : all;
        });

        assertThat(ended.findValuesAsText("state")).containsExactly("ready", "failed");
        assertThat(ended.at("/1/error").asText()).contains("interrupted 3 times");
    }

    @Test
    void anAccountKeepsTwentySnapshots() throws SQLException {
        insert(19, "READY", "1");
        Map<String, Object> wish = Map.of("stream", "S");

        String last = tenant.api().post(snapshots, wish).text("id");

        assertThat(tenant.api().post(snapshots, wish).text("params.limit")).isEqualTo("20");
        assertThat(tenant.api().delete(snapshots + "/" + last).status()).isEqualTo(204);
        assertThat(tenant.api().post(snapshots, wish).status()).isEqualTo(201);
    }
}
