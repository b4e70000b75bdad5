package io.penstock.jetstream.node.aside;

import io.penstock.jetstream.aside.KeptItem;
import io.penstock.jetstream.aside.KeptItems;
import io.penstock.jetstream.aside.KeptRegistry;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.jetstream.loop.LoopContext;
import io.penstock.jetstream.node.aside.FolderScan.Folder;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.storage.disk.Disk;
import io.penstock.storage.store.KeptStream;
import io.penstock.storage.store.StoreOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The kept items that are folders in the store directory, see {@link FolderScan}. Any thread. */
public final class KeptFolders implements KeptItems {
    private static final Logger LOG = LoggerFactory.getLogger(KeptFolders.class);
    private static final long SCAN_NANOS = Duration.ofSeconds(2).toNanos();

    /** How long a group's folder may be unused before it is an item. A group opens only once the metadata names it. */
    private static final long UNUSED_NANOS = Duration.ofMinutes(10).toNanos();

    /** A folder that is no readable stream is read again this often, since an operator may put its files back. */
    private static final long REREAD_NANOS = Duration.ofMinutes(1).toNanos();

    private record Known(KeptItem item, long readAt) {}

    private interface Work {
        void run() throws IOException;
    }

    private final GroupHosts hosts;
    private final LoopContext control;
    private final FolderScan folders;
    private final FolderRestores restores;

    /** Held by a scan or a deletion. */
    private final ReentrantLock lock = new ReentrantLock();

    /** Guarded by the lock: since when each group's folder has been unused, by the steady clock. */
    private Map<String, Long> unusedSince = Map.of();

    /** Replaced as a whole, under the lock. */
    private volatile Map<Folder, Known> known = Map.of();

    public KeptFolders(GroupHosts hosts, Disk disk, StoreOptions options, FolderRestores restores) {
        this.hosts = hosts;
        this.control = hosts.control().context();
        this.folders = new FolderScan(disk, control.options().storeDirectory(), options);
        this.restores = restores;
    }

    /** Scans once on this thread, so that health knows the items from the start, and joins the node's registry. */
    public void start() {
        scanUnlessBusy();
        hosts.kept().add(this);
        hosts.kept().onPurge(this::purge);
        control.loop().execute(this::scheduleScan);
    }

    private void scheduleScan() {
        Supplier<Void> scan = () -> {
            scanUnlessBusy();
            return null;
        };
        control.loop()
                .schedule(
                        SCAN_NANOS,
                        () -> control.background(scan, (nothing, failure) -> {
                            if (failure != null) {
                                LOG.warn("the kept folders cannot be listed", failure);
                            }
                            scheduleScan();
                        }));
    }

    private void scanUnlessBusy() {
        if (lock.tryLock()) {
            try {
                scan();
            } catch (IOException e) {
                // The items stay as last seen. Health reports a store directory that is gone.
                LOG.debug("the kept folders cannot be listed: {}", e.toString());
            } finally {
                lock.unlock();
            }
        }
    }

    private void scan() throws IOException {
        long now = control.loop().steady();
        Map<String, Long> unused = new HashMap<>();
        List<Folder> found = folders.find(group -> {
            if (isOpen(group)) {
                return false;
            }
            unused.put(group, unusedSince.getOrDefault(group, now));
            return now - unused.get(group) >= UNUSED_NANOS;
        });
        unusedSince = unused;
        Map<Folder, Known> next = new LinkedHashMap<>();
        for (Folder folder : found) {
            Known before = known.get(folder);
            boolean current =
                    before != null && (KeptRegistry.restorable(before.item) || now - before.readAt < REREAD_NANOS);
            next.put(folder, current ? before : new Known(folders.describe(folder), now));
        }
        next.forEach((folder, each) -> {
            if (!known.containsKey(folder)) {
                LOG.warn("{} is kept in {}: {}", KeptRegistry.describe(each.item), folder.path(), each.item.reason());
            }
        });
        known = next;
    }

    private boolean isOpen(String group) {
        return hosts.groups().replica(group) != null;
    }

    @Override
    public List<KeptItem> list() {
        return known.values().stream().map(Known::item).toList();
    }

    private Folder folderOf(KeptItem item) {
        return known.entrySet().stream()
                .filter(each -> each.getValue().item.id().equals(item.id()))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElseThrow(() -> JsError.STREAM_GENERAL_ERROR.raise(
                        KeptRegistry.describe(item) + " is gone, or its group uses it again"));
    }

    @Override
    public CompletionStage<Void> restore(KeptItem item, String name) {
        return change(this::scan)
                .thenCompose(scanned -> {
                    Folder folder = folderOf(item);
                    return restores.restore(folder.path(), folder.replicated(), name);
                })
                .thenCompose(restored -> {
                    // The item stays until the stream is served, and the answer does not wait for a metadata leader.
                    boolean served = restored.served().isDone();
                    CompletionStage<Void> removed = restored.served().thenCompose(done -> discard(item));
                    return served ? removed : CompletableFuture.completedFuture(null);
                });
    }

    @Override
    public CompletionStage<Void> discard(KeptItem item) {
        return change(() -> {
            // The folder's group may have opened since the last scan.
            scan();
            folders.delete(folderOf(item));
            scan();
        });
    }

    private void purge(String account) {
        var _ = change(() -> deleteAccount(account)).exceptionally(failure -> {
            LOG.error(
                    "the kept folders of account {} cannot be deleted; purge it again: {}",
                    account,
                    failure.toString());
            return null;
        });
    }

    private void deleteAccount(String account) throws IOException {
        for (Folder folder : folders.find(group -> !isOpen(group))) {
            if (folder.isStream() && KeptStream.belongsTo(folder.path(), account)) {
                LOG.info("purging account {}: deleting {}", account, folder.path());
                Path group = folder.group();
                if (group != null) {
                    folders.deleteTemporary(group);
                }
                folders.delete(folder);
            }
        }
        scan();
    }

    /** Runs work under the lock on a thread of its own, since deleting a large folder takes long. */
    private CompletableFuture<Void> change(Work work) {
        Supplier<Void> locked = () -> {
            lock.lock();
            try {
                work.run();
                return null;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } finally {
                lock.unlock();
            }
        };
        return FolderRestores.offLoop(control, locked);
    }
}
