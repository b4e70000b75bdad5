package io.penstock.controlplane.delivery.connector;

import io.penstock.connectorapi.Heartbeat;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Chooses workers for connectors: a runner of the same account with room, or else the least loaded worker. Pure. */
final class Placement {
    private final Map<String, Worker> workers = new TreeMap<>();

    private static final class Worker {
        private final Map<String, Integer> connectorsByAccount = new HashMap<>();
        private final String id;
        private final int maxRunners;
        private int runners;

        Worker(String id, int maxRunners) {
            this.id = id;
            this.maxRunners = maxRunners;
        }

        boolean needsRunner(String account) {
            return connectorsByAccount.getOrDefault(account, 0) % Heartbeat.MAX_CONNECTORS_PER_RUNNER == 0;
        }

        void add(String account) {
            runners += needsRunner(account) ? 1 : 0;
            connectorsByAccount.merge(account, 1, Integer::sum);
        }
    }

    /** Notes a worker, with the account of each of its connectors. */
    void add(String worker, int maxRunners, List<String> accounts) {
        workers.put(worker, new Worker(worker, maxRunners));
        accounts.forEach(workers.get(worker)::add);
    }

    /** Places one connector of the account. The calling worker wins a tie. Empty if no worker has room. */
    Optional<String> place(String account, String caller) {
        Optional<Worker> best = workers.values().stream()
                .filter(worker -> !worker.needsRunner(account) || worker.runners < worker.maxRunners)
                .min(Comparator.comparing((Worker worker) -> worker.needsRunner(account))
                        .thenComparingDouble(worker -> (double) worker.runners / worker.maxRunners)
                        .thenComparing(worker -> !worker.id.equals(caller)));
        best.ifPresent(worker -> worker.add(account));
        return best.map(worker -> worker.id);
    }
}
