package io.penstock.broker.hold;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.hold.HoldTable.Ack;
import io.penstock.broker.internal.HoldMark;
import org.junit.jupiter.api.Test;

class HoldTableTest {
    private static final long SECOND = 1_000_000_000L;

    private final HoldTable table = new HoldTable();

    @Test
    void reportsProgressUntilTheBoundWhichTheWorkerCanRestart() {
        table.add(new HoldMark("a", 30 * SECOND, 15 * SECOND), 0);
        table.add(new HoldMark("b", 600 * SECOND, 15 * SECOND), 0);
        assertThat(table.takeDue(10 * SECOND - 1, 9)).isEmpty();
        assertThat(table.takeDue(10 * SECOND, 9)).containsExactly(new Ack("a", false));
        table.renew("b", 10 * SECOND);
        assertThat(table.takeDue(15 * SECOND, 9)).containsExactly(new Ack("a", true));
        assertThat(table.takeDue(25 * SECOND, 9)).containsExactly(new Ack("b", true));
        assertThat(table.bytes()).isZero();
    }

    @Test
    void aTinyWaitDoesNotMakeItSpin() {
        table.add(new HoldMark("a", 1, SECOND), 0);
        assertThat(table.nextDue(0)).isEqualTo(SECOND / 10);
    }
}
