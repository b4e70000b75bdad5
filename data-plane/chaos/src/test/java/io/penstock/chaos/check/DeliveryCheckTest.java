package io.penstock.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.chaos.check.Consumption.Kind;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Three values were published, the last without an answer. */
class DeliveryCheckTest {
    private final TestingConsumer consumer = new TestingConsumer();

    private List<String> check(long lastSequence) {
        Violations violations = new Violations();
        Publishes publishes = new Publishes(
                "APP",
                Map.of("v1", "s", "v2", "s", "v3", "s"),
                List.of(new Acked(1, "v1", 0, 0), new Acked(2, "v2", 0, 0)));
        DeliveryCheck.check(publishes, consumer.seen(), lastSequence, violations);
        return violations.list();
    }

    private void deliverTwo() {
        consumer.deliver(1, 1, 0, 1);
        consumer.deliver(2, 1, 0, 2);
    }

    @Test
    void letsANewLeaderRepeatWhatTheLogHadNotGot() {
        deliverTwo();
        consumer.deliver(1, 1, 10, 11);
        consumer.deliver(2, 1, 10, 12);

        assertThat(check(2)).isEmpty();
    }

    @Test
    void findsAnAcknowledgedMessageThatNeverCame() {
        consumer.deliver(1, 1, 0, 1);

        assertThat(check(0)).containsExactly("I7: 2 was never delivered to c");
    }

    @Test
    void findsASkippedMessageWhosePublishHadNoAnswer() {
        deliverTwo();

        assertThat(check(3)).containsExactly("I7: 3 was never delivered to c");
    }

    @Test
    void findsASequenceThatIsUsedAgain() {
        deliverTwo();
        consumer.deliver(2, "v3", 1, 10, 11);

        assertThat(check(2)).singleElement().asString().startsWith("I2: c got");
    }

    @Test
    void findsAMessageThatWasStoredTwice() {
        deliverTwo();
        consumer.deliver(3, "v1", 1, 10, 11);

        assertThat(check(3)).containsExactly("I4: c: v1 is stored 2 times");
    }

    @Test
    void findsWhatNobodySent() {
        deliverTwo();
        consumer.deliver(3, "invented", 1, 10, 11);

        assertThat(check(3)).singleElement().asString().startsWith("I6");
    }

    @Test
    void findsFirstDeliveriesOutOfOrderInOnePull() {
        consumer.deliver(2, 1, 0, 1);
        consumer.deliver(1, 1, 0, 2);

        assertThat(check(2)).containsExactly("I3: c got 1 after 2 in one pull, both for the first time");
    }

    @Test
    void findsAFirstDeliveryBehindAnAnsweredAcknowledgement() {
        consumer.deliver(2, 1, 0, 1);
        consumer.reply(Kind.ACK_ANSWERED, 2, 5);
        consumer.deliver(1, 1, 6, 7);

        assertThat(check(2)).singleElement().asString().startsWith("I3: c got 1 as a first delivery");
    }

    @Test
    void letsOneWorkerBeSlowerThanAnother() {
        consumer.deliver(2, 1, 1, 2);
        consumer.reply(Kind.ACK_ANSWERED, 2, 5);
        consumer.deliver(1, 1, 0, 9_000);

        assertThat(check(2)).isEmpty();
    }
}
