package io.penstock.localstack.trial;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.penstock.localstack.home.StackException;
import io.penstock.localstack.home.StackHome;
import io.penstock.localstack.service.Folders;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** The trial's home, locked against a second container and cleared of what a killed one left. */
public final class Volume implements AutoCloseable {
    private final FileChannel lock;
    /** Exists from the creation of the home until the trial is first ready. It is beside the home, as is the lock. */
    private final Path firstStart;

    private final Path root;

    private Volume(FileChannel lock, Path firstStart, Path root) {
        this.root = root;
        this.lock = lock;
        this.firstStart = firstStart;
    }

    public static Volume open(StackHome home) {
        Path root = home.root();
        Path mount = root.getParent();
        if (!Files.isWritable(mount)) {
            throw new StackException(mount + " is not writable. The trial runs as user 10001: use a named volume,"
                    + " or give the mounted folder to that user with chown 10001:10001");
        }
        try {
            FileChannel lock = FileChannel.open(
                    mount.resolve(root.getFileName() + ".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            if (lock.tryLock() == null) {
                lock.close();
                throw new StackException("another container uses the volume at " + mount + ": stop it first");
            }
            Path firstStart = mount.resolve(root.getFileName() + ".first-start");
            // Nobody can sign in before the trial is first ready, so such a home has no user's data.
            if (Files.exists(firstStart) || !Files.exists(root)) {
                Files.writeString(firstStart, "");
                Folders.remove(root);
                Files.createDirectory(root);
            } else if (!Files.exists(home.published())) {
                lock.close();
                throw new StackException(
                        root + " was not made by a trial, and stays as it is. Mount a new volume at " + mount);
            }
            // The pids of an earlier container mean nothing in this one.
            Files.deleteIfExists(home.state());
            return new Volume(lock, firstStart, root);
        } catch (IOException e) {
            throw new StackException("the volume at " + mount + " cannot be used: " + e, e);
        }
    }

    public Path mount() {
        return firstStart.getParent();
    }

    /** From now on, the home is kept. */
    public void markReady() throws IOException {
        if (Files.exists(firstStart)) {
            // A power cut must not leave a kept home without its secrets.
            syncTree(root);
            Files.delete(firstStart);
            sync(mount());
        }
    }

    private static void syncTree(Path path) throws IOException {
        try {
            if (Files.isDirectory(path, NOFOLLOW_LINKS)) {
                try (DirectoryStream<Path> children = Files.newDirectoryStream(path)) {
                    for (Path child : children) {
                        syncTree(child);
                    }
                }
                sync(path);
            } else if (Files.isRegularFile(path, NOFOLLOW_LINKS)) {
                sync(path);
            }
        } catch (NoSuchFileException _) {
            // A running service has removed it.
        }
    }

    private static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        }
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
