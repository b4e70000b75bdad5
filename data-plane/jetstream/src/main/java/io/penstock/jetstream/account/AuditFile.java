package io.penstock.jetstream.account;

import io.penstock.jetstream.state.AuditEvent;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.storage.disk.Disk;
import io.penstock.storage.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The file of an {@link AuditSpool}: a run of events, each with its length (4 bytes) before it and its CRC32C at its end.
 * Every call waits for the disk. One thread at a time.
 */
public final class AuditFile {
    private static final int WRITE_BYTES = 64 << 10;

    private final Disk disk;
    private final Path directory;
    private final Path path;
    private final Path next;

    public AuditFile(Disk disk, Path directory) {
        this.disk = disk;
        this.directory = directory;
        this.path = directory.resolve("audit-events");
        this.next = directory.resolve("audit-events.tmp");
    }

    /** The events before the first one that is torn or damaged. */
    List<AuditEvent> read() throws IOException {
        byte[] bytes = disk.readAll(path);
        ByteBuffer in = ByteBuffer.wrap(bytes == null ? new byte[0] : bytes).order(ByteOrder.LITTLE_ENDIAN);
        List<AuditEvent> events = new ArrayList<>();
        while (in.remaining() >= Integer.BYTES) {
            int length = in.getInt();
            if (length < 0 || length > in.remaining()) {
                break;
            }
            byte[] record = new byte[length];
            in.get(record);
            if (!ByteReader.checksumMatches(record)) {
                break;
            }
            events.add(AuditEvent.read(new ByteReader(record)));
        }
        return events;
    }

    /** Only after a {@link #replace} with events, and no failure since. */
    void append(List<AuditEvent> events) throws IOException {
        try (DiskFile file = disk.open(path)) {
            append(file, events);
        }
    }

    void replace(List<AuditEvent> events) throws IOException {
        if (events.isEmpty()) {
            delete(path);
            return;
        }
        try {
            try (DiskFile file = disk.open(next)) {
                file.truncate(0);
                append(file, events);
            }
            disk.rename(next, path);
            disk.forceDirectory(directory);
        } finally {
            delete(next);
        }
    }

    private void delete(Path file) throws IOException {
        if (disk.exists(file)) {
            disk.delete(file);
        }
    }

    private static void append(DiskFile file, List<AuditEvent> events) throws IOException {
        long end = file.size();
        ByteWriter out = new ByteWriter(1 << 10);
        for (int i = 0; i < events.size(); i++) {
            out.block32(events.get(i).write(new ByteWriter(512)).toBytesWithChecksum());
            if (out.length() >= WRITE_BYTES || i == events.size() - 1) {
                file.writeFully(ByteBuffer.wrap(out.array(), 0, out.length()), end);
                end += out.length();
                out.clear();
            }
        }
        file.force();
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
