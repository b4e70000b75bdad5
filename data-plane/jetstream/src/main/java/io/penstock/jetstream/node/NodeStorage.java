package io.penstock.jetstream.node;

import io.penstock.consensus.CheckpointPolicy;
import io.penstock.consensus.RaftEngine;
import io.penstock.consensus.ReplicatedLog;
import io.penstock.jetstream.account.AuditFile;
import io.penstock.jetstream.account.MemoryLedger;
import io.penstock.jetstream.cluster.membership.StoreIdentity;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.storage.StorageException;
import io.penstock.storage.StorageMetrics;
import io.penstock.storage.disk.AnchoredDisk;
import io.penstock.storage.disk.Disk;
import io.penstock.storage.journal.Journal;
import io.penstock.storage.journal.JournalOptions;
import io.penstock.storage.journal.SyncPolicy;
import io.penstock.storage.store.CopyThrottle;
import io.penstock.storage.store.StoreDirectory;
import io.penstock.storage.store.StoreOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The files of JetStream on a node: the journal, the solo logs with their streams, and the watch over the disk. */
public final class NodeStorage {
    private static final Logger LOG = LoggerFactory.getLogger(NodeStorage.class);
    private static final long CHECKPOINT_SECONDS = 30;
    private static final long AUDIT_SECONDS = 2;
    private static final long LOOK_MILLIS = 200;
    private static final String JOURNAL = "journal";

    /** How much of the journal may be needed before publishers wait for checkpoints. */
    private static final long JOURNAL_LIMIT = 1L << 30;

    public final AnchoredDisk disk;
    public final StorageMetrics events = new StorageMetrics();
    public final StoreIdentity identity;
    public final Journal journal;
    public final DiskRoom room;
    private final CheckpointPolicy checkpoints;

    /** Folders with damaged journals that wait for somebody to look at them. */
    public final int setAside;

    /** One for the node, since its stores share the index cache. */
    public final StoreOptions storeOptions;

    private final GroupHosts hosts;
    private final List<SoloStorage> solos = new ArrayList<>();
    private final SpareRoom spare;
    private final ScheduledExecutorService watch;

    /** Its thread starts with the first audit event. Answers wait for it, so it does not queue behind reads. */
    private final ExecutorService auditWriter = new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().name("audit-writer").daemon().factory(),
            new ThreadPoolExecutor.DiscardPolicy());

    /** Has the groups take checkpoints; set once there are any. */
    private volatile Runnable groups = () -> {};

    /** What to do when the store directory is gone; set once there is anything to do. */
    private volatile Runnable gone = () -> {};

    /** Whether a failed fsync has been acted on. Owned by the thread that watches the disk. */
    private boolean syncFailed;

    /**
     * Opens journal and stores below the directory.
     *
     * @throws io.penstock.storage.StorageException when the disk refuses or something is damaged
     */
    public NodeStorage(JetStreamOptions options, GroupHosts hosts) {
        this.hosts = hosts;
        Path directory = options.storeDirectory();
        disk = anchor(options.disk(), directory);
        JournalOptions journalOptions = JournalOptions.DEFAULT
                .withSync(options.syncAlways() ? SyncPolicy.ALWAYS : SyncPolicy.INTERVAL, options.syncIntervalNanos())
                .withPreparedSegments()
                .withForceTimes(options.latencies().journalSync()::record);
        String member = hosts.control().clustered() ? options.serverName() : null;
        identity = StoreIdentity.open(
                disk,
                directory,
                options.serverName(),
                member == null ? "" : options.clusterName(),
                options.adoptStore(),
                SoloStorage.hasStreams(disk, directory) ? Set.of() : Set.of(JOURNAL),
                hosts.control().random());
        if (identity.leavesCluster()) {
            new SetAside(disk, directory).moveAllGroups();
        }
        NodeJournal opener = new NodeJournal(disk, directory, journalOptions, events, member);
        try {
            journal = opener.open();
        } catch (StorageException e) {
            // The refusal of a damaged journal offers to move it away.
            identity.releaseFolder(JOURNAL);
            throw e;
        }
        setAside = opener.setAside();
        storeOptions = StoreOptions.DEFAULT.withIndexBytes(options.indexBytes()).withArchive(options.archive());
        room = new DiskRoom(
                disk, directory, journal::writtenBytes, journal::uncheckpointedBytes, JOURNAL_LIMIT, this::hurry);
        spare = new SpareRoom(disk, directory);
        hosts.accounts().plans().watchDisk(() -> room.free() - room.reserve());
        hosts.accounts().keepAuditEvents(new AuditFile(disk, directory), auditWriter);
        checkpoints = CheckpointPolicy.DEFAULT.deferring(room::deferrableBytes);
        List<GroupHost> loops = hosts.all();
        int logs = Math.max(loops.size(), SoloStorage.existing(disk, directory, journal));
        for (int i = 0; i < logs; i++) {
            solos.add(
                    new SoloStorage(i, loops.get(i % loops.size()), disk, journal, checkpoints, storeOptions, events));
        }
        watch = Executors.newSingleThreadScheduledExecutor(
                Thread.ofPlatform().name("disk-watch").daemon().factory());
        room.look();
        var _ = watch.scheduleWithFixedDelay(this::look, LOOK_MILLIS, LOOK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Records the folders that the next start must find; after the Raft engine has made its own. */
    public void recordFolders() {
        Path directory = hosts.control().options().storeDirectory();
        Stream<String> streams = IntStream.range(0, solos.size())
                .mapToObj(log ->
                        SoloStorage.directory(directory, log).getFileName().toString());
        identity.requireFolders(Stream.concat(streams, Stream.of(JOURNAL, "raft"))
                .filter(name -> disk.isDirectory(directory.resolve(name)))
                .toList());
    }

    /** Recovers the streams of all solo logs, each on its loop. */
    public CompletableFuture<Void> recover() {
        CompletableFuture<?>[] opened =
                solos.stream().map(solo -> solo.open(room)).toArray(CompletableFuture[]::new);
        return CompletableFuture.allOf(opened)
                .thenCompose(all -> CompletableFuture.allOf(hosts.groups().solo().all().stream()
                        .map(group -> CompletableFuture.runAsync(
                                group::start, group.context().loop()))
                        .toArray(CompletableFuture[]::new)));
    }

    /** Makes the placement groups of one loop. */
    public PlacementGroups placementGroups(GroupHost host, RaftEngine raft, CopyThrottle throttle) {
        Path directory = host.options().storeDirectory().resolve("groups");
        return new PlacementGroups(
                host,
                raft,
                disk,
                directory,
                journal::writtenBytes,
                checkpoints.staggered(host.random()),
                events,
                room,
                storeOptions,
                throttle);
    }

    /** The directories of the solo logs' streams. */
    public List<StoreDirectory> directories() {
        return solos.stream().map(SoloStorage::stores).toList();
    }

    /** The role of a solo log that does not lead, or else {@code LEADER}. */
    public ReplicatedLog.Role role() {
        return solos.stream()
                .map(solo -> solo.log().role())
                .filter(role -> role != ReplicatedLog.Role.LEADER)
                .findFirst()
                .orElse(ReplicatedLog.Role.LEADER);
    }

    /** A round of checkpoints of the solo logs; completes with whether all is durable. */
    public CompletableFuture<Boolean> round() {
        CompletableFuture<Boolean> all = CompletableFuture.completedFuture(true);
        for (SoloStorage solo : solos) {
            all = all.thenCombine(solo.checkpointer().round(), Boolean::logicalAnd);
        }
        return all;
    }

    private static AnchoredDisk anchor(Disk disk, Path directory) {
        try {
            return AnchoredDisk.at(disk, directory);
        } catch (IOException e) {
            throw new StorageException("cannot open " + directory + ": " + e.getMessage(), e);
        }
    }

    private void look() {
        if (disk.look()) {
            if (disk.problem() == null) {
                LOG.warn("the store directory is available again: writes resume");
            } else {
                LOG.error("nothing is stored any more: {}", disk.problem());
                gone.run();
            }
        }
        if (!syncFailed && disk.failure() != null) {
            syncFailed = true;
            gone.run();
        }
        room.look();
        if (disk.problem() == null) {
            spare.adjust(room.free(), room.reserve());
        }
        if (storeOptions.archive() != null) {
            MemoryLedger memory = hosts.accounts().memory();
            storeOptions.archive().borrowFrom(memory.budget() - memory.used());
        }
    }

    /** What is to be done when the store directory is found gone or an fsync has failed; on a thread of its own, which must not wait. */
    public void whenGone(Runnable action) {
        gone = action;
    }

    /** What else has to take checkpoints when the journal grows too long. */
    public void alsoHurry(Runnable others) {
        groups = others;
    }

    private void hurry() {
        var _ = round();
        groups.run();
    }

    /** A last round of checkpoints, with those of the groups; waits a while for it. */
    public void checkpoint(CompletableFuture<Boolean> groups) {
        try {
            boolean all = round().thenCombine(groups, Boolean::logicalAnd).get(CHECKPOINT_SECONDS, TimeUnit.SECONDS);
            if (!all) {
                LOG.warn("not every stream has a checkpoint: the next start applies more of the journal");
            }
        } catch (Exception e) {
            LOG.warn(
                    "the checkpoint at shutdown failed, so the next start replays more of the journal: {}",
                    e.toString());
        }
        solos.forEach(solo -> solo.checkpointer().close());
    }

    /** Releases everything, once the groups have stopped and checkpoints are taken. */
    public void close(NodeLoops loops) {
        watch.shutdownNow();
        solos.forEach(solo -> solo.log().close());
        finishAuditWrites();
        loops.close();
        solos.forEach(solo -> solo.stores().close());
        journal.close();
    }

    private void finishAuditWrites() {
        auditWriter.shutdown();
        try {
            if (!auditWriter.awaitTermination(AUDIT_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("the last audit events were not written within {} s", AUDIT_SECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
