package io.penstock.connectors.worker;

import io.penstock.connectorapi.Assignment;
import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.ConnectorState;
import io.penstock.connectorapi.Grant;
import io.penstock.connectorapi.Report;
import io.penstock.connectors.runner.RunnerProtocol;
import io.penstock.connectors.spi.Connector;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One epoch of an assigned connector, with its credentials and latest report. Owned by the worker's thread. */
final class Lease {
    static final Duration RENEWAL_INTERVAL = Duration.ofHours(1);

    /** Applies while the broker is unavailable to the connector, because its user may have been revoked. */
    private static final Duration EARLY_RENEWAL_INTERVAL = Duration.ofSeconds(30);

    private static final Logger LOG = LoggerFactory.getLogger(Lease.class);

    private final Assignment assignment;
    private final Services services;

    private Report report;
    private Grant grant;
    private CompletableFuture<Grant> fetch;
    private Instant nextFetch = Instant.MIN;
    private Instant renewAt = Instant.MIN;
    private int failedFetches;

    Lease(Assignment assignment, Services services) {
        this.assignment = assignment;
        this.services = services;
        report = new Report(
                assignment.id(),
                assignment.epoch(),
                ConnectorState.WAITING,
                null,
                null,
                null,
                null,
                0,
                0,
                0,
                assignment.positions());
    }

    Assignment assignment() {
        return assignment;
    }

    Report report() {
        return report;
    }

    /** Empty until the first grant has arrived. */
    Optional<RunnerProtocol.Task> task() {
        return Optional.ofNullable(grant).map(current -> new RunnerProtocol.Task(assignment, current, report));
    }

    /** Fetches the grant when it is due. The old grant stays in use while that fails. */
    void renew(Instant now) {
        boolean mayBeRevoked = report.state() == ConnectorState.RETRYING && report.cause() == Cause.STREAM;
        if (fetch == null && (mayBeRevoked || !now.isBefore(renewAt)) && !now.isBefore(nextFetch)) {
            fetch = services.grant(assignment);
        }
        if (fetch == null || !fetch.isDone()) {
            return;
        }
        if (fetch.isCompletedExceptionally()) {
            LOG.warn(
                    "No credentials for connector {}: {}",
                    assignment.id(),
                    fetch.exceptionNow().toString());
            nextFetch = now.plus(Connector.RETRY_PAUSES.pause(failedFetches++));
            if (grant == null) {
                failed("The worker cannot get the connector's credentials from the service.");
            }
        } else {
            grant = fetch.resultNow();
            failedFetches = 0;
            renewAt = now.plus(RENEWAL_INTERVAL);
            nextFetch = now.plus(EARLY_RENEWAL_INTERVAL);
        }
        fetch = null;
    }

    /** Ignores a report of another epoch. */
    void update(Report latest) {
        if (latest.epoch() != assignment.epoch()) {
            return;
        }
        if (latest.state() != report.state() || latest.cause() != report.cause()) {
            LOG.info(
                    "Connector {} of account {} is {}{}",
                    assignment.id(),
                    assignment.account(),
                    latest.state().wire(),
                    latest.reason() == null ? "" : ": " + latest.reason());
        }
        report = latest;
    }

    void waiting(String reason) {
        update(report.withState(ConnectorState.WAITING, null, reason));
    }

    void failed(String reason) {
        update(report.withState(ConnectorState.RETRYING, Cause.INTERNAL, reason));
    }
}
