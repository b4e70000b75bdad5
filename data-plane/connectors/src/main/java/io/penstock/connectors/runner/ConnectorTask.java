package io.penstock.connectors.runner;

import io.nats.client.Connection;
import io.penstock.connectorapi.Assignment;
import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.ConnectorState;
import io.penstock.connectorapi.Grant;
import io.penstock.connectorapi.Report;
import io.penstock.connectors.spi.Connector;
import io.penstock.connectors.spi.ConnectorContext;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.connectors.spi.NetworkGuard;
import io.penstock.connectors.spi.Remote;
import io.penstock.connectors.spi.StopSignal;
import java.time.Duration;
import java.time.InstantSource;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs one connector on its own thread, and restarts it after failures. Other threads may stop it and read its report. */
final class ConnectorTask implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectorTask.class);
    private static final Duration CONFIRMATION_POLL = Duration.ofMillis(100);

    private final Assignment assignment;
    private final Connector connector;
    private final Remote remote;
    private final BrokerConnections brokers;
    private final LeaseConfirmations confirmations;
    private final ReportedProgress progress;
    private final StopSignal stop = new StopSignal();

    private volatile Grant grant;
    private volatile ConnectorContext attempt;

    ConnectorTask(
            RunnerProtocol.Task task,
            Connector connector,
            NetworkGuard guard,
            BrokerConnections brokers,
            LeaseConfirmations confirmations,
            CpuBudget budget) {
        this.connector = connector;
        this.brokers = brokers;
        this.confirmations = confirmations;
        assignment = task.assignment();
        grant = task.grant();
        remote = new Remote(assignment.id(), assignment.definition(), grant.secrets(), guard);
        progress = new ReportedProgress(task.last(), new Redactor(grant.secrets()), InstantSource.system(), budget);
    }

    long epoch() {
        return assignment.epoch();
    }

    void renew(Grant renewed) {
        grant = renewed;
    }

    void stop() {
        stop.request();
        ConnectorContext current = attempt;
        if (current != null) {
            current.stop().request();
        }
    }

    Report report() {
        Report report = progress.report();
        ConnectorContext current = attempt;
        return current != null && report.state() == ConnectorState.RUNNING && !isConnected(current.nats())
                ? report.withState(
                        ConnectorState.RETRYING,
                        Cause.STREAM,
                        BrokerConnections.unavailable(current.nats().getLastError())
                                .getMessage())
                : report;
    }

    @Override
    public void run() {
        try {
            int failures = 0;
            while (!stop.isRequested()) {
                long began = System.nanoTime();
                long copiedBefore = progress.report().copied();
                ConnectorException failure = runOnce();
                if (stop.isRequested()) {
                    return;
                }
                BooleanSupplier mayRestart =
                        failure.kind() == ConnectorException.Kind.FENCED ? confirmations.fromNow() : () -> true;
                record(failure);
                boolean copied = failure.kind() == ConnectorException.Kind.RETRY
                        && progress.report().copied() > copiedBefore;
                if (copied
                        || System.nanoTime() - began
                                > Connector.RETRY_PAUSES.max().toNanos()) {
                    failures = 0;
                }
                Duration pause = Connector.RETRY_PAUSES.pause(failures++);
                while (!stop.await(pause) && !mayRestart.getAsBoolean()) {
                    pause = CONFIRMATION_POLL;
                }
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns why the connector ended. */
    private ConnectorException runOnce() throws InterruptedException {
        Connection nats;
        try {
            nats = brokers.open(assignment.id(), () -> grant.credentials());
        } catch (RuntimeException e) {
            return ConnectorException.of(e);
        }
        try {
            StopSignal endAttempt = new StopSignal();
            // The client closes for good when its user is revoked or expired. An idle connector would not notice.
            nats.addConnectionListener((connection, _) -> {
                if (connection.getStatus() == Connection.Status.CLOSED) {
                    endAttempt.request();
                }
            });
            attempt = new ConnectorContext(
                    assignment.id(), assignment.resets(), assignment.since(), remote, nats, progress, endAttempt);
            if (!stop.isRequested()) {
                connector.run(attempt);
            }
            return BrokerConnections.unavailable(nats.getLastError());
        } catch (Exception e) {
            ConnectorException failure = ConnectorException.of(e);
            return isUnexpected(failure) && !isConnected(nats)
                    ? BrokerConnections.unavailable(nats.getLastError())
                    : failure;
        } finally {
            attempt = null;
            // A pending interrupt would abort the close. Only the stop signal ends the task.
            Thread.interrupted();
            nats.close();
        }
    }

    private void record(ConnectorException failure) {
        if (isUnexpected(failure) && progress.report().cause() != Cause.INTERNAL) {
            LOG.warn("Connector {} failed: {}", assignment.id(), Redactor.stackTrace(failure));
        }
        progress.failing(failure);
    }

    private static boolean isUnexpected(ConnectorException failure) {
        return failure.kind() == ConnectorException.Kind.RETRY && failure.category() == Cause.INTERNAL;
    }

    private static boolean isConnected(Connection nats) {
        return nats.getStatus() == Connection.Status.CONNECTED;
    }
}
