package io.penstock.controlplane.streams.schedule;

import static io.penstock.controlplane.testing.SampleOf.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.TenantWithBroker;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Stream S has an ordinary message on s.plain at sequence 1, and a schedule on s.a at sequence 2. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class SchedulesTest extends TenantWithBroker {
    private static final String SCHEDULES = "/streams/S/schedules";
    private static final String HOURLY = "pattern:'@hourly',target:'s.fired',subject:";

    @BeforeEach
    void schedule() {
        ok(post("/streams", "name:'S',subjects:['s.>'],allow_msg_schedules:true"));
        broker.publish(account, "s.plain", "x");
        ok(post(SCHEDULES, HOURLY + "'s.a'"));
    }

    @Test
    void aScheduleNeverReplacesOrdinaryMessages() {
        assertThat(post(SCHEDULES, HOURLY + "'s.plain',replace:true").text("detail"))
                .contains("ordinary messages");
    }

    @Test
    void aSecondScheduleOnASubjectMustAskToReplaceTheFirst() {
        assertThat(refused(post(SCHEDULES, HOURLY + "'s.a'"))).isEqualTo("already_exists");
    }

    @Test
    void aDryRunCountsWhatItWouldReplaceAndPublishesNothing() {
        assertThat(post(SCHEDULES + "?dry_run=true", HOURLY + "'s.a',replace:true")
                        .text("affected.messages"))
                .isEqualTo("1");
        assertThat(answers.requests("s.a")).hasSize(1);
    }

    @Test
    void aScheduleIsStoredOnlyIfItsSubjectHasNotChangedSinceTheCheck() {
        ok(post(SCHEDULES, HOURLY + "'s.a',replace:true"));

        assertThat(answers.requests("s.a"))
                .extracting(request -> request.headers().get("Nats-Expected-Last-Subject-Sequence"))
                .containsExactly("0", "2");
    }

    @Test
    void theAnswerDescribesTheScheduleThatWasJustStored() {
        assertThat(ok(post(SCHEDULES, HOURLY + "'s.a',replace:true")).text("seq"))
                .isEqualTo("3");
        assertThat(answers.bodies("STREAM.SCHEDULES.S").getLast()).isEqualTo(json("filter:'s.a',limit:1,after:2"));
    }

    @Test
    void theListHasOnlySchedulesWithTheirNextTimes() {
        answers.on("STREAM.SCHEDULES.S", "schedules:[{subject:'s.a',next:'2030-01-01T00:00:00Z'},{subject:'s.plain'}]");

        Answer listed = get(SCHEDULES);
        assertThat(listed.body().findValuesAsText("subject")).containsExactly("s.a");
        assertThat(listed.text("data.0.next_at")).startsWith("2030-01-01T00:00:00");
    }

    @Test
    void theNextPageBeginsWhereTheNodeStopped() {
        answers.on("STREAM.SCHEDULES.S", "schedules:[{subject:'s.a'}],next:3");

        ok(get(SCHEDULES + "?page[after]=" + get(SCHEDULES).text("page.next")));
        assertHas(answers.bodies("STREAM.SCHEDULES.S").getLast(), "after:3");
    }

    @Test
    void anOrdinaryMessageCannotBeCancelled() {
        assertThat(delete(SCHEDULES + "/s.plain").status()).isEqualTo(404);
        assertThat(answers.bodies("STREAM.PURGE.S")).isEmpty();
    }

    @Test
    void cancellingAScheduleThatFiresMeanwhileFails() {
        answers.on("STREAM.PURGE.S", "{\"success\":true,\"purged\":0}");

        assertThat(refused(delete(SCHEDULES + "/s.a"))).isEqualTo("state_conflict");
    }

    @Test
    void cancellingPurgesNothingThatCameAfterTheSchedule() {
        ok(delete(SCHEDULES + "/s.a"));

        assertThat(answers.bodies("STREAM.PURGE.S")).containsExactly(json("filter:'s.a',seq:3"));
    }
}
