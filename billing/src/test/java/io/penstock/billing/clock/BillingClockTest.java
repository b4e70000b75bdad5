package io.penstock.billing.clock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.billing.testing.BillingTest;
import io.quarkus.test.junit.QuarkusTest;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

@QuarkusTest
class BillingClockTest extends BillingTest {
    @Test
    void moveSurvivesARestartAndLeavesEarlierTimesAlone() {
        Instant earlier = Instant.now().minusMillis(2);
        Instant mapped = clock.at(earlier);
        api().post("/clock", "{\"advance_seconds\":3600}").expect(200);

        BillingClock restarted = new BillingClock(transactions, sql, true);
        restarted.load(null);
        assertThat(restarted.at(earlier)).isEqualTo(mapped);
        assertThat(restarted.now()).isAfter(mapped.plus(Duration.ofMinutes(59)));
    }

    @Test
    void movesOnlyForwardAndOnlyWhenAllowed() {
        api().post("/clock", "{\"to\":\"2020-01-01T00:00:00Z\"}").expect(422);
        assertThatThrownBy(() -> new BillingClock(transactions, sql, false).advance(Duration.ofDays(1)))
                .hasMessageContaining("penstock.clock.movable");
    }
}
