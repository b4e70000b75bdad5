package io.penstock.jetstream.backup;

import io.penstock.broker.internal.EventIds;
import io.penstock.jetstream.loop.LoopContext;
import io.penstock.storage.disk.Disk;
import io.penstock.storage.disk.DiskStreams;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The file a backup is gathered in. No name in its path comes from a client. For a stream that archives, the file holds only the last part, and a {@link Spill} the rest. */
public final class Staging {
    private static final Logger LOG = LoggerFactory.getLogger(Staging.class);
    private static final String DIRECTORY = "restore";
    private static final String SUFFIX = ".part";

    private final LoopContext loop;
    private final Disk disk;
    private final Path file;
    private final boolean spills;
    private OutputStream out;
    private long fileBytes;

    /** Null until the file has filled once. */
    private Spill spill;

    private Staging(LoopContext loop, Path file, boolean spills) {
        this.loop = loop;
        this.disk = loop.options().disk();
        this.file = file;
        this.spills = spills;
    }

    /** Removes what an earlier process left, and from now on what lost nodes left in the archive. */
    public static void clear(Disk disk, LoopContext loop) {
        if (loop.options().archive() != null) {
            Spill.scheduleSweep(loop);
        }
        Path directory = loop.options().storeDirectory().resolve(DIRECTORY);
        try {
            for (String name : disk.list(directory)) {
                if (name.endsWith(SUFFIX)) {
                    disk.delete(directory.resolve(name));
                } else if (name.endsWith(Spill.MARKER_SUFFIX) && loop.options().archive() != null) {
                    new Spill(loop, directory.resolve(name)).remove();
                }
            }
        } catch (IOException e) {
            LOG.warn("cannot remove what is left of restores in {}: {}", directory, e.toString());
        }
    }

    static Staging create(LoopContext loop, boolean spills) throws IOException {
        Disk disk = loop.options().disk();
        Path directory = loop.options().storeDirectory().resolve(DIRECTORY);
        disk.createDirectories(directory);
        Path file = directory.resolve(EventIds.next() + SUFFIX);
        disk.open(file).close();
        return new Staging(loop, file, spills);
    }

    /** Opens the file for {@link #write}, until the result is closed. */
    Closeable open() throws IOException {
        out = DiskStreams.output(disk.open(file));
        return () -> out.close();
    }

    void write(byte[] bytes) throws IOException {
        if (spills && fileBytes >= Spill.PART_BYTES) {
            spillFile();
        }
        out.write(bytes);
        fileBytes += bytes.length;
    }

    private void spillFile() throws IOException {
        out.close();
        out = OutputStream.nullOutputStream();
        if (spill == null) {
            spill = Spill.create(loop, file.getParent());
        }
        try (InputStream in = DiskStreams.input(disk.openRead(file))) {
            spill.add(in, fileBytes);
        }
        disk.delete(file);
        out = DiskStreams.output(disk.open(file));
        fileBytes = 0;
    }

    InputStream read() throws IOException {
        InputStream tail = DiskStreams.input(disk.openRead(file));
        return spill == null ? tail : new SequenceInputStream(spill.read(), tail);
    }

    void remove() {
        if (spill != null) {
            spill.remove();
        }
        try {
            disk.delete(file);
        } catch (IOException e) {
            LOG.warn("cannot remove {}; the next start does: {}", file, e.toString());
        }
    }
}
