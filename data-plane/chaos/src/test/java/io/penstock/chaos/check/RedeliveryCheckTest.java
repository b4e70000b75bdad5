package io.penstock.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.chaos.check.Consumption.Kind;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A message was pulled at 0 and came at 100 ms. */
class RedeliveryCheckTest {
    private final TestingConsumer consumer = new TestingConsumer();

    RedeliveryCheckTest() {
        consumer.deliver(1, 1, 0, 100);
    }

    private List<String> check() {
        Violations violations = new Violations();
        RedeliveryCheck.check(consumer.seen(), violations);
        return violations.list();
    }

    @Test
    void findsARedeliveryHoweverSoonAfterTheAnswer() {
        consumer.reply(Kind.ACK_ANSWERED, 1, 6_000);
        consumer.deliver(1, 2, 6_001, 6_002);

        assertThat(check()).singleElement().asString().startsWith("I8: 1 came again to c, on a pull sent 1 ms after");
    }

    @Test
    void letsARedeliveryBeOnItsWayHoweverLong() {
        consumer.reply(Kind.ACK_ANSWERED, 1, 6_000);
        consumer.deliver(1, 2, 5_999, 60_000);

        assertThat(check()).isEmpty();
    }

    @Test
    void findsARedeliveryBeforeAckWait() {
        consumer.deliver(1, 2, 4_000, 4_999);

        assertThat(check()).singleElement().asString().startsWith("I8: 1 came to c for the 2. time after 4999 ms");
    }

    @Test
    void countsAckWaitFromThePullAsTheDeliveryMayHaveBeenSlow() {
        consumer.deliver(1, 2, 4_000, 5_000);

        assertThat(check()).isEmpty();
    }

    @Test
    void letsANewLeaderRepeatADeliveryAtOnce() {
        consumer.deliver(1, 1, 200, 300);

        assertThat(check()).isEmpty();
    }

    @Test
    void aRefusalExplainsOneRedeliveryAndNoSecond() {
        consumer.reply(Kind.NAK, 1, 150);
        consumer.deliver(1, 2, 200, 300);
        consumer.deliver(1, 2, 400, 500);
        assertThat(check()).isEmpty();

        consumer.deliver(1, 3, 600, 700);
        assertThat(check()).singleElement().asString().contains("3. time");
    }

    @Test
    void aLaterRefusalExplainsNothing() {
        consumer.deliver(1, 2, 200, 300);
        consumer.reply(Kind.NAK, 1, 350);

        assertThat(check()).hasSize(1);
    }
}
