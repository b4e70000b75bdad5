package io.penstock.localstack.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.localstack.drill.Tally.Fault;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TallyTest {
    private final Tally tally = new Tally(0);
    private final Map<Long, Integer> stored = new HashMap<>();

    @BeforeEach
    void sendOneMessageThatWaitsForTheQuorum() {
        tally.quorumLost();
        int message = tally.nextMessage();
        tally.quorumReturning();
        complete(message, 0, 0);
    }

    @Test
    void passesWithARedeliveryAndARepeatedAcknowledgement() {
        complete(0, 1, 1);
        assertThat(tally.settled()).isTrue();
        Report report = tally.report(stored);
        assertThat(report.exitCode()).isZero();
        assertThat(report.text()).contains("1 of 1", "0 of 1", "0 stored twice, 1 redelivered", "Passed");
    }

    @Test
    void failsForAMessageThatWasConsumedButIsNotStored() {
        stored.clear();
        assertFails("lost, starting with number 0");
    }

    @Test
    void failsForAMessageThatIsStoredButWasNotConsumed() {
        tally.onAck(tally.nextMessage(), 2, 0);
        stored.put(2L, 1);
        assertThat(tally.settled()).isFalse();
        assertFails("lost, starting with number 1");
    }

    @Test
    void aRetryDoesNotHideAnOverwrittenMessage() {
        int message = tally.nextMessage();
        tally.onAck(message, 1, 0);
        complete(message, 0, 0);
        assertFails("lost, starting with number 1");
    }

    @Test
    void failsForAMessageStoredTwice() {
        stored.put(2L, 0);
        assertFails("were stored twice");
    }

    @Test
    void aMessageThatIsNeverAcknowledgedFailsButIsNotLost() {
        tally.nextMessage();
        assertThat(tally.report(stored).lost()).isEmpty();
        assertFails("never acknowledged");
    }

    @Test
    void withoutQuorumOnlyEarlierMessagesMayBeAcknowledged() {
        int earlier = tally.nextMessage();
        tally.quorumLost();
        complete(earlier, 0, 0);
        assertThat(tally.report(stored).exitCode()).isZero();
        complete(tally.nextMessage(), 0, 0);
        assertFails("acknowledged without quorum");
    }

    @Test
    void aDrillThatSentNothingDoesNotPass() {
        assertThat(new Tally(0).report(Map.of()).exitCode()).isEqualTo(1);
    }

    @Test
    void aPauseStartsAtTheLastProgressAndRepeatsDoNotEndIt() {
        complete(tally.nextMessage(), 900, 900);
        tally.begin(Fault.ZONE);
        complete(0, 1000, 1000);
        complete(tally.nextMessage(), 1200, 1400);
        complete(tally.nextMessage(), 1210, 1410);
        tally.begin(Fault.QUORUM);
        complete(tally.nextMessage(), 8210, 9410);
        assertThat(tally.report(stored).text())
                .contains("Zone lost         0 failed publishes; longest wait 0.30 s publishing, 0.50 s consuming")
                .contains("No quorum         0 failed publishes; longest wait 7.00 s publishing, 8.00 s consuming");
    }

    @Test
    void aFailedPublishCountsOnceForTheFaultThatItMet() {
        tally.begin(Fault.PAUSE);
        int message = tally.nextMessage();
        tally.onError(message);
        tally.begin(Fault.QUORUM);
        tally.onError(message);
        complete(message, 0, 0);
        assertThat(tally.report(stored).text())
                .contains("Zone paused       1 failed", "No quorum         0 failed", "Passed");
    }

    @Test
    void aDamagedPayloadHasNoNumber() {
        byte[] payload = DrillStream.payload(42);
        assertThat(DrillStream.number(payload)).hasValue(42);
        assertThat(DrillStream.number(Arrays.copyOf(payload, 30))).isEmpty();
        payload[30] = '5';
        assertThat(DrillStream.number(payload)).isEmpty();
    }

    private void complete(int message, long ackMillis, long deliveryMillis) {
        stored.put(message + 1L, message);
        tally.onAck(message, message + 1L, Duration.ofMillis(ackMillis).toNanos());
        tally.onDelivery(message, Duration.ofMillis(deliveryMillis).toNanos());
    }

    private void assertFails(String reason) {
        Report report = tally.report(stored);
        assertThat(report.exitCode()).isEqualTo(1);
        assertThat(report.text()).contains("FAILED", reason).doesNotContain("Passed");
    }
}
