package io.penstock.localstack.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Writes the stacks of all threads of a Java process into a file, virtual threads included. */
public final class ThreadDump {
    private static final int TIMEOUT_SECONDS = 30;

    private ThreadDump() {}

    /** Returns the file, or nothing if the process is not a JVM or does not answer. */
    public static Optional<Path> of(ProcessHandle process, Path file) {
        // jcmd sends SIGQUIT, which ends other programs.
        if (!process.info().command().orElse("").endsWith("/java")) {
            return Optional.empty();
        }
        try {
            Files.deleteIfExists(file);
            Process jcmd = new ProcessBuilder(
                            Java.home().resolve("bin/jcmd").toString(),
                            Long.toString(process.pid()),
                            "Thread.dump_to_file",
                            "\"" + file.toAbsolutePath() + "\"")
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            if (!jcmd.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                jcmd.destroyForcibly();
            }
            return Optional.of(file).filter(Files::exists);
        } catch (IOException e) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }
}
