package io.penstock.connectorapi;

import java.time.Instant;
import java.util.Map;

/**
 * A connector that a worker is to run.
 *
 * @param epoch rises with every reassignment, change, pause and reset; the worker then restarts the connector
 * @param resets how often the connector was reset
 * @param since when the connector was created or last reset
 * @param positions what was last saved from a {@link Report}; empty after a reset
 */
public record Assignment(
        String id,
        String account,
        long epoch,
        int resets,
        Instant since,
        Definition definition,
        Map<String, String> positions) {}
