package io.penstock.storage.store;

import io.penstock.protocol.binary.ByteWriter;
import io.penstock.storage.CorruptRecordException;
import io.penstock.storage.disk.DiskFile;
import io.penstock.storage.disk.DiskStreams;
import io.penstock.storage.file.StoreContext;
import io.penstock.storage.segment.Manifest;
import io.penstock.storage.segment.RecordFormat;
import io.penstock.storage.segment.SegmentFiles;
import io.penstock.storage.subject.RunFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * Serves the last checkpoints of a directory's streams to other replicas. Any thread but the loop.
 *
 * <pre>
 * streams.list                  a {@link CheckpointSummary} of each stream
 * STREAM/checkpoint             its manifest; empty when it has none
 * STREAM/unreadable             one byte, 1 if the stream was not deleted and yet has no readable checkpoint
 * STREAM/erased                 one byte, 1 if a message was ever erased
 * STREAM/FILE                   a segment, segment index, run or run list as it is
 * STREAM/SEGMENT:FROM:TO.range  the segment's header and these uncompressed bytes
 * STREAM/SEGMENT:LENGTH.crc     the checksum of the file
 * STREAM/SEGMENT.verdict        one byte, after verifying the segment
 * </pre>
 */
final class CheckpointServer {
    static final String LIST = "streams.list";
    static final String CHECKPOINT = "/checkpoint";
    static final String UNREADABLE = "/unreadable";
    static final String ERASED = "/" + SegmentFiles.ERASED;
    static final String RANGE = ".range";
    static final String CHECKSUM = ".crc";
    static final String VERDICT = ".verdict";

    static final byte SOUND = 0;
    static final byte DAMAGED = 1;

    /** Damaged, and the source has found no replica with an intact copy. */
    static final byte UNMENDABLE = 2;

    static final int VERSION = 1;

    private final StoreContext context;
    private final StoreDirectory directory;
    private final Path root;
    private volatile Set<Long> unmendable = Set.of();

    /** Odd while directories are being replaced, when a stream could seem deleted. */
    private final AtomicLong installs = new AtomicLong();

    CheckpointServer(StoreContext context, StoreDirectory directory, Path root) {
        this.context = context;
        this.directory = directory;
        this.root = root;
    }

    void unmendable(Set<Long> incarnations) {
        unmendable = Set.copyOf(incarnations);
    }

    /** Called before and after directories are replaced. */
    void toggleInstalling() {
        installs.incrementAndGet();
    }

    String nameOf(Path path) {
        return root.relativize(path).toString().replace('\\', '/');
    }

    /** The whole manifests of the streams with these incarnations. */
    byte[] manifests(LongPredicate wanted) throws IOException {
        ByteWriter out = new ByteWriter(1024);
        int count = visit(
                () -> directory.streamDirectories().stream()
                        .filter(path -> wanted.test(StoreNames.incarnation(path)))
                        .toList(),
                (name, manifest) -> out.text32(name).block32(manifest.encode()));
        return new ByteWriter(out.length() + 12)
                .int32(VERSION)
                .int32(count)
                .raw(out)
                .toBytesWithChecksum();
    }

    private int visit(Supplier<List<Path>> directories, BiConsumer<String, Manifest> visitor) throws IOException {
        long before = installs.get();
        int count = 0;
        for (Path path : directories.get()) {
            try {
                ManifestFile file = ManifestFile.read(context, path);
                if (file != null) {
                    visitor.accept(nameOf(path), file.manifest());
                    count++;
                }
            } catch (CorruptRecordException e) {
                context.events.damaged(path.toString(), 0, "left out of a copy: " + e.getMessage());
            }
        }
        if (before % 2 == 1 || installs.get() != before || !context.disk.isDirectory(root)) {
            throw new IOException("the streams in " + root + " are being replaced or removed");
        }
        return count;
    }

    InputStream open(String file) throws IOException {
        ByteWriter answer = new ByteWriter(64);
        if (file.equals(LIST)) {
            visit(
                    directory::streamDirectories,
                    (name, manifest) -> CheckpointSummary.of(name, manifest).encode(answer));
        } else if (file.endsWith(CHECKPOINT)) {
            Path stream = resolve(file).getParent();
            visit(() -> List.of(stream), (name, manifest) -> {
                byte[] encoded = manifest.encode();
                answer.raw(encoded, 0, encoded.length);
            });
        } else if (file.endsWith(UNREADABLE)) {
            Path stream = resolve(file).getParent();
            answer.u8(visit(() -> List.of(stream), (name, manifest) -> {}) == 0 && directory.expects(stream) ? 1 : 0);
        } else if (file.endsWith(ERASED)) {
            answer.u8(context.disk.exists(resolve(file)) ? 1 : 0);
        } else if (file.endsWith(CHECKSUM)) {
            String[] parts = parts(file, CHECKSUM);
            answer.int64(StoreFiles.checksum(context, dataFile(parts[0]), Long.parseLong(parts[1])));
        } else if (file.endsWith(VERDICT)) {
            answer.u8(verdict(dataFile(parts(file, VERDICT)[0])));
        } else if (file.endsWith(RANGE)) {
            String[] parts = parts(file, RANGE);
            DiskFile segment = SegmentFiles.openRead(context.disk, dataFile(parts[0]), context.events);
            return range(segment, Integer.parseInt(parts[1]), Integer.parseInt(parts[2]));
        } else {
            return DiskStreams.input(context.disk.openRead(dataFile(file)));
        }
        return new ByteArrayInputStream(answer.toBytes());
    }

    /** A segment's header followed by some of its bytes. The stream closes the file. */
    static InputStream range(DiskFile segment, int from, int to) throws IOException {
        byte[] bytes = new byte[RecordFormat.FILE_HEADER];
        try {
            segment.readUpTo(ByteBuffer.wrap(bytes), 0);
        } catch (IOException | RuntimeException e) {
            segment.close();
            throw e;
        }
        ByteArrayInputStream header = new ByteArrayInputStream(bytes);
        InputStream records = DiskStreams.input(segment, from, to);
        return new SequenceInputStream(header, records) {
            @Override
            public long skip(long count) throws IOException {
                return header.available() > 0 ? header.skip(count) : records.skip(count);
            }
        };
    }

    private static String[] parts(String file, String suffix) {
        return file.substring(0, file.length() - suffix.length()).split(":", -1);
    }

    private Path resolve(String file) throws NoSuchFileException {
        Path path = root.resolve(file).normalize();
        if (!path.startsWith(root) || nameOf(path).startsWith(".")) {
            throw new NoSuchFileException(file, null, "not a file of a stream");
        }
        return path;
    }

    private Path dataFile(String file) throws NoSuchFileException {
        Path path = resolve(file);
        String name = path.getFileName().toString();
        if (!SegmentFiles.isOne(name) && !RunFiles.isOne(name)) {
            throw new NoSuchFileException(file, null, "not a file of a stream");
        }
        return path;
    }

    /** Verifies a segment that arrived damaged elsewhere, and reports damage as a scrub does. */
    private byte verdict(Path segment) throws IOException {
        if (new StoreScrub(context, read -> {}).sound(segment)) {
            return SOUND;
        }
        return unmendable.contains(StoreDirectory.incarnationOf(segment)) ? UNMENDABLE : DAMAGED;
    }
}
