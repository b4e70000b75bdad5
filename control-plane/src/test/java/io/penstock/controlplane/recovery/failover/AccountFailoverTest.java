package io.penstock.controlplane.recovery.failover;

import static io.penstock.controlplane.clients.broker.TestingAnswers.error;
import static io.penstock.controlplane.testing.SampleOf.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.TestingAnswers;
import io.penstock.controlplane.clients.region.TwoRegions;
import io.penstock.controlplane.platform.audit.BrokerAudit;
import io.penstock.controlplane.streams.stream.StreamOpened;
import io.penstock.controlplane.tenants.account.TwoRegionAccounts;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.Await;
import io.penstock.controlplane.testing.PostgresResource;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.TenantWithBroker;
import io.penstock.support.problem.ErrorCode;
import io.quarkus.test.junit.QuarkusMock;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.inject.spi.CDI;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The account is at home in `default` and open in `west`, with the streams A and B. The application's own rounds run the tasks. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class AccountFailoverTest extends TenantWithBroker {
    private static final String MIRROR = "/actions/mirror";
    private static final String SWITCH = "/actions/switch";
    private static final String RETURN = "/actions/return";
    private static final String WEST = "region:'west'";
    private static final String DRY = "?dry_run=true";

    private TestingRegions regions;

    @BeforeEach
    void openTwoRegions() throws SQLException {
        TwoRegionAccounts.install();
        Event<Object> events = CDI.current().getBeanManager().getEvent();
        QuarkusMock.installMockForType(
                new Promotions(
                        bean(JetStream.class),
                        bean(BrokerAudit.class),
                        TwoRegions.REGIONS,
                        events.select(StreamOpened.class),
                        bean(StreamDependents.class)),
                Promotions.class);
        PostgresResource.force("update account set other_regions = 'west' where id = '" + account + "'");
        regions = new TestingRegions(broker, account);
        create("name:'A'");
        create("name:'B'");
    }

    @AfterEach
    void dropTheTasks() throws SQLException {
        force("update operation set state = 'failed' where state = 'waiting' and");
    }

    @Test
    void aPlannedRoundIsTwoCallsAndEndsAsItBeganWithoutADeletion() {
        ok(post("/kv", "name:'c'"));
        assertThat(states()).containsExactly("A unprotected", "B unprotected", "KV_c unprotected");
        assertThat(succeeds(MIRROR, WEST).path("steps").findValuesAsText("name"))
                .containsExactly("A", "B", "KV_c");
        JsonNode before = status().path("streams");
        assertHas(before.get(2), "kind:'kv_bucket',state:'protected',region:'default'");
        assertHas(before.at("/2/standbys/0"), "name:'KV_c_WEST',region:'west',age:'1s'");
        assertThat(before.findValues("problem")).allMatch(JsonNode::isNull);

        for (int round = 0; round < 2; round++) {
            succeeds(SWITCH, "planned:true");
            assertHas(
                    status(),
                    "standby_region:'west',request:{region:'west',planned:true},operation:{kind:'account.switch'}");
            assertHas(status().at("/streams/0"), "name:'A',state:'switched',live_stream:'A_WEST',region:'west'");
            succeeds(RETURN, "");
            assertThat(status().path("streams")).isEqualTo(before);
        }
        assertThat(answers.subjects()).noneMatch(subject -> subject.contains("STREAM.DELETE"));
        assertThat(answers.bodies("STREAM.PROMOTE.A_WEST")).containsOnly(json("planned:true"));
        assertHas(audited("account.switch_started").getFirst(), "details:{region:'west',planned:true}");
        assertThat(succeeds(RETURN, "").path("steps")).isEmpty();
    }

    @Test
    void statusAndSwitchAskALostRegionNothingAndReturnCopiesAgain() {
        ok(post("/streams/A/consumers", "name:'w'"));
        succeeds(MIRROR, WEST);
        create("name:'NEW'");
        regions.lose("default");

        assertThat(states()).containsExactly("A unreachable", "B unreachable", "NEW unreachable");
        assertHas(status(), "missing_regions:['default'],mqtt:'unknown'");
        JsonNode plan = ok(post(SWITCH + DRY, "")).body();
        assertHas(plan.at("/streams/0"), "action:'promote',target_stream:'A_WEST',state_age:'1s'");
        assertHas(plan.at("/streams/2"), "action:'none',problem:'NEW does not answer.'");
        assertThat(refused(post(SWITCH, "planned:true"))).isEqualTo("state_conflict");
        assertThat(regions.promoted()).isEmpty();

        succeeds(SWITCH, "");
        assertThat(states()).containsExactly("A switched", "B switched", "NEW unreachable");
        assertThat(List.of(refused(post(RETURN, "")), refused(post(MIRROR, WEST))))
                .containsOnly("unavailable");

        regions.lose("");
        succeeds(RETURN, "");
        assertThat(states()).containsExactly("A protected", "B protected", "NEW unprotected");
        assertThat(answers.requests("STREAM.DELETE.A")).hasSize(1);
    }

    @Test
    void theDryRunOfASwitchWarnsOfMissingMessagesAndNotOfTheLostOrigin() {
        succeeds(MIRROR, WEST);
        String silent = ",ts:'2030-01-01T00:00:01Z',failover:{copied_at:'2030-01-01T00:00:00Z',"
                + "error:'stream %s does not answer',gap:%d}";
        regions.report("A_WEST", silent.formatted("A", 0));
        regions.report("B_WEST", silent.formatted("B", 7));
        regions.lose("default");

        JsonNode plan = ok(post(SWITCH + DRY, "")).body();
        assertThat(plan.at("/streams/0/problem").isNull()).isTrue();
        assertThat(plan.at("/streams/1/problem").asText()).contains("it lacks 7");
    }

    @Test
    void mirroringLeavesOutWhatCanHaveNoStandbyAndFindsFreeNames() {
        String longest = "L".repeat(255);
        create("name:'A_WEST',mirror:{name:'A'}");
        create("name:'COUNT',allow_msg_counter:true");
        create("name:'" + longest + "'");
        create("name:'THERE',placement:{cluster:'west'}");
        create("name:'TRASHED',deletion_protection:false");
        broker.publish(account, "TRASHED", "x");
        ok(delete("/streams/TRASHED"));
        broker.startMqtt(account);

        JsonNode plan = ok(post(MIRROR + DRY, WEST)).body();
        assertThat(plan.path("streams").findValuesAsText("action"))
                .containsExactly("mirror", "none", "mirror", "none", "mirror", "mirror");
        assertHas(status(), "mqtt:'stays_behind'");
        assertThat(Stream.of("standby_region", "operation").map(status()::get)).allMatch(JsonNode::isNull);

        succeeds(MIRROR, WEST);
        assertThat(states())
                .containsExactly(
                        "A protected",
                        "A_WEST excluded",
                        "B protected",
                        "COUNT excluded",
                        longest + " protected",
                        "THERE protected");
        JsonNode streams = status().path("streams");
        assertHas(streams.at("/0/standbys/0"), "name:'A_WEST_2'");
        assertThat(streams.at("/4/standbys/0/name").asText()).hasSize(255).endsWith("_WEST");
        assertHas(streams.at("/5/standbys/0"), "name:'THERE_DEFAULT',region:'default'");
        assertThat(succeeds(SWITCH, "").path("steps").findValuesAsText("name")).containsExactly("A", "B", longest);
        assertThat(succeeds(RETURN, "").path("steps")).hasSize(3);
    }

    @Test
    void nothingIsCreatedUnlessAllCopiesFit() {
        List.of("A", "B").forEach(stream -> broker.publish(account, stream, "x"));
        answers.on("INFO", "streams:2,storage:200,limits:{max_storage:399}");
        assertThat(post(MIRROR, WEST).text("detail")).contains("room for 1 more bytes");
        answers.on("INFO", "streams:2,storage:200,limits:{max_storage:400,max_streams:3}");
        assertThat(post(MIRROR + DRY, WEST).text("params.limit")).isEqualTo("streams");
        assertThat(states()).containsExactly("A unprotected", "B unprotected");

        answers.on("INFO", "streams:2,storage:200,limits:{max_storage:400,max_streams:4}");
        assertHas(ok(post(MIRROR + DRY, WEST)).body(), "room:{streams:2,storage_bytes:'200'}");
    }

    @Test
    void aReturnDeletesNothingUnlessAllCopiesFit() {
        switchUnplanned();
        List.of("A", "B").forEach(stream -> broker.publish(account, stream, "x"));
        answers.on("INFO", "storage:200,limits:{max_storage:399}");
        assertThat(post(RETURN, "").text("detail")).contains("room for 1 more bytes");
        assertThat(states()).containsExactly("A switched", "B switched");
    }

    @Test
    void aStreamThatFailsStopsNoOtherAndASecondCallRetriesOnlyIt() {
        succeeds(MIRROR, WEST);
        answers.on("STREAM.PROMOTE.A_WEST", error(409, 19030, "the mirror is behind"));
        JsonNode failed = ended(post(SWITCH, "planned:true"));
        assertHas(failed, "state:'failed'");
        assertThat(failed.path("error").asText()).contains("1 of 2 streams: A.");
        assertThat(failed.at("/steps/0/error").asText()).contains("behind");
        assertThat(states()).containsExactly("A protected", "B switched");
        assertThat(ok(post(RETURN + DRY, "")).body().findValuesAsText("action")).containsExactly("none", "fail_back");

        answers.forget("STREAM.PROMOTE.A_WEST");
        assertThat(succeeds(SWITCH, "planned:true").path("steps").findValuesAsText("name"))
                .containsExactly("A");
    }

    @Test
    void aSecondCallContinuesARunningOperationAndOtherActionsWait() {
        succeeds(MIRROR, WEST);
        answers.fail("STREAM.PROMOTE.A_WEST", ErrorCode.UNAVAILABLE);
        Answer first = ok(post(SWITCH, "planned:true"));
        awaitSteps(first, "waiting", "succeeded");
        assertThat(List.of(refused(post(RETURN, "")), refused(post(MIRROR + DRY, WEST))))
                .containsOnly("state_conflict");

        Answer second = ok(post(SWITCH, ""));
        assertThat(second.text("operation.id")).isEqualTo(first.text("operation.id"));
        answers.forget("STREAM.PROMOTE.A_WEST");
        assertHas(ended(second), "state:'succeeded'");
        assertThat(regions.promoted()).containsExactly("B_WEST", "A_WEST");
    }

    @Test
    void aStreamFailsAfterTwoMinutesWithoutProgressHoweverOldTheActionIs() throws SQLException {
        succeeds(MIRROR, WEST);
        answers.fail("STREAM.PROMOTE.A_WEST", ErrorCode.UNAVAILABLE);
        Answer begun = ok(post(SWITCH, "planned:true"));
        awaitSteps(begun, "waiting", "succeeded");

        long earlier = System.currentTimeMillis() - Duration.ofMinutes(10).toMillis();
        force("update operation set request = jsonb_set(request::jsonb, '{calledAtMillis}', '" + earlier
                + "') where state = 'waiting' and");
        // A run asks four times, and one run may be under way.
        int twoRunsLater = answers.requests("STREAM.PROMOTE.A_WEST").size() + 8;
        JsonNode later = await(
                begun,
                operation -> !operation.path("state").asText().equals("waiting")
                        || answers.requests("STREAM.PROMOTE.A_WEST").size() > twoRunsLater);
        assertHas(later, "state:'waiting'");

        answers.fail("STREAM.LIST", ErrorCode.BROKER_TIMEOUT);
        int twoListsLater = answers.requests("STREAM.LIST").size() + 4;
        later = await(
                begun,
                operation -> !operation.path("state").asText().equals("waiting")
                        || answers.requests("STREAM.LIST").size() > twoListsLater);
        assertHas(later, "state:'waiting'");
        answers.forget("STREAM.LIST");

        force("update operation set updated_at = now() - interval '3 minutes' where state = 'waiting' and");
        assertHas(ended(begun), "state:'failed'");
    }

    @Test
    void receiversSwitchAndReturnBeforeTheirSenders() {
        create("name:'Y'");
        create("name:'Z',sources:[{name:'Y'}]");
        bean(JetStream.class)
                .call(
                        account,
                        "CONSUMER.CREATE.A.w",
                        json("config:{durable_name:'w',metadata:{'penstock.dead_letter_subject':'Y'}}"));
        succeeds(MIRROR, WEST);
        succeeds(SWITCH, "planned:true");
        assertThat(regions.promoted()).containsSubsequence("Z_WEST", "Y_WEST", "A_WEST");

        configure("Z_WEST", "sources:[{name:'Y'}]");
        succeeds(RETURN, "");
        assertThat(regions.promoted()).containsSubsequence("Z", "Y");
    }

    @Test
    void streamsThatFeedEachOtherSwitchToo() {
        configure("A", "sources:[{name:'B'}]");
        configure("B", "sources:[{name:'A'}]");
        succeeds(MIRROR, WEST);
        succeeds(SWITCH, "");
        assertThat(regions.promoted()).hasSize(2);
    }

    @Test
    void anUnplannedSwitchEndsARunningReturnAndItsFailbacksAndTheNextReturnGoesOn() {
        succeeds(MIRROR, WEST);
        succeeds(SWITCH, "planned:true");
        answers.on("STREAM.CHECK_PROMOTE.A", error(409, 19030, "the mirror is behind"));
        Answer stuck = ok(post(RETURN, ""));
        awaitSteps(stuck, "waiting", "succeeded");
        assertThat(refused(post(SWITCH, "planned:true"))).isEqualTo("state_conflict");

        succeeds(SWITCH, "");
        assertThat(ended(stuck).path("error").asText()).contains("replaced by a switch");
        assertThat(select("select id from operation where state = 'waiting' and"))
                .isEmpty();

        answers.forget("STREAM.CHECK_PROMOTE.A");
        succeeds(RETURN, "");
        assertThat(states()).containsExactly("A protected", "B protected");
    }

    @Test
    void aSwitchLetsAStreamServeAgainThatHadStoppedForItsLostHome() {
        switchUnplanned();
        regions.report("A_WEST", ",superseded_by:{stream:'A',pending:'decided'}");
        regions.lose("default");
        answers.on("STREAM.PROMOTE.A_WEST", "config:{name:'A_WEST'}");
        assertThat(succeeds(SWITCH, "").path("steps").findValuesAsText("name")).containsExactly("A");
        assertThat(answers.requests("STREAM.PROMOTE.A_WEST")).hasSize(2);
    }

    @Test
    void aSwitchThatWouldLeaveEveryStreamBehindIsRefusedAndTheStatusSaysWhy() {
        assertThat(refused(post(SWITCH, WEST))).isEqualTo("state_conflict");

        succeeds(MIRROR, WEST);
        succeeds(SWITCH, "planned:true");
        assertThat(succeeds(SWITCH, "").path("steps")).isEmpty();
        regions.lose("west");
        assertThat(List.of(refused(post(SWITCH, "region:'default'")), refused(post(SWITCH + DRY, "region:'default'"))))
                .containsOnly("state_conflict");
        assertThat(status().at("/streams/0/problem").asText()).contains("A is superseded and cannot take over");
    }

    @Test
    void aStandbyBesideTheSupersededStreamStaysInItsRowAndIsReportedAsUnpromotable() {
        succeeds(MIRROR, WEST);
        succeeds(SWITCH, "planned:true");
        configure("A", "subjects:['old']");
        create("name:'A_HOME',mirror:{name:'A_WEST'},metadata:{'penstock.failover':'true'}");
        String obstacle = "A_HOME cannot be promoted while the superseded A ";
        assertThat(status().at("/streams/0/problem").asText()).startsWith(obstacle);

        regions.lose("west");
        assertThat(states()).containsExactly("A unreachable", "B unreachable");
        assertThat(ok(post(SWITCH + DRY, "region:'default'")).text("streams.0.problem"))
                .startsWith(obstacle);
    }

    @Test
    void aReturnRestoresAStandbyThatAFailbackDidNotAndAHomeThatIsLost() {
        succeeds(MIRROR, WEST);
        succeeds(SWITCH, "planned:true");
        JetStream api = bean(JetStream.class);
        List.of("STREAM.DEMOTE.A", "STREAM.PROMOTE.A", "STREAM.DELETE.B")
                .forEach(request -> api.call(account, request, null));
        assertThat(states()).containsExactly("A unprotected", "B switched");
        assertThat(ok(post(MIRROR + DRY, WEST)).text("streams.0.action")).isEqualTo("restore_standby");

        succeeds(RETURN, "");
        assertThat(status().path("streams").findValuesAsText("live_stream")).containsExactly("A", "B");
        assertThat(states()).containsExactly("A protected", "B protected");
    }

    @Test
    void mirroringASwitchedAccountLetsItSurviveTheLossOfTheRegionThatServes() {
        switchUnplanned();
        assertThat(ok(post(MIRROR + DRY, WEST)).text("streams.0.problem")).contains("deleted and copied again");
        succeeds(MIRROR, WEST);
        assertHas(status().at("/streams/0"), "state:'switched',live_stream:'A_WEST'");
        assertHas(status().at("/streams/0/standbys/0"), "name:'A',region:'default'");
        assertThat(regions.promoted()).containsExactlyInAnyOrder("A_WEST", "B_WEST");

        regions.lose("west");
        assertThat(states()).containsExactly("A unreachable", "B unreachable");
        assertThat(post(SWITCH, "").text("detail")).endsWith("switch with default as the region.");
        succeeds(SWITCH, "region:'default'");
        assertThat(status().path("streams").findValuesAsText("live_stream")).containsExactly("A", "B");

        regions.lose("");
        answers.on("STREAM.UNCOPIED.A_WEST", AccountFailoverTest::oneUncopiedJob);
        succeeds(RETURN, "republish:true");
        assertThat(states()).containsExactly("A protected", "B protected");
        assertThat(info("A").messages()).isEqualTo(1);
    }

    @Test
    void aStandbyOfAnEarlierStreamOfThatNameProtectsNothingAndIsReplaced() {
        succeeds(MIRROR, WEST);
        regions.report("A_WEST", ",failover:{stopped:true,error:'the origin was created again or restored'}");
        assertThat(states()).containsExactly("A unprotected", "B protected");
        regions.lose("default");
        JsonNode plan = ok(post(SWITCH + DRY, "")).body();
        assertThat(plan.path("streams").findValuesAsText("action")).containsExactly("none", "promote");
        assertThat(plan.at("/streams/0/problem").asText()).startsWith("A_WEST has stopped copying");

        regions.lose("");
        succeeds(MIRROR, WEST);
        assertThat(states()).containsExactly("A protected", "B protected");
        succeeds(SWITCH, "");
        assertThat(regions.promoted()).containsExactlyInAnyOrder("A_WEST_2", "B_WEST");
        assertThat(answers.subjects()).noneMatch(subject -> subject.contains("STREAM.DELETE"));
    }

    @Test
    void aReturnFailsAtOnceForAHomeThatHasStoppedCopying() {
        switchUnplanned();
        succeeds(MIRROR, WEST);
        regions.report("A", ",failover:{stopped:true,error:'the origin has lost messages'}");
        assertThat(ok(post(RETURN + DRY, "")).text("streams.0.problem")).contains("the origin has lost messages");
        JsonNode operation = ended(post(RETURN, ""));
        assertHas(operation, "state:'failed'");
        assertThat(operation.at("/steps/0/error").asText()).contains("the origin has lost messages");
        assertThat(states()).containsExactly("A switched", "B protected");
    }

    @Test
    void theDryRunOfAReturnNamesTheConsumersThatTheStreamAtHomeWillLack() {
        ok(post("/streams/A/consumers", "name:'late'"));
        switchUnplanned();
        broker.config(account, "A_WEST")
                .withObjectProperty("metadata")
                .put("penstock.promoted_state_at", "2100-01-01T00:00:00Z");

        JsonNode plan = ok(post(RETURN + DRY, "")).body();
        assertThat(plan.at("/streams/0/problem").asText()).contains("will be deleted: late.");
    }

    @Test
    void aReturnKeepsAConsumerThatWasCreatedAfterTheLastCopy() {
        ok(post("/streams/A/consumers", "name:'late',max_deliver:7,deliver_policy:'new'"));
        switchUnplanned();
        ok(post("/streams/A_WEST/consumers", "name:'new'"));
        broker.config(account, "A_WEST")
                .withObjectProperty("metadata")
                .put("penstock.skipped_sequences", "3-1000002")
                .put("penstock.promoted_state_at", "2020-01-01T00:00:00Z");

        int listed = answers.requests("CONSUMER.LIST.A_WEST").size();
        assertThat(ok(post(RETURN + DRY, "")).text("streams.0.problem")).endsWith("replaced them: late.");
        assertThat(answers.requests("CONSUMER.LIST.A_WEST")).hasSize(listed + 1);
        assertThat(answers.requests("CONSUMER.CREATE.A_WEST.late")).isEmpty();

        answers.on("CONSUMER.CREATE.A_WEST.late", error(400, 10026, "maximum consumers limit reached"));
        assertThat(ended(post(RETURN, "")).at("/steps/0/error").asText()).contains("Only A has the consumer late");
        assertThat(answers.requests("STREAM.DELETE.A")).isEmpty();

        answers.forget("CONSUMER.CREATE.A_WEST.late");
        answers.on("CONSUMER.RESET.A_WEST.late", error(409, 10003, "not now"), "reset_seq:3");
        succeeds(RETURN, "");
        assertHas(
                answers.bodies("CONSUMER.CREATE.A_WEST.late").getFirst(), "config:{durable_name:'late',max_deliver:7}");
        assertThat(answers.subjects().stream().map(subject -> subject.replaceFirst(".*API.", "")))
                .containsSubsequence("CONSUMER.CREATE.A_WEST.late", "STREAM.DELETE.A");
        assertThat(answers.bodies("CONSUMER.RESET.A_WEST.late")).containsExactly(json("seq:3"), json("seq:3"));
    }

    @Test
    void aReturnLeavesTheSideStreamOfAStreamThatOnlyReadsSources() {
        switchUnplanned();
        answers.on("STREAM.UNCOPIED.A", AccountFailoverTest::oneUncopiedJob);
        succeeds(RETURN, "");
        configure("A", "subjects:[],sources:[{name:'B'}]");
        assertHas(status().at("/side_streams/0"), "stream:'A',republishable:false");
        succeeds(RETURN, "republish:true");
        assertHas(status(), "uncopied_messages:'1'");
    }

    @Test
    void aReturnCountsUncopiedJobsAndPublishesThemAgainOnRequest() {
        switchUnplanned();
        answers.on("STREAM.UNCOPIED.A", AccountFailoverTest::oneUncopiedJob);
        assertHas(ok(post(RETURN + DRY, "")).body(), "uncopied_redrives:1,room:{streams:1}");
        succeeds(RETURN, "");
        assertHas(status(), "uncopied_messages:'1'");
        assertHas(status().at("/side_streams/0"), "stream:'A',republishable:true");

        ApiClient narrow = ApiClient.withToken(base, tenant.token("developer", "streams:write"));
        assertThat(narrow.post(tenant.accountPath() + RETURN, json("republish:true"))
                        .text("params.permission"))
                .isEqualTo("messages:read");
        succeeds(RETURN, "republish:true");
        assertHas(status(), "uncopied_messages:'0',side_streams:[]");
        assertThat(info("A").messages()).isEqualTo(1);
    }

    @Test
    void aSwitchLeavesMessagesInAnAnsweringOriginOnlyWithPlannedFalse() {
        succeeds(MIRROR, WEST);
        answers.on(
                "STREAM.PROMOTE.A_WEST",
                request -> request.body().path("planned").asBoolean(true) ? error(409, 19030, "it is behind") : null);
        assertHas(ended(post(SWITCH, "")), "state:'failed'");
        assertThat(regions.promoted()).containsExactly("B_WEST");
        assertThat(answers.bodies("STREAM.PROMOTE.A_WEST")).hasSize(3);

        answers.forget("STREAM.PROMOTE.A_WEST");
        succeeds(SWITCH, "planned:false");
        assertThat(answers.bodies("STREAM.PROMOTE.A_WEST").getLast()).isEqualTo(json("planned:false"));
    }

    @Test
    void aReturnPublishesTheSideStreamOfABucketUnlessItIsToldNotTo() {
        String side = "UNCOPIED_KV_c_20300101000000";
        ok(post("/streams", "name:'" + side + "',subjects:['$KV.c.>']"));
        store("$KV.c.theme", "dark", Map.of());
        broker.config(account, side).setAll(SideForm.withoutMirror(broker.config(account, side)));
        ok(post("/kv", "name:'c'"));

        succeeds(RETURN, "republish:false");
        assertHas(status(), "uncopied_messages:'1'");
        succeeds(RETURN, "");
        assertHas(status(), "side_streams:[]");
        assertThat(info("KV_c").messages()).isOne();
    }

    @Test
    void aStreamThatIsDeletedMeanwhileEndsItsStepAndIsNotRevivedByASwitch() {
        succeeds(MIRROR, WEST);
        regions.report("A_WEST", "");
        Answer copying = ok(post(MIRROR, WEST));
        awaitSteps(copying, "running");
        broker.publish(account, "A", "x");
        ok(patch("/streams/A", "deletion_protection:false"));
        ok(delete("/streams/A"));
        assertHas(ended(copying), "state:'succeeded',steps:[]");

        regions.lose("default");
        succeeds(SWITCH, "");
        assertThat(regions.promoted()).containsExactly("B_WEST");
    }

    @Test
    void theRegionMustBeOpenAndTurningMirroringOffKeepsTheStandbys() {
        assertThat(Stream.of(post(MIRROR, "region:'default'"), post(MIRROR, "region:'north'"), post(SWITCH, ""))
                        .map(TenantWithBroker::refused))
                .containsOnly("region");
        ok(post("/kv", "name:'c'"));
        ApiClient narrow = ApiClient.withToken(base, tenant.token("developer", "streams:write"));
        assertThat(narrow.post(tenant.accountPath() + MIRROR, json(WEST)).text("params.permission"))
                .isEqualTo("kv:write");

        succeeds(MIRROR, WEST);
        ok(delete("/failover"));
        assertThat(status().get("standby_region").isNull()).isTrue();
        assertThat(states()).containsExactly("A protected", "B protected", "KV_c protected");
    }

    @Test
    void theStatusCostsTheSameRequestsForAnyNumberOfStreams() {
        IntStream.range(0, 20).forEach(number -> create("name:'S" + number + "'"));
        succeeds(MIRROR, WEST);
        int before = answers.subjects().size();
        status();
        assertThat(answers.subjects().stream().skip(before).filter(subject -> subject.matches(".*\\.S\\d+.*")))
                .isEmpty();
    }

    private static String oneUncopiedJob(TestingAnswers.Request request) {
        return request.body().path("offset").asInt() == 0
                ? "total:1,jobs:[{consumer:'w',id:'w/1/1',subject:'A',hdrs:'',data:'eA=='}]"
                : "total:1,jobs:[]";
    }

    private void switchUnplanned() {
        succeeds(MIRROR, WEST);
        regions.lose("default");
        succeeds(SWITCH, "");
        regions.lose("");
    }

    private void create(String fields) {
        ok(post("/streams", fields));
    }

    private JsonNode status() {
        return ok(get("/failover")).body();
    }

    private List<String> states() {
        return status().path("streams")
                .valueStream()
                .map(row -> row.path("name").asText() + " " + row.path("state").asText())
                .toList();
    }

    private JsonNode succeeds(String action, String fields) {
        JsonNode operation = ended(post(action, fields));
        assertThat(operation.path("state").asText()).as("%s", operation).isEqualTo("succeeded");
        return operation;
    }

    private JsonNode ended(Answer begun) {
        return await(begun, operation -> !operation.path("state").asText().equals("waiting"));
    }

    private void awaitSteps(Answer begun, String... states) {
        await(
                begun,
                operation -> operation.path("steps").findValuesAsText("state").equals(List.of(states)));
    }

    private JsonNode await(Answer begun, Predicate<JsonNode> reached) {
        String path = "/v1/operations/" + ok(begun).text("operation.id");
        return Await.until(Duration.ofSeconds(60), () -> {
            JsonNode operation = tenant.api().get(path).body();
            return reached.test(operation) ? operation : null;
        });
    }
}
