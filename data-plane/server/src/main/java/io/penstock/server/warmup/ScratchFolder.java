package io.penstock.server.warmup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.UUID;
import java.util.stream.Stream;

/** A private temporary folder, which is deleted when it is closed. */
public record ScratchFolder(Path path) implements AutoCloseable {
    /** Creates a folder, and deletes those that a killed process of the same node left behind. */
    static ScratchFolder create(Path parent, String node) throws IOException {
        String prefix = "penstock-warm-up-" + UUID.nameUUIDFromBytes(node.getBytes(StandardCharsets.UTF_8)) + "-";
        Path own = Files.createTempDirectory(parent, prefix);
        try (DirectoryStream<Path> all = Files.newDirectoryStream(parent, prefix + "*")) {
            for (Path other : all) {
                if (!other.equals(own)
                        && Files.getOwner(other, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(own))) {
                    new ScratchFolder(other).close();
                }
            }
        }
        return new ScratchFolder(own);
    }

    @Override
    public void close() throws IOException {
        try (Stream<Path> files = Files.walk(path)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        }
    }
}
