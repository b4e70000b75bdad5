package io.penstock.consensus.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.consensus.Await;
import io.penstock.consensus.ThreadedGroupLoop;
import java.time.Clock;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ApplyQueueTest {
    private static final int ENTRY_BYTES = 1 << 20;

    private final RaftMemory memory = new RaftMemory(256 << 20);

    private static ApplyQueue.Taker into(List<Long> applied) {
        return new ApplyQueue.Taker() {
            @Override
            public void entry(ApplyQueue.Committed entry) {
                applied.add(entry.index());
            }

            @Override
            public void endOfRun() {}
        };
    }

    private static List<ApplyQueue.Committed> entry(long index) {
        return List.of(new ApplyQueue.Committed(index, new byte[0], ENTRY_BYTES, null));
    }

    @Test
    void aStalledLoopHoldsItsOwnGroupAtTheNodesBudgetAndNoOther() throws Exception {
        List<Long> stalledApplied = new CopyOnWriteArrayList<>();
        List<Long> otherApplied = new CopyOnWriteArrayList<>();
        CompletableFuture<Void> gate = new CompletableFuture<>();
        try (ThreadedGroupLoop stalledLoop = new ThreadedGroupLoop("stalled", Clock.systemUTC());
                ThreadedGroupLoop otherLoop = new ThreadedGroupLoop("other", Clock.systemUTC())) {
            stalledLoop.execute(gate::join);
            ApplyQueue stalled = new ApplyQueue(stalledLoop, into(stalledApplied), memory);
            ApplyQueue other = new ApplyQueue(otherLoop, into(otherApplied), memory);
            Thread engine = Thread.ofPlatform()
                    .daemon()
                    .start(() -> LongStream.range(0, 100).forEach(index -> stalled.entries(entry(index))));
            await(() -> engine.getState() == Thread.State.TIMED_WAITING);

            assertThat(stalled.full()).isTrue();
            assertThat(memory.unapplied()).hasValue(memory.unappliedBudget() + ENTRY_BYTES);
            other.entries(entry(0));
            await(() -> otherApplied.size() == 1);

            gate.complete(null);
            await(() -> stalledApplied.size() == 100);
        }
        assertThat(stalledApplied).isSorted();
        assertThat(memory.unapplied()).hasValue(0);
    }

    private static void await(BooleanSupplier condition) {
        Await.until("the queue gets there", condition);
    }
}
