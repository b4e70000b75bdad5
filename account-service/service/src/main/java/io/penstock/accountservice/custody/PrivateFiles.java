package io.penstock.accountservice.custody;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.Set;

/**
 * Files that only their owner may read, whole or not there after a crash.
 *
 * <p>A change whose folder cannot be synced is undone. Otherwise a retry would find it done and take it for durable.
 */
final class PrivateFiles {
    /** The suffix of a file that is still being written. */
    static final String UNFINISHED = ".new";

    /** Kubernetes mounts a secret so: root owns it, and the process reads it through its group. */
    private static final Set<PosixFilePermission> MOUNTED_SECRET = PosixFilePermissions.fromString("rw-r-----");

    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rw-------");
    private static final Set<PosixFilePermission> OWNER_FOLDER = PosixFilePermissions.fromString("rwx------");

    /** Makes the names in a folder durable. */
    interface FolderSync {
        void sync(Path folder) throws IOException;
    }

    private interface Undo {
        void run() throws IOException;
    }

    private PrivateFiles() {}

    static void createFolder(Path folder) throws IOException {
        createFolder(folder, PrivateFiles::syncFolder);
    }

    static void createFolder(Path folder, FolderSync sync) throws IOException {
        if (Files.isDirectory(folder)) {
            return;
        }
        if (folder.getParent() != null) {
            Files.createDirectories(folder.getParent());
        }
        Files.createDirectories(folder, PosixFilePermissions.asFileAttribute(OWNER_FOLDER));
        syncOrUndo(folder, sync, () -> Files.delete(folder));
    }

    /** Writes a new file, forced to disk before it gets its name. Fails when the name is taken. */
    static void writeNew(Path file, byte[] content) throws IOException {
        writeNew(file, content, PrivateFiles::syncFolder);
    }

    static void writeNew(Path file, byte[] content, FolderSync sync) throws IOException {
        put(file, content);
        syncOrUndo(file, sync, () -> Files.delete(file));
    }

    /** Gives an existing file another content; after a crash it has the old or the new one. */
    static void replace(Path file, byte[] content) throws IOException {
        byte[] old;
        try {
            old = Files.readAllBytes(file);
        } catch (NoSuchFileException e) {
            return;
        }
        Files.move(writeBeside(file, content), file, StandardCopyOption.ATOMIC_MOVE);
        syncOrUndo(
                file,
                PrivateFiles::syncFolder,
                () -> Files.move(writeBeside(file, old), file, StandardCopyOption.ATOMIC_MOVE));
    }

    private static Path writeBeside(Path file, byte[] content) throws IOException {
        Path temporary = file.resolveSibling(file.getFileName() + UNFINISHED);
        Files.deleteIfExists(temporary);
        try (FileChannel channel = FileChannel.open(
                temporary,
                EnumSet.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(OWNER_ONLY))) {
            ByteBuffer buffer = ByteBuffer.wrap(content);
            while (buffer.hasRemaining()) {
                int _ = channel.write(buffer);
            }
            channel.force(true);
        }
        return temporary;
    }

    private static void put(Path file, byte[] content) throws IOException {
        Path temporary = writeBeside(file, content);
        if (Files.exists(file)) {
            Files.delete(temporary);
            throw new IOException(file + " exists already");
        }
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    }

    static void delete(Path file) throws IOException {
        delete(file, PrivateFiles::syncFolder);
    }

    static void delete(Path file, FolderSync sync) throws IOException {
        byte[] content;
        try {
            content = Files.readAllBytes(file);
        } catch (NoSuchFileException e) {
            return;
        }
        if (Files.deleteIfExists(file)) {
            syncOrUndo(file, sync, () -> put(file, content));
        }
    }

    private static void syncOrUndo(Path changed, FolderSync sync, Undo undo) throws IOException {
        try {
            sync.sync(changed.toAbsolutePath().getParent());
        } catch (IOException e) {
            try {
                undo.run();
            } catch (IOException again) {
                e.addSuppressed(again);
            }
            throw e;
        }
    }

    /** Refuses a file that others may read. */
    static void requireOwnerOnly(Path file) throws IOException {
        Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(file);
        boolean ofRoot = Files.getAttribute(file, "unix:uid").equals(0);
        if (!(ofRoot ? MOUNTED_SECRET : OWNER_ONLY).containsAll(permissions)) {
            throw new IOException(file + " may be read by others (" + PosixFilePermissions.toString(permissions)
                    + "): set its mode to 0600");
        }
    }

    private static void syncFolder(Path folder) throws IOException {
        try (FileChannel channel = FileChannel.open(folder, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
