package io.penstock.chaos.workload;

import io.nats.client.JetStreamManagement;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StreamConfiguration;
import io.penstock.chaos.check.Acked;
import io.penstock.chaos.check.Consumption;
import io.penstock.chaos.check.DeliveryCheck;
import io.penstock.chaos.check.Entry;
import io.penstock.chaos.check.PublishCheck;
import io.penstock.chaos.check.Publishes;
import io.penstock.chaos.check.SequenceCheck;
import io.penstock.chaos.check.StreamSample;
import io.penstock.chaos.check.Violations;
import io.penstock.chaos.host.ChaosCluster;
import io.penstock.chaos.host.Client;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/** W2, W3 and W7: a stream whose messages go when they are acknowledged. */
final class ConsumedWorkload implements Workload {
    private static final Duration DRAIN = Duration.ofMinutes(2);
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    /** Of the messages that must still be there, so many are read from each replica: each costs a request. */
    private static final int READ_BACK = 300;

    private final ChaosCluster cluster;
    private final String stream;
    private final RetentionPolicy retention;
    private final List<Durable> durables;
    private final Violations violations;
    private final Publishers publishers;
    private final Samples samples;
    private final Routine sampler;
    private final List<Worker> workers = new ArrayList<>();

    private ConsumedWorkload(
            ChaosCluster cluster,
            String stream,
            RetentionPolicy retention,
            int publishers,
            List<Durable> durables,
            Violations violations) {
        this.cluster = cluster;
        this.stream = stream;
        this.retention = retention;
        this.durables = durables;
        this.violations = violations;
        this.publishers = new Publishers(cluster, prefix(), publishers, 10);
        this.samples = new Samples(stream, durables.stream().map(Durable::name).toList());
        this.sampler = samples.routine(cluster);
    }

    /** W2. Its workers ask for more together than may be pending, so the limit is met whenever there is a backlog. */
    static Workload queue(ChaosCluster cluster, long seed, Violations violations) {
        return queue(cluster, new Durable("QUEUE", "workers", 36, 1), seed, violations);
    }

    /** W7. */
    static Workload held(ChaosCluster cluster, long seed, Violations violations) {
        return queue(cluster, new Durable("QUEUE", "workers", 36, 1, true), seed, violations);
    }

    private static Workload queue(ChaosCluster cluster, Durable durable, long seed, Violations violations) {
        ConsumedWorkload workload =
                new ConsumedWorkload(cluster, "QUEUE", RetentionPolicy.WorkQueue, 4, List.of(durable), violations);
        Random seeds = new Random(seed);
        for (int worker = 0; worker < 4; worker++) {
            workload.employ(durable, new Worker.Habits(5, 1, Duration.ZERO), seeds.nextLong());
        }
        return workload;
    }

    /** W3. */
    static Workload interest(ChaosCluster cluster, Violations violations) {
        List<Durable> durables = Stream.of("quick", "steady", "slow")
                .map(name -> new Durable("INTEREST", name, 100, 1))
                .toList();
        ConsumedWorkload workload =
                new ConsumedWorkload(cluster, "INTEREST", RetentionPolicy.Interest, 3, durables, violations);
        workload.employ(durables.get(0), Worker.Habits.DILIGENT, 0);
        workload.employ(durables.get(1), Worker.Habits.DILIGENT, 0);
        workload.employ(durables.get(2), new Worker.Habits(0, 0, Duration.ofMillis(4)), 0);
        return workload;
    }

    private void employ(Durable durable, Worker.Habits habits, long seed) {
        workers.add(new Worker(() -> cluster.connect("app"), durable, habits, seed));
    }

    @Override
    public void prepare() throws Exception {
        try (Client client = cluster.connect("app")) {
            JetStreamManagement management = client.nats().jetStreamManagement(Client.PATIENT);
            management.addStream(StreamConfiguration.builder()
                    .name(stream)
                    .subjects(prefix() + ".>")
                    .retentionPolicy(retention)
                    .duplicateWindow(Workload.DUPLICATE_WINDOW)
                    .replicas(cluster.nodes().size())
                    .build());
            for (Durable durable : durables) {
                management.addOrUpdateConsumer(stream, durable.configuration());
            }
        }
    }

    @Override
    public void start() {
        publishers.start();
        workers.forEach(Worker::start);
        sampler.start();
    }

    @Override
    public void pauseReading() {
        workers.forEach(Worker::rest);
    }

    @Override
    public void stopWriting() {
        publishers.stop();
    }

    @Override
    public void check() throws Exception {
        Publishes publishes = publishers.publishes();
        StreamSample emptied;
        try {
            Replicas.compareStates(cluster, violations);
            checkUnconsumed(publishes);
            emptied = drain();
        } finally {
            Worker.stop(workers);
            sampler.stop();
        }
        SequenceCheck.check(stream, samples.ofStream(violations), publishes.acked(), violations);
        for (Durable durable : durables) {
            durable.check(samples.ofConsumer(durable.name(), violations), violations);
            // What is still in the stream has not been skipped.
            if (emptied != null) {
                DeliveryCheck.check(publishes, durable.consumption(), emptied.lastSequence(), violations);
            }
        }
        Replicas.compareStates(cluster, violations);
    }

    /** What some consumer has not acknowledged is on every replica. */
    private void checkUnconsumed(Publishes publishes) throws Exception {
        List<Long> oldest = unconsumed(publishes).stream().limit(READ_BACK).toList();
        Map<String, List<Entry>> byNode =
                Replicas.read(cluster, stream, connection -> Stored.get(connection, stream, oldest), violations);
        // Anew: a worker may have been at its last messages.
        Set<Long> due = unconsumed(publishes);
        due.retainAll(Set.copyOf(oldest));
        byNode.forEach((node, entries) ->
                PublishCheck.check(publishes, entries, sequence -> !due.contains(sequence), node, violations));
    }

    private Set<Long> unconsumed(Publishes publishes) {
        Set<Long> sequences = new TreeSet<>();
        for (Durable durable : durables) {
            Map<Long, Long> acks = durable.consumption().first(Consumption.Kind.ACK);
            publishes.acked().stream()
                    .map(Acked::sequence)
                    .filter(sequence -> !acks.containsKey(sequence))
                    .forEach(sequences::add);
        }
        return sequences;
    }

    /** The stream once it is empty, null when it does not get so. */
    private StreamSample drain() {
        workers.forEach(Worker::drain);
        AtomicReference<StreamSample> last = new AtomicReference<>();
        try (Client client = cluster.connect("app")) {
            Duration drained = ChaosCluster.await(DRAIN, () -> {
                last.set(samples.ask(client.nats(), PATIENCE));
                return last.get() != null && last.get().messages() == 0;
            });
            if (drained == null) {
                violations.stuck("%s is not empty after %d s: %s".formatted(stream, DRAIN.toSeconds(), last.get()));
                return null;
            }
        }
        return last.get();
    }

    @Override
    public AckGap gap() {
        return publishers.gap();
    }

    @Override
    public String stream() {
        return stream;
    }

    @Override
    public String prefix() {
        return stream.toLowerCase(Locale.ROOT);
    }

    @Override
    public long acked() {
        return publishers.publishes().acked().size()
                + durables.stream().mapToLong(Durable::acknowledged).sum();
    }
}
