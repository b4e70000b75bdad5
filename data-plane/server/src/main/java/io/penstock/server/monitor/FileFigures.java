package io.penstock.server.monitor;

import io.penstock.server.metrics.Scrape;
import java.time.Instant;
import java.util.Map;

/**
 * The state of the files that a node reloads by itself.
 *
 * @param expiries by listener, the earliest end of a certificate in use
 * @param authorityExpiries by listener, the earliest end of an authority of its {@code ca_file}
 * @param untrusted whether the cluster's own {@code ca_file} refuses the cluster's certificate
 * @param failing whether changed files cannot be used
 */
public record FileFigures(
        Map<String, Instant> expiries, Map<String, Instant> authorityExpiries, boolean untrusted, boolean failing) {
    void write(Scrape scrape) {
        expiries.forEach((listener, end) -> scrape.gauge(
                "penstock_certificate_expiry_timestamp_seconds",
                "When the first of a listener's certificates ends.",
                end.getEpochSecond(),
                "listener",
                listener));
        authorityExpiries.forEach((listener, end) -> scrape.gauge(
                "penstock_authority_expiry_timestamp_seconds",
                "When the first of the authorities that a listener trusts ends.",
                end.getEpochSecond(),
                "listener",
                listener));
        scrape.gauge(
                "penstock_certificate_untrusted",
                "Whether the cluster's authorities refuse this node's certificate.",
                untrusted ? 1 : 0);
        scrape.gauge(
                "penstock_file_reload_failing",
                "Whether changed certificate or operator files cannot be used.",
                failing ? 1 : 0);
    }
}
