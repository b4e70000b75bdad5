package io.penstock.controlplane.recovery.accountdata;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.recovery.snapshot.BackupDescription;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** Writes an export. Only {@link #finish} writes the ZIP directory, so the file of a failed export cannot be unpacked. */
final class ExportWriter {
    private final ZipOutputStream zip;

    ExportWriter(OutputStream out, JsonNode manifest) throws IOException {
        zip = new ZipOutputStream(out);
        // The archives are compressed already.
        zip.setLevel(Deflater.NO_COMPRESSION);
        write(Manifest.FILE, manifest);
    }

    /** Begins a stream's folder, and returns where its archive goes. */
    OutputStream begin(Manifest.Entry entry, ObjectNode config, JsonNode state) throws IOException {
        ObjectNode description = BackupDescription.of(
                config,
                state.path("messages").asLong(),
                state.path("bytes").asLong(),
                state.path("consumer_count").asLong());
        write(entry.path(BackupDescription.FILE), description.set(Manifest.EXPORTED_CONFIG, config));
        zip.putNextEntry(new ZipEntry(entry.path(BackupDescription.ARCHIVE_FILE)));
        return zip;
    }

    /** @param deleted the streams of the manifest that have no folder */
    void finish(List<String> deleted) throws IOException {
        ObjectNode end = JsonNodeFactory.instance.objectNode();
        deleted.forEach(end.putArray("deleted")::add);
        write(Manifest.END_FILE, end);
        zip.close();
    }

    private void write(String name, JsonNode content) throws IOException {
        zip.putNextEntry(new ZipEntry(name));
        zip.write(content.toPrettyString().getBytes(StandardCharsets.UTF_8));
    }
}
