package io.penstock.support.observe;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class MetricsPageTest {
    private record TestingSource(String name, Consumer<Gauges> reader) implements GaugeSource {
        @Override
        public void read(Gauges gauges) {
            reader.accept(gauges);
        }
    }

    private static MetricsPage page(Duration patience, GaugeSource... sources) {
        return new MetricsPage(new PrometheusMeterRegistry(PrometheusConfig.DEFAULT), List.of(sources), patience);
    }

    @Test
    void aFailedSourceLosesItsGaugesUntilItIsReadAgain() {
        AtomicInteger reads = new AtomicInteger();
        MetricsPage page = page(
                Duration.ofMinutes(1),
                new TestingSource("database", gauges -> {
                    gauges.queue("mails", reads.incrementAndGet(), 0, 0);
                    if (reads.get() == 2) {
                        throw new IllegalStateException("the database is away");
                    }
                }),
                new TestingSource("other", gauges -> gauges.queue("tasks", 7, 0, 0)));

        assertThat(page.text()).contains("penstock_queue_items{queue=\"mails\"} 1.0");
        assertThat(page.text())
                .doesNotContain("mails")
                .contains(
                        "penstock_metrics_source_up{source=\"database\"} 0.0",
                        "penstock_queue_items{queue=\"tasks\"} 7.0");
        assertThat(page.text())
                .contains(
                        "penstock_metrics_source_up{source=\"database\"} 1.0",
                        "penstock_queue_items{queue=\"mails\"} 3.0");
    }

    @Test
    void aHangingSourceIsLeftOutAndNotAskedAgain() {
        Semaphore asked = new Semaphore(0);
        Semaphore answer = new Semaphore(0);
        MetricsPage page = page(Duration.ofMillis(20), new TestingSource("database", _ -> {
            asked.release();
            answer.acquireUninterruptibly();
        }));

        assertThat(page.text()).contains("penstock_metrics_source_up{source=\"database\"} 0.0");
        asked.acquireUninterruptibly();
        assertThat(page.text()).contains("penstock_metrics_source_up{source=\"database\"} 0.0");

        assertThat(asked.availablePermits()).isZero();
        answer.release();
    }
}
