package io.penstock.controlplane.delivery;

import static io.penstock.controlplane.testing.SampleOf.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.PlanTest;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TestingBroker;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What consumer moves and purges say that they cost. {@link RealConsumerMovesTest} has the deliveries. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class MovesAndPurgesTest extends ApiTest {
    private final TestingBroker broker = bean(TestingBroker.class);
    private Tenant tenant;
    private String streams;

    @BeforeEach
    void signUp() {
        tenant = Tenant.signedUp(base, "moves");
        streams = tenant.accountPath() + "/streams";
    }

    @Test
    void aMoveCountsWhatItReplaysAndSkips() {
        fill("S", "limits");
        consumer("S", "name:'C'", 4);
        assertMove("to:'start'", 1, 4, 0);
        assertMove("time:'2020-01-01T00:00:00Z'", 1, 4, 0);
        assertMove("seq:'4'", 4, 1, 0);
        assertMove("seq:'5'", 5, 0, 0);
        assertMove("seq:'6'", 6, 0, 1);
        assertMove("to:'end'", 11, 0, 6);
        assertThat(preview("S", "seq:'11'").path("warnings")).isEmpty();
        assertThat(preview("S", "seq:'12'").at("/warnings/0").asText()).contains("skipped too");
        assertThat(preview("S", "seq:'1',to:'end'").path("code").asText()).isEqualTo("validation_failed");
    }

    @Test
    void aMoveCountsOnlyItsFiltersMessagesAndSkipsUnacknowledgedOnes() {
        fill("S", "limits");
        consumer("S", "name:'C',filter_subjects:['S.odd']", 3);
        broker.status(
                tenant.account(),
                "S.C",
                json("pending:[{stream_seq:3,subject:'S.odd',deliveries:1}]").toString());
        assertMove("to:'start'", 1, 2, 0);
        assertMove("seq:'3'", 3, 1, 0);
        assertMove("seq:'4'", 4, 0, 1);
        assertMove("to:'end'", 11, 0, 4);
    }

    @Test
    void onlyAnInterestStreamLosesSkippedMessagesAndNotThoseThatAnotherConsumerNeeds() {
        Map.of("limits", "0", "workqueue", "0", "interest", "6").forEach((retention, removed) -> {
            fill(retention, retention);
            consumer(retention, "name:'C'", 0);
            assertThat(preview(retention, "seq:'7'")
                            .at("/impact/removes/messages")
                            .asText())
                    .as(retention)
                    .isEqualTo(removed);
        });
        consumer("interest", "name:'OTHER'", 2);
        assertThat(preview("interest", "seq:'7'").at("/impact/removes/messages").asText())
                .isEqualTo("2");
    }

    @Test
    void aPurgeRemovesOnlyWhatItNamesAsItsDryRunSays() {
        fill("S", "limits");
        assertPurges("keep:'11'", "0");
        assertPurges("seq:'3'", "2");
        assertPurges("seq:'3'", "0");
        assertPurges("keep:'6'", "2");
        assertPurges("subject:'S.odd',keep:'1'", "2");
        assertPurges("seq:'11'", "4");
        assertThat(tenant.api()
                        .post(streams + "/S/actions/purge", json("seq:'1',keep:'1'"))
                        .code())
                .isEqualTo("validation_failed");
    }

    /** Makes a stream with ten messages, on `odd` and `even` in turn. */
    private void fill(String stream, String retention) {
        PlanTest.succeeded(tenant.api()
                .post(streams, Map.of("name", stream, "subjects", List.of(stream + ".*"), "retention", retention)));
        for (int seq = 1; seq <= 10; seq++) {
            broker.publish(tenant.account(), stream + (seq % 2 == 1 ? ".odd" : ".even"), "m");
        }
    }

    private void consumer(String stream, String fields, long delivered) {
        String name = PlanTest.succeeded(tenant.api().post(streams + "/" + stream + "/consumers", json(fields)))
                .text("name");
        broker.delivered(tenant.account(), stream, name, delivered);
    }

    private JsonNode preview(String stream, String target) {
        return tenant.api()
                .post(streams + "/" + stream + "/consumers/C/actions/reset?dry_run=true", json(target))
                .body();
    }

    private void assertMove(String target, int seq, int repeated, int skipped) {
        assertThat(preview("S", target).path("move"))
                .as(target)
                .isEqualTo(json("seq:'%d',repeated:'%d',skipped:'%d',exact:true".formatted(seq, repeated, skipped)));
    }

    private void assertPurges(String form, String count) {
        String purge = streams + "/S/actions/purge";
        assertThat(PlanTest.succeeded(tenant.api().post(purge + "?dry_run=true", json(form)))
                        .text("would_purge.messages"))
                .as(form)
                .isEqualTo(count);
        assertThat(PlanTest.succeeded(tenant.api().post(purge, json(form))).text("purged"))
                .as(form)
                .isEqualTo(count);
    }
}
