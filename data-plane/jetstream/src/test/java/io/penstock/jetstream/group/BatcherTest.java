package io.penstock.jetstream.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.consensus.ReplicatedLog;
import io.penstock.consensus.TestingGroupLoop;
import io.penstock.consensus.TestingLog;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.RecordType;
import io.penstock.protocol.binary.ByteReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BatcherTest {
    private static final Waiter FORCED = Waiter.NOBODY;

    private static final Waiter ASYNC = new Waiter() {
        @Override
        public void applied(ApplyResult result) {}

        @Override
        public boolean async() {
            return true;
        }
    };

    @Test
    void aLingerDelaysNeitherTheFirstEntryNorAFullOne() {
        TestingGroupLoop loop = new TestingGroupLoop();
        TestingLog log = new TestingLog(loop);
        Batcher batcher = new Batcher(loop, log, 5_000);
        log.start(
                new TestingIdleMachine() {
                    @Override
                    public void apply(long index, long timestampNanos, byte[] entry, int length, Object attachment) {
                        batcher.settled((Batcher.Entry) attachment, new ArrayList<>());
                    }
                },
                0);
        batcher.add("A", new byte[1], FORCED);
        assertThat(batcher.pump()).isZero();

        loop.advance(2_000);
        batcher.add("A", new byte[1], FORCED);
        assertThat(batcher.pump()).isEqualTo(3_000);
        batcher.add("B", new byte[1], FORCED);
        loop.advance(3_000);
        batcher.pump();
        loop.runAll();
        assertThat(log.lastIndex()).isEqualTo(2);

        batcher.add("A", new byte[256 << 10], FORCED);
        batcher.pump();
        assertThat(batcher.isEmpty()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"400000,false", "4000000,true"})
    void aSecondRecordOverlapsTheFirstOnlyWhenTheReplicasAreFarApart(long roundTripNanos, boolean overlaps) {
        TestingGroupLoop loop = new TestingGroupLoop();
        TestingLog log = new TestingLog(loop);
        Batcher batcher = new Batcher(loop, log, 0);
        log.start(
                new TestingIdleMachine() {
                    @Override
                    public void apply(long index, long timestampNanos, byte[] entry, int length, Object attachment) {
                        batcher.applied((Batcher.Entry) attachment);
                        batcher.settled((Batcher.Entry) attachment, new ArrayList<>());
                    }
                },
                0);
        log.hold();
        batcher.add("A", new byte[1], FORCED);
        batcher.pump();
        loop.advance(roundTripNanos);
        log.release();
        loop.runAll();

        log.hold();
        batcher.add("A", new byte[1], FORCED);
        batcher.pump();
        batcher.add("B", new byte[1], FORCED);
        assertThat(batcher.pump()).isEqualTo(overlaps ? roundTripNanos / 4 : 0);
        loop.advance(roundTripNanos / 4);
        batcher.pump();
        assertThat(batcher.isEmpty()).isEqualTo(overlaps);
    }

    @Test
    void anEntryOfAsyncRecordsAloneIsNotForced() {
        assertThat(asyncEntries(ASYNC, ASYNC)).isOne();
    }

    @Test
    void oneOtherRecordHasItsEntryForcedWhereverItStands() {
        assertThat(asyncEntries(FORCED, ASYNC)).isZero();
        assertThat(asyncEntries(ASYNC, FORCED)).isZero();
    }

    @Test
    void aRecordDoesNotWaitBehindTheBacklogOfAnotherAccount() {
        TestingGroupLoop loop = new TestingGroupLoop();
        TestingLog log = new TestingLog(loop);
        Batcher batcher = new Batcher(loop, log, 0);
        List<String> order = new ArrayList<>();
        log.start(
                new TestingIdleMachine() {
                    @Override
                    public void apply(long index, long timestampNanos, byte[] entry, int length, Object attachment) {
                        ByteReader in = new ByteReader(entry, 0, length);
                        while (in.hasMore()) {
                            byte[] record = in.block();
                            record[0] &= (byte) ~RecordType.KEEP_ORDER;
                            order.add(new String(record, StandardCharsets.UTF_8));
                        }
                        List<Runnable> released = new ArrayList<>();
                        batcher.settled((Batcher.Entry) attachment, released);
                        released.forEach(Runnable::run);
                        batcher.pump();
                    }
                },
                0);
        List<String> backlog = IntStream.range(0, 20_000).mapToObj(i -> "a" + i).toList();
        backlog.forEach(record -> batcher.add("A", record.getBytes(StandardCharsets.UTF_8), FORCED));
        batcher.afterPending("A", () -> order.add("after A"));
        batcher.add("B", "b".getBytes(StandardCharsets.UTF_8), FORCED);
        batcher.afterPending("B", () -> order.add("after B"));
        batcher.pump();
        loop.runAll();

        assertThat(order.indexOf("b")).isBetween(0, 200);
        assertThat(order.indexOf("after B")).isEqualTo(1_000);
        assertThat(order).filteredOn(record -> record.matches("a[0-9]+")).isEqualTo(backlog);
        assertThat(order).last().isEqualTo("after A");
        assertThat(batcher.idle()).isTrue();
    }

    @Test
    void anEntryTakesFewChangesOfConsumers() {
        TestingGroupLoop loop = new TestingGroupLoop();
        TestingLog log = new TestingLog(loop);
        log.start(new TestingIdleMachine(), 0);
        Batcher batcher = new Batcher(loop, log, 0);
        for (int i = 0; i < 96; i++) {
            batcher.add("A", new byte[] {(byte) RecordType.CONSUMER_PUT.code()}, FORCED);
        }

        batcher.pump();
        loop.runAll();

        assertThat(log.lastIndex()).isEqualTo(3);
    }

    private static int asyncEntries(Waiter... records) {
        TestingGroupLoop loop = new TestingGroupLoop();
        TestingLog log = new TestingLog(loop);
        log.start(new TestingIdleMachine(), 0);
        Batcher batcher = new Batcher(loop, log, 0);
        for (Waiter waiter : records) {
            batcher.add("A", new byte[1], waiter);
        }
        batcher.pump();
        return log.asyncProposals();
    }

    private static class TestingIdleMachine implements ReplicatedLog.StateMachine {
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
