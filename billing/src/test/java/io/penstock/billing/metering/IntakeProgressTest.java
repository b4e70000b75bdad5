package io.penstock.billing.metering;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.billing.testing.BillingTest;
import io.quarkus.test.junit.QuarkusTest;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

@QuarkusTest
class IntakeProgressTest extends BillingTest {
    private static final Instant NOON = Instant.parse("2020-01-01T12:00:00Z");

    @Test
    void usageIsReadOnlyAsFarAsTheRegionThatIsFurthestBehind() {
        UsageRegion east = new UsageRegion("east", true, List.of());
        UsageRegion west = new UsageRegion("west", false, List.of());
        IntakeProgress progress = new IntakeProgress(sql, List.of(east, west));

        transactions.worker(() -> {
            progress.advance(east, NOON.plusSeconds(60));
            assertThat(progress.caughtUpTo(NOON)).isFalse();

            progress.advance(west, NOON);
            assertThat(progress.drainedAt()).contains(NOON);
            assertThat(progress.caughtUpTo(NOON.plusSeconds(1))).isFalse();

            progress.advance(west, NOON.plusSeconds(30));
            progress.advance(west, NOON);
            assertThat(progress.caughtUpTo(NOON.plusSeconds(30))).isTrue();
            return null;
        });
    }
}
