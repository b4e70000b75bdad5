package io.penstock.jetstream.node;

import io.penstock.consensus.CheckpointPolicy;
import io.penstock.consensus.Checkpointer;
import io.penstock.consensus.RaftEngine;
import io.penstock.consensus.RaftGroup;
import io.penstock.jetstream.assignment.GroupAssignment;
import io.penstock.jetstream.cluster.hosting.GroupHosting;
import io.penstock.jetstream.group.CheckpointParts;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.host.HostedGroup;
import io.penstock.jetstream.loop.OnLoop;
import io.penstock.jetstream.repair.GroupCopies;
import io.penstock.jetstream.repair.GroupSnapshots;
import io.penstock.protocol.metrics.RecoveryCheck;
import io.penstock.storage.StorageException;
import io.penstock.storage.StorageListener;
import io.penstock.storage.disk.Disk;
import io.penstock.storage.store.CopyThrottle;
import io.penstock.storage.store.StoreDirectory;
import io.penstock.storage.store.StoreOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The placement groups on one loop: opens and closes log, streams and checkpoints of each. Every method is
 * called on the loop, but {@link #close}.
 *
 * <pre>
 * directory/&lt;group&gt;/          the streams of a group
 * directory/.deleted/&lt;group&gt;  of a group that left this node, on its way out
 * </pre>
 */
public final class PlacementGroups implements GroupHosting {
    private static final Logger LOG = LoggerFactory.getLogger(PlacementGroups.class);
    private static final String DELETED = ".deleted";
    private static final long RETRY_NANOS = 30_000_000_000L;

    private record Open(RaftGroup log, StoreDirectory stores, Checkpointer checkpointer) {}

    private final GroupHost host;
    private final RaftEngine raft;
    private final Disk disk;
    private final Path directory;
    private final LongSupplier journalBytes;
    private final CheckpointPolicy policy;
    private final StorageListener events;
    private final DiskRoom room;
    private final StoreOptions storeOptions;
    private final CopyThrottle throttle;
    private final TreeMap<String, Open> groups = new TreeMap<>();

    /** Groups whose state was dropped and that have no new log yet. They must not be founded again. */
    private final Set<String> lost = new HashSet<>();

    /** Groups that are closed, and whose files are still to be set aside. */
    private final Set<String> diverged = new HashSet<>();

    private volatile Consumer<String> setAside = group -> {};

    /**
     * @param directory where the groups' streams lie
     * @param journalBytes bytes written to the journal so far; any thread
     * @param policy when checkpoints are taken
     * @param room whether the disk has room for more
     */
    public PlacementGroups(
            GroupHost host,
            RaftEngine raft,
            Disk disk,
            Path directory,
            LongSupplier journalBytes,
            CheckpointPolicy policy,
            StorageListener events,
            DiskRoom room,
            StoreOptions storeOptions,
            CopyThrottle throttle) {
        this.host = host;
        this.raft = raft;
        this.disk = disk;
        this.directory = directory;
        if (disk.isDirectory(directory.resolve(DELETED))) {
            background(() -> RemovedGroups.deleteAll(disk, directory.resolve(DELETED)));
        }
        this.journalBytes = journalBytes;
        this.policy = policy;
        this.events = events;
        this.room = room;
        this.storeOptions = storeOptions;
        this.throttle = throttle;
    }

    @Override
    public void open(GroupAssignment assignment) {
        String group = assignment.group();
        Open present = groups.get(group);
        if (present != null) {
            present.log.preferLeaders(assignment.ranked());
            return;
        }
        if (diverged.contains(group)) {
            throw new StorageException("the replica of group " + group + " has not been set aside yet");
        }
        // The log alone is worth nothing: what it no longer holds was in the streams.
        if (raft.stored().contains(group) && !disk.isDirectory(directory.resolve(group))) {
            LOG.error("the streams of group {} are gone from {}: they are fetched from the others", group, directory);
            lost.add(group);
            raft.remove(group);
        }
        DamagedStreams damage = new DamagedStreams(events);
        StoreDirectory stores = StoreDirectory.open(disk, directory.resolve(group), storeOptions, damage);
        try {
            GroupSnapshots snapshots = new GroupSnapshots(stores.transfer(), throttle);
            List<String> voters = lost.contains(group) ? List.of() : assignment.initialVoters();
            RaftGroup log = raft.open(group, host.loop(), voters, snapshots);
            lost.remove(group);
            groups.put(group, new Open(log, stores, new Checkpointer(host.loop(), log, journalBytes, stores, policy)));
            log.preferLeaders(assignment.ranked());
            start(group, snapshots, damage);
        } catch (RuntimeException e) {
            if (groups.containsKey(group)) {
                close(group);
            } else {
                stores.close();
            }
            throw e;
        }
    }

    private void start(String group, GroupSnapshots snapshots, DamagedStreams damage) {
        Open open = groups.get(group);
        RaftGroup log = open.log;
        StoreDirectory stores = open.stores;
        CheckpointParts parts = new CheckpointedStreams(open.checkpointer, new GroupRoom(room, log.keepReserve(room)));
        HostedGroup hosted = host.open(group, log, stores, parts);
        snapshots.of(hosted::replaceStreams, hosted.context());
        hosted.copies(new GroupCopies(
                hosted.context(),
                host.hosts().groups(),
                stores.transfer(),
                throttle,
                parts,
                PlacementGroups::background));
        damage.of(hosted);
        log.onDivergence((reason, applyLog) -> diverged(group, reason, applyLog));
        LOG.info("opening a replica of group {}", group);
        hosted.start();
    }

    /** Closes an open group and keeps its files. */
    private void close(String group) {
        Open open = groups.remove(group);
        open.checkpointer.stop();
        host.close(group);
        open.log.close();
        open.stores.close();
        background(open.checkpointer::close);
    }

    @Override
    public void onSetAside(Consumer<String> listener) {
        setAside = listener;
    }

    /** Checkpoints all that the replica has and moves it aside. */
    private void diverged(String group, String reason, Runnable applyLog) {
        applyLog.run();
        checkpointAndSetAside(group, groups.get(group), reason);
    }

    private void checkpointAndSetAside(String group, Open open, String reason) {
        var _ = open.checkpointer.round().thenAccept(durable -> {
            assert OnLoop.check(host.loop());
            if (groups.get(group) != open) {
                return;
            }
            if (!durable) {
                LOG.error("ALARM: group {} has stopped here, because {}; its copy cannot be saved yet", group, reason);
                host.loop().schedule(RETRY_NANOS, () -> checkpointAndSetAside(group, open, reason));
                return;
            }
            boolean empty = host.group(group).streams().all().isEmpty()
                    && !host.group(group).streams().incomplete();
            close(group);
            diverged.add(group);
            setAside(group, reason, empty);
        });
    }

    private void setAside(String group, String reason, boolean empty) {
        try {
            if (!disk.isDirectory(directory.resolve(group))) {
                LOG.info("group {}: an earlier attempt has moved its files", group);
            } else if (empty) {
                LOG.warn("this replica of group {} has no streams and is fetched again, because {}", group, reason);
                discard(group, () -> {});
            } else {
                Path place = new SetAside(disk, directory.getParent()).moveGroup(directory.resolve(group));
                LOG.error(
                        "ALARM: this replica of group {} differs from the others, because {}. It was set aside in {} and"
                                + " is fetched again. See penstock-admin store list",
                        group,
                        reason,
                        place);
            }
            raft.remove(group);
            diverged.remove(group);
            lost.add(group);
            setAside.accept(group);
        } catch (IOException | StorageException e) {
            LOG.error("ALARM: group {} has stopped here and cannot be set aside yet: {}", group, e.getMessage());
            RecoveryCheck.REPAIR.count();
            host.loop().schedule(RETRY_NANOS, () -> setAside(group, reason, empty));
        }
    }

    /** What waits for disk and network; seldom, so that a thread each is no waste. */
    private static void background(Runnable task) {
        Thread thread = new Thread(task, "stream-copy");
        thread.setDaemon(true);
        thread.start();
    }

    /** The directories of the groups' streams. Loop. */
    public List<StoreDirectory> directories() {
        return groups.values().stream().map(Open::stores).toList();
    }

    /** Takes part in a group no more: its log and streams leave this node for good. */
    @Override
    public void remove(String group) {
        Open open = groups.remove(group);
        if (open == null) {
            return;
        }
        LOG.info("removing this node's replica of group {}", group);
        open.checkpointer.stop();
        host.close(group);
        open.log.close();
        open.stores.close();
        // The log goes last. After a crash or a failure here, the next start finds it and removes the replica again.
        discard(group, open.checkpointer::close);
        raft.remove(group);
    }

    /** Deletes a closed group's files in the background, after {@code first}. */
    private void discard(String group, Runnable first) {
        try {
            Path target = directory.resolve(DELETED);
            disk.createDirectories(target);
            disk.rename(
                    directory.resolve(group),
                    target.resolve(group + "." + Long.toHexString(host.loop().now())));
            disk.forceDirectory(directory);
            disk.forceDirectory(target);
            background(() -> {
                first.run();
                RemovedGroups.deleteAll(disk, target);
            });
        } catch (IOException e) {
            throw new StorageException("cannot remove " + directory.resolve(group) + ": " + e.getMessage(), e);
        }
    }

    /** The log of a group this node takes part in, or null. */
    @Override
    public RaftGroup log(String group) {
        Open open = groups.get(group);
        return open == null ? null : open.log;
    }

    /** A last round of checkpoints of all groups; completes with whether all are durable. Any thread. */
    public CompletableFuture<Boolean> checkpoint() {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        host.loop().execute(() -> {
            CompletableFuture<Boolean> all = CompletableFuture.completedFuture(true);
            for (Open open : groups.values()) {
                all = all.thenCombine(open.checkpointer.round(), Boolean::logicalAnd);
            }
            var _ = all.thenAccept(done::complete);
        });
        return done;
    }

    /** Ends checkpoints, logs and stores, once the groups have stopped. Not on the loop. */
    public void close() {
        for (Open open : new ArrayList<>(groups.values())) {
            open.checkpointer.close();
            open.log.close();
            open.stores.close();
        }
    }
}
