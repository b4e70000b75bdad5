package io.penstock.connectors.spi;

import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** Records what a connector reports. */
public final class TestingProgress implements Progress {
    public final AtomicLong copied = new AtomicLong();
    public final AtomicLong skipped = new AtomicLong();
    public final AtomicLong deadLettered = new AtomicLong();
    public volatile boolean everRunning;
    public volatile Long lag;

    /** Null while nothing fails. */
    public volatile ConnectorException failure;

    /** Runs on the connector's thread, so that a test can hold it up. */
    public volatile Runnable afterCopy = () -> {};

    /** Also runs on the connector's thread. */
    public volatile Runnable afterFailure = () -> {};

    private volatile Map<String, String> positions = Map.of();

    @Override
    public void running() {
        everRunning = true;
        failure = null;
    }

    @Override
    public void copied(long messages) {
        running();
        copied.addAndGet(messages);
        afterCopy.run();
    }

    @Override
    public void skipped(long messages) {
        skipped.addAndGet(messages);
    }

    @Override
    public void deadLettered(long messages) {
        deadLettered.addAndGet(messages);
    }

    @Override
    public void lag(long messages) {
        lag = messages;
    }

    @Override
    public void failing(ConnectorException failure) {
        this.failure = failure;
        afterFailure.run();
    }

    @Override
    public Map<String, String> positions() {
        return positions;
    }

    @Override
    public void savePositions(Map<String, String> positions) {
        this.positions = Map.copyOf(positions);
    }
}
