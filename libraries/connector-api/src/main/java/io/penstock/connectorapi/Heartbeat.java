package io.penstock.connectorapi;

import java.time.Duration;
import java.util.List;

/**
 * A worker's call to the control plane, which renews its leases.
 *
 * @param region null for the default region
 * @param leaving the worker has stopped its connectors and gives up its leases
 */
public record Heartbeat(
        String region, int maxRunners, boolean leaving, List<Report> reports, List<TestResult> testResults) {
    public static final Duration INTERVAL = Duration.ofSeconds(5);
    public static final Duration LEASE = Duration.ofSeconds(30);
    public static final int MAX_CONNECTORS_PER_RUNNER = 8;

    /** The answer lists all of the worker's assignments. The worker stops every other connector. */
    public record Reply(List<Assignment> assignments, List<TestRequest> tests) {}

    /** @param worker up to 100 letters, digits, dots, hyphens and underscores, unique to the process */
    public static String path(String worker) {
        return "/internal/v1/connector-workers/" + worker + "/heartbeat";
    }
}
