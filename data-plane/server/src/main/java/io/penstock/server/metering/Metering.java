package io.penstock.server.metering;

import io.penstock.broker.Account;
import io.penstock.broker.Broker;
import io.penstock.broker.metering.MeterReading;
import io.penstock.broker.route.ClusterView;
import io.penstock.broker.route.NodeDescription;
import io.penstock.jetstream.JetStream;
import io.penstock.server.config.MeteringSettings;
import io.penstock.server.metering.StorageMeter.Stored;
import io.penstock.server.metering.UsageReport.Boot;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Samples all accounts at each multiple of the interval and reports those that changed, on a thread of its own. */
public final class Metering implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Metering.class);
    private static final Duration ACK_TIMEOUT = Duration.ofSeconds(4);
    private static final Duration MEASURE_TIMEOUT = Duration.ofSeconds(2);

    /** Pause after a failed attempt while the server stops. */
    private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

    /** Failures are usual while a node starts or a leader changes; only longer ones are logged. */
    private static final Duration QUIET = Duration.ofSeconds(30);

    private final Broker broker;
    private final Supplier<JetStream> jetStream;
    private final InstantSource clock;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("metering").factory());

    /** Written by the main thread. */
    private volatile MeteringSettings settings;

    /** Written by the metering thread, which owns all fields below. */
    private volatile MeteringFigures figures;

    private final AccountMeters meters;
    private final StorageMeter storage = new StorageMeter();
    private final UsageBook book;
    private final UsageStream stream;
    private final Trouble preparing = new Trouble("The usage stream cannot be set up");
    private final Trouble reporting = new Trouble("Usage reports wait in memory");

    /** What the stream was last prepared for; null when it is to be prepared again. */
    private Prepared prepared;

    private long sampledMillis;

    /** Whether regular rounds have ended; written by the main thread. */
    private volatile boolean stopping;

    private record Prepared(MeteringSettings settings, UsageStream.Surroundings surroundings) {}

    /**
     * Make it before the broker listens, so that it sees every account.
     *
     * @param accounts finds an account by its name
     * @param jetStream gives null while JetStream is off on this node
     */
    public Metering(
            Broker broker,
            MeteringSettings settings,
            Function<String, CompletionStage<Account>> accounts,
            Supplier<JetStream> jetStream,
            InstantSource clock) {
        Boot boot = new Boot(broker.identity().name(), UUID.randomUUID().toString(), clock.millis());
        this.broker = broker;
        this.settings = settings;
        this.jetStream = jetStream;
        this.clock = clock;
        this.meters = new AccountMeters(broker.accounts());
        this.book = new UsageBook(boot);
        this.stream = new UsageStream(new AccountRequests(() -> accounts.apply(settings.account()), boot.id()));
        this.figures = new MeteringFigures(0, 0, 0, boot.started());
    }

    /** Begins the rounds. */
    public void start() {
        thread.execute(this::round);
    }

    /** Applies other settings from the next round on; the account stays. */
    public void reload(MeteringSettings next) {
        settings = next;
    }

    public MeteringFigures figures() {
        return figures;
    }

    private void round() {
        if (stopping) {
            return;
        }
        try {
            sample();
            prepare();
            if (!stopping) {
                send(ACK_TIMEOUT);
            }
        } catch (RuntimeException e) {
            LOG.error("a round of metering failed", e);
        }
        if (!stopping) {
            var _ = thread.schedule(
                    this::round,
                    untilNextRound(clock.millis(), settings.interval().toMillis()),
                    TimeUnit.MILLISECONDS);
        }
    }

    /** All nodes sample at multiples of the interval, so that their gauges can be added up. */
    static long untilNextRound(long nowMillis, long intervalMillis) {
        return intervalMillis - Math.floorMod(nowMillis, intervalMillis);
    }

    private void sample() {
        sampledMillis = clock.millis();
        Map<String, MeterReading> growth = meters.advance(System.nanoTime());
        Map<String, Stored> stored = measureStorage();
        growth.remove(settings.account());
        stored.remove(settings.account());
        book.add(sampledMillis, growth, stored);
    }

    private Map<String, Stored> measureStorage() {
        JetStream running = jetStream.get();
        if (running == null) {
            return storage.advance(List.of());
        }
        try {
            return storage.advance(running.ledStreams().get(MEASURE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
        } catch (ExecutionException | TimeoutException | RuntimeException e) {
            LOG.debug("streams were not measured: {}", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return storage.repeat();
    }

    private void prepare() {
        JetStream running = jetStream.get();
        Prepared wanted = new Prepared(
                settings,
                new UsageStream.Surroundings(
                        jetStreamNodes(running != null),
                        running == null ? -1 : running.options().maxStorage()));
        if (wanted.equals(prepared)) {
            return;
        }
        try {
            stream.prepare(wanted.settings(), wanted.surroundings());
            prepared = wanted;
            preparing.end();
        } catch (StreamException e) {
            preparing.note(e);
        }
    }

    /** Nodes that the configuration names count while they are down, or the first node up would make one replica. */
    private int jetStreamNodes(boolean here) {
        ClusterView cluster = broker.cluster();
        long others = cluster.nodes().values().stream()
                .filter(NodeDescription::jetStream)
                .count();
        return Math.max(cluster.expectedJetStreamNodes() - (here ? 0 : 1), (int) others + (here ? 1 : 0));
    }

    /** Sends reports until all is acknowledged or one fails; returns whether all is acknowledged. */
    private boolean send(Duration timeout) {
        long sent = figures.sent();
        try {
            for (UsageReport report = book.next(); report != null; report = book.next()) {
                stream.store(report, timeout);
                book.acknowledged(report);
                sent++;
            }
        } catch (StreamException e) {
            figures = new MeteringFigures(sent, figures.failed() + 1, book.waiting(), figures.completeMillis());
            reporting.note(e);
            // The stream may have been deleted.
            prepared = null;
            return false;
        }
        figures = new MeteringFigures(sent, figures.failed(), 0, sampledMillis);
        reporting.end();
        return true;
    }

    /** Ends the regular rounds and reports once more, trying for about this long. */
    public void finish(Duration limit) {
        stopping = true;
        Future<?> last = thread.submit(() -> lastRound(System.nanoTime() + limit.toNanos()));
        try {
            // A regular round may still be waiting for an answer.
            last.get(limit.plus(ACK_TIMEOUT).toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("The last usage report did not end: {}", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void lastRound(long deadlineNanos) {
        sample();
        book.includeQuiet();
        while (!send(Duration.ofNanos(Math.max(deadlineNanos - System.nanoTime(), RETRY_PAUSE.toNanos())))) {
            if (System.nanoTime() - deadlineNanos >= 0 || Thread.currentThread().isInterrupted()) {
                return;
            }
            LockSupport.parkNanos(RETRY_PAUSE.toNanos());
        }
    }

    @Override
    public void close() {
        stopping = true;
        thread.shutdownNow();
        if (figures.waitingAccounts() > 0) {
            LOG.warn("The latest usage of {} accounts was not stored and is not billed", figures.waitingAccounts());
        }
    }

    /** Logs a failure once it has lasted for a while, and its end. */
    private static final class Trouble {
        private final String what;
        private boolean failing;
        private long sinceNanos;
        private boolean logged;

        Trouble(String what) {
            this.what = what;
        }

        void note(StreamException failure) {
            LOG.debug("{}: {}", what, failure.getMessage());
            if (!failing) {
                failing = true;
                sinceNanos = System.nanoTime();
            } else if (!logged && System.nanoTime() - sinceNanos >= QUIET.toNanos()) {
                logged = true;
                LOG.warn("{}: {}", what, failure.getMessage());
            }
        }

        void end() {
            if (logged) {
                LOG.info("Resolved: {}", what);
            }
            failing = false;
            logged = false;
        }
    }
}
