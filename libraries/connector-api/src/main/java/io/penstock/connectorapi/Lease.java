package io.penstock.connectorapi;

import java.util.Map;

/**
 * Tells account-service which worker may fetch a connector's {@link Grant}. A lower epoch than the known one is ignored.
 *
 * @param worker null if none may
 * @param test whether this is for a connection test; {@code epoch} is then the test's number
 * @param secrets sealed
 * @param definition decides the rights of the NATS user; null without a worker
 */
public record Lease(String worker, boolean test, long epoch, Map<String, String> secrets, Definition definition) {
    public static Lease released(long epoch) {
        return new Lease(null, false, epoch, Map.of(), null);
    }
}
