package io.penstock.controlplane.streams.schedule;

import static io.penstock.controlplane.testing.SampleOf.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.TenantWithBroker;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import org.junit.jupiter.api.Test;

@QuarkusTest
@TestProfile(QuickProfile.class)
class SchedulesTest extends TenantWithBroker {
    private static final String SCHEDULES = "/streams/S/schedules";
    private static final String HOURLY = "pattern:'@hourly',target:'s.fired',subject:";

    @Test
    void aScheduleReplacesOnlyAScheduleAndIsListedAndCancelled() {
        ok(post("/streams", "name:'S',subjects:['s.>'],allow_msg_schedules:true"));
        broker.publish(account, "s.plain", "x");
        assertThat(post(SCHEDULES, HOURLY + "'s.plain',replace:true").text("detail"))
                .contains("ordinary messages");
        ok(post(SCHEDULES, HOURLY + "'s.a'"));
        assertThat(refused(post(SCHEDULES, HOURLY + "'s.a'"))).isEqualTo("already_exists");
        assertThat(post(SCHEDULES + "?dry_run=true", HOURLY + "'s.a',replace:true")
                        .text("affected.messages"))
                .isEqualTo("1");
        assertThat(ok(post(SCHEDULES, HOURLY + "'s.a',replace:true")).text("seq"))
                .isEqualTo("3");
        assertThat(answers.requests("s.a"))
                .extracting(request -> request.headers().get("Nats-Expected-Last-Subject-Sequence"))
                .containsExactly("0", "2");
        assertThat(answers.bodies("STREAM.SCHEDULES.S").getLast()).isEqualTo(json("filter:'s.a',limit:1,after:2"));

        answers.on(
                "STREAM.SCHEDULES.S",
                "schedules:[{subject:'s.a',next:'2030-01-01T00:00:00Z'},{subject:'s.plain'}],next:3");
        Answer listed = get(SCHEDULES);
        assertThat(listed.body().findValuesAsText("subject")).containsExactly("s.a");
        assertThat(listed.text("data.0.next_at")).startsWith("2030-01-01T00:00:00");
        ok(get(SCHEDULES + "?page[after]=" + listed.text("page.next")));
        assertHas(answers.bodies("STREAM.SCHEDULES.S").getLast(), "after:3");

        assertThat(delete(SCHEDULES + "/s.plain").status()).isEqualTo(404);
        ok(delete(SCHEDULES + "/s.a"));
        assertThat(answers.bodies("STREAM.PURGE.S")).containsExactly(json("filter:'s.a',seq:4"));
    }
}
