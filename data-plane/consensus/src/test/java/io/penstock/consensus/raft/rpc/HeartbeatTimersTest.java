package io.penstock.consensus.raft.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.JRaftUtils;
import io.penstock.consensus.raft.group.EngineSetup;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeartbeatTimersTest {
    @ParameterizedTest
    @CsvSource({
        "1003,199,197",
        "1150,199,50",
        "-50,199,50",
        "1001,198,199",
        "1010,150,150",
        "1150,60,60",
        "1150,1200,1200"
    })
    void movesOnlyHeartbeatsToTheCommonMoment(long nowMillis, long delayMillis, long expectedMillis) {
        assertThat(HeartbeatTimers.align(nowMillis * 1_000_000, delayMillis * 1_000_000))
                .isEqualTo(expectedMillis * 1_000_000);
    }

    @Test
    void theEngineUsesIt() {
        EngineSetup.once();
        assertThat(JRaftUtils.raftTimerFactory()).isInstanceOf(HeartbeatTimers.class);
    }
}
