package io.penstock.support.observe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.eclipse.microprofile.health.HealthCheckResponse.Status;
import org.junit.jupiter.api.Test;

class BackgroundJobsTest {
    private final AtomicLong nanos = new AtomicLong();
    private final BackgroundJobs jobs = new BackgroundJobs(nanos::get);

    @Test
    void aRunBeyondTheLimitIsReportedUntilItEnds() {
        Runnable stuck = jobs.watched("invoices", () -> {
            jobs.watched("invoices", () -> nanos.set(BackgroundJobs.MAX_RUN_TIME.toNanos()))
                    .run();
            assertThat(jobs.call().getStatus()).isEqualTo(Status.UP);

            nanos.addAndGet(Duration.ofSeconds(1).toNanos());
            assertThat(jobs.call().getStatus()).isEqualTo(Status.DOWN);
            assertThat(jobs.call().getData()).contains(Map.of("invoices", 901L));
            Gauges gauges = new Gauges();
            jobs.read(gauges);
            assertThat(gauges.readings().getFirst().value()).isEqualTo(901);
            throw new IllegalStateException("the connection timed out");
        });

        assertThatIllegalStateException().isThrownBy(stuck::run);
        assertThat(jobs.call().getStatus()).isEqualTo(Status.UP);
    }
}
