package io.penstock.controlplane.delivery.connector;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.connectorapi.Heartbeat;
import io.penstock.connectorapi.Positions;
import io.penstock.connectorapi.Report;
import io.penstock.connectorapi.TestResult;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Stores what a worker reports, in a worker transaction. Texts can come from a tenant's servers, so they are cleaned
 * instead of refused: one connector must not fail the heartbeat of the others.
 */
@ApplicationScoped
class Reports {
    static final int MAX_REASON_CHARACTERS = 1_000;
    static final int MAX_POSITIONS_CHARACTERS = 64 * 1024;

    private static final String STORE = """
            update connector c set state = r.state, cause = r.cause, reason = r.reason, lag = r.lag,
              down_since = case when r.state <> 'RUNNING' then coalesce(c.down_since, now()) end,
              last_success_at = greatest(c.last_success_at, r.success_at),
              last_error = case when r.cause is null then c.last_error else r.reason end,
              last_error_at = case when r.cause is null then c.last_error_at else now() end,
              positions = coalesce(r.positions, c.positions),
              counts = array[c.counts_before[1] + r.copied, c.counts_before[2] + r.skipped, c.counts_before[3] + r.dead_lettered]
            from jsonb_to_recordset(cast(?2 as jsonb)) as r(id text, epoch bigint, state text, cause text, reason text, lag bigint,
              success_at timestamptz, positions text, copied bigint, skipped bigint, dead_lettered bigint)
            where c.worker = ?1 and c.id = r.id and c.epoch = r.epoch
              and (r.cause is not null or (c.state, c.reason, c.lag, c.last_success_at, c.positions, c.counts) is distinct from
                (r.state, r.reason, r.lag, greatest(c.last_success_at, r.success_at), coalesce(r.positions, c.positions),
                 array[c.counts_before[1] + r.copied, c.counts_before[2] + r.skipped, c.counts_before[3] + r.dead_lettered]))
            """;

    /**
     * A worker learns of a pause or change only after its next report. That report's positions are the newest, unless
     * the connector was reset since: epochs follow the clock.
     */
    private static final String STORE_LAST_POSITIONS = """
            update connector c set positions = cast(cast(c.positions as jsonb) || (cast(r.positions as jsonb) - '%s') as text)
            from jsonb_to_recordset(cast(?2 as jsonb)) as r(id text, epoch bigint, positions text)
            where c.id = r.id and coalesce(c.worker, ?1) = ?1 and c.state is null and r.positions is not null
              and r.epoch < c.epoch and r.epoch >= floor(extract(epoch from c.since) * 1000)
            """.formatted(Positions.SKIP);

    private final Sql sql;

    Reports(Sql sql) {
        this.sql = sql;
    }

    /** Ignores the status of another worker or epoch, and writes no row for an idle connector. */
    void store(String worker, Heartbeat heartbeat) {
        if (!heartbeat.reports().isEmpty()) {
            String reports = ConnectorRow.write(
                    heartbeat.reports().stream().map(Reports::columns).toList());
            sql.update(STORE, worker, reports);
            sql.update(STORE_LAST_POSITIONS, worker, reports);
        }
        for (TestResult result : heartbeat.testResults()) {
            sql.update(
                    "update connector_test set cause = ?, message = ? where connector_id = ? and number = ? and worker = ?",
                    result.cause(),
                    cleaned(Objects.toString(result.message(), "")),
                    result.connector(),
                    result.number(),
                    worker);
        }
    }

    private static ObjectNode columns(Report report) {
        String positions = report.positions() == null || report.positions().isEmpty()
                ? null
                : ConnectorRow.write(new TreeMap<>(report.positions()));
        return JsonNodeFactory.instance
                .objectNode()
                .put("id", report.id())
                .put("epoch", report.epoch())
                .put("state", Objects.toString(report.state(), null))
                .put("cause", Objects.toString(report.cause(), null))
                .put("reason", report.reason() == null ? null : cleaned(report.reason()))
                .put("lag", report.lag() == null ? null : Math.max(0, report.lag()))
                .put("success_at", Objects.toString(report.lastSuccessAt(), null))
                .put(
                        "positions",
                        positions != null && positions.length() <= MAX_POSITIONS_CHARACTERS ? positions : null)
                .put("copied", report.copied())
                .put("skipped", report.skipped())
                .put("dead_lettered", report.deadLettered());
    }

    private static String cleaned(String text) {
        return text.substring(0, Math.min(text.length(), MAX_REASON_CHARACTERS)).replaceAll("[\\p{Cc}\\p{Cs}]", " ");
    }
}
