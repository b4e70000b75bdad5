package io.penstock.connectors.runner;

import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.ConnectorState;
import io.penstock.connectorapi.Positions;
import io.penstock.connectorapi.Report;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.connectors.spi.Progress;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Objects;

/** Turns what a connector reports into the next heartbeat's {@link Report}. Counting messages may pause the caller. Thread-safe. */
final class ReportedProgress implements Progress {
    private final String id;
    private final long epoch;
    private final Redactor redactor;
    private final InstantSource clock;
    private final CpuBudget budget;

    private ConnectorState state;
    private Cause cause;
    private String reason;
    private Long lag;
    private Instant lastSuccessAt;
    private long copied;
    private long skipped;
    private long deadLettered;
    private Map<String, String> positions;

    ReportedProgress(Report last, Redactor redactor, InstantSource clock, CpuBudget budget) {
        this.budget = budget;
        this.redactor = redactor;
        this.clock = clock;
        id = last.id();
        epoch = last.epoch();
        state = last.state();
        cause = last.cause();
        reason = last.reason();
        lag = last.lag();
        lastSuccessAt = last.lastSuccessAt();
        copied = last.copied();
        skipped = last.skipped();
        deadLettered = last.deadLettered();
        positions = Objects.requireNonNullElse(last.positions(), Map.of());
    }

    synchronized Report report() {
        return new Report(
                id, epoch, state, cause, reason, lag, lastSuccessAt, copied, skipped, deadLettered, positions);
    }

    @Override
    public synchronized void running() {
        state = ConnectorState.RUNNING;
        cause = null;
        reason = null;
    }

    @Override
    public void copied(long messages) {
        synchronized (this) {
            if (messages > 0) {
                copied += messages;
                lastSuccessAt = clock.instant();
                running();
            }
        }
        budget.pauseIfSpent();
    }

    @Override
    public void skipped(long messages) {
        synchronized (this) {
            skipped += messages;
        }
        budget.pauseIfSpent();
    }

    @Override
    public void deadLettered(long messages) {
        synchronized (this) {
            deadLettered += messages;
        }
        budget.pauseIfSpent();
    }

    @Override
    public synchronized void lag(long messages) {
        lag = Math.max(0, messages);
    }

    @Override
    public synchronized void failing(ConnectorException failure) {
        state = failure.kind() == ConnectorException.Kind.STALL ? ConnectorState.STALLED : ConnectorState.RETRYING;
        cause = failure.category();
        reason = redactor.reason(failure.getMessage());
        if (!failure.position().equals(positions.getOrDefault(Positions.BLOCKED, ""))) {
            updatePositions(Map.of(Positions.BLOCKED, failure.position()));
        }
    }

    @Override
    public synchronized Map<String, String> positions() {
        return positions;
    }

    @Override
    public synchronized void savePositions(Map<String, String> positions) {
        this.positions = Map.copyOf(positions);
    }
}
