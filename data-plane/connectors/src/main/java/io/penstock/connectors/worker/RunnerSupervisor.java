package io.penstock.connectors.worker;

import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.Heartbeat;
import io.penstock.connectorapi.Report;
import io.penstock.connectors.runner.RunnerProtocol.Command;
import io.penstock.connectors.runner.RunnerProtocol.ConnectionTest;
import io.penstock.connectors.runner.RunnerProtocol.Status;
import io.penstock.connectors.runner.RunnerProtocol.Task;
import io.penstock.connectors.spi.Connector;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps one runner alive for some connectors of one account. Owned by the worker's thread. */
final class RunnerSupervisor {
    /** Counted in ticks, so that a worker that was itself frozen does not kill healthy runners. */
    static final long MAX_SILENT_TICKS = Heartbeat.LEASE.dividedBy(Worker.TICK);

    /** JVMs that start together on a busy worker are slow, and killing them would only repeat their work. */
    static final long MAX_START_TICKS = Duration.ofMinutes(5).dividedBy(Worker.TICK);

    static final Duration MAX_STOP_TIME = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(RunnerSupervisor.class);

    private final String account;
    private final RunnerProcess.Launcher launcher;
    private final Metrics metrics;
    private final Map<String, Lease> leases = new LinkedHashMap<>();
    private final Map<PendingTest, ConnectionTest> tests = new LinkedHashMap<>();

    private State state = State.DOWN;
    private RunnerProcess process;
    private Instant startAt = Instant.MIN;
    private Instant killAt;
    private int crashes;
    private long silentTicks;
    private long statusNumber;
    private long statusAtHeartbeat;
    private long confirmed;
    private List<?> sent;

    /** DOWN → UP → STOPPING → ENDED. A crash leads from UP to DOWN, and a stop from DOWN to ENDED. */
    enum State {
        DOWN,
        UP,
        STOPPING,
        ENDED
    }

    RunnerSupervisor(String account, RunnerProcess.Launcher launcher, Metrics metrics) {
        this.account = account;
        this.launcher = launcher;
        this.metrics = metrics;
    }

    State state() {
        return state;
    }

    boolean serves(String other) {
        return account.equals(other) && (state == State.DOWN || state == State.UP);
    }

    Set<String> connectors() {
        return leases.keySet();
    }

    void add(Lease lease) {
        leases.put(lease.assignment().id(), lease);
    }

    /** A test does not wait for the pause after a crash. */
    void add(PendingTest test) {
        tests.put(test, test.start());
    }

    /** Drops connectors that are no longer assigned, and takes the new epochs of the others. */
    void retain(Map<String, Lease> assigned) {
        leases.keySet().retainAll(assigned.keySet());
        leases.replaceAll((id, _) -> assigned.get(id));
    }

    void heartbeatSent() {
        statusAtHeartbeat = statusNumber;
    }

    void heartbeatAnswered() {
        confirmed = statusAtHeartbeat;
    }

    void stop(Instant now) {
        if (state == State.UP) {
            process.stop();
            killAt = now.plus(MAX_STOP_TIME);
            state = State.STOPPING;
        } else if (state == State.DOWN) {
            state = State.ENDED;
        }
    }

    void tick(Instant now) {
        if (state == State.UP || state == State.STOPPING) {
            watch(now);
        }
        tests.keySet().removeIf(test -> test.result(now).isPresent());
        if (leases.isEmpty() && tests.isEmpty()) {
            stop(now);
        }
        if (state == State.DOWN && (!now.isBefore(startAt) || !tests.isEmpty())) {
            start(now);
        }
        if (state == State.UP) {
            sendChanges();
        }
    }

    private void start(Instant now) {
        startAt = now;
        silentTicks = 0;
        statusNumber = 0;
        statusAtHeartbeat = 0;
        confirmed = 0;
        sent = null;
        try {
            process = launcher.start();
            state = State.UP;
            LOG.info("Started a runner for account {}: {}", account, process);
        } catch (IOException e) {
            LOG.error("Cannot start a runner: {}", e.toString());
            crashed("could not be started", now);
        }
    }

    private void watch(Instant now) {
        OptionalInt exitCode = process.exitCode();
        Status status = process.status();
        silentTicks = status.number() == statusNumber ? silentTicks + 1 : 0;
        statusNumber = status.number();
        for (Report report : status.reports()) {
            // A runner can report only on its own connectors.
            Optional.ofNullable(leases.get(report.id())).ifPresent(lease -> lease.update(report));
        }
        if (statusNumber > 0) {
            tests.keySet().forEach(test -> test.runnerIsUp(now));
        }
        tests.keySet().forEach(test -> status.testResults().forEach(test::offer));
        if (exitCode.isEmpty()) {
            if (state == State.STOPPING ? !now.isBefore(killAt) : isUnresponsive()) {
                process.kill();
            }
        } else if (state == State.STOPPING) {
            state = State.ENDED;
            tests.keySet().forEach(test -> test.fail(Cause.INTERNAL, "The test was interrupted. Try again."));
        } else if (isUnresponsive()) {
            crashed("stopped responding", now);
        } else {
            int code = exitCode.getAsInt();
            crashed(code == ChildJvm.OUT_OF_MEMORY ? "ran out of memory" : "ended with exit code " + code, now);
        }
    }

    private boolean isUnresponsive() {
        return silentTicks >= (statusNumber == 0 ? MAX_START_TICKS : MAX_SILENT_TICKS);
    }

    private void crashed(String how, Instant now) {
        LOG.warn("A runner of account {} {}", account, how);
        metrics.runnerFailed();
        if (now.isAfter(startAt.plus(Connector.RETRY_PAUSES.max()))) {
            crashes = 0;
        }
        startAt = now.plus(Connector.RETRY_PAUSES.pause(crashes++));
        state = State.DOWN;
        String reason = "The process for this account's connectors " + how + ".";
        leases.values().forEach(lease -> lease.failed(reason));
        tests.keySet().forEach(test -> test.fail(Cause.INTERNAL, reason));
    }

    private void sendChanges() {
        List<Task> tasks =
                leases.values().stream().flatMap(lease -> lease.task().stream()).toList();
        Command command = new Command(tasks, List.copyOf(tests.values()), confirmed);
        List<?> withoutReports = List.of(
                tasks.stream()
                        .map(task -> List.of(task.assignment(), task.grant()))
                        .toList(),
                command.tests(),
                confirmed);
        if (!withoutReports.equals(sent)) {
            process.send(command);
            sent = withoutReports;
        }
    }
}
