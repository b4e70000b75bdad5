package io.penstock.connectors.spi;

import java.util.Map;

/** Receives a connector's status and keeps its positions. Thread-safe; no call blocks. */
public interface Progress {
    /** The external system answers and nothing is failing. Being connected is not enough while a message keeps failing. */
    void running();

    /** Messages reached their destination. Implies {@link #running}. */
    void copied(long messages);

    /** Messages were left out because they came from this stream. */
    void skipped(long messages);

    void deadLettered(long messages);

    /** The number of messages still to copy. Negative values count as zero. */
    void lag(long messages);

    /** Reports a failure that the connector retries itself, without leaving {@link Connector#run}. */
    void failing(ConnectorException failure);

    /** The positions saved last. After a crash they may be a few seconds old. */
    Map<String, String> positions();

    /** Replaces all positions. The next heartbeat stores them. */
    void savePositions(Map<String, String> positions);
}
