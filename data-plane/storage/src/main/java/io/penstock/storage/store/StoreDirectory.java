package io.penstock.storage.store;

import io.penstock.storage.CorruptRecordException;
import io.penstock.storage.StorageException;
import io.penstock.storage.StorageListener;
import io.penstock.storage.StoreFactory;
import io.penstock.storage.StreamStore;
import io.penstock.storage.disk.Disk;
import io.penstock.storage.disk.DiskFile;
import io.penstock.storage.disk.DiskStreams;
import io.penstock.storage.file.FileStreamStore;
import io.penstock.storage.file.StoreContext;
import io.penstock.storage.segment.Manifest;
import io.penstock.storage.segment.SegmentFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/**
 * The streams of a node on disk:
 *
 * <pre>
 * root/&lt;account&gt;/streams/&lt;stream&gt;.&lt;incarnation&gt;/   manifest, manifest.copy, *.seg, *.sg2, *.otl, *.ot2, *.idx
 * root/.deleted/       streams on their way out, emptied in the background
 * root/.quarantine/    what only an operator deletes, see {@link QuarantineCause}
 * root/.incoming/      a copy of another node's streams on its way, see {@link StoreTransfer}
 * root/.roster         the streams that have a checkpoint, see {@link Roster}
 * root/.complete       the index of the last full round of checkpoints, see {@link CompleteIndex}
 * </pre>
 *
 * <p>Names are spelt with letters, digits, {@code _} and {@code -}, other bytes as {@code %XX}; the true names stand in
 * the manifest. Owned by the loop, but for space and {@link #syncDirectories}.
 */
public final class StoreDirectory implements StoreFactory {
    static final String STREAMS = "streams";
    static final String QUARANTINE = ".quarantine";
    static final String DELETED = ".deleted";
    private static final int MAX_NAME_BYTES = 255;

    private final Disk disk;
    private final Path root;
    private final StorageListener events;
    private final StoreContext context;
    private final Map<Path, FileStreamStore> open = new HashMap<>();
    private final AtomicLong trashNumber = new AtomicLong();
    private final StoreTransfer transfer;
    private final Roster roster;
    private final CompleteIndex complete;

    /** Large manifests that were read for a listing, until their streams are opened. */
    private final Map<Path, ManifestFile> listed = new ConcurrentHashMap<>();

    /** Guarded by itself: directories with names that are not durable yet. */
    private final Set<Path> unforced = new HashSet<>();

    /** Guarded by unforced: directories to be emptied. */
    private final List<Path> trash = new ArrayList<>();

    private boolean logEmpty;

    private StoreDirectory(Disk disk, Path root, StoreOptions options, StorageListener events) {
        this.disk = disk;
        this.root = root;
        this.events = events;
        this.context = new StoreContext(disk, options.files(), options.indexMemory(), events);
        context.archive = options.archive();
        this.transfer = new StoreTransfer(context, this, root);
        this.roster = new Roster(context, root);
        this.complete = new CompleteIndex(disk, root);
    }

    /** Opens the directory, which is made when it is missing. */
    public static StoreDirectory open(Disk disk, Path root, StoreOptions options, StorageListener events) {
        StoreDirectory directory = new StoreDirectory(disk, root, options, events);
        try {
            disk.createDirectories(root);
            directory.roster.read();
            directory.complete.read();
            for (String name : disk.list(root.resolve(DELETED))) {
                Path path = root.resolve(DELETED).resolve(name);
                directory.trash.add(path);
                directory.roster.remove(StoreNames.incarnation(path));
            }
            directory.trashNumber.set(System.nanoTime());
            directory.transfer.recover();
        } catch (IOException e) {
            throw new StorageException("cannot open " + root + ": " + e.getMessage(), e);
        }
        return directory;
    }

    /**
     * Notes that the log has nothing to apply again and that no other replica exists. Messages beyond a checkpoint are
     * then kept, since nothing would bring them back. Called before a stream is opened.
     */
    public void logIsEmpty() {
        logEmpty = true;
    }

    @Override
    public List<StoredStream> list() {
        Map<String, StoredStream> newest = new HashMap<>();
        List<StoredStream> found = new ArrayList<>();
        for (Path path : streamDirectories()) {
            StoredStream stream = look(path);
            if (stream == null) {
                continue;
            }
            String key = path.getParent() + "/" + StoreNames.stream(path);
            StoredStream other = newest.get(key);
            if (other == null || other.incarnation() < stream.incarnation()) {
                newest.put(key, stream);
            }
        }
        // A stream of the same name that came later says that the earlier one was deleted.
        for (Path path : streamDirectories()) {
            StoredStream stream = newest.get(path.getParent() + "/" + StoreNames.stream(path));
            if (stream != null && StoreNames.incarnation(path) < stream.incarnation() && !open.containsKey(path)) {
                quarantine(path, QuarantineCause.SUPERSEDED);
            }
        }
        found.addAll(newest.values());
        found.addAll(missing());
        return found;
    }

    /** Whether a stream had a checkpoint here and was not deleted. Any thread. */
    boolean expects(Path stream) {
        return roster.contains(stream);
    }

    /** Streams that should be here, and of which nothing is. */
    private List<StoredStream> missing() {
        List<StoredStream> missing = new ArrayList<>();
        for (Path path : roster.directories()) {
            if (!disk.isDirectory(path)) {
                missing.add(byPath(path, "its directory " + path + " is gone"));
            }
        }
        return missing;
    }

    /** A stream that is known only by the name of its directory. */
    private static StoredStream byPath(Path path, String damage) {
        return new StoredStream(
                StoreNames.account(path), StoreNames.stream(path), StoreNames.incarnation(path), 0, damage);
    }

    @Override
    public void forget(long incarnation) {
        for (Path path : streamDirectories()) {
            if (StoreNames.incarnation(path) == incarnation && !open.containsKey(path)) {
                quarantine(path, QuarantineCause.ABANDONED);
            }
        }
        roster.remove(incarnation);
    }

    @Override
    public List<Long> discardUnopened(String account) {
        String folder = StoreNames.encode(account);
        return discardUnopened(path -> StoreNames.account(path).equals(folder));
    }

    @Override
    public void discardUnopened(long incarnation) {
        var _ = discardUnopened(path -> StoreNames.incarnation(path) == incarnation);
    }

    private List<Long> discardUnopened(Predicate<Path> wanted) {
        Set<Path> known = new HashSet<>(streamDirectories());
        known.addAll(roster.directories());
        List<Long> discarded = new ArrayList<>();
        for (Path path : known) {
            if (open.containsKey(path) || !wanted.test(path)) {
                continue;
            }
            try {
                if (disk.isDirectory(path)) {
                    throwAway(path);
                }
            } catch (IOException e) {
                throw new StorageException("cannot delete " + path + ": " + e.getMessage(), e);
            }
            roster.remove(path);
            discarded.add(StoreNames.incarnation(path));
        }
        return discarded;
    }

    /** Streams that have no checkpoint yet, by the names of their directories: the log alone knows what is in them. */
    public List<StoredStream> withoutCheckpoint() {
        return streamDirectories().stream()
                .filter(path -> look(path) == null)
                .map(path -> byPath(path, ""))
                .toList();
    }

    @Override
    public StoredStream find(long incarnation) {
        for (Path path : streamDirectories()) {
            StoredStream stream = StoreNames.incarnation(path) == incarnation ? look(path) : null;
            if (stream != null) {
                return stream;
            }
        }
        return null;
    }

    /** How all streams get to another node, and from there to here. */
    public StoreTransfer transfer() {
        return transfer;
    }

    /** By their directories. */
    Map<Path, FileStreamStore> openStores() {
        return Map.copyOf(open);
    }

    List<Path> streamDirectories() {
        List<Path> found = new ArrayList<>();
        try {
            for (String account : disk.list(root)) {
                if (account.startsWith(".")) {
                    continue;
                }
                Path streams = root.resolve(account).resolve(STREAMS);
                for (String name : disk.list(streams)) {
                    Path path = streams.resolve(name);
                    if (disk.isDirectory(path) && StoreNames.incarnation(path) >= 0) {
                        found.add(path);
                    } else {
                        events.unknown(path.toString(), "not a stream; left alone");
                    }
                }
            }
        } catch (IOException e) {
            throw new StorageException("cannot list " + root + ": " + e.getMessage(), e);
        }
        return found;
    }

    /** What a directory holds; null when it never had a checkpoint. */
    private StoredStream look(Path path) {
        try {
            ManifestFile file = ManifestFile.read(context, path, listed.remove(path));
            if (file == null) {
                return expects(path) ? byPath(path, "both manifests in " + path + " are gone") : null;
            }
            if (file.chunks() != null && !open.containsKey(path)) {
                listed.put(path, file);
            }
            Manifest manifest = file.manifest();
            return new StoredStream(
                    manifest.account(), manifest.stream(), manifest.incarnation(), manifest.appliedIndex(), "");
        } catch (CorruptRecordException e) {
            return byPath(path, e.getMessage());
        } catch (IOException e) {
            throw new StorageException("cannot read " + path + ": " + e.getMessage(), e);
        }
    }

    @Override
    public StreamStore create(String account, String stream, long incarnation) {
        Path path = path(account, stream, incarnation);
        try {
            if (open.containsKey(path) || ManifestFile.read(context, path) != null) {
                throw new StorageException("stream " + stream + " exists already in " + path);
            }
            disk.createDirectories(path);
            for (String name : disk.list(path)) {
                StoreFiles.removeLeftover(context, path.resolve(name));
            }
            noteDirectories(path);
        } catch (IOException e) {
            throw new StorageException("cannot make " + path + ": " + e.getMessage(), e);
        }
        FileStreamStore store = new FileStreamStore(context, path, account, stream, incarnation, new Home());
        store.touch();
        open.put(path, store);
        return store;
    }

    /** Directories above a new stream are forced with the next checkpoint; the first stream is not to be overlooked before. */
    private void noteDirectories(Path path) throws IOException {
        boolean first = open.isEmpty();
        for (Path parent = path.getParent(); parent.startsWith(root); parent = parent.getParent()) {
            if (first) {
                disk.forceDirectory(parent);
            }
            synchronized (unforced) {
                unforced.add(parent);
            }
        }
    }

    @Override
    public StreamStore open(StoredStream stream) {
        if (stream.damaged()) {
            throw new StorageException(stream.damage());
        }
        Path path = path(stream.account(), stream.stream(), stream.incarnation());
        if (open.containsKey(path)) {
            throw new StorageException("stream " + stream.stream() + " is open already");
        }
        try {
            ManifestFile file = ManifestFile.read(context, path, listed.remove(path));
            if (file == null) {
                throw new StorageException("no checkpoint in " + path);
            }
            Manifest manifest = file.manifest();
            if (logEmpty) {
                keepUnlogged(path, manifest);
            }
            StoreFiles.removeLeftovers(context, path, manifest);
            FileStreamStore store = new FileStreamStore(
                    context, path, manifest.account(), manifest.stream(), manifest.incarnation(), new Home());
            store.restore(manifest, file.chunks(), file.copyDamaged());
            open.put(path, store);
            roster.add(path, () -> true);
            return store;
        } catch (IOException e) {
            throw new StorageException("cannot open " + path + ": " + e.getMessage(), e);
        }
    }

    @Override
    public StreamStore createInMemory() {
        return new MemoryStreamStore(context.options.listedMessages());
    }

    @Override
    public void quarantineUnknown() {
        for (Path path : streamDirectories()) {
            try {
                if (!open.containsKey(path) && !expects(path) && ManifestFile.read(context, path) == null) {
                    quarantine(path, QuarantineCause.UNKNOWN);
                }
            } catch (CorruptRecordException e) {
                events.unknown(path.toString(), "left where it is: " + e.getMessage());
            } catch (IOException e) {
                throw new StorageException("cannot read " + path + ": " + e.getMessage(), e);
            }
        }
    }

    void quarantine(Path path, QuarantineCause cause) {
        Path target = inQuarantine(path, cause);
        try {
            move(path, target);
            roster.remove(path);
            events.unknown(path.toString(), cause.text() + "; moved to " + target);
        } catch (IOException e) {
            events.unknown(path.toString(), cause.text() + "; cannot be moved: " + e.getMessage());
        }
    }

    private Path inQuarantine(Path path, QuarantineCause cause) {
        String account = StoreNames.account(path);
        String unique = "." + StoreNames.suffix(StoreNames.incarnation(path)) + "."
                + Long.toHexString(trashNumber.incrementAndGet()) + cause.suffix();
        String stream = StoreNames.stream(path);
        int room = MAX_NAME_BYTES - account.length() - 1 - unique.length();
        return root.resolve(QUARANTINE)
                .resolve(account + "." + stream.substring(0, Math.clamp(room, 0, stream.length())) + unique);
    }

    /** Copies the segments with messages beyond a stream's checkpoint into quarantine, before they are cut or removed. */
    private void keepUnlogged(Path path, Manifest manifest) throws IOException {
        List<String> segments = StoreFiles.beyondCheckpoint(context, path, manifest);
        if (segments.isEmpty()) {
            return;
        }
        Path target = inQuarantine(path, QuarantineCause.UNLOGGED);
        disk.createDirectories(target);
        for (String name : segments) {
            try (InputStream in = DiskStreams.input(disk.openRead(path.resolve(name)));
                    DiskFile copy = disk.open(target.resolve(name))) {
                in.transferTo(DiskStreams.output(copy));
                copy.force();
            }
        }
        for (Path directory : List.of(target, target.getParent(), root)) {
            disk.forceDirectory(directory);
        }
        events.unknown(path.toString(), QuarantineCause.UNLOGGED.text() + "; copied to " + target);
    }

    /** Puts a directory where it is emptied later, by a name that says which stream it was. */
    void throwAway(Path path) throws IOException {
        String number = Long.toHexString(trashNumber.incrementAndGet());
        Path target = root.resolve(DELETED).resolve(number + "." + StoreNames.suffix(StoreNames.incarnation(path)));
        move(path, target);
        roster.remove(path);
        synchronized (unforced) {
            trash.add(target);
        }
    }

    private void move(Path from, Path to) throws IOException {
        disk.createDirectories(to.getParent());
        disk.rename(from, to);
        listed.remove(from);
        synchronized (unforced) {
            unforced.add(from.getParent());
            unforced.add(to.getParent());
            unforced.add(root);
        }
    }

    private Path path(String account, String stream, long incarnation) {
        return root.resolve(StoreNames.encode(account))
                .resolve(STREAMS)
                .resolve(StoreNames.encode(stream) + "." + StoreNames.suffix(incarnation));
    }

    @Override
    public long usedBytes() {
        return context.usedBytes.sum();
    }

    @Override
    public void paceCheckpoints(boolean paced) {
        context.pacedCheckpoints = paced;
    }

    @Override
    public long completeIndex() {
        return complete.get();
    }

    @Override
    public void setCompleteIndex(long index) throws IOException {
        complete.set(index);
    }

    @Override
    public void syncDirectories() throws IOException {
        context.packedInRound.set(0);
        List<Path> directories;
        List<Path> emptying;
        synchronized (unforced) {
            directories = List.copyOf(unforced);
            unforced.clear();
            emptying = List.copyOf(trash);
            trash.clear();
        }
        try {
            for (Path directory : directories) {
                disk.forceDirectory(directory);
            }
            roster.write();
        } catch (IOException e) {
            synchronized (unforced) {
                unforced.addAll(directories);
                trash.addAll(emptying);
            }
            throw e;
        }
        for (Path directory : emptying) {
            StoreFiles.deleteTree(context, directory);
        }
    }

    /**
     * Reads and verifies the files the last checkpoints speak of; damage is told to the listener. Any thread but the loop.
     *
     * @param read hears of the bytes of each segment, with 0 of each manifest, and may wait, so that others have the disk too
     * @return how many records and files are damaged
     */
    public long scrub(LongConsumer read) throws IOException {
        return new StoreScrub(context, read).run(streamDirectories());
    }

    /** Whether a file's name is that of a segment, which has messages or their outline. */
    public static boolean isSegment(Path file) {
        String name = file.getFileName().toString();
        return name.endsWith(SegmentFiles.PLAIN)
                || name.endsWith(SegmentFiles.PACKED)
                || name.endsWith(SegmentFiles.OUTLINE);
    }

    /** The incarnation of the stream a file belongs to, -1 when it belongs to none. */
    public static long incarnationOf(Path file) {
        Path directory = file.getParent();
        return directory == null ? -1 : StoreNames.incarnation(directory);
    }

    /** Reads and verifies every message of the open file stores; answers how many are damaged. */
    public long verify() {
        long damaged = 0;
        for (FileStreamStore store : open.values()) {
            damaged += store.verify();
        }
        return damaged;
    }

    @Override
    public void close() {
        context.close();
    }

    private final class Home implements FileStreamStore.Home {
        @Override
        public void checkpointed(FileStreamStore store) {
            roster.add(store.directory, () -> !store.deleted);
        }

        @Override
        public byte[] attachment(FileStreamStore store) throws IOException {
            ManifestFile file = ManifestFile.read(context, store.directory);
            return file == null ? new byte[0] : file.manifest().attachment();
        }

        @Override
        public void closed(FileStreamStore store) {
            open.remove(store.directory);
        }

        @Override
        public void discard(FileStreamStore store) throws IOException {
            open.remove(store.directory);
            throwAway(store.directory);
        }
    }
}
