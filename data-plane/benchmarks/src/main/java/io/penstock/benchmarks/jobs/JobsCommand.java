package io.penstock.benchmarks.jobs;

import io.penstock.benchmarks.accounts.AckProbe;
import io.penstock.benchmarks.accounts.Tenant;
import io.penstock.benchmarks.client.Spread;
import io.penstock.benchmarks.comparison.Selection;
import io.penstock.benchmarks.comparison.Servers;
import io.penstock.benchmarks.comparison.Side;
import io.penstock.benchmarks.process.Cluster;
import io.penstock.benchmarks.process.Footprint;
import io.penstock.benchmarks.process.Node;
import io.penstock.benchmarks.process.Period;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.LongFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** How a consumer whose keys take turns serves small customers beside large ones, and what that costs. */
@Command(
        name = "jobs",
        mixinStandardHelpOptions = true,
        description = {
            "Three replicas. Cases: speed (1,000 keys against a plain consumer; the aim is 0.7),",
            "waiting (memory and a new leader's pause with up to 250,000 waiting jobs),",
            "import (200,000 jobs, then a killed leader), imports (eight of 1,000) and failing (5 %% are retried).",
            "In the last three, small customers' jobs should start within 0.5 s."
        })
public final class JobsCommand implements Callable<Integer> {
    private static final int KEYS = 1_000;
    private static final int WAITING_BOUND = 250_000;
    private static final long LIMIT_NANOS = Duration.ofMinutes(1).toNanos();
    private static final String RETRYING = JobQueue.FAIR + ",\"penstock.nak_delay\":\"10s 1m\"";

    @Mixin
    private Servers servers;

    @Mixin
    private Selection selection;

    @Option(names = "--baseline", description = "The nats-server executable of an earlier build, for the case speed.")
    private Path baseline;

    private final Map<String, List<Double>> figures = new LinkedHashMap<>();
    private int nextCustomer;

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<String> cases = selection.of(List.of("speed", "waiting", "imports", "failing", "import"), each -> each);
        try (Cluster cluster = start(servers.executable(Side.OURS))) {
            for (String name : cases) {
                switch (name) {
                    case "speed" -> speed(cluster);
                    case "waiting" -> waiting(cluster);
                    case "imports" -> beside(cluster, 8_000, 30, number -> imported((int) (number / 1_000), 0), false);
                    case "failing" -> beside(cluster, 20_000, 90, number -> imported(0, failures(number)), false);
                    default -> beside(cluster, 200_000, 60, _ -> imported(0, 0), true);
                }
                System.out.printf("%n%-60s median (range)%n", name);
                figures.forEach(
                        (label, values) -> System.out.printf("%-60s %s%n", label, Spread.of(values, value -> value)));
                figures.clear();
            }
        }
        return 0;
    }

    private static Cluster start(Path executable) throws IOException, InterruptedException {
        return Cluster.start(executable, 3, new Node.Settings("", Tenant.accounts(""), Map.of()));
    }

    private void add(String label, double value) {
        figures.computeIfAbsent(label, _ -> new ArrayList<>()).add(value);
    }

    private static Job imported(int importer, int failures) {
        return new Job(Customers.SMALL + importer, failures, 0);
    }

    /** One job in twenty fails, and one in a hundred always does. */
    private static int failures(long number) {
        if (number % 100 == 0) {
            return Integer.MAX_VALUE;
        }
        return number % 20 == 0 ? 1 : 0;
    }

    private void speed(Cluster cluster) throws IOException, InterruptedException {
        try (Cluster earlier = baseline == null ? null : start(baseline)) {
            for (int round = 0; round <= servers.rounds(); round++) {
                if (round == 1) {
                    // Round 0 warmed up.
                    figures.clear();
                }
                double plain = rate(cluster, JobQueue.PLAIN);
                add("plain, jobs/s", plain);
                add("with key_limit, over plain", rate(cluster, JobQueue.FAIR) / plain);
                add("in strict order, over plain", rate(cluster, JobQueue.ORDERED) / plain);
                if (earlier != null) {
                    add("plain, over the baseline", plain / rate(earlier, JobQueue.PLAIN));
                }
            }
        }
    }

    private double rate(Cluster cluster, String metadata) throws IOException, InterruptedException {
        int jobs = selection.scaled(300_000);
        try (JobQueue queue = new JobQueue(cluster)) {
            queue.publish(jobs, number -> new Job((int) (number % KEYS), 0, 0));
            queue.createConsumer(metadata);
            return FastWorkers.drain(queue, jobs);
        }
    }

    private void waiting(Cluster cluster) throws IOException, InterruptedException {
        try (AckProbe probe = AckProbe.start(cluster.nodes().getFirst(), 3)) {
            for (int size : List.of(JobQueue.KEY_LIMIT, WAITING_BOUND / 10, WAITING_BOUND)) {
                try (JobQueue queue = new JobQueue(cluster);
                        Puller puller = new Puller(queue, 0)) {
                    probe.suspend();
                    waiting(queue, puller, probe, selection.scaled(size));
                }
            }
        }
    }

    private void waiting(JobQueue queue, Puller puller, AckProbe probe, int jobs)
            throws IOException, InterruptedException {
        String label = String.format("%,d waiting, ", jobs);
        queue.publish(jobs, _ -> imported(0, 0));
        Node leader = queue.leader();
        long heap = Footprint.heapKib(leader);
        probe.take();
        queue.createConsumer(JobQueue.FAIR);
        add(label + "first small job, ms", millisToSmallJob(queue, puller));
        addWaits(label + "passing them", probe.take());
        probe.suspend();
        add(label + "leader's heap, MiB", (Footprint.heapKib(leader) - heap) / 1024.0);
        for (int round = 0; round < servers.rounds(); round++) {
            probe.take();
            queue.stepDown();
            add(label + "small job at a new leader, ms", millisToSmallJob(queue, puller));
            Period.elapse(selection.seconds(1));
            addWaits(label + "new leader", probe.take());
        }
        if (jobs == WAITING_BOUND) {
            queue.publish(1_000, _ -> imported(0, 0));
            // The importer's due retries go first, so that the last pull finds nothing.
            while (puller.next().isPresent()) {
                Period.elapse(Duration.ofMillis(10));
            }
            System.out.println(
                    "past the bound: " + queue.status().path("stall_detail").asText());
        }
    }

    private void addWaits(String label, AckProbe.Waits waits) throws IOException {
        if (waits.failed() > 0) {
            throw new IOException(waits.failed() + " publishes of the quiet account failed: " + label);
        }
        add(label + ", neighbour's longest wait, ms", waits.longestMillis());
    }

    /** The importer's jobs stay unacknowledged, so the consumer has to look past the rest of them. */
    private double millisToSmallJob(JobQueue queue, Puller puller) throws IOException, InterruptedException {
        Job small = new Job(nextCustomer++, 0, System.nanoTime());
        queue.publish(1, _ -> small);
        while (System.nanoTime() - small.sentNanos() < LIMIT_NANOS) {
            Puller.Delivery found =
                    puller.next().filter(next -> next.job().equals(small)).orElse(null);
            if (found != null) {
                puller.answer(found, "+ACK");
                return (System.nanoTime() - small.sentNanos()) / 1e6;
            }
        }
        throw new IOException("a small job was not delivered: " + queue.status());
    }

    /** The import begins while the small customers are at work. */
    private void beside(Cluster cluster, int jobs, int seconds, LongFunction<Job> importing, boolean kill)
            throws IOException, InterruptedException {
        try (JobQueue queue = new JobQueue(cluster)) {
            queue.createConsumer(RETRYING);
            try (Customers customers = new Customers(queue)) {
                Period.elapse(selection.seconds(2));
                customers.take();
                long begin = System.nanoTime();
                queue.publish(selection.scaled(jobs), importing);
                add("publishing the import, s", (System.nanoTime() - begin) / 1e9);
                Period.elapse(selection.seconds(seconds));
                add("", customers.take(), begin);
                if (kill) {
                    begin = System.nanoTime();
                    queue.leader().stop(true);
                    Period.elapse(Duration.ofSeconds(45));
                    add("killed leader, ", customers.take(), begin);
                }
            }
        }
    }

    private void add(String label, Customers.Tally tally, long begin) {
        add(label + "small jobs", tally.waits().count());
        add(label + "their start, p50, ms", tally.waits().at(0.5));
        add(label + "their start, p99, ms", tally.waits().at(0.99));
        add(label + "their start, longest, ms", tally.waits().at(1));
        add(label + "imported jobs/s", tally.imported() * 1e9 / (System.nanoTime() - begin));
        add(label + "most jobs of one key at a time", tally.mostRunning());
    }
}
