package io.penstock.consensus.raft.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class AppendWindowTest {
    @Test
    void aboveTheNodesBudgetOnlyTheGroupThatHoldsMuchGetsAShortPipeline() {
        AtomicLong node = new AtomicLong();
        AppendWindow heavy = new AppendWindow(node, 8 << 20);
        AppendWindow light = new AppendWindow(node, 8 << 20);
        int full = heavy.getMaxReplicatorInflightMsgs();

        heavy.add(8 << 20, false);
        assertThat(heavy.getMaxReplicatorInflightMsgs()).isEqualTo(full);
        light.add(1000, false);
        assertThat(heavy.getMaxReplicatorInflightMsgs())
                .isEqualTo(AppendWindow.SHORT_PIPELINE)
                .isLessThan(full);
        assertThat(light.getMaxReplicatorInflightMsgs()).isEqualTo(full);
        heavy.add(-1000, false);
        assertThat(heavy.getMaxReplicatorInflightMsgs()).isEqualTo(full);
    }

    @Test
    void aFollowerThatCatchesUpGetsAShortPipelineBelowTheNodesBudget() {
        AppendWindow window = new AppendWindow(new AtomicLong(), Long.MAX_VALUE);

        window.add(AppendWindow.MAX_CATCH_UP_BYTES, true);
        assertThat(window.getMaxReplicatorInflightMsgs()).isGreaterThan(AppendWindow.SHORT_PIPELINE);
        window.add(1, true);
        assertThat(window.getMaxReplicatorInflightMsgs()).isEqualTo(AppendWindow.SHORT_PIPELINE);
    }
}
