package io.penstock.controlplane.recovery.failover;

import static io.penstock.controlplane.testing.SampleOf.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.region.Regions;
import io.penstock.controlplane.clients.region.TwoRegions;
import io.penstock.controlplane.platform.audit.BrokerAudit;
import io.penstock.controlplane.platform.tenancy.Locator;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.streams.stream.LiveStreams;
import io.penstock.controlplane.streams.stream.StreamOpened;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.ConnectorSeeds;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.TenantWithBroker;
import io.penstock.support.problem.ErrorCode;
import io.quarkus.test.junit.QuarkusMock;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.inject.spi.CDI;
import java.time.Instant;
import java.util.HashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** S has three messages, and its mirror M in the west has two. The application has one region, so the test builds its own beans. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class PromotionsTest extends TenantWithBroker {
    private static final String PROMOTE = "/streams/M/actions/promote";

    @BeforeEach
    void mirror() {
        Event<Object> events = CDI.current().getBeanManager().getEvent();
        Regions regions = TwoRegions.REGIONS;
        StreamDependents dependents = new StreamDependents(
                bean(Tenancy.class), bean(Locator.class), regions, events.select(LiveStreams.Seen.class));
        QuarkusMock.installMockForType(
                new Promotions(
                        bean(JetStream.class),
                        bean(BrokerAudit.class),
                        regions,
                        events.select(StreamOpened.class),
                        dependents),
                Promotions.class);
        ok(post("/streams", "name:'S',subjects:['s.>']"));
        ok(post("/streams", "name:'M',mirror:{name:'S'}"));
        IntStream.range(0, 3).forEach(_ -> broker.publish(account, "s.a", "x"));
        broker.report(account, "M", "cluster:{name:'west'},state:{last_seq:2}");
        answers.on("STREAM.CHECK_PROMOTE.M", "config:{}");
        answers.on("STREAM.PROMOTE.M", _ -> {
            broker.config(account, "M").remove("mirror");
            configure("M", "metadata:{'penstock.former_names':'S','penstock.promotion':'S/1'}");
            return info("M").json().toString();
        });
    }

    @Test
    void aDryRunShowsTheLagAndPromotesNothing() {
        assertHas(
                ok(post(PROMOTE + "?dry_run=true", "planned:false")).body(),
                "origin:{name:'S',state:'reachable',lag:'1'}");
        assertThat(answers.bodies("STREAM.CHECK_PROMOTE.M")).containsExactly(json("planned:false"));
        assertThat(info("M").isMirror()).isTrue();
    }

    @Test
    void aPromotionSaysAndAuditsWhatStaysBehind() {
        assertThat(ok(post(PROMOTE, "planned:true")).text("origin.warning"))
                .startsWith("S keeps 1 message after sequence 2");
        assertHas(
                audited("stream.promoted").getFirst(),
                "details:{origin:'S',origin_state:'reachable',lag:'1',last_seq:'2'}");
    }

    @Test
    void aRepeatedPromotionDoesNotReachTheNode() {
        ok(post(PROMOTE, "planned:true,subjects:['a','b']"));

        assertThat(ok(post(PROMOTE, "")).body().get("origin").isNull()).isTrue();
        assertThat(answers.bodies("STREAM.PROMOTE.M")).containsExactly(json("planned:true,subjects:['a','b']"));
    }

    @Test
    void connectorsAndSnapshotSchedulesFollowThePromotedStream() {
        new ConnectorSeeds().add(tenant, new HashMap<>());
        ok(post(
                "/snapshot-schedules",
                "stream:'S',every:'24h',keep:1,start_at:'" + Instant.now().plusSeconds(3600) + "'"));

        ok(post(PROMOTE, ""));
        assertThat(select("select stream from snapshot_schedule where")).containsExactly("M");
        assertThat(select("select stream || first_stream from connector where")).containsExactly("MS");
    }

    @ParameterizedTest
    @CsvSource({"UNAVAILABLE, unreachable", "BROKER_TIMEOUT, unreachable", "NOT_FOUND, deleted"})
    void anOriginThatIsAwayOrDeletedHasThatState(ErrorCode failure, String state) {
        answers.fail("STREAM.INFO.S", failure);

        assertThat(get("/streams/M/origin").text("state")).isEqualTo(state);
    }

    @Test
    void anotherFailureOfTheOriginIsAnError() {
        answers.fail("STREAM.INFO.S", ErrorCode.BROKER_ERROR);

        assertThat(refused(get("/streams/M/origin"))).isEqualTo("broker_error");
    }

    @Test
    void onlyAFailoverMirrorFollowsItsOriginsSuccessor() {
        answers.on("STREAM.INFO.S", "superseded_by:{stream:'N'}");
        answers.on("STREAM.INFO.N", "state:{last_seq:9}");
        assertThat(get("/streams/M/origin").text("name")).isEqualTo("S");

        broker.report(account, "M", "state:{last_seq:2},failover:{consumers:0}");
        assertHas(get("/streams/M/origin").body(), "name:'N',lag:'7'");
    }

    @Test
    void aPendingSuccessorIsNotYetTheOrigin() {
        answers.on("STREAM.INFO.S", "superseded_by:{stream:'N',pending:'decided'}");
        answers.on("STREAM.INFO.N", "state:{last_seq:9}");
        broker.report(account, "M", "state:{last_seq:2},failover:{consumers:0}");

        assertThat(get("/streams/M/origin").text("name")).isEqualTo("S");
    }

    @Test
    void aMirrorOfAnotherAccountIsNotPromoted() {
        configure("M", "mirror:{name:'S',external:{api:'X'}}");

        assertThat(post(PROMOTE, "").text("detail")).contains("another account");
    }

    @Test
    void aMirrorOfADeletedOriginIsPromoted() {
        answers.fail("STREAM.INFO.S", ErrorCode.NOT_FOUND);

        assertThat(ok(post(PROMOTE, "")).text("origin.state")).isEqualTo("deleted");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "?dry_run=true"})
    void aSupersededStreamIsNotPromotedAgain(String query) {
        ok(post(PROMOTE, ""));
        broker.report(account, "M", "superseded_by:{region:'default',stream:'S'}");

        Answer again = post(PROMOTE + query, "");
        assertThat(refused(again)).isEqualTo("state_conflict");
        assertThat(again.text("detail")).contains("superseded by S");
        assertThat(answers.requests("STREAM.PROMOTE.M")).hasSize(1);
    }

    @Test
    void aSupersededStreamIsPromotedAgainOnceItsSuccessorIsGone() {
        ok(post(PROMOTE, ""));
        broker.report(account, "M", "superseded_by:{region:'default',stream:'S',missing:true}");

        ok(post(PROMOTE, ""));
        assertThat(answers.requests("STREAM.PROMOTE.M")).hasSize(2);
    }

    @Test
    void anOriginWhoseSuccessorWasLostTakesTheWorkBack() {
        answers.on("STREAM.PROMOTE.S", info("S").json().toString());
        broker.report(account, "S", "cluster:{name:'west'},superseded_by:{stream:'M',pending:'decided'}");

        ok(post("/streams/S/actions/promote", ""));
        assertThat(answers.requests("STREAM.PROMOTE.S")).hasSize(1);
        assertHas(audited("stream.promoted").getFirst(), "details:{taken_back_from:'M'}");
    }

    @Test
    void aSupersededStreamGetsNoFailoverMirror() {
        broker.report(account, "S", "cluster:{name:'west'},superseded_by:{stream:'M',pending:'decided'}");

        assertThat(post("/streams/S/actions/mirror", "region:'default',failover:true")
                        .text("detail"))
                .contains("superseded");
    }

    @Test
    void aDryRunMakesNoMirror() {
        broker.report(account, "S", "cluster:{name:'west'}");

        ok(post("/streams/S/actions/mirror?dry_run=true", "region:'default'"));
        assertThat(get("/streams/S_DEFAULT").status()).isEqualTo(404);
    }

    @Test
    void aNewMirrorIsNamedAfterItsRegionAndPlacedThere() {
        broker.report(account, "S", "cluster:{name:'west'}");

        Answer made = ok(post("/streams/S/actions/mirror", "region:' Default '"));
        assertHas(made.body(), "name:'S_DEFAULT',mirror:{name:'S'},placement:{cluster:'default'}");
        assertThat(made.header("Location")).endsWith("/streams/S_DEFAULT");
    }
}
