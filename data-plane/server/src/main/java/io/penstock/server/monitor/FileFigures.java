package io.penstock.server.monitor;

import io.penstock.server.metrics.Scrape;
import java.time.Instant;
import java.util.Map;

/**
 * The state of the files that a node reloads by itself.
 *
 * @param expiries by listener, the earliest end of a certificate in use
 * @param failing whether changed files cannot be used
 */
public record FileFigures(Map<String, Instant> expiries, boolean failing) {
    void write(Scrape scrape) {
        expiries.forEach((listener, end) -> scrape.gauge(
                "penstock_certificate_expiry_timestamp_seconds",
                "When the first of a listener's certificates ends.",
                end.getEpochSecond(),
                "listener",
                listener));
        scrape.gauge(
                "penstock_file_reload_failing",
                "Whether changed certificate or operator files cannot be used.",
                failing ? 1 : 0);
    }
}
