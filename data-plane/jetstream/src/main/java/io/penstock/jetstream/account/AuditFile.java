package io.penstock.jetstream.account;

import io.penstock.jetstream.state.AuditEvent;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.storage.disk.Disk;
import io.penstock.storage.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file of an {@link AuditSpool}: a run of events, each with its length (4 bytes) before it and its CRC32C at its end.
 * Every call waits for the disk. One thread at a time.
 */
public final class AuditFile {
    private static final Logger LOG = LoggerFactory.getLogger(AuditFile.class);
    private static final int WRITE_BYTES = 64 << 10;

    /** Far above any event, whose texts are cut. It keeps the search after damage short. */
    private static final int MAX_RECORD_BYTES = 64 << 10;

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

    /** The events that are whole. After a damaged one it tries each position, since the length may be what is damaged. */
    List<AuditEvent> read() throws IOException {
        byte[] bytes = Objects.requireNonNullElse(disk.readAll(path), new byte[0]);
        List<AuditEvent> events = new ArrayList<>();
        int unreadable = 0;
        int position = 0;
        while (position < bytes.length) {
            byte[] record = recordAt(bytes, position);
            if (record == null) {
                unreadable++;
                position++;
            } else {
                events.add(AuditEvent.read(new ByteReader(record)));
                position += Integer.BYTES + record.length;
            }
        }
        if (unreadable > 0) {
            LOG.warn(
                    "{} bytes of {} are damaged or from a write that did not finish; their audit events are lost, and {} others are kept",
                    unreadable,
                    path,
                    events.size());
        }
        return events;
    }

    /** Null unless a whole record begins there. Zeros would pass as an empty one. */
    private static byte[] recordAt(byte[] bytes, int position) {
        int start = position + Integer.BYTES;
        int length = start > bytes.length ? 0 : new ByteReader(bytes, position, start).int32();
        if (length <= Integer.BYTES || length > Math.min(MAX_RECORD_BYTES, bytes.length - start)) {
            return null;
        }
        byte[] record = Arrays.copyOfRange(bytes, start, start + length);
        return ByteReader.checksumMatches(record) ? record : null;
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
