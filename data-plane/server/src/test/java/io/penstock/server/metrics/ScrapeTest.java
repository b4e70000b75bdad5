package io.penstock.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ScrapeTest {
    private final Scrape scrape = new Scrape();

    @Test
    void writesWholeNumbersPlainlyAndEscapesLabels() {
        scrape.counter("a_bytes", "Bytes.", 12_345_678_901L, "account", "x \"1.0\"\\\n");
        scrape.gauge("b", "None.", -1);
        scrape.seconds("c_seconds", "Time.", 1_500_000_000L);
        scrape.info("d", "Who.", "id", "N1");

        assertThat(scrape.text()).isEqualTo("""
                # TYPE a_bytes counter
                # HELP a_bytes Bytes.
                a_bytes_total{account="x \\"1.0\\"\\\\\\n"} 12345678901
                # TYPE b gauge
                # HELP b None.
                b -1
                # TYPE c_seconds counter
                # HELP c_seconds Time.
                c_seconds_total 1.5
                # TYPE d info
                # HELP d Who.
                d_info{id="N1"} 1
                # EOF
                """);
    }

    @Test
    void countsLatenciesInCumulativeBuckets() {
        LatencyHistograms histograms = new LatencyHistograms();
        histograms.recorders().publish().record(1_000_000, 500);
        histograms.recorders().publish().record(1_000_001);
        histograms.recorders().loopTurn().record(60_000_000_000L);
        histograms.addTo(scrape);

        assertThat(scrape.text())
                .contains(
                        "# TYPE penstock_jetstream_publish_seconds histogram\n",
                        "penstock_jetstream_publish_seconds_bucket{le=\"5.0E-4\"} 0\n",
                        "penstock_jetstream_publish_seconds_bucket{le=\"0.001\"} 500\n",
                        "penstock_jetstream_publish_seconds_bucket{le=\"0.0025\"} 501\n",
                        "penstock_jetstream_publish_seconds_sum 0.501000001\n",
                        "penstock_jetstream_loop_turn_seconds_bucket{le=\"10.0\"} 0\n",
                        "penstock_jetstream_loop_turn_seconds_bucket{le=\"+Inf\"} 1\n",
                        "penstock_journal_sync_seconds_count 0\n");
    }
}
