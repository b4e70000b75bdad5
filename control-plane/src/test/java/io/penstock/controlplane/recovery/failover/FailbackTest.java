package io.penstock.controlplane.recovery.failover;

import static io.penstock.controlplane.clients.broker.TestingAnswers.error;
import static io.penstock.controlplane.testing.SampleOf.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.task.DueTasks;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.controlplane.streams.stream.StreamOpened;
import io.penstock.controlplane.tenants.operation.Operations;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.Await;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * M in the west has superseded S after sequence 2, and S has two more messages. The test runs each step itself: its
 * task's clock is an hour ahead, so the application's own rounds leave the task alone.
 */
@QuarkusTest
@TestProfile(QuickProfile.class)
class FailbackTest extends TenantWithBroker {
    private static final String FAIL_BACK = "/streams/S/actions/fail-back";
    private static final String SUPERSEDED = "cluster:{name:'default'},superseded_by:{stream:'M'}";
    private static final String CURRENT = "ts:'2030-01-01T00:00:01Z',failover:{copied_at:'2030-01-01T00:00:00Z'}";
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
        for (String stream : List.of("S", "M")) {
            answers.on("STREAM.UNCOPIED." + stream, request -> {
                StreamInfo old = info(stream);
                long first = Math.max(request.body().path("start_seq").asLong(), old.firstSeq());
                return "first_seq:%d,messages:%d"
                        .formatted(first, Math.clamp(old.lastSeq() - first + 1, 0, old.messages()));
            });
        }
    }

    @AfterEach
    void dropTheTask() throws SQLException {
        force("delete from due_task where kind = 'failback.run' and");
    }

    @Test
    void keepsWhatWasNotCopiedReplacesTheStreamPromotesItAndLeavesAStandby() {
        assertHas(
                ok(post(FAIL_BACK + "?dry_run=true", "")).body(),
                "live_stream:'M',kept_from_seq:'3',uncopied_messages:'2',uncopied_redrives:0,in_place:false");
        assertThat(bean(JetStream.class).streamNames(account, null)).containsExactly("M", "S");
        begin();
        assertThat(side).matches("UNCOPIED_S_\\d{14}");
        assertHas(
                broker.config(account, side),
                "placement:{cluster:'default'},mirror:{name:'S',opt_start_seq:3,external:{api:'$JS.region-default.API'}}");
        assertThat(post(FAIL_BACK, "").text("detail")).contains("still working");

        copyToSide(3);
        assertStep("running queued queued queued");
        broker.report(account, side, "mirror:{error:{description:'no room'}}");
        assertThat(assertStep("waiting queued queued queued")).contains("is not copying: no room");
        copyToSide(1);
        assertStep("succeeded queued queued queued");
        assertThat(info(side).isMirror()).isFalse();
        assertThat(info(side).subjects()).contains("$PENSTOCK.uncopied." + side);

        String earlier = "UNCOPIED_S_20200101000000";
        List.of(earlier, "OTHER").forEach(name -> ok(post("/streams", "name:'" + name + "',mirror:{name:'S'}")));
        assertStep("succeeded succeeded queued queued");
        assertThat(List.of(info(earlier).isMirror(), info("OTHER").isMirror())).containsExactly(false, true);
        assertThat(answers.subjects())
                .containsSubsequence("$JS.API.STREAM.DELETE.S", "$JS.region-default.API.STREAM.CREATE.S");
        assertHas(
                broker.config(account, "S"),
                "mirror:{name:'M'},placement:null,metadata:{'penstock.failover':'true','penstock.deletion_protection':'true'}");

        assertStep("succeeded succeeded running queued");
        String copied = "ts:'2030-01-01T00:00:01Z',failover:{copied_at:'2030-01-01T00:00:00Z'";
        broker.report(account, "S", copied + ",error:'cut off'}");
        assertThat(assertStep("succeeded succeeded waiting queued")).contains("cut off");
        broker.report(account, "S", copied + "}");
        answers.on("STREAM.CHECK_PROMOTE.S", "config:{}");
        answers.on("STREAM.PROMOTE.S", error(409, 10003, "the mirror is behind"), "config:{name:'S'}");
        assertThat(assertStep("succeeded succeeded waiting queued")).contains("behind");
        assertThat(request()).contains("\"promotions\":1");
        assertStep("succeeded succeeded succeeded queued");
        assertThat(answers.bodies("STREAM.PROMOTE.S")).containsExactly(json("planned:true"), json("planned:true"));
        assertHas(audited("stream.promoted").getFirst(), "result:'success',details:{origin:'M'}");
        assertHas(
                audited("stream.failback_started").getFirst(), "details:{live_stream:'M',side_stream:'" + side + "'}");

        promoteS();
        assertStep("succeeded succeeded succeeded running");
        assertThat(answers.subjects())
                .containsSubsequence("$JS.API.STREAM.DELETE.M", "$JS.region-west.API.STREAM.CREATE.M");
        assertHas(
                broker.config(account, "M"),
                "mirror:{name:'S'},metadata:{'penstock.failover':'true','penstock.deletion_protection':null}");
        assertStep("succeeded succeeded succeeded running");
        broker.report(account, "M", "cluster:{name:'west'}," + CURRENT);
        assertStep("succeeded succeeded succeeded succeeded");
        assertThat(tenant.api().get(operation).text("state")).isEqualTo("succeeded");
        assertHas(audited("stream.standby_restored").getFirst(), "result:'success',details:{standby:'M'}");
    }

    @Test
    void afterAPlannedPromotionTheStreamsSwapRolesAndNothingIsDeletedOrCreated() {
        for (String stream : List.of("S", "M")) {
            answers.on("STREAM.UNCOPIED." + stream, "in_place:true");
            answers.on("STREAM.CHECK_DEMOTE." + stream, "config:{}");
            answers.on("STREAM.DEMOTE." + stream, _ -> {
                String origin = stream.equals("S") ? "M" : "S";
                configure(stream, "mirror:{name:'" + origin + "'},metadata:{'penstock.failover':'true'}");
                broker.report(account, stream, CURRENT);
                return "config:{}";
            });
        }
        assertHas(begin().body(), "in_place:true,uncopied_messages:'0'");
        assertThat(side).isNull();
        assertStep("succeeded queued queued queued");
        assertStep("succeeded succeeded queued queued");
        promoteS();
        assertStep("succeeded succeeded succeeded queued");
        assertStep("succeeded succeeded succeeded running");
        assertStep("succeeded succeeded succeeded succeeded");

        assertThat(info("M").isStandby()).isTrue();
        assertThat(answers.subjects().stream().filter(subject -> subject.matches(".*STREAM\\.(DELETE|CREATE)\\..*")))
                .as("the two of the set-up")
                .containsExactly("$JS.API.STREAM.CREATE.M", "$JS.API.STREAM.CREATE.S");
    }

    @Test
    void theLiveStreamGetsTheUncopiedErasuresBeforeTheOldOneIsDeleted() {
        answers.on("STREAM.UNCOPIED.S", _ -> info("M").messages() == 2 ? "erased:[2]" : "erased:[]");
        begin();
        assertStep("succeeded queued queued queued");

        assertStep("succeeded running queued queued");
        assertThat(answers.bodies("STREAM.MSG.DELETE.M")).containsExactly(json("seq:2"));
        assertThat(answers.requests("STREAM.DELETE.S")).isEmpty();
        assertStep("succeeded succeeded queued queued");
    }

    @Test
    void anErasureThatTheLiveStreamRefusesEndsTheFailback() {
        answers.on("STREAM.UNCOPIED.S", "erased:[2]");
        configure("M", "deny_delete:true");
        begin();
        assertStep("succeeded queued queued queued");

        assertThat(assertStep("succeeded failed queued queued")).contains("Message 2 was erased in S");
        assertThat(answers.requests("STREAM.DELETE.S")).isEmpty();
    }

    @Test
    void aFailbackThatIsEndedBeforeItsTurnPromotesNothing() {
        replaceS();
        broker.report(account, "S", CURRENT);
        answers.on("STREAM.CHECK_PROMOTE.S", _ -> {
            assertThatCode(() -> force("update operation set state = 'failed' where"))
                    .doesNotThrowAnyException();
            return "config:{}";
        });

        assertStep("succeeded succeeded waiting queued");
        assertThat(answers.requests("STREAM.PROMOTE.S")).isEmpty();
    }

    @Test
    void aDemotionWithoutAnAnswerIsRepeatedAndARefusedOneGivesWayToANewCopy() {
        answers.on("STREAM.UNCOPIED.S", "in_place:true");
        answers.on("STREAM.CHECK_DEMOTE.S", "config:{}");
        begin();
        assertStep("succeeded queued queued queued");
        answers.fail("STREAM.DEMOTE.S", ErrorCode.BROKER_TIMEOUT);
        assertStep("succeeded waiting queued queued");
        assertThat(answers.requests("STREAM.DELETE.S")).isEmpty();

        answers.on("STREAM.DEMOTE.S", error(409, 19030, "it lacks earlier messages"));
        assertStep("succeeded succeeded queued queued");
        assertThat(info("S").isStandby()).isTrue();
    }

    @Test
    void redrivenJobsAreInTheSideStreamBeforeTheirConsumerIsDeleted() {
        String job = "{consumer:'w',id:'w/1/%d',subject:'s',hdrs:'',data:'eA=='}";
        answers.on("STREAM.UNCOPIED.S", request -> {
            int offset = request.body().path("offset").asInt();
            return "total:2,jobs:[" + (offset < 2 ? job.replace("%d", Integer.toString(offset)) : "") + "]";
        });
        assertHas(begin().body(), "uncopied_messages:'0',uncopied_redrives:2");
        assertStep("succeeded queued queued queued");
        assertThat(info(side).messages()).isEqualTo(2);

        bean(JetStream.class).call(account, "STREAM.MSG.DELETE." + side, json("seq:1"));
        assertStep("succeeded running queued queued");
        assertThat(answers.requests("STREAM.DELETE.S")).isEmpty();
        assertStep("succeeded succeeded queued queued");
        assertThat(info(side).messages()).isEqualTo(2);
        assertThat(get("/streams/" + side + "/messages/2").body().toString())
                .contains("\"Penstock-Uncopied-Subject\":[\"s\"]");
    }

    @Test
    void nothingBeginsWhileTheBrokerDoesNotCompareTheStreams() {
        answers.fail("STREAM.UNCOPIED.S", ErrorCode.BROKER_TIMEOUT);
        assertThat(refused(post(FAIL_BACK, ""))).isEqualTo("broker_timeout");
        assertThat(bean(JetStream.class).streamNames(account, null)).containsExactly("M", "S");
    }

    @Test
    void withoutRoomForTheCopyNothingIsChanged() {
        answers.on("INFO", "storage:600,limits:{max_storage:1000}");
        configure("M", "max_bytes:600");
        for (String query : List.of("?dry_run=true", "")) {
            assertThat(post(FAIL_BACK + query, "").text("detail")).contains("need room for", "storage_bytes");
        }
        answers.forget("INFO");
        configure("S", "num_replicas:3");
        assertThat(post(FAIL_BACK, "").text("detail")).contains("replicas > 1");
        assertThat(bean(JetStream.class).streamNames(account, null)).containsExactly("M", "S");
    }

    @Test
    void roomThatIsTakenMeanwhileDelaysTheDeletion() {
        begin();
        copyToSide(4);
        assertStep("succeeded queued queued queued");
        answers.on("INFO", "storage:2000,limits:{max_storage:1000}");
        assertThat(assertStep("succeeded waiting queued queued")).contains("need room for");
        assertThat(info("S").messages()).isEqualTo(4);
    }

    @Test
    void theLiveStreamMayHaveOtherSubjectsByNow() {
        configure("M", "subjects:['t']");
        replaceS();
        assertThat(info("S").isStandby()).isTrue();
    }

    @Test
    void aStreamWithMessagesOfItsOwnIsNotDeletedForTheStandby() {
        replaceS();
        promoteS();
        configure("M", "metadata:{'penstock.former_names':'S','penstock.promotion':'S/1'}");
        assertStep("succeeded succeeded succeeded queued");

        assertThat(assertStep("succeeded succeeded succeeded failed")).contains("has no standby");
        assertThat(info("M").messages()).isEqualTo(2);
    }

    @Test
    void aScriptMayDeleteTheFormerLiveStreamAndMirrorAgainItself() {
        replaceS();
        promoteS();
        assertStep("succeeded succeeded succeeded queued");
        ok(delete("/streams/M"));
        assertThat(assertStep("succeeded succeeded succeeded waiting")).contains("delete it permanently");
        ok(delete("/streams/M?permanent=true"));
        assertStep("succeeded succeeded succeeded running");

        configure("M", "retention:'limits'");
        // The account is open in the default region only.
        broker.report(account, "S", "cluster:{name:'west'}");
        broker.report(account, "M", "cluster:{name:'default'}," + CURRENT);
        Answer mirrored = post("/streams/S/actions/mirror", "region:'default',name:'M'");
        assertThat(mirrored.status()).as("%s", mirrored.body()).isEqualTo(201);
        assertStep("succeeded succeeded succeeded succeeded");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.5", "0.6.0"})
    void aFailbackThatAnEarlierReleaseBeganGoesOn(String release) throws SQLException {
        begin();
        copyToSide(4);
        assertStep("succeeded queued queued queued");
        String created = info("S").created().asText();
        String packed = release.equals("0.5")
                ? "S %s 4 default true M %s 3 1 false 3,,2".formatted(created, side)
                : """
                  2.{"home":{"name":"S","region":"default","own":{"metadata":{"penstock.single_replica":null,\
                  "penstock.deletion_protection":"true"},"num_replicas":1}},"created":"%s","lastSeq":4,\
                  "away":{"name":"M","region":"west","own":{"placement":{"tags":["a b"]}}},"side":"%s","keptFrom":3,\
                  "asksBroker":true} 3,,2,0""".formatted(created, side);
        force("update operation set request = null where");
        force("update due_task set kind = 'stream.fail_back', due_at = now(), ref = ref || ' " + packed
                + "' where kind = 'failback.run' and");

        String state = Await.until(Duration.ofMinutes(1), () -> {
            String now = tenant.api().get(operation).text("steps.1.state");
            return now.equals("queued") ? null : now;
        });
        assertThat(state).isEqualTo("succeeded");
        assertHas(
                broker.config(account, "S"),
                "mirror:{name:'M'},num_replicas:1,metadata:{'penstock.deletion_protection':'true'}");
        assertThat(request()).contains("\"promotions\":2");
        assertThat(select("select kind from due_task where")).doesNotContain("stream.fail_back");
    }

    private String request() {
        return bean(Tenancy.class)
                .runAs(
                        tenant.org(),
                        scope -> bean(Operations.class).request(scope, operation.replace("/v1/operations/", "")));
    }

    private void replaceS() {
        begin();
        copyToSide(4);
        assertStep("succeeded queued queued queued");
        assertStep("succeeded succeeded queued queued");
    }

    /** Gives both streams the state after a planned promotion of S. */
    private void promoteS() {
        broker.config(account, "S").remove("mirror");
        configure("S", """
                subjects:['s'],metadata:{'penstock.former_names':'S M','penstock.promotion':'S/2',
                'penstock.final_sequence':'2','penstock.deletion_protection':'true'}""");
        configure(
                "M",
                "metadata:{'penstock.former_names':'S','penstock.promotion':'S/1','penstock.successor':'default/S'}");
        broker.report(account, "S", "cluster:{name:'default'}");
        broker.report(account, "M", "cluster:{name:'west'},superseded_by:{stream:'S'}");
    }

    @Test
    void deletesNothingThatTheSideStreamHasLost() {
        begin();
        copyToSide(4);
        assertStep("succeeded queued queued queued");
        bean(JetStream.class).call(account, "STREAM.MSG.DELETE." + side, json("seq:3"));

        assertThat(assertStep("succeeded failed queued queued")).contains("lost message 3");
        assertThat(info("S").messages()).isEqualTo(4);
        assertHas(audited("stream.promoted").getFirst(), "result:'failure'");
    }

    @Test
    void stopsWhenEitherStreamChangesOrAfterADay() {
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
        task(Duration.ofHours(23)).run(task(FailbackTask.TASK));
        task(Duration.ofHours(24)).run(task(FailbackTask.TASK));
        assertThat(assertStep("succeeded failed queued queued")).contains("24 hours");
        assertThat(answers.requests("STREAM.DELETE.S")).isEmpty();
    }

    private void assertWithoutSideStreamFails(String when, Runnable change, String reason) {
        begin();
        assertThat(side).isNull();
        assertStep("succeeded queued queued queued");
        change.run();
        assertThat(assertStep("succeeded failed queued queued")).as(when).contains(reason);
        broker.report(account, "S", SUPERSEDED);
        answers.forget("STREAM.INFO.M");
        String ref = task(FailbackTask.TASK).ref();
        bean(Tenancy.class).runAs(tenant.org(), _ -> {
            bean(DueTasks.class).remove(FailbackTask.TASK, ref);
            return null;
        });
    }

    private Answer begin() {
        Answer begun = ok(post(FAIL_BACK, ""));
        operation = "/v1/operations/" + begun.text("operation.id");
        side = begun.body().path("side_stream").textValue();
        return begun;
    }

    private void copyToSide(int messages) {
        configure(side, "subjects:['side']");
        IntStream.range(0, messages).forEach(_ -> broker.publish(account, "side", "x"));
    }

    /** Runs the task once, checks the states of the steps, and returns the operation as text. */
    private String assertStep(String states) {
        task.run(task(FailbackTask.TASK));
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
                bean(UncopiedSearch.class),
                bean(SideStreams.class),
                bean(Standbys.class),
                bean(StreamDependents.class),
                bean(StreamFanOut.class),
                CDI.current().getBeanManager().getEvent().select(StreamOpened.class),
                bean(Operations.class),
                bean(DueTasks.class),
                bean(Tenancy.class),
                bean(Audit.class),
                Clock.offset(Clock.systemUTC(), ahead));
    }
}
