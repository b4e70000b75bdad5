package io.penstock.jetstream.region;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.storage.StorageException;
import io.penstock.storage.disk.Disk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps what a node knows of other regions across its restart. It is a cache: a node without it reads the regions again. */
final class RegionFile {
    private static final Logger LOG = LoggerFactory.getLogger(RegionFile.class);
    private static final int FORMAT = 1;

    record Contents(int format, Map<String, List<Change>> regions) {}

    private final Disk disk;
    private final Path directory;
    private final Path path;

    RegionFile(Disk disk, Path directory) {
        this.disk = disk;
        this.directory = directory;
        this.path = directory.resolve("regions");
    }

    /** The entries by region. Waits for the disk. */
    Map<String, List<Change>> load() {
        try {
            byte[] bytes = disk.readAll(path);
            if (bytes == null) {
                return Map.of();
            }
            if (!ByteReader.checksumMatches(bytes)) {
                throw new IOException("its checksum does not match");
            }
            Contents contents = JetStreamJson.readOwn(new ByteReader(bytes).block32(), Contents.class);
            if (contents.format != FORMAT) {
                throw new IOException("it has format " + contents.format);
            }
            return contents.regions;
        } catch (IOException | UncheckedIOException | StorageException e) {
            LOG.warn(
                    "{} is ignored, so the streams of other regions are unknown until they answer: {}",
                    path,
                    e.getMessage());
            return Map.of();
        }
    }

    /** Waits for the disk. */
    void save(Map<String, List<Change>> regions) {
        byte[] json = JetStreamJson.write(new Contents(FORMAT, regions));
        Path next = directory.resolve("regions.tmp");
        try {
            disk.createDirectories(directory);
            disk.writeForced(next, new ByteWriter(json.length + 8).block32(json).toBytesWithChecksum());
            disk.rename(next, path);
            disk.forceDirectory(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
