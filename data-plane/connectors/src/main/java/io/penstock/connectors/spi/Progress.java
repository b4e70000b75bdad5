package io.penstock.connectors.spi;

import io.penstock.connectorapi.Positions;
import java.util.HashMap;
import java.util.Map;

/** Receives a connector's status and keeps its positions. Thread-safe; no call blocks. */
public interface Progress {
    /** The external system answers and nothing is failing. Being connected is not enough while a message keeps failing. */
    void running();

    /** Messages reached their destination. Implies {@link #running}. */
    void copied(long messages);

    /** Messages were left out as loops or repeats, or because the tenant skipped them. */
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

    /** Saves some positions and keeps the others. */
    default void updatePositions(Map<String, String> changed) {
        Map<String, String> all = new HashMap<>(positions());
        all.putAll(changed);
        savePositions(all);
    }

    /** Whether the tenant has asked to skip this position. Each request is answered once. */
    default boolean takeSkip(String position) {
        boolean asked = position.equals(positions().get(Positions.SKIP));
        if (asked) {
            updatePositions(Map.of(Positions.SKIP, ""));
        }
        return asked;
    }
}
