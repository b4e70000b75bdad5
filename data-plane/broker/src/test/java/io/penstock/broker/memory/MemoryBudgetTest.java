package io.penstock.broker.memory;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MemoryBudgetTest {
    private long now;
    private final MemoryBudget budget = new MemoryBudget(MemoryKind.OUTPUT, 1600, () -> now);
    private final MemoryShare a = budget.share("A");
    private final MemoryShare b = budget.share("B");

    /** Frees its bytes when the test says so, as a connection does on its own loop. */
    private static final class TestingHolder implements MemoryHolder {
        private final MemoryShare share;
        private final long bytes;
        private Runnable done;

        TestingHolder(MemoryShare share, long bytes) {
            this.share = share;
            this.bytes = bytes;
            share.add(this);
            share.charge(bytes);
        }

        @Override
        public long charged() {
            return bytes;
        }

        @Override
        public void evict(Runnable whenFreed) {
            done = whenFreed;
        }

        boolean isEvicted() {
            return done != null;
        }

        void finish(long freed) {
            share.remove(this);
            share.release(freed);
            done.run();
        }
    }

    @Test
    void refusesTheLargestShareAtSevenEighthsAndServesOthers() {
        assertThat(a.tryCharge(1400)).isTrue();
        assertThat(a.tryCharge(1)).isFalse();
        assertThat(b.tryCharge(100)).isTrue();
        assertThat(budget.usage()).isEqualTo(new MemoryStats.Usage(1500, 1600, "A", 1400, 1, 0));
    }

    @Test
    void noticesAtOnceThatAnotherShareIsTheLargest() {
        MemoryShare c = budget.share("C");
        a.charge(800);
        b.charge(700);
        assertThat(a.tryCharge(1)).isFalse();
        a.release(790);
        b.charge(700);
        c.charge(20);
        assertThat(c.tryCharge(1)).isTrue();
        assertThat(b.tryCharge(1)).isFalse();
    }

    @Test
    void evictsTheLargestHolderOfTheLargestShare() {
        TestingHolder small = new TestingHolder(a, 400);
        TestingHolder large = new TestingHolder(a, 500);
        TestingHolder other = new TestingHolder(b, 700);
        assertThat(large.isEvicted()).isFalse();

        b.charge(1);
        b.charge(100);

        assertThat(large.isEvicted()).isTrue();
        large.finish(500);
        assertThat(small.isEvicted()).isFalse();
        assertThat(other.isEvicted()).isFalse();
    }

    @Test
    void evictsTheNextHolderWhenTheFirstFreedNothing() {
        TestingHolder second = new TestingHolder(a, 700);
        TestingHolder first = new TestingHolder(a, 1000);
        assertThat(second.isEvicted()).isFalse();

        first.finish(0);

        assertThat(second.isEvicted()).isTrue();
    }

    @Test
    void sparesSmallSharesWhenTheLargestHasNothingToEvict() {
        a.charge(1500);
        TestingHolder other = new TestingHolder(b, 200);
        now += 1_000_000_000;

        assertThat(b.tryCharge(100)).isTrue();
        assertThat(b.tryCharge(1)).isFalse();
        assertThat(other.isEvicted()).isFalse();
    }

    @Test
    void pressesOnlyTheLargestShareFromHalfTheLimit() {
        a.charge(700);
        b.charge(100);
        assertThat(a.isUnderPressure()).isFalse();
        b.charge(1);
        assertThat(a.isUnderPressure()).isTrue();
        assertThat(b.isUnderPressure()).isFalse();
    }

    @Test
    void evictsWhenTheLimitIsLowered() {
        TestingHolder holder = new TestingHolder(a, 1000);
        budget.setLimit(900);
        assertThat(holder.isEvicted()).isTrue();
    }
}
