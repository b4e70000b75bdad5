package io.penstock.testkit.faults;

import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Map;

/**
 * Slows or hangs a running process's use of the files below one folder, through a preloaded library. Needs Linux and a C
 * compiler, but not root. It does not reach a Go program.
 */
public final class SlowDisk {
    /** What can be delayed. */
    public enum Call {
        SYNC(0),
        WRITE(8),
        READ(16);

        private final int offset;

        Call(int offset) {
            this.offset = offset;
        }
    }

    private static final int COUNT_OFFSET = 24;

    private final Path library;
    private final Path control;
    private final Path folder;

    /**
     * @param work takes the library and its control file; one for each process
     * @param folder holds the files that are affected
     */
    public SlowDisk(Path work, Path folder) {
        library = work.toAbsolutePath().resolve("slowdisk.so");
        control = library.resolveSibling("slowdisk.control");
        Path source = library.resolveSibling("slowdisk.c");
        try (InputStream in = SlowDisk.class.getResourceAsStream("/slowdisk.c")) {
            this.folder = Files.createDirectories(folder).toRealPath();
            Files.createDirectories(work);
            Files.copy(in, source, StandardCopyOption.REPLACE_EXISTING);
            Files.write(control, new byte[COUNT_OFFSET + Long.BYTES]);
            compile(source);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void compile(Path source) throws IOException {
        Process cc = new ProcessBuilder("cc", "-shared", "-fPIC", "-o", library.toString(), source.toString(), "-ldl")
                .redirectErrorStream(true)
                .start();
        String output = new String(cc.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (cc.onExit().join().exitValue() != 0) {
            throw new IOException("cannot compile " + source + ": " + output);
        }
    }

    /** What the process must be started with. */
    public Map<String, String> environment() {
        return Map.of(
                "LD_PRELOAD", library.toString(),
                "PENSTOCK_SLOWDISK", control.toString(),
                "PENSTOCK_SLOWDISK_FOLDER", folder.toString());
    }

    /** These calls wait until {@link #heal}. */
    public void hang(Call... calls) {
        delay(Duration.ofDays(1), calls);
    }

    /** Each of these calls takes so much longer. */
    public void delay(Duration delay, Call... calls) {
        ByteBuffer millis = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.nativeOrder());
        try (RandomAccessFile file = new RandomAccessFile(control.toFile(), "rw")) {
            for (Call call : calls) {
                file.seek(call.offset);
                file.write(millis.putLong(0, delay.toMillis()).array());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Ends all delays, also of the calls that are waiting. */
    public void heal() {
        delay(Duration.ZERO, Call.values());
    }

    /** How many calls were delayed so far, which proves that the fault struck. */
    public long delayedCalls() {
        try {
            return ByteBuffer.wrap(Files.readAllBytes(control))
                    .order(ByteOrder.nativeOrder())
                    .getLong(COUNT_OFFSET);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
