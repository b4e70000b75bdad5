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

/**
 * Names the image in Jib's OCI archive for both of Docker's image stores. The classic store reads {@code manifest.json}.
 * The containerd store takes a name from {@code index.json} as it is, and later looks up only fully qualified names.
 */
final class DockerManifest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String INDEX = "index.json";

    private DockerManifest() {}

    /** @param name without a registry, such as {@code penstock/trial:1.0.0} */
    static void addNames(Path archive, String name) throws IOException {
        JsonNode index;
        JsonNode manifest;
        long indexHeader;
        try (TarFile tar = new TarFile(archive)) {
            TarArchiveEntry last = tar.getEntries().getLast();
            if (!last.getName().equals(INDEX)) {
                throw new IOException(archive + " does not end with " + INDEX);
            }
            indexHeader = last.getDataOffset() - TarConstants.DEFAULT_RCDSIZE;
            index = read(tar, INDEX);
            manifest = read(tar, blob(index.at("/manifests/0/digest").asText()));
        }
        index.withObject("/manifests/0/annotations").put("io.containerd.image.name", "docker.io/" + name);
        try (FileChannel file = FileChannel.open(archive, StandardOpenOption.WRITE);
                TarArchiveOutputStream tar = new TarArchiveOutputStream(
                        Channels.newOutputStream(file.truncate(indexHeader).position(indexHeader)))) {
            write(tar, INDEX, index);
            write(tar, "manifest.json", convert(manifest, name));
        }
    }

    private static JsonNode read(TarFile tar, String path) throws IOException {
        TarArchiveEntry entry = tar.getEntries().stream()
                .filter(candidate -> candidate.getName().equals(path))
                .findFirst()
                .orElseThrow(() -> new IOException("the image's archive lacks " + path));
        return JSON.readTree(tar.getInputStream(entry));
    }

    private static void write(TarArchiveOutputStream tar, String path, JsonNode json) throws IOException {
        byte[] content = JSON.writeValueAsBytes(json);
        TarArchiveEntry entry = new TarArchiveEntry(path);
        entry.setSize(content.length);
        entry.setModTime(0);
        tar.putArchiveEntry(entry);
        tar.write(content);
        tar.closeArchiveEntry();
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
