package io.penstock.jetstream.consumer.context;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.consensus.ReplicatedLog;
import io.penstock.consensus.TestingGroupLoop;
import io.penstock.consensus.TestingLog;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DispatcherTest {
    private final TestingGroupLoop loop = new TestingGroupLoop();
    private final Map<String, Long> spent = new HashMap<>();
    private final TestingLog log = new TestingLog(loop);
    private final Dispatcher dispatcher = new Dispatcher(loop, log, () -> {});

    /** A consumer that always has more, at a fixed cost a message. */
    private final class Busy implements Dispatcher.Task {
        private final String account;
        private final int cost;

        Busy(String account, int cost) {
            this.account = account;
            this.cost = cost;
        }

        @Override
        public String account() {
            return account;
        }

        @Override
        public String name() {
            return account;
        }

        @Override
        public void run(Allowance allowance) {
            while (allowance.remains()) {
                allowance.spend(cost);
                spent.merge(account, (long) cost, Long::sum);
            }
            dispatcher.ready(this);
        }
    }

    @BeforeEach
    void lead() {
        log.start(
                new ReplicatedLog.StateMachine() {
                    @Override
                    public void apply(long index, long timestampNanos, byte[] entry, int length, Object attachment) {}

                    @Override
                    public void applied(long index) {}

                    @Override
                    public void failed(Object attachment, Throwable cause) {}

                    @Override
                    public void roleChanged(ReplicatedLog.Role role, String leader, long term) {}
                },
                0);
        loop.runAll();
    }

    @Test
    void anAccountBehindAThousandBusyConsumersIsServedInTheSameBoundedTurn() {
        for (int i = 0; i < 1_000; i++) {
            dispatcher.ready(new Busy("many", 1));
        }
        dispatcher.ready(new Busy("one", 1));

        dispatcher.run();

        assertThat(spent.get("one")).isEqualTo(spent.get("many"));
        assertThat(spent.get("one") + spent.get("many")).isLessThanOrEqualTo(Allowance.TURN);
    }

    @Test
    void largeMessagesBuyNoLargerShare() {
        dispatcher.ready(new Busy("large", 700));
        dispatcher.ready(new Busy("small", 1));

        for (int turn = 0; turn < 100; turn++) {
            dispatcher.run();
        }

        assertThat((double) spent.get("large") / spent.get("small")).isBetween(0.95, 1.05);
    }
}
