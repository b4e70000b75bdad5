package io.penstock.jetstream.failover;

import static io.penstock.jetstream.TestingRegions.SECOND;
import static io.penstock.jetstream.TestingRegions.description;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.TestingFailover;
import io.penstock.jetstream.TestingRegions.Region;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** While the origin's region is down, its standby M is promoted, and then M's standby N in the north. */
class MissedPromotionsTest extends TestingFailover {
    private final Region northRegion = regions.get(1);

    @BeforeEach
    void origin() {
        queueWithOneJob();
    }

    private void promoteTwice() {
        westRegion.kill();
        failOver();
        north.stream("N", mirrorOf("M"));
        settle();
        north.ok("STREAM.PROMOTE.N", "{'planned':true}");
        assertThat(work(north, "S.c", 9)).containsExactly("1");
        settle();
    }

    private void deleteWhileWestIsRetired() {
        retireWest("north");
        north.ok("STREAM.DELETE.N", "");
    }

    private void assertSupersededBy(String stream) {
        assertThat(west.manage("STREAM.INFO.S", "").at("/superseded_by/stream").asText())
                .isEqualTo(stream);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theOriginWaitsForAThirdRegionUnlessItsStandbyIsStillOne(boolean deleted) {
        promoteTwice();
        if (deleted) {
            east.manage("STREAM.DELETE.M", "");
        }
        regions.gateways.heal();
        regions.gateways.cut("north");
        westRegion.start();
        assertOriginDoesNotServeFor(2_000);
        regions.gateways.heal();
        assertOriginDoesNotServeFor(3_000);
        assertSupersededBy("N");
    }

    @Test
    void theOriginWaitsForAThirdRegionThatConnectsWhileItsStandbysRegionIsDown() {
        promoteTwice();
        regions.gateways.cut("east");
        regions.gateways.cut("north");
        westRegion.start();
        regions.run(3 * SECOND);
        regions.gateways.heal();
        regions.gateways.cut("east");
        regions.gateways.systemSilent = true;
        assertOriginDoesNotServeFor(2_000);
        regions.gateways.systemSilent = false;
        assertOriginDoesNotServeFor(4_000);
        assertSupersededBy("N");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSupersededStandbyShowsThatItsOriginWasReplaced(boolean successorDeleted) {
        promoteTwice();
        if (successorDeleted) {
            deleteWhileWestIsRetired();
        }
        regions.gateways.heal();
        if (!successorDeleted) {
            regions.cut(northRegion);
        }
        westRegion.start();
        assertOriginDoesNotServeFor(6_000);
        assertSupersededBy("N");

        east.manage("STREAM.DELETE.M", "");
        settle();
        westRegion.restart();
        assertOriginDoesNotServeFor(6_000);
        west.ok("STREAM.PROMOTE.S", "");
        assertThat(note("S", "promotion")).isEqualTo("S/3");
    }

    @Test
    void anOriginThatItsNodeLoadsAfterReadingTheOtherRegionsWaitsToo() {
        promoteTwice();
        deleteWhileWestIsRetired();
        regions.gateways.heal();
        westRegion.start(2 * SECOND);
        westRegion.log.hold();
        regions.run(2 * SECOND);
        assertThat(pull(west, "S.c", 9)).isEmpty();
        assertOriginDoesNotServeFor(2_000);
        westRegion.log.release();
        assertOriginDoesNotServeFor(3_000);
        assertSupersededBy("N");
    }

    @Test
    void theLatestSuccessorIsNotDeletedBeforeTheFirstOriginHasHeardOfIt() {
        promoteTwice();
        assertThat(east.manage("STREAM.DELETE.M", "").has("error")).isFalse();
        assertThat(description(north.api("STREAM.DELETE.N", ""))).contains("has replaced S");
    }

    @Test
    void aDemotedStandbyShowsThatItsOriginWasReplaced() {
        promoteTwice();
        assertThat(east.manage("STREAM.DEMOTE.M", "").has("error")).isFalse();
        regions.gateways.heal();
        regions.cut(northRegion);
        westRegion.start();
        assertOriginDoesNotServeFor(6_000);
        regions.heal();
        assertSupersededBy("N");
    }

    @Test
    void aSupersededStreamDoesNotReplaceANewStreamOfItsFormerName() {
        promoteTwice();
        deleteWhileWestIsRetired();
        regions.gateways.heal();
        westRegion.start();
        settle();
        west.manage("STREAM.DELETE.S", "");
        west.stream("S", "'subjects':['s.>']");
        westRegion.restart();
        regions.run(6 * SECOND);
        publish(west, 2, 2);
        assertThat(payloads(westRegion, "S")).containsExactly("2");
    }

    @Test
    void aThirdRegionDoesNotHoldUpAnOriginWhoseStandbyIsStillOne() {
        regions.gateways.silent.add("north");
        westRegion.restart();
        regions.run(3 * SECOND / 2);
        west.send("s.a", "2");
        regions.run(SECOND / 10);
        assertThat(payloads(westRegion, "S")).isEqualTo(List.of("1", "2"));
    }
}
