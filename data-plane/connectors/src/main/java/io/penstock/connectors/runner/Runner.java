package io.penstock.connectors.runner;

import io.penstock.connectorapi.ConnectorSecrets;
import io.penstock.connectorapi.ConnectorType;
import io.penstock.connectorapi.Report;
import io.penstock.connectorapi.TestRequest;
import io.penstock.connectorapi.TestResult;
import io.penstock.connectors.runner.RunnerProtocol.Command;
import io.penstock.connectors.runner.RunnerProtocol.ConnectionTest;
import io.penstock.connectors.runner.RunnerProtocol.Status;
import io.penstock.connectors.runner.RunnerProtocol.Task;
import io.penstock.connectors.spi.Connector;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.connectors.spi.NetworkGuard;
import io.penstock.connectors.spi.Remote;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/** Starts and stops connectors and connection tests to match the worker's latest command. Owned by the main thread. */
final class Runner {
    private final Function<ConnectorType, Connector> types;
    private final NetworkGuard guard;
    private final BrokerConnections brokers;
    private final LeaseConfirmations confirmations = new LeaseConfirmations();
    private final CpuBudget budget = CpuBudget.ofThisProcess();
    private final Map<String, RunningTask> tasks = new HashMap<>();
    private final Map<ConnectionTest, RunningTest> tests = new HashMap<>();

    private record RunningTask(ConnectorTask task, SupervisedThread thread) {}

    private record RunningTest(AtomicReference<TestResult> result, SupervisedThread thread) {}

    Runner(Function<ConnectorType, Connector> types, NetworkGuard guard, BrokerConnections brokers) {
        this.types = types;
        this.guard = guard;
        this.brokers = brokers;
    }

    /**
     * Never blocks. A connector's new epoch starts only after its old one has ended.
     *
     * @throws IllegalStateException if a thread has died or does not stop, so that the process must end
     */
    Status reconcile(Command command, Instant now) {
        List<Report> reports = new ArrayList<>();
        tasks.entrySet().removeIf(entry -> {
            boolean ended = supervise(entry.getKey(), entry.getValue(), command, now);
            reports.add(entry.getValue().task().report());
            return ended;
        });
        // The confirmation covers only the connectors that were not stopped above.
        confirmations.confirm(command.confirmed());
        command.tasks().forEach(task -> tasks.computeIfAbsent(task.assignment().id(), _ -> start(task)));

        tests.entrySet()
                .removeIf(entry -> !command.tests().contains(entry.getKey())
                        && entry.getValue().thread().stop(now));
        List<TestResult> results = command.tests().stream()
                .map(test ->
                        tests.computeIfAbsent(test, this::startTest).result().get())
                .filter(Objects::nonNull)
                .toList();
        return new Status(confirmations.nextStatusNumber(), reports, results);
    }

    boolean hasConnectors() {
        return !tasks.isEmpty();
    }

    /** Returns whether the connector has stopped. */
    private static boolean supervise(String id, RunningTask running, Command command, Instant now) {
        Optional<Task> wanted = command.tasks().stream()
                .filter(task -> task.assignment().id().equals(id)
                        && task.assignment().epoch() == running.task().epoch())
                .findAny();
        if (wanted.isEmpty() || running.thread().isStopping()) {
            running.task().stop();
            return running.thread().stop(now);
        }
        if (!running.thread().isAlive()) {
            throw new IllegalStateException("the thread of connector " + id + " has died");
        }
        running.task().renew(wanted.get().grant());
        return false;
    }

    private RunningTask start(Task wanted) {
        Connector connector = types.apply(wanted.assignment().definition().type());
        ConnectorTask task = new ConnectorTask(wanted, connector, guard, brokers, confirmations, budget);
        return new RunningTask(
                task, new SupervisedThread("connector-" + wanted.assignment().id(), task));
    }

    private RunningTest startTest(ConnectionTest test) {
        AtomicReference<TestResult> result = new AtomicReference<>();
        return new RunningTest(
                result,
                new SupervisedThread(
                        "test-" + test.request().connector(), () -> result.set(test(test.request(), test.secrets()))));
    }

    private TestResult test(TestRequest request, ConnectorSecrets secrets) {
        try {
            types.apply(request.definition().type())
                    .test(new Remote(request.connector(), request.definition(), secrets, guard));
            return new TestResult(request.connector(), request.number(), null, "The connection works.");
        } catch (Exception e) {
            ConnectorException failure = ConnectorException.of(e);
            return new TestResult(
                    request.connector(),
                    request.number(),
                    failure.category(),
                    new Redactor(secrets).reason(failure.getMessage()));
        }
    }
}
