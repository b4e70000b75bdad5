package io.penstock.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.chaos.check.Consumption.Kind;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Two messages are out, which is the limit; the second is acknowledged at 10 ms. */
class PendingCheckTest {
    private final TestingConsumer consumer = new TestingConsumer();

    PendingCheckTest() {
        consumer.deliver(1, 1, 0, 1);
        consumer.deliver(2, 1, 0, 2);
        consumer.reply(Kind.ACK, 2, 10);
    }

    private List<String> check(long time, long ackFloor, long ackPending) {
        Violations violations = new Violations();
        ConsumerSample sample = new ConsumerSample(TestingConsumer.nanos(time), 2, ackFloor, ackPending);
        PendingCheck.check(consumer.seen(), List.of(sample), violations);
        return violations.list();
    }

    @Test
    void takesAnAcknowledgementThatIsSentAsArrivedOrNot() {
        consumer.deliver(3, 1, 0, 10);

        assertThat(check(11, 0, 1)).isEmpty();
        assertThat(check(11, 0, 2)).isEmpty();
    }

    @Test
    void findsADeliveryBeyondTheLimitWhateverTheServerCounts() {
        consumer.deliver(3, 1, 0, 9);

        assertThat(check(5, 0, 2)).containsExactly("I9: c got 3 with at least 3 unacknowledged; max_ack_pending is 2");
    }

    @Test
    void findsASampleBeyondTheLimit() {
        assertThat(check(5, 0, 3)).containsExactly("I9: c has 3 unacknowledged messages, the limit is 2");
    }

    @Test
    void findsAMessageThatIsNeitherPendingNorAcknowledged() {
        assertThat(check(5, 0, 1)).singleElement().asString().startsWith("I7");
    }

    @Test
    void findsAFloorAboveWhatNobodyAcknowledged() {
        assertThat(check(11, 1, 1)).singleElement().asString().startsWith("I7");
    }
}
