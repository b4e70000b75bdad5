package io.penstock.controlplane.recovery.snapshot;

import static io.penstock.controlplane.clients.broker.TestingAnswers.error;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.RealClient;
import io.penstock.controlplane.testing.TenantWithBroker;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@QuarkusTest
@TestProfile(QuickProfile.class)
class SnapshotRulesTest extends TenantWithBroker {
    @BeforeEach
    void makeAStream() {
        ok(post("/streams", "name:'S',max_bytes:5000"));
    }

    @Test
    void onlyASmallStreamIsTakenAndOnlyAReadySnapshotRestored() throws SQLException {
        broker.report(account, "S", "state:{bytes:5368709121}");
        assertThat(post("/snapshots", "stream:'S'").text("params.limit")).isEqualTo("5368709120");
        broker.report(account, "S", "state:{bytes:5368709120}");
        String snapshot = "/snapshots/" + ok(post("/snapshots", "stream:'S'")).text("id");
        RealClient.until(tenant.api(), tenant.accountPath() + snapshot, "state", "ready");
        force("update stream_snapshot set config = '{\"name\":\"S\",\"max_bytes\":5000}' where");
        String restore = snapshot + "/actions/restore?dry_run=true";

        answers.on(
                "STREAM.CHECK_CREATE.COPY",
                request -> request.body().has("max_bytes") ? null : error(400, 10113, "max bytes required"));
        ok(post(restore, "name:'COPY'"));
        assertHas(answers.bodies("STREAM.CHECK_CREATE.COPY").getLast(), "max_bytes:5000");
        assertThat(refused(post(restore, "name:'S'"))).isEqualTo("already_exists");

        force("delete from due_task where kind = 'snapshot.work' and");
        force("update stream_snapshot set state = 'FAILED' where");
        assertThat(refused(post(restore, "name:'COPY'"))).isEqualTo("state_conflict");
        force(
                "update stream_snapshot set state = 'RESTORING', lease_until = now() + interval '1 hour', lease_holder = 'other' where");
        assertThat(refused(post(restore, "name:'COPY'"))).isEqualTo("operation_in_progress");
        assertThat(refused(delete(snapshot))).isEqualTo("operation_in_progress");
    }

    @Test
    void eachSettingOfAScheduleCanBeChangedWithinItsBounds() {
        String schedule = "/snapshot-schedules/S";
        Instant inAYear = Instant.now().plus(Duration.ofDays(365)).truncatedTo(ChronoUnit.SECONDS);
        ok(post("/snapshot-schedules", "stream:'S',every:'24h',keep:3,start_at:'" + inAYear.minusSeconds(1) + "'"));

        assertThat(patch(schedule + "?dry_run=true", "keep:2").body().toString())
                .contains("but the newest 2");
        Answer changed = ok(patch(schedule, "every:'1h',include_consumers:false,start_at:'" + inAYear + "'"));
        assertHas(changed.body(), "every:'1h',include_consumers:false,keep:3");
        assertThat(Instant.parse(changed.text("start_at"))).isEqualTo(inAYear);
        for (String wrong : List.of(
                "keep:0",
                "every:'1h1ms'",
                "start_at:'1969-12-31T23:59:59Z'",
                "start_at:'" + inAYear.plus(Duration.ofDays(2)) + "'")) {
            assertThat(refused(patch(schedule, wrong))).isEqualTo(wrong.substring(0, wrong.indexOf(':')));
        }
        ok(patch(schedule, "keep:3"));
        assertThat(audited("snapshot_schedule.updated")).hasSize(1);
    }
}
