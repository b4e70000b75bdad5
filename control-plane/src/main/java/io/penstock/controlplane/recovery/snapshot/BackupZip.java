package io.penstock.controlplane.recovery.snapshot;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** Writes a snapshot as a ZIP file of the folder that {@code nats backup restore stream} reads, one chunk at a time. */
final class BackupZip {
    private BackupZip() {}

    /** The ZIP directory is the last piece and follows only a verified archive, so a damaged one cannot be unpacked. */
    static void write(SnapshotEntity snapshot, SnapshotStorage.Archive archive, Consumer<byte[]> pieces) {
        ByteArrayOutputStream piece = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(piece)) {
            // The archive is compressed already.
            zip.setLevel(Deflater.NO_COMPRESSION);
            zip.putNextEntry(entry(BackupDescription.FILE, snapshot));
            zip.write(description(snapshot).toPrettyString().getBytes(StandardCharsets.UTF_8));
            zip.putNextEntry(entry(BackupDescription.ARCHIVE_FILE, snapshot));
            archive.transferTo(chunk -> {
                try {
                    zip.write(chunk);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                pieces.accept(piece.toByteArray());
                piece.reset();
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        pieces.accept(piece.toByteArray());
    }

    private static ZipEntry entry(String name, SnapshotEntity snapshot) {
        ZipEntry entry = new ZipEntry(name);
        entry.setTime(snapshot.createdAt.toEpochMilli());
        return entry;
    }

    private static ObjectNode description(SnapshotEntity snapshot) {
        return BackupDescription.of(
                SnapshotEntity.parse(snapshot.config), snapshot.messages, snapshot.streamBytes, snapshot.consumers);
    }
}
