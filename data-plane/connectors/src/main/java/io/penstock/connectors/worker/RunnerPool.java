package io.penstock.connectors.worker;

import io.penstock.connectorapi.Heartbeat;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Places connectors and tests on runners. Accounts never share a runner. Owned by the worker's thread. */
final class RunnerPool {
    /** Runners beyond the configured number, so that a full worker can still test connections. */
    static final int MAX_EXTRA_RUNNERS = 2;

    private final int maxRunners;
    private final RunnerProcess.Launcher launcher;
    private final Metrics metrics;
    private final List<RunnerSupervisor> runners = new ArrayList<>();

    RunnerPool(int maxRunners, RunnerProcess.Launcher launcher, Metrics metrics) {
        this.maxRunners = maxRunners;
        this.launcher = launcher;
        this.metrics = metrics;
    }

    int size() {
        return runners.size();
    }

    void heartbeatSent() {
        runners.forEach(RunnerSupervisor::heartbeatSent);
    }

    void heartbeatAnswered(Map<String, Lease> leases, Instant now) {
        for (RunnerSupervisor runner : runners) {
            runner.retain(leases);
            runner.heartbeatAnswered();
        }
        leases.values().stream()
                .collect(Collectors.groupingBy(lease -> lease.assignment().account(), Collectors.counting()))
                .forEach((account, connectors) -> stopSurplus(account, connectors, now));
    }

    void place(Collection<Lease> leases, Collection<PendingTest> tests) {
        Set<String> placed =
                runners.stream().flatMap(runner -> runner.connectors().stream()).collect(Collectors.toSet());
        for (Lease lease : leases) {
            if (!placed.contains(lease.assignment().id()) && lease.task().isPresent()) {
                runnerForConnector(lease.assignment().account())
                        .ifPresentOrElse(
                                runner -> {
                                    lease.waiting(null);
                                    runner.add(lease);
                                },
                                () -> lease.waiting("The worker has no free runner."));
            }
        }
        for (PendingTest test : tests) {
            if (test.needsRunner()) {
                fullestFirst(test.account())
                        .findFirst()
                        .or(() -> create(test.account()))
                        .ifPresent(runner -> runner.add(test));
            }
        }
    }

    void tick(Instant now) {
        runners.forEach(runner -> runner.tick(now));
        runners.removeIf(runner -> runner.state() == RunnerSupervisor.State.ENDED);
    }

    void stop(Instant now) {
        runners.forEach(runner -> runner.stop(now));
    }

    /** The control plane assumes full runners. A stopped runner's connectors are placed again after it has exited. */
    private void stopSurplus(String account, long connectors, Instant now) {
        fullestFirst(account)
                .skip(Math.ceilDiv(connectors, Heartbeat.MAX_CONNECTORS_PER_RUNNER))
                .forEach(runner -> runner.stop(now));
    }

    private Optional<RunnerSupervisor> runnerForConnector(String account) {
        boolean mayGrow = runners.stream()
                        .filter(runner -> !runner.connectors().isEmpty())
                        .count()
                < maxRunners;
        return fullestFirst(account)
                .filter(runner -> runner.connectors().size() < Heartbeat.MAX_CONNECTORS_PER_RUNNER)
                .filter(runner -> mayGrow || !runner.connectors().isEmpty())
                .findFirst()
                .or(() -> mayGrow ? create(account) : Optional.empty());
    }

    private Stream<RunnerSupervisor> fullestFirst(String account) {
        return runners.stream()
                .filter(runner -> runner.serves(account))
                .sorted(Comparator.comparingInt(runner -> -runner.connectors().size()));
    }

    private Optional<RunnerSupervisor> create(String account) {
        if (runners.size() >= maxRunners + MAX_EXTRA_RUNNERS) {
            return Optional.empty();
        }
        runners.add(new RunnerSupervisor(account, launcher, metrics));
        return Optional.of(runners.getLast());
    }
}
