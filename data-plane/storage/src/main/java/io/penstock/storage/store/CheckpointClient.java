package io.penstock.storage.store;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.storage.segment.Manifest;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reads another replica's {@link CheckpointServer}. For one thread, not the loop. */
final class CheckpointClient {
    private final StoreTransfer.Source source;

    /** Manifests that came in one piece and are not used yet; null when the source serves them one by one. */
    private Map<String, Manifest> manifests;

    CheckpointClient(StoreTransfer.Source source) {
        this.source = source;
    }

    /** All streams of the source. */
    List<CheckpointSummary> list() throws IOException {
        byte[] encoded = read(CheckpointServer.LIST);
        List<CheckpointSummary> streams = new ArrayList<>();
        for (ByteReader in = new ByteReader(encoded); in.hasMore(); ) {
            streams.add(CheckpointSummary.decode(in));
        }
        return streams;
    }

    /** The streams that {@link StoreTransfer.Source#manifest} describes. */
    List<CheckpointSummary> listFromManifest() throws IOException {
        readManifests();
        return manifests.entrySet().stream()
                .map(each -> CheckpointSummary.of(each.getKey(), each.getValue()))
                .toList();
    }

    private void readManifests() throws IOException {
        byte[] bytes = source.manifest();
        if (!ByteReader.checksumMatches(bytes)) {
            throw new IOException("the manifest of the copy is damaged");
        }
        ByteReader in = new ByteReader(bytes);
        int version = in.int32();
        if (version != CheckpointServer.VERSION) {
            throw new IOException("the manifest of the copy has version " + version + ", this server reads "
                    + CheckpointServer.VERSION);
        }
        manifests = new TreeMap<>();
        for (int left = in.int32(); left > 0; left--) {
            String name = in.text32();
            manifests.put(name, decode(name, in.block32()));
        }
    }

    /** A stream's checkpoint, read again at each further call; null when the stream was deleted. */
    Manifest manifest(String name) throws IOException {
        if (manifests == null) {
            byte[] encoded = read(name + CheckpointServer.CHECKPOINT);
            return encoded.length == 0 ? null : decode(name, encoded);
        }
        if (!manifests.containsKey(name)) {
            readManifests();
        }
        return manifests.remove(name);
    }

    private static Manifest decode(String name, byte[] encoded) throws IOException {
        Manifest manifest = Manifest.decode(encoded);
        if (manifest == null || StoreNames.incarnation(Path.of(name)) != manifest.incarnation()) {
            throw new IOException("the manifest of " + name + " is damaged");
        }
        return manifest;
    }

    InputStream open(String file) throws IOException {
        return source.open(file);
    }

    byte[] read(String file) throws IOException {
        try (InputStream in = source.open(file)) {
            return in.readAllBytes();
        }
    }

    /** Null when the source has no such file. */
    byte[] readIfPresent(String file) throws IOException {
        try {
            return read(file);
        } catch (NoSuchFileException e) {
            return null;
        }
    }
}
