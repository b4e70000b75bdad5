package io.penstock.jetstream.sourcing;

import static io.penstock.jetstream.TestingRegions.SECOND;
import static io.penstock.jetstream.TestingRegions.config;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.TestingFailover;
import io.penstock.jetstream.state.cut.Erasures;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** For which mirrors an origin remembers its erasures. */
class MirrorErasuresTest extends TestingFailover {
    private static final int MANY = 3 * Erasures.MIN_KEPT;
    private static final String BACKUP = "'mirror':{'name':'M'}";

    /** Erases in rounds, so that the mirrors can confirm in between. */
    private void erase(int from, int to) {
        for (int sequence = from; sequence <= to; sequence++) {
            west.ok("STREAM.MSG.DELETE.S", "{'seq':" + sequence + "}");
            if (sequence % 100 == 0) {
                regions.run(SECOND);
            }
        }
    }

    private long remembered() {
        Erasures erasures = westRegion.hosts.all().getFirst().account("A").stream("S")
                .machine()
                .features()
                .erasures();
        return erasures.count() - erasures.forgotten();
    }

    private void suspendBackup(boolean suspended) {
        east.ok(
                "STREAM.UPDATE.BACKUP",
                config("BACKUP", BACKUP + ",'metadata':{'penstock.suspended':'" + suspended + "'}"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyErasureReachesAStoppedMirrorOfAStandby(boolean promoted) {
        mirrored("S", "");
        east.stream("BACKUP", BACKUP);
        publish(west, 1, MANY + 1);
        settle();
        assertThat(east.messages("BACKUP")).isEqualTo(MANY + 1);
        suspendBackup(true);
        erase(1, MANY);
        settle();
        eastRegion.restart();
        settle();
        if (promoted) {
            east.ok("STREAM.PROMOTE.M", "");
        }

        suspendBackup(false);
        regions.run(5 * SECOND);
        assertThat(east.messages("BACKUP")).isEqualTo(1);
    }

    @Test
    void theOriginForgetsWhatAMirrorOfItsStandbyHasErased() {
        mirrored("S", "");
        east.stream("BACKUP", BACKUP);
        publish(west, 1, MANY);
        settle();
        erase(1, MANY);
        assertThat(remembered()).isLessThanOrEqualTo(2 * Erasures.MIN_KEPT);
    }

    @Test
    void theOriginForgetsWhatAMirrorOfItsStandbyNeverGot() {
        mirrored("S", "");
        east.stream("BACKUP", BACKUP);
        settle();
        regions.cut(eastRegion);
        publish(west, 1, MANY);
        erase(1, MANY);
        regions.heal();
        regions.run(10 * SECOND);
        publish(west, 1, 1);
        erase(MANY + 1, MANY + 1);
        assertThat(remembered()).isEqualTo(Erasures.MIN_KEPT);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMirrorOfAnEarlierStreamHoldsUpNoErasure(boolean standby) {
        west.stream("S", "'subjects':['s.>']");
        east.stream("M", standby ? mirrorOf("S") : "'mirror':{'name':'S'}");
        east.stream("BACKUP", BACKUP);
        publish(west, 1, 5);
        settle();
        west.ok("STREAM.DELETE.S", "");
        west.stream("S", "'subjects':['s.>']");
        publish(west, 1, MANY + 1);
        regions.run(60 * SECOND);
        assertThat(east.ok("STREAM.STATUS.M", "").at("/mirror/stall_reason").asText())
                .isEqualTo("origin_recreated");

        erase(2, MANY + 1);
        assertThat(remembered()).isLessThanOrEqualTo(2 * Erasures.MIN_KEPT);
        assertThat(east.messages("M")).isEqualTo(5);
    }

    @Test
    void anExternalMirrorDoesNotAnswerForItsOriginWithAnErasedMessage() {
        west.stream("S", "'subjects':['s.>'],'allow_direct':true");
        east.stream(
                "M",
                "'mirror':{'name':'S','external':{'api':'$JS.region-west.API'}},'mirror_direct':true,'allow_direct':true");
        publish(west, 1, 2);
        settle();
        erase(1, 1);
        west.ok("STREAM.DELETE.S", "");
        settle();

        for (var client : List.of(east, west)) {
            var got = client.request("$JS.API.DIRECT.GET.S", "{\"seq\":1}");
            assertThat(got == null ? "" : got.payload()).isEmpty();
        }
        assertThat(east.request("$JS.API.DIRECT.GET.M", "{\"seq\":2}").payload())
                .isEqualTo("2");
    }
}
