package io.penstock.jetstream.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.storage.disk.WatchedDisk;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DiagnosisTest {
    private final Diagnosis diagnosis = new Diagnosis();

    private Ailment withStuckLoop(long now, long writeMillis) {
        Vitals vitals = new Vitals(new WatchedDisk.Sample(writeMillis, 0, 0), now, 1);
        return diagnosis.judge(now, vitals, Map.of()).report().ailment();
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
