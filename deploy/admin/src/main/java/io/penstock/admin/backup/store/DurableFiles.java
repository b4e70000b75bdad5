package io.penstock.admin.backup.store;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;

/** Writes files that only their owner can read, and that survive a power loss. */
public final class DurableFiles {
    /** Ends the name of a file that is still being written. */
    public static final String PARTIAL = ".partial";

    private DurableFiles() {}

    public static void createFolder(Path folder) throws IOException {
        Path whole = folder.toAbsolutePath();
        if (Files.isDirectory(whole)) {
            return;
        }
        createFolder(whole.getParent());
        Files.createDirectories(
                whole, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        sync(whole.getParent());
    }

    public static void write(Path file, byte[] bytes) throws IOException {
        write(file, out -> out.write(bytes));
    }

    /** Replaces the file in one step. */
    public static void write(Path file, Store.Content content) throws IOException {
        Path partial = file.resolveSibling(file.getFileName() + PARTIAL);
        try {
            Files.deleteIfExists(partial);
            Files.createFile(
                    partial, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            try (OutputStream out = Files.newOutputStream(partial)) {
                content.writeTo(out);
            }
            sync(partial);
            Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
            sync(file.toAbsolutePath().getParent());
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    private static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        }
    }
}
