package io.penstock.jetstream.node;

import io.penstock.consensus.CheckpointPolicy;
import io.penstock.consensus.Checkpointer;
import io.penstock.consensus.SoloLog;
import io.penstock.jetstream.group.DiskSpace;
import io.penstock.jetstream.group.GroupName;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.host.HostedGroup;
import io.penstock.storage.StorageException;
import io.penstock.storage.StorageListener;
import io.penstock.storage.StoreFactory;
import io.penstock.storage.disk.Disk;
import io.penstock.storage.journal.Journal;
import io.penstock.storage.journal.JournalGroup;
import io.penstock.storage.store.StoreDirectory;
import io.penstock.storage.store.StoreOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/**
 * One log for streams that only this node has, with their files and checkpoints. The first log's streams lie in {@code
 * streams/}, those of log {@code n} in {@code streams-n/}.
 */
final class SoloStorage {
    private final int index;
    private final GroupHost host;
    private final DamagedStreams damage;
    private final StoreDirectory stores;
    private final SoloLog log;
    private final Checkpointer checkpointer;

    SoloStorage(
            int index,
            GroupHost host,
            Disk disk,
            Journal journal,
            CheckpointPolicy policy,
            StoreOptions options,
            StorageListener events) {
        this.index = index;
        this.host = host;
        this.damage = new DamagedStreams(events);
        this.stores = StoreDirectory.open(disk, directory(host.options().storeDirectory(), index), options, damage);
        long floor = stores.list().stream()
                .mapToLong(StoreFactory.StoredStream::checkpointIndex)
                .max()
                .orElse(0);
        JournalGroup entries = journal.group(SoloLog.journalGroupId(index));
        if (entries.lastIndex() < entries.firstIndex()) {
            stores.logIsEmpty();
        }
        this.log = new SoloLog(entries, host.loop(), host.options().serverName(), floor);
        this.checkpointer = new Checkpointer(host.loop(), log, journal::writtenBytes, stores, policy);
    }

    static Path directory(Path store, int index) {
        return store.resolve(index == 0 ? "streams" : "streams-" + index);
    }

    /** How many logs have a directory in the store, up to the last that has one. */
    static int directories(Disk disk, Path store) {
        int count = SoloLog.MAX_LOGS;
        while (count > 1 && !disk.isDirectory(directory(store, count - 1))) {
            count--;
        }
        return count;
    }

    /** Whether any log has the folder of a stream. */
    static boolean hasStreams(Disk disk, Path store) {
        try {
            for (int index = directories(disk, store) - 1; index >= 0; index--) {
                Path root = directory(store, index);
                for (String account : disk.list(root)) {
                    Path streams = root.resolve(account).resolve("streams");
                    if (disk.isDirectory(streams) && !disk.list(streams).isEmpty()) {
                        return true;
                    }
                }
            }
            return false;
        } catch (IOException e) {
            throw new StorageException("cannot list " + store + ": " + e.getMessage(), e);
        }
    }

    /** How many logs an earlier start has left, with more loops perhaps. None of them may be left unopened. */
    static int existing(Disk disk, Path store, Journal journal) {
        int count = directories(disk, store);
        for (int index = count; index < SoloLog.MAX_LOGS; index++) {
            JournalGroup entries = journal.group(SoloLog.journalGroupId(index));
            count = entries.lastIndex() >= entries.firstIndex() ? index + 1 : count;
        }
        return count;
    }

    /** Hands the log to its loop. */
    CompletableFuture<HostedGroup> open(DiskSpace room) {
        return host.ask(own -> {
            HostedGroup group =
                    own.open(GroupName.solo(index), log, stores, new CheckpointedStreams(checkpointer, room));
            damage.of(group);
            return group;
        });
    }

    StoreDirectory stores() {
        return stores;
    }

    SoloLog log() {
        return log;
    }

    Checkpointer checkpointer() {
        return checkpointer;
    }
}
