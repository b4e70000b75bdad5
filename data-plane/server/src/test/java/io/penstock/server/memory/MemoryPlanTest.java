package io.penstock.server.memory;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemoryPlanTest {
    private static final long MIB = 1 << 20;

    @ParameterizedTest
    @ValueSource(longs = {64, 247, 256, 257, 2048, 30_720, 1_000_000})
    void budgetsLeaveThreeTenthsOfTheHeapFree(long heapMebibytes) {
        MemoryPlan plan = new MemoryPlan(0, heapMebibytes * MIB, 80 * MIB);

        assertThat(plan.jetStream() + plan.index() + plan.archiveCache() + plan.subscriptions() * 3 / 2 + plan.input())
                .isBetween(plan.heap() / 2, plan.heap() / 10 * 7);
        assertThat(plan.memoryStreams()).isPositive().isLessThan(plan.jetStream());
    }

    @Test
    void aSmallHeapGetsFewLoops() {
        assertThat(new MemoryPlan(0, 256 * MIB, 0).loops(64)).isEqualTo(4);
        assertThat(new MemoryPlan(0, 256 * MIB, 0).loops(2)).isEqualTo(2);
        assertThat(new MemoryPlan(0, 4096 * MIB, 0).loops(64)).isEqualTo(64);
    }

    @Test
    void warnsWhenTheProcessCanOutgrowItsLimit() {
        assertThat(new MemoryPlan(512 * MIB, 256 * MIB, 80 * MIB).warning()).isNull();
        assertThat(new MemoryPlan(0, 4096 * MIB, 4096 * MIB).warning()).isNull();
        assertThat(new MemoryPlan(512 * MIB, 1024 * MIB, 80 * MIB).warning()).contains("1104 MiB", "512 MiB", "-Xmx");
        assertThat(new MemoryPlan(256 * MIB, 64 * MIB, 48 * MIB).warning()).contains("too small", "320 MiB");
    }
}
