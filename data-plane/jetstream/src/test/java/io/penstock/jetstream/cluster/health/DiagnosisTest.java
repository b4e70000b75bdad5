package io.penstock.jetstream.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.storage.disk.WatchedDisk;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DiagnosisTest {
    private static final BrokenLinks.Reach WHOLE = new BrokenLinks.Reach(Set.of("b", "c"), Set.of());

    private final Diagnosis diagnosis = new Diagnosis();

    private Ailment withStuckLoop(long now, long writeMillis) {
        Vitals vitals = new Vitals(new WatchedDisk.Sample(writeMillis, 0, 0), now, 1, 0);
        return diagnosis.judge(now, vitals, Map.of(), WHOLE).report().ailment();
    }

    private static Diagnosis.Heard peer(Ailment ailment, long stallMillis, boolean afterStall, String... hears) {
        return new Diagnosis.Heard(
                new HealthReport(ailment, false, 0, 1, 0, stallMillis, Set.of(hears)), 0, afterStall);
    }

    private Diagnosis.Verdict judge(long stallMillis, Map<String, Diagnosis.Heard> peers, BrokenLinks.Reach reach) {
        return diagnosis.judge(0, new Vitals(new WatchedDisk.Sample(0, 0, 0), 0, 1, stallMillis), peers, reach);
    }

    @Test
    void aNodeThatStallsTwiceWhileAPeerRunsGivesWayToIt() {
        Map<String, Diagnosis.Heard> peers = Map.of("b", peer(Ailment.NONE, 0, true));

        assertThat(judge(1_000, peers, WHOLE).report().ailment()).isEqualTo(Ailment.NONE);
        Diagnosis.Verdict second = judge(1_900, peers, WHOLE);
        assertThat(second.report().ailment()).isEqualTo(Ailment.STALLS);
        assertThat(second.responsive()).containsExactly("b");
    }

    @Test
    void nodesThatStallTogetherStayWell() {
        var peers = Map.of("b", peer(Ailment.NONE, 950, true), "c", peer(Ailment.NONE, 0, false));

        assertThat(judge(1_900, peers, WHOLE).report().avoided()).isFalse();
    }

    @Test
    void onlyAPeerWithoutACutLinkOfItsOwnSucceedsANodeWithOne() {
        var peers =
                Map.of("c", peer(Ailment.NONE, 0, false, "a", "b"), "d", peer(Ailment.LINK_CUT, 0, false, "a", "b"));

        Diagnosis.Verdict verdict = judge(0, peers, new BrokenLinks.Reach(Set.of("c", "d"), Set.of("b")));

        assertThat(verdict.report().ailment()).isEqualTo(Ailment.LINK_CUT);
        assertThat(verdict.responsive()).containsExactly("c");
    }

    @Test
    void aLoopMayStandStillForLongerThanADisk() {
        assertThat(withStuckLoop(1_900, 0)).isEqualTo(Ailment.NONE);
        assertThat(withStuckLoop(2_000, 0)).isEqualTo(Ailment.LOOP_HANGS);
    }

    @Test
    void aLoopThatWakesJustAfterItsDiskIsNotBlamed() {
        assertThat(withStuckLoop(5_000, 5_000)).isEqualTo(Ailment.WRITES_HANG);
        assertThat(withStuckLoop(5_100, 0)).isEqualTo(Ailment.WRITES_HANG);
        assertThat(withStuckLoop(6_000, 0)).isEqualTo(Ailment.LOOP_HANGS);
    }
}
