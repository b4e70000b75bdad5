package io.penstock.storage.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;

/** The real file system. Threads that use it must never be interrupted: that closes their files. */
public final class FileDisk implements Disk {
    public static final FileDisk INSTANCE = new FileDisk();

    private static final int WRITE_BACK_BYTES = 512 << 10;

    private FileDisk() {}

    @Override
    public DiskFile open(Path path) throws IOException {
        return new ChannelFile(
                FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE));
    }

    @Override
    public DiskFile openRead(Path path) throws IOException {
        return new ChannelFile(FileChannel.open(path, StandardOpenOption.READ));
    }

    /** Java syncs a range only through a mapping (msync). Linux ignores that call unless the file is open for writing. */
    @Override
    public void writeBack(Path path, long from, Runnable afterStep) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
                Arena arena = Arena.ofConfined()) {
            MemorySegment file;
            try {
                file = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), arena);
            } catch (IOException e) {
                // Some file systems cannot map files. The caller's force then writes everything.
                return;
            }
            long last = file.byteSize() - WRITE_BACK_BYTES;
            for (long at = from & -WRITE_BACK_BYTES; at < last; at += WRITE_BACK_BYTES) {
                file.asSlice(at, WRITE_BACK_BYTES).force();
                afterStep.run();
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    @Override
    public List<String> list(Path directory) throws IOException {
        List<String> names = new ArrayList<>();
        try (DirectoryStream<Path> stream = Files.newDirectoryStream(directory)) {
            for (Path path : stream) {
                names.add(path.getFileName().toString());
            }
        } catch (NoSuchFileException | NotDirectoryException e) {
            return List.of();
        }
        return names;
    }

    @Override
    public boolean exists(Path path) {
        return Files.exists(path);
    }

    @Override
    public boolean isDirectory(Path path) {
        return Files.isDirectory(path);
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        Files.createDirectories(directory);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    @Override
    public void link(Path existing, Path link) throws IOException {
        Files.createLink(link, existing);
    }

    @Override
    public void delete(Path path) throws IOException {
        Files.delete(path);
    }

    @Override
    public void forceDirectory(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    @Override
    public long usableSpace(Path path) throws IOException {
        // Asked five times a second, and a FileStore reads the table of all mounts. File tells a failure as 0.
        long bytes = path.toFile().getUsableSpace();
        return bytes > 0 ? bytes : Files.getFileStore(path).getUsableSpace();
    }

    @Override
    public long totalSpace(Path path) throws IOException {
        long bytes = path.toFile().getTotalSpace();
        return bytes > 0 ? bytes : Files.getFileStore(path).getTotalSpace();
    }

    @Override
    public Object identity(Path directory) throws IOException {
        BasicFileAttributes attributes = Files.readAttributes(directory, BasicFileAttributes.class);
        // Where a file system numbers nothing, the name is all there is.
        return attributes.fileKey() == null ? directory : attributes.fileKey();
    }

    private static final class ChannelFile implements DiskFile {
        private static final int MOST_HEAP_BYTES = 256 << 10;

        private final FileChannel channel;

        ChannelFile(FileChannel channel) {
            this.channel = channel;
        }

        @Override
        public int write(ByteBuffer source, long position) throws IOException {
            int limit = source.limit();
            try {
                return channel.write(shorten(source), position);
            } finally {
                source.limit(limit);
            }
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            int limit = target.limit();
            try {
                return channel.read(shorten(target), position);
            } finally {
                target.limit(limit);
            }
        }

        /** The JDK copies a heap buffer through a direct one of the same size, and keeps that for the thread. */
        private static ByteBuffer shorten(ByteBuffer buffer) {
            boolean fits = buffer.isDirect() || buffer.remaining() <= MOST_HEAP_BYTES;
            return fits ? buffer : buffer.limit(buffer.position() + MOST_HEAP_BYTES);
        }

        @Override
        public void force() throws IOException {
            // fdatasync: the length is flushed with the data, the modification time is not.
            channel.force(false);
        }

        @Override
        public void truncate(long size) throws IOException {
            channel.truncate(size);
        }

        @Override
        public long size() throws IOException {
            return channel.size();
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}
