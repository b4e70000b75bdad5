package io.penstock.benchmarks.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Runs other programs to their end. */
public final class Programs {
    private Programs() {}

    /** Returns the output; throws it when the program fails. */
    public static String run(String... command) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("NATS_CONTEXT", "");
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(String.join(" ", command) + ": " + output);
        }
        return output;
    }

    /** Writes the folder's larger files to the disk, and takes them out of the page cache. */
    public static String evictFromPageCache(Path store) throws IOException, InterruptedException {
        // The server may remove a file meanwhile, which is no failure.
        return run(
                "find",
                store.toString(),
                "-ignore_readdir_race",
                "-type",
                "f",
                "-size",
                "+64k",
                "-exec",
                "dd",
                "if=/dev/null",
                "of={}",
                "oflag=nocache",
                "conv=nocreat,notrunc,fdatasync",
                "count=0",
                "status=none",
                ";");
    }
}
