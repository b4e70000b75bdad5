package io.penstock.controlplane.recovery.failover;

import static io.penstock.controlplane.clients.broker.TestingAnswers.error;
import static io.penstock.controlplane.testing.SampleOf.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.task.DueTasks;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.controlplane.streams.stream.StreamOpened;
import io.penstock.controlplane.tenants.operation.Operations;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.TenantWithBroker;
import io.penstock.support.problem.ErrorCode;
import io.quarkus.test.junit.QuarkusMock;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import jakarta.enterprise.inject.spi.CDI;
import java.sql.SQLException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * M in the west has superseded S after sequence 2, and S has two more messages. The test runs each step itself: its
 * task's clock is an hour ahead, so the application's own rounds leave the task alone.
 */
@QuarkusTest
@TestProfile(QuickProfile.class)
class FailbackTest extends TenantWithBroker {
    private static final String FAIL_BACK = "/streams/S/actions/fail-back";
    private static final String SUPERSEDED = "cluster:{name:'default'},superseded_by:{stream:'M'}";
    private final FailbackTask task = task(Duration.ofHours(1));
    private String operation;
    private String side;

    @BeforeEach
    void failOver() {
        QuarkusMock.installMockForType(task, FailbackTask.class);
        ok(post("/streams", "name:'M',subjects:['m']"));
        ok(post("/streams", "name:'S',subjects:['s'],deletion_protection:true"));
        Stream.of("m", "m", "s", "s", "s", "s").forEach(subject -> broker.publish(account, subject, "x"));
        configure("M", """
                subjects:['s'],metadata:{'penstock.former_names':'S','penstock.promotion':'S/1',
                'penstock.skipped_sequences':'3-1000002','penstock.promoted_state_at':'2030-01-01T00:00:00Z'}""");
        broker.report(account, "M", "cluster:{name:'west'}");
        broker.report(account, "S", SUPERSEDED);
    }

    @AfterEach
    void dropTheTask() throws SQLException {
        force("delete from due_task where kind = 'stream.fail_back' and");
    }

    @Test
    void keepsWhatWasNotCopiedThenReplacesTheStreamAndPromotesIt() {
        assertHas(ok(post(FAIL_BACK + "?dry_run=true", "")).body(), "live_stream:'M',kept_from_seq:'3'");
        assertThat(bean(JetStream.class).streamNames(account, null)).containsExactly("M", "S");
        begin();
        assertThat(side).matches("UNCOPIED_S_\\d{14}");
        assertHas(
                broker.config(account, side),
                "placement:{cluster:'default'},mirror:{name:'S',opt_start_seq:3,external:{api:'$JS.region-default.API'}}");
        assertThat(post(FAIL_BACK, "").text("detail")).contains("still working");

        copyToSide(3);
        assertStep("running queued queued");
        broker.report(account, side, "mirror:{error:{description:'no room'}}");
        assertThat(assertStep("waiting queued queued")).contains("is not copying: no room");
        copyToSide(1);
        assertStep("succeeded queued queued");
        assertThat(info(side).isMirror()).isFalse();
        assertThat(info(side).subjects()).containsExactly("$PENSTOCK.uncopied." + side);

        String earlier = "UNCOPIED_S_20200101000000";
        List.of(earlier, "OTHER").forEach(name -> ok(post("/streams", "name:'" + name + "',mirror:{name:'S'}")));
        assertStep("succeeded succeeded queued");
        assertThat(List.of(info(earlier).isMirror(), info("OTHER").isMirror())).containsExactly(false, true);
        assertThat(answers.subjects())
                .containsSubsequence("$JS.API.STREAM.DELETE.S", "$JS.region-default.API.STREAM.CREATE.S");
        assertHas(
                broker.config(account, "S"),
                "mirror:{name:'M'},placement:{cluster:'default'},metadata:{'penstock.failover':'true','penstock.deletion_protection':'true'}");

        assertStep("succeeded succeeded running");
        String copied = "ts:'2030-01-01T00:00:01Z',failover:{copied_at:'2030-01-01T00:00:00Z'";
        broker.report(account, "S", copied + ",error:'cut off'}");
        assertThat(assertStep("succeeded succeeded waiting")).contains("cut off");
        broker.report(account, "S", copied + "}");
        answers.on("STREAM.CHECK_PROMOTE.S", "config:{}");
        answers.on("STREAM.PROMOTE.S", error(409, 10003, "the mirror is behind"), "config:{name:'S'}");
        assertThat(assertStep("succeeded succeeded waiting")).contains("behind");
        assertThat(FailbackProgress.decode(task("stream.fail_back").ref()).encode())
                .endsWith(",1");
        assertStep("succeeded succeeded succeeded");
        assertStep("succeeded succeeded succeeded");
        assertThat(answers.bodies("STREAM.PROMOTE.S")).containsExactly(json("planned:true"), json("planned:true"));
        assertHas(audited("stream.promoted").getFirst(), "result:'success',details:{origin:'M'}");
        assertHas(
                audited("stream.failback_started").getFirst(), "details:{live_stream:'M',side_stream:'" + side + "'}");
    }

    @Test
    void deletesNothingThatTheSideStreamHasLost() {
        begin();
        copyToSide(4);
        assertStep("succeeded queued queued");
        bean(JetStream.class).call(account, "STREAM.MSG.DELETE." + side, json("seq:3"));

        assertThat(assertStep("succeeded failed queued")).contains("lost message 3");
        assertThat(info("S").messages()).isEqualTo(4);
        assertHas(audited("stream.promoted").getFirst(), "result:'failure'");
    }

    @Test
    void stopsWhenEitherStreamChangesOrAfterADay() {
        configure("S", "subjects:['s','t']");
        assertThat(post(FAIL_BACK, "").text("detail")).contains("has the subject t");
        configure("S", "subjects:['s']");
        bean(JetStream.class).call(account, "STREAM.PURGE.S", json(""));
        bean(JetStream.class).call(account, "STREAM.PURGE.M", json(""));

        assertWithoutSideStreamFails(
                "no longer superseded", () -> broker.report(account, "S", ""), "not a promoted failover mirror");
        assertWithoutSideStreamFails(
                "new message", () -> broker.report(account, "S", SUPERSEDED + ",state:{last_seq:5}"), "has changed");
        assertWithoutSideStreamFails(
                "made anew",
                () -> broker.report(account, "S", SUPERSEDED + ",created:'2031-01-01T00:00:00Z'"),
                "has changed");
        assertWithoutSideStreamFails(
                "live one gone", () -> answers.fail("STREAM.INFO.M", ErrorCode.NOT_FOUND), "M was deleted");

        begin();
        task(Duration.ofHours(23)).run(task("stream.fail_back"));
        task(Duration.ofHours(24)).run(task("stream.fail_back"));
        assertThat(assertStep("succeeded failed queued")).contains("24 hours");
        assertThat(answers.requests("STREAM.DELETE.S")).isEmpty();
    }

    private void assertWithoutSideStreamFails(String when, Runnable change, String reason) {
        begin();
        assertThat(side).isNull();
        assertStep("succeeded queued queued");
        change.run();
        assertThat(assertStep("succeeded failed queued")).as(when).contains(reason);
        broker.report(account, "S", SUPERSEDED);
        answers.forget("STREAM.INFO.M");
        String ref = task("stream.fail_back").ref();
        bean(Tenancy.class).runAs(tenant.org(), _ -> {
            bean(DueTasks.class).remove("stream.fail_back", ref);
            return null;
        });
    }

    private void begin() {
        Answer begun = ok(post(FAIL_BACK, ""));
        operation = "/v1/operations/" + begun.text("operation.id");
        side = begun.body().path("side_stream").textValue();
    }

    private void copyToSide(int messages) {
        configure(side, "subjects:['side']");
        IntStream.range(0, messages).forEach(_ -> broker.publish(account, "side", "x"));
    }

    /** Runs the task once, checks the states of the steps, and returns the operation as text. */
    private String assertStep(String states) {
        task.run(task("stream.fail_back"));
        JsonNode now = tenant.api().get(operation).body();
        assertThat(String.join(" ", now.path("steps").findValuesAsText("state")))
                .as("%s", now)
                .isEqualTo(states);
        return now.toString();
    }

    private static FailbackTask task(Duration ahead) {
        return new FailbackTask(
                bean(JetStream.class),
                bean(StreamAccess.class),
                bean(StreamDependents.class),
                CDI.current().getBeanManager().getEvent().select(StreamOpened.class),
                bean(Operations.class),
                bean(DueTasks.class),
                bean(Tenancy.class),
                bean(Audit.class),
                Clock.offset(Clock.systemUTC(), ahead));
    }
}
