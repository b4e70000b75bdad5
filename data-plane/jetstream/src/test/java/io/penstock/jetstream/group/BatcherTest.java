package io.penstock.jetstream.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.consensus.ReplicatedLog;
import io.penstock.consensus.TestingGroupLoop;
import io.penstock.consensus.TestingLog;
import org.junit.jupiter.api.Test;

class BatcherTest {
    private static final Waiter FORCED = Waiter.NOBODY;

    private static final Waiter ASYNC = new Waiter() {
        @Override
        public void applied(Object result) {}

        @Override
        public boolean async() {
            return true;
        }
    };

    @Test
    void anEntryOfAsyncRecordsAloneIsNotForced() {
        assertThat(asyncEntries(ASYNC, ASYNC)).isOne();
    }

    @Test
    void oneOtherRecordHasItsEntryForcedWhereverItStands() {
        assertThat(asyncEntries(FORCED, ASYNC)).isZero();
        assertThat(asyncEntries(ASYNC, FORCED)).isZero();
    }

    private static int asyncEntries(Waiter... records) {
        TestingGroupLoop loop = new TestingGroupLoop();
        TestingLog log = new TestingLog(loop);
        log.start(new TestingIdleMachine(), 0);
        Batcher batcher = new Batcher(loop, log);
        for (Waiter waiter : records) {
            batcher.add("A", new byte[1], waiter);
        }
        batcher.pump();
        return log.asyncProposals();
    }

    private static final class TestingIdleMachine implements ReplicatedLog.StateMachine {
        @Override
        public void apply(long index, long timestampNanos, byte[] entry, int length, Object attachment) {}

        @Override
        public void applied(long index) {}

        @Override
        public void failed(Object attachment, Throwable cause) {}

        @Override
        public void roleChanged(ReplicatedLog.Role role, String leader, long term) {}
    }
}
