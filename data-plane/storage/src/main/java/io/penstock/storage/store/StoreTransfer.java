package io.penstock.storage.store;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.storage.CorruptRecordException;
import io.penstock.storage.DamagedCopyException;
import io.penstock.storage.StorageException;
import io.penstock.storage.codec.Bytes;
import io.penstock.storage.disk.DiskStreams;
import io.penstock.storage.file.StoreContext;
import io.penstock.storage.segment.Manifest;
import io.penstock.storage.segment.SegmentFiles;
import io.penstock.storage.store.StreamFetch.Damage;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Copies all streams of a node's directory to another node: what their last checkpoints hold, file by file. At the
 * target everything is brought together beside the present state; a marker then says that it is whole, and only then
 * does it take the place of what was there, also after a crash half-way.
 *
 * <p>A file the target has already is not sent again: segments that agree in everything the manifest says are compared
 * by checksum. Every message of a copy is verified, see {@link StreamFetch}.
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

    /** Behind the name of a segment: asks the source to verify it. The answer is one of the three bytes below. */
    static final String VERDICT = ".verdict";

    static final byte SOUND = 0;
    static final byte DAMAGED = 1;

    /** Damaged, and the source has looked for a sound replica in vain. */
    static final byte UNMENDABLE = 2;

    static final String INCOMING = ".incoming";
    private static final String REPAIR = ".repair";
    private static final String READY = "ready";
    static final String CHECKSUM = ".crc";
    private static final int VERSION = 1;

    /** How often the manifest is asked for again because a file was gone. */
    private static final int TRIES = 20;

    private final StoreContext context;
    private final StoreDirectory directory;
    private final Path root;
    private volatile Set<Long> unmendable = Set.of();

    /** In what was fetched last, of all streams and of one; written by who fetches, read on the loop. */
    private volatile List<Damage> incomingDamage = List.of();

    private volatile List<Damage> repairDamage = List.of();

    StoreTransfer(StoreContext context, StoreDirectory directory, Path root) {
        this.context = context;
        this.directory = directory;
        this.root = root;
    }

    // --- source ---------------------------------------------------------------------------------------------------

    /** Describes the last checkpoints of all streams. Any thread. */
    public byte[] manifest() throws IOException {
        ByteWriter streams = new ByteWriter(1024);
        int count = 0;
        for (Path path : directory.streamDirectories()) {
            byte[] bytes = soundManifest(path);
            if (bytes != null) {
                streams.text32(nameOf(path)).block32(bytes);
                count++;
            }
        }
        return new ByteWriter(1024).int32(VERSION).int32(count).raw(streams).toBytesWithChecksum();
    }

    private byte[] soundManifest(Path path) throws IOException {
        try {
            ManifestFile file = ManifestFile.read(context, path);
            return file == null ? null : file.manifest().encode();
        } catch (CorruptRecordException e) {
            context.events.damaged(path.toString(), 0, "left out of a copy: " + e.getMessage());
            return null;
        }
    }

    private String nameOf(Path path) {
        return root.relativize(path).toString().replace('\\', '/');
    }

    /** Opens a file a manifest named, the checksum of one, or the verdict on one. Any thread. */
    public InputStream open(String file) throws IOException {
        if (file.endsWith(CHECKSUM)) {
            String name = file.substring(0, file.length() - CHECKSUM.length());
            int colon = name.lastIndexOf(':');
            long length = Long.parseLong(name.substring(colon + 1));
            byte[] answer = new byte[8];
            Bytes.putLong(answer, 0, StoreFiles.checksum(context, resolve(name.substring(0, colon)), length));
            return new ByteArrayInputStream(answer);
        }
        if (file.endsWith(VERDICT)) {
            Path segment = resolve(file.substring(0, file.length() - VERDICT.length()));
            return new ByteArrayInputStream(new byte[] {verdict(segment)});
        }
        Path path = resolve(file);
        if (!context.disk.exists(path)) {
            throw new NoSuchFileException(file);
        }
        return DiskStreams.input(context.disk.openRead(path));
    }

    private Path resolve(String file) throws IOException {
        Path path = root.resolve(file).normalize();
        String name = path.getFileName().toString();
        if (!path.startsWith(root) || !SegmentFiles.isOne(name) || file.startsWith(".")) {
            throw new NoSuchFileException(file, null, "not a file of a stream");
        }
        return path;
    }

    /** Verifies a segment that arrived damaged elsewhere; damage is told to the listener, as by a scrub. */
    private byte verdict(Path segment) throws IOException {
        if (new StoreScrub(context, read -> {}).sound(segment)) {
            return SOUND;
        }
        return unmendable.contains(StoreDirectory.incarnationOf(segment)) ? UNMENDABLE : DAMAGED;
    }

    /** The incarnations of the streams of which no sound copy is to be waited for. Any thread. */
    public void unmendable(Set<Long> incarnations) {
        unmendable = Set.copyOf(incarnations);
    }

    // --- target ---------------------------------------------------------------------------------------------------

    /**
     * Brings all files together beside the present state; whole and durable when this returns. Not on the loop.
     *
     * @throws DamagedCopyException when the source is to be mended first
     */
    public void fetch(Source source) throws IOException {
        Path incoming = root.resolve(INCOMING);
        discard();
        context.disk.createDirectories(incoming);
        NoSuchFileException gone = null;
        for (int i = 0; i < TRIES; i++) {
            Map<String, byte[]> streams = decode(source.manifest());
            List<Damage> damage = new ArrayList<>();
            try {
                for (Map.Entry<String, byte[]> stream : streams.entrySet()) {
                    stream.setValue(fetchStream(
                            source, Purpose.CATCH_UP, stream.getKey(), stream.getValue(), incoming, damage));
                }
                incomingDamage = damage;
                removeOthers(incoming, streams);
                ready(incoming, streams);
                return;
            } catch (NoSuchFileException e) {
                // Compacted or deleted meanwhile: the next manifest does not name it.
                gone = e;
            }
        }
        throw new IOException("the source's files keep changing; last missing: " + gone.getMessage(), gone);
    }

    private static Map<String, byte[]> decode(byte[] bytes) throws IOException {
        if (!ByteReader.checksumMatches(bytes)) {
            throw new IOException("the manifest of the copy is damaged");
        }
        ByteReader in = new ByteReader(bytes);
        int version = in.int32();
        if (version != VERSION) {
            throw new IOException("the manifest of the copy has version " + version + ", this server reads " + VERSION);
        }
        Map<String, byte[]> streams = new TreeMap<>();
        for (int left = in.int32(); left > 0; left--) {
            streams.put(in.text32(), in.block32());
        }
        return streams;
    }

    /** Answers the manifest of the copy, which differs from the source's where a segment was mended. */
    private byte[] fetchStream(
            Source source, Purpose purpose, String name, byte[] bytes, Path base, List<Damage> damage)
            throws IOException {
        Manifest manifest = Manifest.decode(bytes);
        Path own = root.resolve(name).normalize();
        Path target = base.resolve(name).normalize();
        if (manifest == null || !own.startsWith(root) || StoreNames.incarnation(target) != manifest.incarnation()) {
            throw new IOException("the manifest of " + name + " is damaged");
        }
        StreamFetch fetch = new StreamFetch(context, source, purpose, name, manifest, own, target);
        byte[] copied = fetch.run();
        damage.addAll(fetch.damage());
        return copied;
    }

    /** Damage that came with a copy is this node's from now on. */
    private void tell(List<Damage> damage) {
        damage.forEach(each -> context.events.damaged(
                root.resolve(each.file()).toString(),
                each.flaw().offset(),
                each.flaw().detail() + ", as at the node it was copied from"));
    }

    /** What an earlier manifest named and the last one does not. */
    private void removeOthers(Path incoming, Map<String, byte[]> streams) throws IOException {
        for (String account : context.disk.list(incoming)) {
            Path home = incoming.resolve(account).resolve(StoreDirectory.STREAMS);
            for (String stream : context.disk.list(home)) {
                byte[] bytes = streams.get(account + "/" + StoreDirectory.STREAMS + "/" + stream);
                if (bytes == null) {
                    StoreFiles.deleteTree(context, home.resolve(stream));
                } else {
                    StoreFiles.removeLeftovers(context, home.resolve(stream), Manifest.decode(bytes));
                }
            }
        }
    }

    /** From here on the copy is what counts. */
    private void ready(Path incoming, Map<String, byte[]> streams) throws IOException {
        for (String account : context.disk.list(incoming)) {
            context.disk.forceDirectory(incoming.resolve(account).resolve(StoreDirectory.STREAMS));
            context.disk.forceDirectory(incoming.resolve(account));
        }
        context.disk.forceDirectory(incoming);
        context.disk.forceDirectory(root);
        ByteWriter names = new ByteWriter(1024).int32(streams.size());
        streams.keySet().forEach(names::text32);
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
        ByteWriter streams = new ByteWriter(1024);
        int count = 0;
        for (Path path : directory.streamDirectories()) {
            byte[] bytes = StoreNames.incarnation(path) == incarnation ? soundManifest(path) : null;
            if (bytes != null) {
                streams.text32(nameOf(path)).block32(bytes);
                count++;
            }
        }
        return new ByteWriter(1024).int32(VERSION).int32(count).raw(streams).toBytesWithChecksum();
    }

    /**
     * Fetches one stream beside the present state, durable when this returns. Not on the loop, one at a time.
     *
     * @return where it lies among the streams
     * @throws NoSuchFileException when the source does not have it
     * @throws DamagedCopyException when the source is to be mended first
     */
    public String fetchOne(Source source, Purpose purpose) throws IOException {
        Path repair = root.resolve(REPAIR);
        NoSuchFileException gone = null;
        for (int i = 0; i < TRIES; i++) {
            StoreFiles.deleteTree(context, repair);
            context.disk.createDirectories(repair);
            Map<String, byte[]> streams = decode(source.manifest());
            if (streams.isEmpty()) {
                throw new NoSuchFileException("stream", null, "the source does not have it");
            }
            if (streams.size() > 1) {
                throw new IOException("the source gives more than one stream");
            }
            Map.Entry<String, byte[]> stream = streams.entrySet().iterator().next();
            try {
                List<Damage> damage = new ArrayList<>();
                fetchStream(source, purpose, stream.getKey(), stream.getValue(), repair, damage);
                repairDamage = damage;
                return stream.getKey();
            } catch (NoSuchFileException e) {
                gone = e;
            }
        }
        throw new IOException("the source's files keep changing; last missing: " + gone.getMessage(), gone);
    }

    /**
     * Puts a stream that was fetched in the place of what is there, which goes into quarantine. On the loop, with the
     * stream closed. A crash half-way leaves no stream, and its checkpoint behind: it is fetched again.
     */
    public void installOne(String name) throws IOException {
        Path from = root.resolve(REPAIR).resolve(name);
        Path to = root.resolve(name);
        if (context.disk.isDirectory(to)) {
            directory.quarantine(to, "replaced by a copy from another replica");
        }
        context.disk.createDirectories(to.getParent());
        context.disk.rename(from, to);
        context.disk.forceDirectory(to.getParent());
        context.disk.forceDirectory(to.getParent().getParent());
        tell(repairDamage);
    }

    /** Drops what was fetched. */
    public void discard() throws IOException {
        Path incoming = root.resolve(INCOMING);
        if (context.disk.exists(incoming.resolve(READY))) {
            context.disk.delete(incoming.resolve(READY));
            context.disk.forceDirectory(incoming);
        }
        StoreFiles.deleteTree(context, incoming);
    }

    /**
     * Puts what was fetched in the place of what is there; durable when it returns. On the loop, with every store closed.
     * Streams the copy does not have go into quarantine.
     */
    public void install() throws IOException {
        Path incoming = root.resolve(INCOMING);
        // The marker counts from here on: a crash half-way is taken up again at the next start.
        context.disk.forceDirectory(incoming);
        List<String> names = readyNames(incoming);
        if (names == null) {
            throw new StorageException("there is no whole copy in " + incoming);
        }
        for (Path path : directory.streamDirectories()) {
            String name = nameOf(path);
            if (!names.contains(name)) {
                directory.quarantine(path, "a stream the copy of the group does not have");
            } else if (context.disk.isDirectory(incoming.resolve(name))) {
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
        discard();
        tell(incomingDamage);
    }

    /** Ends what a crash left half-way; before any store is opened. */
    void recover() throws IOException {
        if (readyNames(root.resolve(INCOMING)) != null) {
            install();
        } else {
            discard();
        }
    }

    private List<String> readyNames(Path incoming) throws IOException {
        byte[] bytes = context.disk.readAll(incoming.resolve(READY));
        if (bytes == null || !ByteReader.checksumMatches(bytes)) {
            return null;
        }
        ByteReader in = new ByteReader(bytes);
        List<String> names = new ArrayList<>();
        for (int left = in.int32(); left > 0; left--) {
            names.add(in.text32());
        }
        return names;
    }
}
