package io.penstock.connectors.worker;

import io.penstock.connectorapi.Assignment;
import io.penstock.connectorapi.Heartbeat;
import io.penstock.connectorapi.Report;
import io.penstock.connectorapi.TestResult;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends heartbeats and runs what their answers assign. One thread calls {@link #tick}, which never waits for a call or a runner. */
final class Worker {
    static final Duration TICK = Duration.ofMillis(200);

    /** A report can reach 10 KiB, and the control plane refuses a body above 1 MiB. */
    static final int MAX_REPORTS_PER_HEARTBEAT = 64;

    private static final Logger LOG = LoggerFactory.getLogger(Worker.class);

    /** Test results and failed heartbeats do not wait for the usual interval. */
    private static final Duration SHORT_INTERVAL = Duration.ofSeconds(1);

    private final String region;
    private final int maxRunners;
    private final Services services;
    private final RunnerPool runners;
    private final Metrics metrics;
    private final List<PendingTest> tests = new ArrayList<>();

    private Map<String, Lease> leases = Map.of();
    private Heartbeat sent;
    private Instant sentAt = Instant.MIN;
    private CompletableFuture<Heartbeat.Reply> reply;
    private int firstReport;
    private String lastFailure;

    Worker(String region, int maxRunners, Services services, RunnerProcess.Launcher launcher, Metrics metrics) {
        this.region = region;
        this.maxRunners = maxRunners;
        this.services = services;
        this.metrics = metrics;
        runners = new RunnerPool(maxRunners, launcher, metrics);
    }

    /** @param now from a monotonic clock */
    void tick(Instant now) {
        boolean urgent = lastFailure != null || !testResults(now).isEmpty();
        if (reply == null && !now.isBefore(sentAt.plus(urgent ? SHORT_INTERVAL : Heartbeat.INTERVAL))) {
            send(false, now);
        }
        if (reply != null && reply.isDone()) {
            receive(now);
        }
        leases.values().forEach(lease -> lease.renew(now));
        runners.place(leases.values(), tests);
        runners.tick(now);
        metrics.update(reports(), runners.size());
    }

    /**
     * Replaces {@link #tick} at shutdown. Stops the runners, then reports their last positions and gives up the leases.
     *
     * @return whether the worker has finished
     */
    boolean leave(Instant now) {
        runners.stop(now);
        runners.tick(now);
        // An earlier heartbeat that arrived after the last one would take leases again.
        if (runners.size() > 0 || (reply != null && !reply.isDone())) {
            return false;
        }
        if (sent != null && !sent.leaving()) {
            send(true, now);
            return reply.isDone();
        }
        return true;
    }

    private void send(boolean leaving, Instant now) {
        runners.heartbeatSent();
        sent = new Heartbeat(region, maxRunners, leaving, nextReports(), testResults(now));
        sentAt = now;
        reply = services.heartbeat(sent);
    }

    private void receive(Instant now) {
        String failure = reply.isCompletedExceptionally() ? reply.exceptionNow().toString() : null;
        if (failure == null) {
            if (lastFailure != null) {
                LOG.info("The control plane answers again");
            }
            metrics.heartbeatAnswered();
            apply(reply.resultNow(), now);
        } else {
            if (!failure.equals(lastFailure)) {
                LOG.warn("The heartbeat to the control plane failed; connectors keep running: {}", failure);
            }
            metrics.heartbeatFailed();
        }
        lastFailure = failure;
        reply = null;
    }

    private void apply(Heartbeat.Reply answer, Instant now) {
        Map<String, Lease> assigned = new LinkedHashMap<>();
        for (Assignment assignment : answer.assignments()) {
            Lease held = leases.get(assignment.id());
            boolean same = held != null && held.assignment().epoch() == assignment.epoch();
            assigned.put(assignment.id(), same ? held : new Lease(assignment, services));
        }
        leases = assigned;
        runners.heartbeatAnswered(leases, now);
        tests.removeIf(
                test -> test.result(now).filter(sent.testResults()::contains).isPresent());
        answer.tests().forEach(request -> tests.add(new PendingTest(request, services.grant(request), now)));
    }

    /** Takes the reports in turn when they do not fit into one heartbeat. */
    private List<Report> nextReports() {
        List<Report> all = reports();
        if (all.size() <= MAX_REPORTS_PER_HEARTBEAT) {
            return all;
        }
        firstReport = (firstReport + MAX_REPORTS_PER_HEARTBEAT) % all.size();
        return IntStream.range(firstReport, firstReport + MAX_REPORTS_PER_HEARTBEAT)
                .mapToObj(i -> all.get(i % all.size()))
                .toList();
    }

    private List<Report> reports() {
        return leases.values().stream().map(Lease::report).toList();
    }

    private List<TestResult> testResults(Instant now) {
        return tests.stream().flatMap(test -> test.result(now).stream()).toList();
    }
}
