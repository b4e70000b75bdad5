package io.penstock.controlplane.recovery.failover;

import static io.penstock.controlplane.testing.SampleOf.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.Messaging;
import io.penstock.controlplane.clients.broker.RawMessage;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.clients.broker.TestingAnswers;
import io.penstock.controlplane.platform.task.DueTasks;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.controlplane.streams.stream.StreamSetup;
import io.penstock.controlplane.tenants.operation.Operations;
import io.penstock.controlplane.testing.Await;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TenantWithBroker;
import io.penstock.support.problem.ErrorCode;
import io.quarkus.test.junit.QuarkusMock;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.sql.SQLException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** S has failed back, and left a side stream. The test runs the task itself, with a clock that stands an hour ahead. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class RepublishTest extends TenantWithBroker {
    private static final String REPUBLISH = "/streams/S/actions/republish-uncopied";
    private static final String SIDE = "UNCOPIED_S_20300101000000";

    private final RepublishTask task = new RepublishTask(
            bean(JetStream.class),
            bean(StreamAccess.class),
            bean(StreamSetup.class),
            bean(SideStreams.class),
            bean(Operations.class),
            bean(DueTasks.class),
            bean(Tenancy.class),
            Clock.fixed(Instant.now().plus(Duration.ofHours(1)), ZoneOffset.UTC));

    private String operation;

    @BeforeEach
    void create() {
        QuarkusMock.installMockForType(task, RepublishTask.class);
        ok(post("/streams", "name:'" + SIDE + "',subjects:['s.>','other'],deletion_protection:true"));
    }

    @AfterEach
    void dropTheTask() throws SQLException {
        force("delete from due_task where kind = 'republish.run' and");
    }

    private void finishTheFailback() {
        broker.config(account, SIDE).setAll(SideForm.withoutMirror(broker.config(account, SIDE)));
        ok(post("/streams", "name:'S',subjects:['s.>']"));
    }

    private void begin() {
        operation = "/v1/operations/" + ok(post(REPUBLISH, "")).text("operation.id");
    }

    private JsonNode run() {
        task.run(task(RepublishTask.TASK));
        return tenant.api().get(operation).body();
    }

    @Test
    void publishesMessagesAndRedrivenJobsAndLeavesNothingBehind() {
        store("s.a", "one", Map.of("Nats-Msg-Id", "own", "Nats-Rollup", "sub", "Penstock-Producer", "p", "X", "y"));
        store("s.gone", "", Map.of("Nats-Marker-Reason", "MaxAge"));
        finishTheFailback();
        configure(SIDE, "metadata:{'penstock.uncopied_from':'old'}");
        String headers =
                Base64.getEncoder().encodeToString("NATS/1.0\r\nNats-Msg-Id: 1\r\nX: z\r\n\r\n".getBytes(UTF_8));
        Messaging.Outgoing job =
                SideForm.job(SIDE, json("consumer:'w',id:'w/1/1',subject:'s.b',data:'dHdv',hdrs:'" + headers + "'"));
        assertThat(broker.store(account, job)).isPresent();
        ok(post("/streams", "name:'UNCOPIED_S_20200101000000',subjects:['mine']"));

        assertHas(ok(post(REPUBLISH + "?dry_run=true", "")).body(), "messages:'3',side_streams:['" + SIDE + "']");
        begin();
        assertThat(post(REPUBLISH, "").text("detail")).contains("still working");
        assertHas(run(), "state:'succeeded'");

        assertThat(info("S").messages()).isEqualTo(2);
        assertThat(answers.requests("s.a").getLast().headers())
                .containsAllEntriesOf(Map.of("Nats-Msg-Id", "own", "X", "y", "Nats-Expected-Stream", "S"))
                .hasEntrySatisfying(
                        "Penstock-First-Stored", value -> assertThat(value).startsWith("old 1 "))
                .hasSize(4);
        TestingAnswers.Request redriven = answers.requests("s.b").getLast();
        assertThat(redriven.payload()).isEqualTo("two");
        assertThat(redriven.headers()).containsOnlyKeys("X", "Nats-Msg-Id", "Nats-Expected-Stream");
        assertThat(redriven.headers().get("Nats-Msg-Id")).startsWith("uncopied-");
        assertThat(bean(JetStream.class).streamNames(account, null)).containsExactly("S", "UNCOPIED_S_20200101000000");
        assertThat(select("select name from stream_record where")).doesNotContain(SIDE);
    }

    @Test
    void leavesOutTheFiringsOfSchedulesThatTheStandbyHad() {
        store("s.run", "fired twice", Map.of("Nats-Scheduler", "s.a", "Nats-Schedule-Sequence", "6"));
        store("s.run", "fired once", Map.of("Nats-Scheduler", "s.b", "Nats-Schedule-Sequence", "7"));
        finishTheFailback();
        configure("S", "allow_msg_schedules:true");
        StreamInfo old = new StreamInfo(json("config:{name:'OLD'},cluster:{name:'east'}"));
        JsonNode side = SideForm.config(SIDE, old, info("S"), new Uncopied(8, 6, 2, 0, false, "", List.of()));
        broker.config(account, SIDE).set("metadata", side.get("metadata"));
        begin();
        assertHas(run(), "state:'succeeded'");

        assertThat(info("S").messages()).isEqualTo(1);
        assertThat(answers.requests("s.run").getLast().payload()).isEqualTo("fired once");
        assertThat(answers.requests("s.run").getLast().headers()).doesNotContainKey("Nats-Schedule-Sequence");
    }

    @Test
    void aMessageStaysUntilItIsAcknowledgedAndKeepsItsIdMeanwhile() {
        store("s.a", "one", Map.of());
        finishTheFailback();
        begin();
        answers.fail("s.a", ErrorCode.BROKER_TIMEOUT);
        assertHas(run(), "state:'waiting'");
        answers.on("s.a", "");
        assertHas(run(), "state:'waiting'");
        assertThat(info(SIDE).messages()).isOne();

        answers.forget("s.a");
        assertHas(run(), "state:'succeeded'");
        assertThat(answers.requests("s.a").stream()
                        .skip(1)
                        .map(request -> request.headers().get("Nats-Msg-Id"))
                        .distinct())
                .singleElement()
                .isNotNull();
    }

    @Test
    void aTaskOfTheLastReleaseGoesOnWhereItWas() throws SQLException {
        store("s.a", "refused", Map.of());
        store("s.b", "next", Map.of());
        finishTheFailback();
        begin();
        force("update operation set request = null where");
        force("update due_task set kind = 'stream.republish_uncopied', due_at = now(), ref = ref || ' S " + SIDE
                + " 2 1 The first is 1: too large' where kind = 'republish.run' and");

        String error = Await.until(
                Duration.ofMinutes(1),
                () -> tenant.api().get(operation).body().path("error").textValue());
        assertThat(error).endsWith("side stream: 1. The first is 1: too large");
        assertThat(List.of(info("S").messages(), info(SIDE).messages())).containsOnly(1L);
    }

    @Test
    void refusedMessagesStayAndDoNotHoldUpTheOthers() {
        store("other", "not taken", Map.of());
        store("s.sourced", "x", Map.of("Nats-Stream-Source", "UP 1"));
        store("s.$JS.API", "reserved", Map.of());
        store("s.full", "x", Map.of());
        store("s.fine", "x", Map.of());
        finishTheFailback();
        answers.fail("s.full", ErrorCode.BROKER_REJECTED);
        begin();

        assertThat(run().path("error").asText()).contains("stream: 4.", "1 in " + SIDE, "does not take its subject");
        assertThat(List.of(info(SIDE).messages(), info("S").messages())).containsExactly(4L, 1L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"serving", "superseded", "failed back"})
    void aSourcedMessageLeavesTheSideStreamOnlyIfItsSourceStillHasIt(String source) {
        store("s.kept", "one", Map.of("Nats-Stream-Source", "UP 1 > > up"));
        store("s.other", "two", Map.of("Nats-Stream-Source", "UP 1 > > up"));
        store("s.gone", "one", Map.of("Nats-Stream-Source", "UP 2 > > up"));
        finishTheFailback();
        String holder = source.equals("failed back") ? "UNCOPIED_UP_20300101000000" : "UP";
        ok(post("/streams", "name:'" + holder + "',subjects:['up']"));
        store("up", "one", Map.of());
        if (source.equals("superseded")) {
            broker.report(account, "UP", "superseded_by:{stream:'UP_WEST'}");
        } else if (source.equals("failed back")) {
            broker.config(account, holder).setAll(SideForm.withoutMirror(broker.config(account, holder)));
            ok(post("/streams", "name:'UP',subjects:['up']"));
        }
        configure("S", "sources:[{name:'UP'}]");
        begin();

        assertThat(run().path("error").asText()).contains("stream: 2.", "2 in " + SIDE, "came from a source");
        assertThat(List.of(info(SIDE).messages(), info("S").messages())).containsExactly(2L, 0L);
    }

    @Test
    void aSourcedMessageStaysUntilTheStreamHasReadItFromItsServingSource() throws SQLException {
        store("s.a", "one", Map.of("Nats-Stream-Source", "UP 1 > > up"));
        finishTheFailback();
        ok(post("/streams", "name:'UP',subjects:['up']"));
        store("up", "one", Map.of());
        configure("S", "sources:[{name:'UP'}]");
        begin();

        for (String link : List.of("lag:0,active:-1", "lag:1,active:5")) {
            broker.report(account, "S", "sources:[{name:'UP'," + link + "}]");
            assertHas(run(), "state:'waiting'");
        }
        broker.report(account, "S", "sources:[{name:'UP',lag:0,active:5,error:{description:'it is full'}}]");
        assertThat(run().path("error").asText()).contains("has not read it from UP yet: it is full.");
        assertThat(info(SIDE).messages()).isOne();

        broker.report(account, "S", "sources:[{name:'UP',lag:9,active:5,seq:1}]");
        dropTheTask();
        begin();
        assertHas(run(), "state:'succeeded'");
    }

    private void keepJob(String consumer) {
        String job = "stream:'S',seq:7,consumer:'%s',id:'%1$s/1/1',subject:'s.b',data:'dHdv'".formatted(consumer);
        assertThat(broker.store(account, SideForm.job(SIDE, json(job)))).isPresent();
    }

    @Test
    void aJobIsRedrivenToItsConsumerAndItsSideStreamStaysUntilThatHasEnded() {
        finishTheFailback();
        ok(post("/streams/S/consumers", "name:'w'"));
        keepJob("w");
        begin();
        assertHas(run(), "state:'waiting'");
        assertThat(answers.bodies("CONSUMER.REDRIVE.S.w")).containsExactly(json("all:true,stream:'" + SIDE + "'"));

        bean(JetStream.class).call(account, "STREAM.PURGE." + SIDE, json(""));
        broker.status(account, "S.w", "{\"redrive\":{\"state\":\"running\"}}");
        assertHas(run(), "state:'waiting'");
        broker.status(account, "S.w", "{}");
        assertHas(run(), "state:'succeeded'");
        assertThat(info("S").messages()).isZero();
    }

    @Test
    void theJobOfADeletedConsumerIsPublishedOnlyToAWorkQueue() throws SQLException {
        finishTheFailback();
        keepJob("gone");
        begin();
        assertThat(run().path("error").asText()).contains("consumer gone, which is deleted");
        assertThat(info("S").messages()).isZero();

        configure("S", "retention:'workqueue'");
        dropTheTask();
        begin();
        assertHas(run(), "state:'succeeded'");
        assertThat(answers.requests("s.b").getLast().headers()).containsOnlyKeys("Nats-Msg-Id", "Nats-Expected-Stream");
    }

    @Test
    void aSubjectIsNotTransformedTwice() {
        StreamInfo live =
                new StreamInfo(json("config:{name:'S',subjects:['>'],subject_transform:{src:'a.>',dest:'a.x.>'}}"));
        RawMessage message = new RawMessage(1, Instant.EPOCH, "a.x.b", new byte[0], new byte[0]);
        assertThatThrownBy(() -> SideForm.republished(message, new StreamAccess.Found(account, live, false), "old"))
                .hasMessageContaining("a second time");
    }

    @Test
    void supersededStreamsAndOtherTenantsAreRefused() {
        finishTheFailback();
        Tenant stranger = Tenant.signedUp(base, "stranger");
        assertThat(stranger.api()
                        .post(tenant.accountPath() + REPUBLISH, json(""))
                        .status())
                .isEqualTo(404);

        broker.report(account, "S", "superseded_by:{stream:'M'}");
        assertThat(refused(post(REPUBLISH, ""))).isEqualTo("state_conflict");
    }
}
