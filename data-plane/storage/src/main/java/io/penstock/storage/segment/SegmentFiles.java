package io.penstock.storage.segment;

import io.penstock.storage.StorageListener;
import io.penstock.storage.disk.Disk;
import io.penstock.storage.disk.DiskFile;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;

/** Names and kinds of segment files. Whoever reads one meets the same bytes at the same positions in either kind. */
public final class SegmentFiles {
    public static final String PLAIN = ".seg";
    public static final String PACKED = ".sg2";
    public static final String OUTLINE = ".otl";
    private static final String OUTLINE_COPY = ".ot2";
    static final String INDEX = ".idx";

    /** An empty file in the directory of a stream from which a message was ever erased. */
    public static final String ERASED = "erased";

    /** An empty file in the directory of a stream that differs from the other replicas. */
    public static final String DIVERGED = "diverged";

    private SegmentFiles() {}

    public static String name(long id, boolean packed) {
        return name(id, packed ? PACKED : PLAIN);
    }

    /** The two copies of a hollow segment's {@link Outline}. */
    public static List<String> outlineNames(long id) {
        return List.of(name(id, OUTLINE), name(id, OUTLINE_COPY));
    }

    public static String indexName(long id) {
        return name(id, INDEX);
    }

    public static String name(long number, String suffix) {
        return HexFormat.of().toHexDigits(number, 12) + suffix;
    }

    /** The number in a name made by the above, -1 when it is another's. */
    public static long numberOf(String name, String suffix) {
        if (name.length() != 12 + suffix.length() || !name.endsWith(suffix)) {
            return -1;
        }
        try {
            return Long.parseLong(name, 0, 12, 16);
        } catch (NumberFormatException e) {
            return -1;
        }
    }

    /** Whether a name is one of a segment or of an index. */
    public static boolean isOne(String name) {
        return numberOf(name, PLAIN) > 0
                || numberOf(name, PACKED) > 0
                || numberOf(name, INDEX) > 0
                || numberOf(name, OUTLINE) > 0
                || numberOf(name, OUTLINE_COPY) > 0;
    }

    private static boolean packed(Path path) {
        return path.toString().endsWith(PACKED);
    }

    /** Reads a whole file; null when it is missing or its encryption header is damaged. */
    public static byte[] readOrNull(Disk disk, Path path) throws IOException {
        try {
            return disk.readAll(path);
        } catch (NoSuchFileException | EOFException e) {
            return null;
        }
    }

    /** Opens a segment for reading; the answer is for one thread. */
    public static DiskFile openRead(Disk disk, Path path, StorageListener events) throws IOException {
        DiskFile file = disk.openRead(path);
        return packed(path) ? PackedFile.open(file, path, events, new UnpackedBlocks(1)) : file;
    }

    /** Opens a segment for reading and writing; a compressed one for reading. */
    static DiskFile open(Disk disk, Path path, StorageListener events, UnpackedBlocks unpacked) throws IOException {
        if (!packed(path)) {
            return disk.open(path);
        }
        if (!disk.exists(path)) {
            throw new NoSuchFileException(path.toString());
        }
        return PackedFile.open(disk.openRead(path), path, events, unpacked);
    }

    /** Creates an empty file, which the next checkpoint makes durable. */
    public static void mark(Disk disk, Path mark, StorageListener events) {
        try {
            if (!disk.exists(mark)) {
                disk.open(mark).close();
            }
        } catch (IOException e) {
            events.writeFailed(mark.toString(), e);
        }
    }
}
