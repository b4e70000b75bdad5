package io.penstock.benchmarks.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;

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
}
