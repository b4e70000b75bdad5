package io.penstock.chaos;

import io.penstock.chaos.check.GapAim;
import io.penstock.chaos.check.Violations;
import io.penstock.chaos.fault.FailingStore;
import io.penstock.chaos.fault.Fault;
import io.penstock.chaos.fault.Scene;
import io.penstock.chaos.host.ChaosCluster;
import io.penstock.chaos.host.ChaosNode;
import io.penstock.chaos.host.Client;
import io.penstock.chaos.host.Terms;
import io.penstock.chaos.workload.ArchiveLoad;
import io.penstock.chaos.workload.CutOffReads;
import io.penstock.chaos.workload.DelayedJobs;
import io.penstock.chaos.workload.FullAccount;
import io.penstock.chaos.workload.Neighbour;
import io.penstock.chaos.workload.Republishing;
import io.penstock.chaos.workload.SmallStreams;
import io.penstock.chaos.workload.Workload;
import io.penstock.testkit.StrictBroker;
import io.penstock.testkit.s3.TestingS3;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Start, quiet time, faults, healing, check. */
final class ChaosRun {
    private static final Duration START = Duration.ofMinutes(1);
    private static final Duration HEALTHY = Duration.ofMinutes(1);
    private static final Duration WRITES = Duration.ofSeconds(30);

    /** The end of the quiet time, in which messages gather that nobody consumes. */
    private static final Duration UNREAD = Duration.ofSeconds(1);

    private final Path executable;
    private final Path folder;
    private final String jetStream;
    private final Duration quiet;
    private final Duration faults;

    /**
     * @param jetStream more of the jetstream block of each node's configuration
     * @param quiet load without faults before and after
     */
    ChaosRun(Path executable, Path folder, String jetStream, Duration quiet, Duration faults) {
        this.executable = executable;
        this.folder = folder;
        this.jetStream = jetStream;
        this.quiet = quiet;
        this.faults = faults;
    }

    RunReport run(Workload.Kind kind, Fault fault, boolean archive, int smallStreams, long seed) throws Exception {
        Random random = new Random(seed);
        Violations violations = new Violations();
        // A run with a part of its load missing shows less than it says. Runs of one process come one after the other.
        Thread.setDefaultUncaughtExceptionHandler(
                (thread, failure) -> violations.add("rig", thread.getName() + " ended early: " + failure));
        try (ChaosCluster cluster = new ChaosCluster(3, folder, executable, jetStream);
                TestingS3 store = archive ? startStore(cluster) : null) {
            start(cluster, kind);
            Workload workload = kind.create(cluster, random, violations);
            Neighbour neighbour = new Neighbour(cluster, workload, violations);
            FullAccount full = new FullAccount(cluster, violations);
            SmallStreams small = new SmallStreams(cluster, smallStreams, seed, violations);
            Republishing republishing = new Republishing(cluster, violations);
            prepareTogether(List.of(workload::prepare, neighbour::prepare, full::prepare, republishing::prepare));
            prepare(executable, small::prepare);
            Optional<ArchiveLoad> archived =
                    Optional.ofNullable(store).map(s3 -> new ArchiveLoad(cluster, s3, seed, violations));
            archived.ifPresent(load -> prepare(executable, load::prepare));
            Optional<DelayedJobs> delayed = prepareDelayedJobs(cluster, fault, violations);
            try (Terms terms = new Terms(cluster)) {
                neighbour.start();
                full.start();
                small.start();
                republishing.start();
                archived.ifPresent(ArchiveLoad::start);
                delayed.ifPresent(DelayedJobs::start);
                workload.start();
                workload.gap().restart();
                sleep(quiet);
                int strikes;
                try (var _ = archive ? new FailingStore(store, random) : null) {
                    strikes = strike(fault, cluster, random, workload, violations);
                }
                Duration recovery = recover(cluster, workload, violations);
                sleep(quiet.minus(UNREAD));
                workload.pauseReading();
                sleep(UNREAD);
                long gap = workload.gap().longestNanos() / 1_000_000;
                if (fault.losesOneNode()) {
                    GapAim.ONE_NODE_LOST.check(gap, violations);
                }
                workload.stopWriting();
                neighbour.stop();
                full.stop();
                small.stop();
                republishing.stop();
                archived.ifPresent(ArchiveLoad::stop);
                check(() -> delayed.ifPresent(DelayedJobs::finish), violations);
                // The neighbours first: the workload's check makes other nodes lead.
                check(neighbour::check, violations);
                check(full::check, violations);
                check(republishing::check, violations);
                check(workload::check, violations);
                check(small::check, violations);
                if (archived.isPresent()) {
                    check(archived.get()::check, violations);
                }
                check(() -> CutOffReads.check(cluster, random.nextInt(3), violations), violations);
                terms.check(violations);
                cluster.checkCrashes(fault.explainedErrors(), violations);
                return new RunReport(
                        kind.name(),
                        fault,
                        seed,
                        strikes,
                        workload.acked() + small.acked(),
                        gap,
                        recovery == null ? -1 : recovery.toMillis(),
                        violations.passed(),
                        violations.count(),
                        violations.list(),
                        violations.misses());
            }
        }
    }

    private void start(ChaosCluster cluster, Workload.Kind kind) throws Exception {
        if (kind == Workload.Kind.W6) {
            cluster.nodes().forEach(ChaosNode::listenForMqtt);
        }
        cluster.start();
        if (cluster.awaitHealthy(START) == null) {
            throw new IllegalStateException(
                    "the cluster is not healthy after " + START.toSeconds() + " s; the logs are in " + folder);
        }
    }

    /** Call it after the archive, which refuses a stream with schedules. nats-server would deliver the jobs early. */
    private Optional<DelayedJobs> prepareDelayedJobs(ChaosCluster cluster, Fault fault, Violations violations) {
        if (!StrictBroker.isOurs(executable)) {
            return Optional.empty();
        }
        DelayedJobs jobs = new DelayedJobs(cluster, fault != Fault.F13, violations);
        prepare(executable, jobs::prepare);
        return Optional.of(jobs);
    }

    private TestingS3 startStore(ChaosCluster cluster) throws IOException {
        TestingS3 store = new TestingS3(cluster.network().ownAddress(), folder.resolve("bucket"));
        store.delay(Duration.ofMillis(30));
        cluster.nodes().forEach(node -> node.install(executable, store.configuration() + "\n" + jetStream));
        return store;
    }

    /** A fault that cannot prove itself fails this run, which is checked all the same; the next runs go on. */
    private int strike(Fault fault, ChaosCluster cluster, Random random, Workload workload, Violations violations)
            throws InterruptedException {
        try (Client client = cluster.connect("app")) {
            long end = System.nanoTime() + faults.toNanos();
            return fault.strike(new Scene(
                    cluster,
                    random,
                    client.nats(),
                    workload.stream(),
                    () -> workload.leader(client.nats()),
                    violations,
                    end));
        } catch (IOException | IllegalStateException e) {
            violations.add("proof", fault + ": " + e.getMessage());
            return 0;
        }
    }

    /** Heals; the time until all nodes were healthy, null when they were not. */
    private static Duration recover(ChaosCluster cluster, Workload workload, Violations violations) {
        cluster.heal();
        Duration recovery = cluster.awaitHealthy(HEALTHY);
        if (recovery == null) {
            violations.stuck("not every node is healthy %d s after the last fault".formatted(HEALTHY.toSeconds()));
        }
        long acks = workload.gap().acks();
        if (ChaosCluster.await(WRITES, () -> workload.gap().acks() > acks) == null) {
            violations.stuck("no write was acknowledged within %d s".formatted(WRITES.toSeconds()));
        }
        return recovery;
    }

    /** Something that asks the cluster. */
    interface Step {
        void run() throws Exception;
    }

    /** Side by side: the first stream of a fresh process takes seconds on a busy machine. */
    private void prepareTogether(List<Step> preparations) throws InterruptedException, ExecutionException {
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            List<Future<?>> all = new ArrayList<>();
            preparations.forEach(preparation -> all.add(threads.submit(() -> prepare(executable, preparation))));
            for (Future<?> one : all) {
                one.get();
            }
        }
    }

    /** Our healthy cluster gets one attempt. A nats-server cluster that has just formed may not take a stream at once. */
    static void prepare(Path executable, Step preparation) {
        Exception[] last = new Exception[1];
        Duration ready = ChaosCluster.await(StrictBroker.isOurs(executable) ? Duration.ZERO : START, () -> {
            try {
                preparation.run();
                return true;
            } catch (Exception e) {
                last[0] = e;
                return false;
            }
        });
        if (ready == null) {
            throw new IllegalStateException("the streams of the workload cannot be made", last[0]);
        }
    }

    /** A stream that cannot be read back is a finding as well. */
    private static void check(Step check, Violations violations) throws InterruptedException {
        try {
            check.run();
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            violations.stuck("what is stored cannot be read back: " + e);
        }
    }

    static void sleep(Duration time) {
        Duration ignored = ChaosCluster.await(time, () -> false);
        assert ignored == null;
    }
}
