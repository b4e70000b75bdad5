package io.penstock.connectors.runner;

import io.penstock.connectorapi.Assignment;
import io.penstock.connectorapi.ConnectorSecrets;
import io.penstock.connectorapi.Grant;
import io.penstock.connectorapi.Report;
import io.penstock.connectorapi.TestRequest;
import io.penstock.connectorapi.TestResult;
import io.penstock.support.tls.OutgoingTls;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The JSON lines between a worker and a runner. The runner reads one {@link Setup} and then {@link Command}s, and writes
 * {@link Status} lines. Each line holds the full state, so only the latest matters.
 */
public final class RunnerProtocol {
    private RunnerProtocol() {}

    /** @param caFile the authorities for the brokers' certificates, or null for the JVM's */
    public record Setup(
            List<String> brokerUrls, String caFile, boolean systemAuthorities, List<String> allow, List<String> deny) {
        public OutgoingTls tls() {
            return OutgoingTls.of(Optional.ofNullable(caFile).map(Path::of), systemAuthorities);
        }
    }

    /**
     * Everything that the runner should be running.
     *
     * @param confirmed the control plane confirmed these leases after the status with this number was written
     */
    public record Command(List<Task> tasks, List<ConnectionTest> tests, long confirmed) {}

    /** @param last the status, counters and positions to start from */
    public record Task(Assignment assignment, Grant grant, Report last) {}

    /** A connection test with its secrets. */
    public record ConnectionTest(TestRequest request, ConnectorSecrets secrets) {}

    /** @param number counts this process's status lines from 1 */
    public record Status(long number, List<Report> reports, List<TestResult> testResults) {
        public static final Status NONE = new Status(0, List.of(), List.of());
    }
}
