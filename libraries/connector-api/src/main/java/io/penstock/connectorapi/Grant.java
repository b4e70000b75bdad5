package io.penstock.connectorapi;

import java.time.Instant;

/**
 * What account-service gives the holder of a lease. Asking again renews the credentials.
 *
 * @param credentials the text of a NATS credentials file; null for a test
 * @param expiresAt when the credentials expire; null for a test
 */
public record Grant(ConnectorSecrets secrets, String credentials, Instant expiresAt) {
    /**
     * A worker's request. It gets 409 {@code lease_lost} unless the worker holds this lease.
     *
     * @param epoch the assignment's epoch, or the test's number
     * @param destination computed by the worker from the definition that it will use
     */
    public record Request(String worker, boolean test, long epoch, String destination) {
        public static Request of(String worker, Assignment assignment) {
            return new Request(
                    worker, false, assignment.epoch(), assignment.definition().destination());
        }

        public static Request of(String worker, TestRequest test) {
            return new Request(worker, true, test.number(), test.definition().destination());
        }
    }

    public static String path(String connector) {
        return "/internal/v1/connector-grants/" + connector;
    }

    @Override
    public String toString() {
        return "Grant[hidden]";
    }
}
