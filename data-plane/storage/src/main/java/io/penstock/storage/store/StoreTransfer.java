package io.penstock.storage.store;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.storage.CorruptRecordException;
import io.penstock.storage.DamagedCopyException;
import io.penstock.storage.NoRoomException;
import io.penstock.storage.StorageException;
import io.penstock.storage.disk.DiskFile;
import io.penstock.storage.file.FileStreamStore;
import io.penstock.storage.file.LocalSegments;
import io.penstock.storage.file.StoreContext;
import io.penstock.storage.segment.Manifest;
import io.penstock.storage.segment.SegmentFiles;
import io.penstock.storage.store.StreamFetch.Damage;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/**
 * Copies the checkpoints of a directory's streams to another replica. The target stages what it lacks beside its
 * present state, see {@link StreamFetch}. A marker then says that the copy is whole, and only then does it replace that
 * state, also after a crash half-way. A copy that was interrupted resumes.
 */
public final class StoreTransfer {
    /** The way to the node that has the files. */
    public interface Source {
        byte[] manifest() throws IOException;

        /**
         * Opens a file.
         *
         * @throws NoSuchFileException when it is gone there
         */
        InputStream open(String file) throws IOException;

        /** The log index above which entries are applied to the copy; 0 when it is not known. */
        default long snapshotIndex() {
            return 0;
        }

        /** Whether the group committed the snapshot's last entry without the target, so that a majority of others has it all. */
        default boolean committedWithoutTarget() {
            return false;
        }

        /** Runs tasks where the target's stores are owned. */
        default Executor loop() {
            return Runnable::run;
        }

        /** The incarnations of the target's streams that the cluster has deleted or moved away. Called on the loop. */
        default Set<Long> deletedStreams() {
            return Set.of();
        }

        /** Reports how many bytes of the source's messages the target has. */
        default void progress(long bytes, long totalBytes) {}
    }

    /** What a copy is for, and so what becomes of messages that are damaged at the source. */
    public enum Purpose {
        /** The target is behind: it fills in what it has, and takes damage when the source knows of nothing better. */
        CATCH_UP,
        /** The target has damaged messages and works otherwise: it fills in what it has, and takes no damage. */
        MEND,
        /** What the target has is not to be trusted: it takes damage when the source knows of nothing better. */
        REPLACE
    }

    static final String INCOMING = ".incoming";
    static final String REPAIR = ".repair";
    private static final String READY = "ready";

    /** Below the repair directory: links to the segments that a repair replaces. */
    private static final String REPLACED = ".replaced";

    private final StoreContext context;
    private final StoreDirectory directory;
    private final Path root;
    private final CheckpointServer server;

    /** The staging directories that a fetch is writing to. Guarded by itself. */
    private final Set<String> fetching = new HashSet<>();

    /** Snapshots installed since this replica was last current. */
    private final AtomicInteger rounds = new AtomicInteger();

    /** In what was fetched last, of all streams and of one; written by who fetches, read on the loop. */
    private volatile List<Damage> incomingDamage = List.of();

    private volatile List<Damage> repairDamage = List.of();

    /** Deleted streams whose segments have made room for a copy. Nothing of them is worth a quarantine. */
    private final Set<Path> emptied = ConcurrentHashMap.newKeySet();

    /** Open streams that have given up segments for a copy. */
    private final Set<Path> thinned = ConcurrentHashMap.newKeySet();

    /** Odd while {@link CopyRoom} frees segments. */
    private final AtomicLong freeings = new AtomicLong();

    private volatile long freeingsAtRepair;

    /** Whether the last copy of all streams did not fit. */
    private volatile boolean lackedRoom;

    StoreTransfer(StoreContext context, StoreDirectory directory, Path root) {
        this.context = context;
        this.directory = directory;
        this.root = root;
        this.server = new CheckpointServer(context, directory, root);
    }

    // --- source ---------------------------------------------------------------------------------------------------

    /** Describes the last checkpoints of all streams. Any thread. */
    public byte[] manifest() throws IOException {
        return server.manifests(incarnation -> true);
    }

    /** Opens one of the files that {@link CheckpointServer} lists. Any thread. */
    public InputStream open(String file) throws IOException {
        return server.open(file);
    }

    /** The incarnations of the streams of which no sound copy is to be waited for. Any thread. */
    public void unmendable(Set<Long> incarnations) {
        server.unmendable(incarnations);
    }

    // --- target ---------------------------------------------------------------------------------------------------

    /**
     * Brings all files together beside the present state; whole and durable when this returns. Not on the loop.
     *
     * @throws DamagedCopyException when the source is to be mended first
     */
    public void fetch(Source source, CopyThrottle throttle) throws IOException {
        Path incoming = claim(INCOMING);
        try {
            unmark();
            if (lacksRoom()) {
                makeRoom(source, incoming);
            }
            context.disk.createDirectories(incoming);
            var attempt = new StreamFetch.Attempt(
                    new CheckpointClient(source), Purpose.CATCH_UP, throttle, rounds.get(), new ArrayList<>());
            fetchAll(source, attempt, incoming);
            lackedRoom = false;
        } catch (NoRoomException e) {
            lackedRoom = true;
            throw e;
        } finally {
            release(INCOMING);
        }
    }

    private boolean lacksRoom() throws IOException {
        return lackedRoom || StagedStream.room(context, root) < 0;
    }

    /** Looks at all streams, since one may hold the room that another needs. */
    private void makeRoom(Source source, Path incoming) throws IOException {
        CheckpointClient client = new CheckpointClient(source);
        CopyRoom room = new CopyRoom(context, source, client, thinned, freeings);
        Set<Long> deleted = room.onLoop(source::deletedStreams);
        Map<Path, FileStreamStore> stores = new HashMap<>(room.onLoop(directory::openStores));
        stores.keySet().removeIf(this::isDiverged);
        for (CheckpointSummary stream : client.list()) {
            StagedStream staged = new StagedStream(context, root, incoming, stream.name());
            room.freeDeleted(stream, stores.remove(staged.own()), ownCheckpoint(staged.own()), staged);
        }
        for (FileStreamStore absent : stores.values()) {
            if (deleted.contains(StoreNames.incarnation(absent.directory))) {
                emptied.add(absent.directory);
                room.freeAll(absent);
            }
        }
        if (lacksRoom() && source.committedWithoutTarget()) {
            room.freeSparse(root);
        }
    }

    private void fetchAll(Source source, StreamFetch.Attempt attempt, Path incoming) throws IOException {
        List<CheckpointSummary> streams = attempt.client().list();
        long total = streams.stream().mapToLong(CheckpointSummary::bytes).sum();
        Marker marker = new Marker(new TreeSet<>(), new TreeMap<>());
        streams.forEach(stream -> marker.streams.add(stream.name()));
        removeOthers(incoming, marker.streams);
        long done = 0;
        for (CheckpointSummary stream : streams) {
            String name = stream.name();
            StagedStream staged = new StagedStream(context, root, incoming, name);
            Manifest own = ownCheckpoint(staged.own());
            long before = done;
            LongConsumer progress = bytes -> source.progress(before + Math.min(bytes, stream.bytes()), total);
            if (own != null
                    && !thinned.contains(staged.own())
                    && CheckpointSummary.of(name, own).covers(stream, source.snapshotIndex())) {
                staged.delete();
            } else if (!new StreamFetch(context, attempt, name, staged, own, progress).run()) {
                marker.streams.remove(name);
            } else {
                staged.blocks().reversed().stream()
                        .filter(block -> staged.isLink(block) && !block.hollow())
                        .findFirst()
                        .ifPresent(tail -> marker.lengths.put(name + "/" + tail.segmentName(), tail.fileBytes()));
            }
            done += stream.bytes();
            source.progress(done, total);
        }
        markUnreadableAtSource(attempt.client(), marker.streams);
        incomingDamage = attempt.damage();
        ready(incoming, marker);
    }

    /** A copy also lacks the streams that its source cannot read. This replica may have their only readable files. */
    private void markUnreadableAtSource(CheckpointClient source, Set<String> copied) throws IOException {
        for (Path path : directory.streamDirectories()) {
            String name = server.nameOf(path);
            if (!copied.contains(name) && source.read(name + CheckpointServer.UNREADABLE)[0] == 1) {
                StoreFiles.markDiverged(context, path);
            }
        }
    }

    /**
     * The content of the file that says that a copy is whole.
     *
     * @param streams all streams of the copy; one without a staged directory stays as it is
     * @param lengths of linked segments that the store may have appended to since its checkpoint
     */
    private record Marker(Set<String> streams, Map<String, Integer> lengths) {}

    /** Keeps copies from using a stream's files. The copy that replaces them moves them all into quarantine. */
    public void markDiverged(long incarnation) {
        for (Path path : directory.streamDirectories()) {
            if (StoreNames.incarnation(path) == incarnation) {
                StoreFiles.markDiverged(context, path);
            }
        }
    }

    /** The incarnations of the streams that are marked as diverged. */
    public List<Long> diverged() {
        return directory.streamDirectories().stream()
                .filter(this::isDiverged)
                .map(StoreNames::incarnation)
                .toList();
    }

    private boolean isDiverged(Path stream) {
        return context.disk.exists(stream.resolve(SegmentFiles.DIVERGED));
    }

    /** Null when a copy can use nothing of this replica's files. */
    private Manifest ownCheckpoint(Path own) {
        try {
            boolean usable = context.disk.isDirectory(own) && !isDiverged(own);
            ManifestFile file = usable ? ManifestFile.read(context, own) : null;
            return file == null ? null : file.manifest();
        } catch (IOException | CorruptRecordException e) {
            context.events.damaged(own.toString(), 0, "nothing of it is used for a copy: " + e.getMessage());
            return null;
        }
    }

    private Path claim(String staging) throws IOException {
        synchronized (fetching) {
            if (!fetching.add(staging)) {
                throw new IOException("another copy is still being written to " + root.resolve(staging));
            }
        }
        return root.resolve(staging);
    }

    private void release(String staging) {
        synchronized (fetching) {
            fetching.remove(staging);
        }
    }

    /** Damage that came with a copy is this node's from now on. */
    private void tell(List<Damage> damage) {
        damage.forEach(each -> context.events.damaged(
                root.resolve(each.file()).toString(),
                each.flaw().offset(),
                each.flaw().detail() + ", as at the node it was copied from"));
    }

    /** What an earlier manifest named and the last one does not. */
    private void removeOthers(Path incoming, Set<String> streams) throws IOException {
        for (String account : context.disk.list(incoming)) {
            Path home = incoming.resolve(account).resolve(StoreDirectory.STREAMS);
            for (String stream : context.disk.list(home)) {
                if (!streams.contains(account + "/" + StoreDirectory.STREAMS + "/" + stream)) {
                    StoreFiles.deleteTree(context, home.resolve(stream));
                }
            }
        }
    }

    /** From here on the copy is what counts. */
    private void ready(Path incoming, Marker marker) throws IOException {
        for (String account : context.disk.list(incoming)) {
            Path home = incoming.resolve(account).resolve(StoreDirectory.STREAMS);
            if (context.disk.isDirectory(home)) {
                context.disk.forceDirectory(home);
                context.disk.forceDirectory(home.getParent());
            }
        }
        context.disk.forceDirectory(incoming);
        context.disk.forceDirectory(root);
        ByteWriter names = new ByteWriter(1024).int32(marker.streams.size());
        marker.streams.forEach(names::text32);
        marker.lengths.forEach((file, length) -> names.text32(file).int32(length));
        context.disk.writeForced(incoming.resolve(READY + Manifest.TEMPORARY), names.toBytesWithChecksum());
        context.disk.rename(incoming.resolve(READY + Manifest.TEMPORARY), incoming.resolve(READY));
    }

    // --- one stream -------------------------------------------------------------------------------------------

    /** Whether a manifest names no stream. */
    public static boolean isEmpty(byte[] manifest) {
        ByteReader in = new ByteReader(manifest);
        in.int32();
        return in.int32() == 0;
    }

    /** Describes the last checkpoint of one stream, as {@link #manifest} does all; any thread. */
    public byte[] manifest(long incarnation) throws IOException {
        return server.manifests(each -> each == incarnation);
    }

    /**
     * Fetches one stream beside the present state, durable when this returns. Not on the loop, one at a time.
     * A further call fetches only what has changed since.
     *
     * @return where it lies among the streams
     * @throws NoSuchFileException when the source does not have it
     * @throws DamagedCopyException when the source is to be mended first
     */
    public String fetchOne(Source source, Purpose purpose, CopyThrottle throttle) throws IOException {
        Path repair = claim(REPAIR);
        freeingsAtRepair = freeings.get();
        try {
            var attempt =
                    new StreamFetch.Attempt(new CheckpointClient(source), purpose, throttle, 0, new ArrayList<>());
            List<CheckpointSummary> streams = attempt.client().listFromManifest();
            if (streams.size() > 1) {
                throw new IOException("the source gives more than one stream");
            }
            for (CheckpointSummary stream : streams) {
                StagedStream staged = new StagedStream(context, root, repair, stream.name());
                Manifest own = ownCheckpoint(staged.own());
                if (new StreamFetch(context, attempt, stream.name(), staged, own, bytes -> {}).run()) {
                    linkReplaced(staged, repair.resolve(REPLACED).resolve(stream.name()));
                    repairDamage = attempt.damage();
                    return stream.name();
                }
            }
            throw new NoSuchFileException("stream", null, "the source does not have it");
        } catch (NoRoomException e) {
            // A snapshot brings the same messages, and neither copy would end if each held half of the room.
            if (context.disk.isDirectory(root.resolve(INCOMING))) {
                StoreFiles.deleteTree(context, repair);
            }
            throw e;
        } finally {
            release(REPAIR);
        }
    }

    /**
     * Whether a snapshot has freed segments since {@link #fetchOne} began. That stream may link to them, so it must be
     * fetched again. On the loop, in the turn that closes the stream.
     */
    public boolean freedSinceRepairBegan() {
        return freeingsAtRepair % 2 == 1 || freeings.get() != freeingsAtRepair;
    }

    /** Gathers the files that a copy does not keep, so that the quarantine need not hold the whole stream. */
    private void linkReplaced(StagedStream staged, Path replaced) throws IOException {
        StoreFiles.deleteTree(context, replaced);
        Set<String> kept = new HashSet<>();
        staged.blocks().stream().filter(staged::isLink).forEach(block -> kept.addAll(block.fileNames()));
        if (kept.isEmpty()) {
            return;
        }
        context.disk.createDirectories(replaced);
        for (String file : context.disk.list(staged.own())) {
            Path path = staged.own().resolve(file);
            try {
                if (!kept.contains(file) && !context.disk.isDirectory(path)) {
                    context.disk.link(path, replaced.resolve(file));
                }
            } catch (NoSuchFileException e) {
                // A checkpoint has removed it meanwhile.
            }
        }
    }

    /**
     * Puts a stream that was fetched in the place of what is there; replaced files go into quarantine. On the loop, with the
     * stream closed. A crash half-way leaves no stream, and its checkpoint behind: it is fetched again.
     */
    public void installOne(String name) throws IOException {
        Path from = root.resolve(REPAIR).resolve(name);
        Path to = root.resolve(name);
        Path replaced = root.resolve(REPAIR).resolve(REPLACED).resolve(name);
        server.toggleInstalling();
        try {
            if (isDiverged(to)) {
                directory.quarantine(to, QuarantineCause.DIVERGED);
            } else if (context.disk.isDirectory(to)) {
                boolean partly = context.disk.isDirectory(replaced);
                directory.quarantine(partly ? replaced : to, QuarantineCause.REPAIRED);
                if (partly) {
                    directory.throwAway(to);
                }
            }
            context.disk.createDirectories(to.getParent());
            context.disk.rename(from, to);
        } finally {
            server.toggleInstalling();
        }
        context.disk.forceDirectory(to.getParent());
        context.disk.forceDirectory(to.getParent().getParent());
        tell(repairDamage);
    }

    /** Deletes what interrupted copies have left. On the loop, while the replica is current and repairs nothing. */
    public void discardUnfinished() throws IOException {
        rounds.set(0);
        synchronized (fetching) {
            for (String name : List.of(INCOMING, REPAIR)) {
                Path staging = root.resolve(name);
                if (!fetching.contains(name)
                        && context.disk.isDirectory(staging)
                        && !context.disk.exists(staging.resolve(READY))) {
                    directory.throwAway(staging);
                }
            }
        }
    }

    /** Reports the messages that were given up for a copy as damaged. On the loop, once the replica goes on without that copy. */
    public void reportGivenUp() {
        if (!thinned.isEmpty()) {
            List<FileStreamStore> stores = List.copyOf(directory.openStores().values());
            thinned.clear();
            stores.forEach(store -> new LocalSegments(store).reportGivenUp());
        }
    }

    /** Keeps what was fetched from being installed. The next copy can still use its files. */
    public void unmark() throws IOException {
        Path incoming = root.resolve(INCOMING);
        if (context.disk.exists(incoming.resolve(READY))) {
            context.disk.delete(incoming.resolve(READY));
            context.disk.forceDirectory(incoming);
        }
    }

    /**
     * Puts what was fetched in the place of what is there; durable when it returns. On the loop, with every store closed.
     * Streams that the copy does not have, and diverged ones that it replaces, go into quarantine.
     */
    public void install() throws IOException {
        Path incoming = root.resolve(INCOMING);
        // The marker counts from here on: a crash half-way is taken up again at the next start.
        context.disk.forceDirectory(incoming);
        Marker marker = readMarker(incoming);
        if (marker == null) {
            throw new StorageException("there is no whole copy in " + incoming);
        }
        for (Map.Entry<String, Integer> tail : marker.lengths.entrySet()) {
            truncate(incoming.resolve(tail.getKey()), tail.getValue());
        }
        server.toggleInstalling();
        try {
            replaceDirectories(incoming, marker.streams);
        } finally {
            server.toggleInstalling();
        }
        unmark();
        directory.throwAway(incoming);
        thinned.clear();
        rounds.incrementAndGet();
        tell(incomingDamage);
    }

    /** Removes records that no index knows, which a later erase would miss. */
    private void truncate(Path segment, int length) throws IOException {
        if (context.disk.exists(segment)) {
            try (DiskFile file = context.disk.open(segment)) {
                if (file.size() > length) {
                    file.truncate(length);
                }
            }
        }
    }

    private void replaceDirectories(Path incoming, Set<String> names) throws IOException {
        for (Path path : directory.streamDirectories()) {
            String name = server.nameOf(path);
            boolean replaced = context.disk.isDirectory(incoming.resolve(name));
            if (isDiverged(path) && (replaced || !names.contains(name))) {
                directory.quarantine(path, QuarantineCause.DIVERGED);
            } else if (!names.contains(name) && !emptied.remove(path)) {
                directory.quarantine(path, QuarantineCause.ABSENT);
            } else if (replaced || !names.contains(name)) {
                directory.throwAway(path);
            }
        }
        List<Path> changed = new ArrayList<>(List.of(root));
        for (String name : names) {
            Path from = incoming.resolve(name);
            if (context.disk.isDirectory(from)) {
                Path to = root.resolve(name);
                context.disk.createDirectories(to.getParent());
                context.disk.rename(from, to);
                changed.add(to.getParent());
                changed.add(to.getParent().getParent());
            }
        }
        for (Path path : changed.stream().distinct().toList()) {
            context.disk.forceDirectory(path);
        }
    }

    /** Ends what a crash left half-way; before any store is opened. */
    void recover() throws IOException {
        if (readMarker(root.resolve(INCOMING)) != null) {
            install();
        }
    }

    private Marker readMarker(Path incoming) throws IOException {
        byte[] bytes = context.disk.readAll(incoming.resolve(READY));
        if (bytes == null || !ByteReader.checksumMatches(bytes)) {
            return null;
        }
        ByteReader in = new ByteReader(bytes);
        Marker marker = new Marker(new TreeSet<>(), new TreeMap<>());
        for (int left = in.int32(); left > 0; left--) {
            marker.streams.add(in.text32());
        }
        while (in.position() < bytes.length - Integer.BYTES) {
            marker.lengths.put(in.text32(), in.int32());
        }
        return marker;
    }
}
