package io.penstock.accountservice.account;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * A text file to which lines are appended durably. Thread-safe.
 *
 * <p>After a failed fsync, lines may be readable from the page cache without being on disk, and a second fsync would not
 * write them. So after a failure, and after a start, the next append writes all bytes of the file again.
 */
final class LineLog {
    /** Makes an open file or folder durable. */
    interface Sync {
        void force(Path path, FileChannel channel) throws IOException;
    }

    private final Path file;
    private final Sync sync;

    /** Guarded by this, as all below: lines that are not known to be on disk yet. */
    private final List<String> unwritten = new ArrayList<>();

    /** Bytes of the file from before a failed append; everything while none has failed. */
    private long keptBytes = Long.MAX_VALUE;

    /** Whether this process has synced the file and its name, with no failure since. */
    private boolean synced;

    LineLog(Path file, Sync sync) {
        this.file = file.toAbsolutePath();
        this.sync = sync;
    }

    /** Appends lines. When this fails, the next call writes them along with its own. */
    synchronized void append(List<String> lines) throws IOException {
        unwritten.addAll(lines);
        if (unwritten.isEmpty() && (synced || !Files.exists(file))) {
            return;
        }
        boolean rewrite = !synced;
        synced = false;
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            keptBytes = Math.min(keptBytes, channel.size());
            channel.truncate(keptBytes);
            if (rewrite) {
                write(channel, ByteBuffer.wrap(Files.readAllBytes(file)));
            }
            channel.position(keptBytes);
            if (!endsWithLine(channel)) {
                write(channel, ByteBuffer.wrap(new byte[] {'\n'}));
            }
            write(channel, unwrittenBytes());
            sync.force(file, channel);
        }
        if (rewrite) {
            syncName();
        }
        unwritten.clear();
        keptBytes = Long.MAX_VALUE;
        synced = true;
    }

    private void syncName() throws IOException {
        try (FileChannel folder = FileChannel.open(file.getParent(), StandardOpenOption.READ)) {
            sync.force(file.getParent(), folder);
        } catch (IOException e) {
            if (keptBytes == 0) {
                // The name is new. The next call creates it again, because a second fsync alone would prove nothing.
                Files.delete(file);
            }
            throw e;
        }
    }

    private static boolean endsWithLine(FileChannel channel) throws IOException {
        if (channel.size() == 0) {
            return true;
        }
        ByteBuffer last = ByteBuffer.allocate(1);
        int _ = channel.read(last, channel.size() - 1);
        return last.get(0) == '\n';
    }

    private ByteBuffer unwrittenBytes() {
        StringBuilder text = new StringBuilder();
        unwritten.forEach(line -> text.append(line).append('\n'));
        return StandardCharsets.UTF_8.encode(text.toString());
    }

    private static void write(FileChannel channel, ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            int _ = channel.write(bytes);
        }
    }
}
