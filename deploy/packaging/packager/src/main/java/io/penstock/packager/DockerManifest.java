package io.penstock.packager;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.apache.commons.compress.archivers.tar.TarFile;

/** Adds {@code manifest.json} to an OCI archive. Docker's classic image store cannot load an archive without it. */
final class DockerManifest {
    private static final ObjectMapper JSON = new ObjectMapper();

    private DockerManifest() {}

    static void append(Path archive, String name, String manifestDigest) throws IOException {
        byte[] content;
        long end;
        try (TarFile tar = new TarFile(archive)) {
            TarArchiveEntry manifest = tar.getEntries().stream()
                    .filter(entry -> entry.getName().equals(blob(manifestDigest)))
                    .findFirst()
                    .orElseThrow(() -> new IOException(archive + " lacks the manifest " + manifestDigest));
            content = JSON.writeValueAsBytes(convert(JSON.readTree(tar.getInputStream(manifest)), name));
            TarArchiveEntry last = tar.getEntries().getLast();
            int record = TarConstants.DEFAULT_RCDSIZE;
            end = last.getDataOffset() + Math.ceilDiv(last.getSize(), record) * record;
        }
        try (FileChannel file = FileChannel.open(archive, StandardOpenOption.WRITE);
                TarArchiveOutputStream tar = new TarArchiveOutputStream(Channels.newOutputStream(file.position(end)))) {
            TarArchiveEntry entry = new TarArchiveEntry("manifest.json");
            entry.setSize(content.length);
            entry.setModTime(0);
            tar.putArchiveEntry(entry);
            tar.write(content);
            tar.closeArchiveEntry();
        }
    }

    private static JsonNode convert(JsonNode manifest, String name) {
        ArrayNode images = JSON.createArrayNode();
        ObjectNode image = images.addObject();
        image.put("Config", blob(manifest.at("/config/digest").asText()));
        image.putArray("RepoTags").add(name);
        ArrayNode layers = image.putArray("Layers");
        manifest.get("layers")
                .forEach(layer -> layers.add(blob(layer.get("digest").asText())));
        return images;
    }

    private static String blob(String digest) {
        return "blobs/" + digest.replace(':', '/');
    }
}
