package io.penstock.connectors.worker;

import com.sun.net.httpserver.HttpServer;
import io.penstock.connectors.spi.StopSignal;
import io.penstock.support.stop.TermSignal;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The program {@code penstock-connectors}. */
public final class WorkerMain {
    private static final Logger LOG = LoggerFactory.getLogger(WorkerMain.class);
    private static final int BAD_USAGE = 2;
    private static final String VERSION = WorkerMain.class.getPackage().getImplementationVersion();
    private static final String USAGE = """
            Runs tenants' connectors. It takes only --help and --version, and needs these environment variables:
              PENSTOCK_CONTROL_PLANE_URL, PENSTOCK_ACCOUNT_SERVICE_URL, PENSTOCK_BROKER_URLS,
              PENSTOCK_CONNECTORS_HEARTBEAT_SECRET, PENSTOCK_CONNECTORS_GRANT_SECRET
            See docs/operations/connectors.md for all settings.""";

    private WorkerMain() {}

    public static void main(String[] args) {
        if (List.of(args).equals(List.of("--version"))) {
            System.out.println(VERSION);
            return;
        }
        if (args.length > 0) {
            System.out.println(USAGE);
            System.exit(List.of("-h", "--help").contains(args[0]) ? 0 : BAD_USAGE);
        }
        TermSignal.handle(() -> System.exit(0));
        try {
            run(Settings.read(System::getProperty, System.getenv()));
        } catch (IllegalArgumentException | IOException e) {
            System.err.println("penstock-connectors: " + e.getMessage());
            System.exit(BAD_USAGE);
        }
    }

    private static void run(Settings settings) throws IOException {
        LOG.info("penstock-connectors {}", VERSION);
        String id = "worker-" + UUID.randomUUID();
        Metrics metrics = new Metrics(settings.maxRunners());
        Worker worker = new Worker(
                settings.region(),
                settings.maxRunners(),
                new HttpServices(id, settings),
                () -> ChildJvm.start(settings),
                metrics);
        HttpServer monitor = MonitorServer.start(settings.http(), metrics);
        StopSignal stop = new StopSignal();
        CompletableFuture<Void> ended = new CompletableFuture<>();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            stop.request();
            ended.join();
        }));
        LOG.info(
                "Started as {}; health and metrics are on port {}",
                id,
                monitor.getAddress().getPort());
        try {
            while (!stop.isRequested()) {
                worker.tick(now());
                LockSupport.parkNanos(Worker.TICK.toNanos());
            }
            while (!worker.leave(now())) {
                LockSupport.parkNanos(Worker.TICK.toNanos());
            }
            LOG.info("Stopped");
        } finally {
            ended.complete(null);
            monitor.stop(0);
        }
    }

    private static Instant now() {
        return Instant.EPOCH.plusNanos(System.nanoTime());
    }
}
