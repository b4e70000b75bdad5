package io.penstock.server;

import io.penstock.broker.Broker;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.ServerIdentity;
import io.penstock.broker.internal.AccountListener;
import io.penstock.broker.internal.InternalClient;
import io.penstock.jetstream.JetStream;
import io.penstock.jetstream.config.BatchLimits;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.jetstream.config.ServerLimits;
import io.penstock.jetstream.region.RegionSettings;
import io.penstock.server.config.JetStreamSettings;
import io.penstock.server.config.ServerOptions;
import io.penstock.server.log.ServerLog;
import io.penstock.server.memory.HeapTrimmer;
import io.penstock.server.memory.MemoryPlan;
import io.penstock.server.metrics.LatencyHistograms;
import io.penstock.server.monitor.JetStreamSource;
import io.penstock.server.monitor.Source.ClusterFigures;
import io.penstock.server.warmup.WarmUp;
import io.penstock.storage.StorageException;
import io.penstock.storage.disk.Disk;
import io.penstock.storage.disk.EncryptedDisk;
import io.penstock.storage.disk.FailStopDisk;
import io.penstock.storage.disk.StoreKeys;
import io.penstock.storage.disk.WatchedDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/** Starts, reloads and stops the JetStream of this node. */
final class JetStreamPart {
    private final JetStream jetStream;

    /** Ends what JetStream hears of accounts. */
    private final Runnable detach;

    /** What makes this node a member of a cluster; null on a node alone. */
    private final ClusterPart cluster;

    private final JetStreamMonitor monitor;
    private final ArchivePart archive;

    /** Null unless a warm-up was started. */
    private volatile WarmUp warmUp;

    private JetStreamPart(
            JetStream jetStream,
            JetStreamSettings settings,
            ClusterPart cluster,
            LatencyHistograms latencies,
            ArchivePart archive,
            Runnable detach) {
        this.archive = archive;
        this.detach = detach;
        this.jetStream = jetStream;
        this.monitor = new JetStreamMonitor(jetStream, cluster, latencies, settings);
        this.cluster = cluster;
    }

    /**
     * Opens the store and recovers all streams.
     *
     * @param accounts hears of accounts in use on other nodes of the cluster, or in other regions
     */
    static JetStreamPart start(
            Broker broker,
            ServerIdentity identity,
            ServerOptions options,
            Consumer<String> accounts,
            NodeEnvironment environment)
            throws Node.FatalException {
        ServerLog log = ServerLog.get();
        Instant begun = Instant.now();
        log.info("Starting JetStream");
        String unusable = StoreLocation.problemAtStart(options.jetStream());
        if (unusable != null) {
            throw new Node.FatalException("Can't start JetStream: " + unusable);
        }
        MemoryPlan memory = MemoryPlan.ofThisProcess();
        LatencyHistograms latencies = new LatencyHistograms();
        JetStreamOptions plain = options(identity, options, memory);
        StoreKeys keys = options.jetStream().encryption().keys(new SecureRandom());
        ArchivePart archive = new ArchivePart(options, memory.archiveCache());
        describe(log, plain, keys, archive);
        try {
            Files.createDirectories(plain.storeDirectory());
            WatchedDisk watched = new WatchedDisk(environment.disk());
            Disk disk = EncryptedDisk.of(new FailStopDisk(watched), plain.storeDirectory(), keys);
            archive.open(disk, plain.storeDirectory());
            JetStreamOptions own = plain.toBuilder()
                    .disk(disk)
                    .archive(archive.archive())
                    .latencies(latencies.recorders())
                    .systemAccount(broker.accounts().system().name())
                    .region(Objects.requireNonNullElse(broker.regions().own(), ""))
                    .meteringAccount(
                            options.metering() == null ? "" : options.metering().account())
                    .build();
            ClusterPart cluster = ClusterPart.open(
                    broker, options, identity.name(), disk, own.storeDirectory(), accounts, environment);
            List<AccountListener> listeners = new ArrayList<>();
            InternalClient system = broker.accounts().system().internalClient(ConnectionKind.JETSTREAM);
            RegionSettings regions =
                    own.region().isEmpty() ? null : new RegionSettings(broker.regions(), system, accounts);
            JetStream started = startOrClose(own, cluster, regions, listeners::add);
            if (cluster == null) {
                archive.started();
            } else {
                // A copy of a running node's store must not take the archive before it is refused.
                cluster.whenConfirmed(archive::started);
            }
            listeners.forEach(broker.accounts()::addListener);
            if (cluster != null) {
                cluster.begin();
                cluster.watchHealth(watched, started.loops());
            } else {
                started.serveSystem(system);
            }
            if (options.broker().mqtt() != null) {
                broker.setMqttSessions(started.mqtt(broker));
            }
            log.info("Took " + Duration.between(begun, Instant.now()).toMillis() + "ms to start JetStream");
            long stored = started.sums().storage();
            if (own.maxStorage() >= 0 && stored > own.maxStorage()) {
                log.warn("Streams hold " + size(stored) + ", more than the limit of " + size(own.maxStorage())
                        + ": they are served, and take no more messages until there is room below it");
            }
            return new JetStreamPart(
                    started,
                    options.jetStream(),
                    cluster,
                    latencies,
                    archive,
                    () -> listeners.forEach(broker.accounts()::removeListener));
        } catch (IOException e) {
            throw new Node.FatalException("Can't start JetStream: could not create storage directory - " + e);
        } catch (StorageException e) {
            throw new Node.FatalException("Can't start JetStream: " + e.getMessage());
        }
    }

    private static JetStream startOrClose(
            JetStreamOptions options, ClusterPart cluster, RegionSettings regions, Consumer<AccountListener> accounts) {
        try {
            return JetStream.start(options, cluster, regions, accounts);
        } catch (StorageException e) {
            // After a refused reload the process lives on, and must not keep the peer link open.
            if (cluster != null) {
                cluster.close();
            }
            throw e;
        }
    }

    /** Puts other limits into force. Streams and consumers that exist keep their configuration. */
    Optional<ClusterFigures> clusterFigures() {
        return cluster == null
                ? Optional.empty()
                : cluster.ask(
                        reports -> Optional.of(new ClusterFigures(reports.clusterVersion(), reports.members())),
                        Optional.empty());
    }

    void reload(JetStreamSettings next) {
        JetStreamOptions running = jetStream.options();
        running.limits()
                .set(new ServerLimits(
                        next.maxMemory() >= 0 ? next.maxMemory() : running.maxMemory(),
                        next.maxStorage() >= 0 ? next.maxStorage() : running.maxStorage(),
                        next.limits().duplicateWindow().toNanos(),
                        next.limits().maxAckPending(),
                        next.limits().maxRequestBatch(),
                        next.limits().defaultMaxConsumers(),
                        next.limits().freePlanPercent(),
                        batches(next.batches())));
        monitor.reload(next);
        archive.reload(next.archive());
        if (cluster != null) {
            cluster.reload(next);
        }
    }

    private static void describe(ServerLog log, JetStreamOptions options, StoreKeys keys, ArchivePart archive) {
        log.info("---------------- JETSTREAM ----------------");
        log.info("  Strict:          " + options.strict());
        log.info("  Max Memory:      " + size(options.maxMemory()));
        log.info("  Max Storage:     " + size(options.maxStorage()));
        log.info("  Loops:           " + options.loops());
        log.info("  Store Directory: \"" + options.storeDirectory() + "\"");
        log.info("  Archive:         " + archive.location());
        log.info("  Sync:            "
                + (options.syncAlways()
                        ? "before each acknowledgement"
                        : "every " + Duration.ofNanos(options.syncIntervalNanos())));
        if (keys != null) {
            log.info("  Encryption:      " + keys.cipher());
        }
        if (!options.domain().isEmpty()) {
            log.info("  Domain:          " + options.domain());
        }
        log.info("  API Level:       " + ServerIdentity.API_LEVEL);
        log.info("-------------------------------------------");
        if (options.maxMemory() > options.memoryBudget()) {
            log.warn("max_mem is above the " + size(options.memoryBudget()) + " of heap that JetStream has:"
                    + " memory streams are refused messages before they reach it");
        }
    }

    private static String size(long bytes) {
        if (bytes < 0) {
            return "unlimited";
        }
        double value = bytes;
        int unit = 0;
        while (value >= 1024 && unit < 4) {
            value /= 1024;
            unit++;
        }
        return Math.round(value * 100) / 100.0 + " " + new String[] {"B", "KB", "MB", "GB", "TB"}[unit];
    }

    private static JetStreamOptions options(ServerIdentity identity, ServerOptions options, MemoryPlan memory) {
        JetStreamSettings settings = options.jetStream();
        Path parent = StoreLocation.parent(settings);
        Path directory = StoreLocation.directory(settings);
        JetStreamOptions.Builder builder = JetStreamOptions.builder(directory, identity.name());
        return builder.loops(
                        settings.loops() > 0
                                ? settings.loops()
                                : memory.loops(builder.build().loops()))
                .memoryBudget(memory.jetStream())
                .adoptStore(settings.adoptStore())
                .indexBytes(memory.index())
                .domain(settings.domain() == null ? "" : settings.domain())
                .syncAlways(settings.syncAlways())
                .syncIntervalNanos(Math.max(settings.syncInterval().toNanos(), 1))
                .maxMemory(settings.maxMemory() >= 0 ? settings.maxMemory() : memory.memoryStreams())
                .maxStorage(settings.maxStorage() >= 0 ? settings.maxStorage() : StoreRoom.share(parent))
                .lingerNanos(settings.linger().toNanos())
                .strict(settings.strict())
                .duplicateWindow(settings.limits().duplicateWindow().toNanos())
                .maxAckPending(settings.limits().maxAckPending())
                .maxRequestBatch(settings.limits().maxRequestBatch())
                .defaultMaxConsumers(settings.limits().defaultMaxConsumers())
                .freePlanPercent(settings.limits().freePlanPercent())
                .requestQueueLimit((int) settings.queues().requests())
                .infoQueueLimit((int) settings.queues().infoRequests())
                .ingestMessages(settings.queues().bufferedMessages())
                .ingestBytes(settings.queues().bufferedBytes())
                .maxPending(options.broker().maxPending())
                .batches(batches(settings.batches()))
                .clusterName(options.broker().cluster() == null ? "" : options.clusterName())
                .build();
    }

    private static BatchLimits batches(JetStreamSettings.Batches settings) {
        BatchLimits standard = BatchLimits.DEFAULT;
        return BatchLimits.of(
                        settings.maxMessages() > 0 ? settings.maxMessages() : standard.maxMessages(),
                        settings.inflightPerStream() > 0 ? settings.inflightPerStream() : standard.perStream(),
                        settings.inflightTotal() > 0 ? settings.inflightTotal() : standard.total(),
                        settings.timeout().isZero()
                                ? standard.timeoutNanos()
                                : settings.timeout().toNanos())
                .withFast(settings.inflightPerStream(), settings.inflightTotal());
    }

    /** Starts the warm-up of a cluster's node, unless it is turned off. */
    void warmUp(Broker broker, ServerOptions options) {
        if (cluster != null && options.jetStream().warmUp().isPositive()) {
            warmUp = new WarmUp(options, new WarmUpTarget(broker, this), ScratchNode::new, HeapTrimmer::trim);
            warmUp.start();
        }
    }

    /** Notes that the node has finished starting. */
    void serving() {
        if (cluster != null) {
            cluster.serving();
        }
    }

    boolean isWarmingUp() {
        return warmUp != null && warmUp.pending();
    }

    JetStream running() {
        return jetStream;
    }

    /** Accounts that have streams here, whether or not they are in use. */
    List<String> storedAccounts() {
        return jetStream.storedAccounts();
    }

    void stop() {
        handOver();
        if (warmUp != null) {
            warmUp.close();
        }
        close();
    }

    /** Stops without transferring leadership. */
    void close() {
        detach.run();
        archive.stop();
        if (cluster != null) {
            cluster.stopWatching();
        }
        jetStream.close();
        if (cluster != null) {
            cluster.close();
        }
    }

    /** In a cluster, ends the warm-up and lets others lead what this node leads. */
    void handOver() {
        if (warmUp != null) {
            warmUp.cancel();
        }
        if (cluster != null) {
            cluster.handOver();
        }
    }

    JetStreamSource monitor() {
        return monitor;
    }
}
