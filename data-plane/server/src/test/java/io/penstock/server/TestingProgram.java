package io.penstock.server;

import io.penstock.testkit.Programs;
import io.penstock.testkit.ServerProcess;
import io.penstock.testkit.ServerProcess.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;

/** The two servers on which a test proves the same behaviour. */
public enum TestingProgram {
    OURS,
    REFERENCE;

    /** What every configuration begins with. */
    private static final String COMMON = "listen: \"127.0.0.1:-1\"\n";

    /** Starts the server with this configuration, and waits until it listens. */
    public TestingNodeProcess start(Path directory, String configuration) throws IOException {
        String file = write(directory, configuration).toString();
        TestingNodeProcess node = TestingNodeProcess.start(executable(), directory, "-c", file);
        node.ports();
        return node;
    }

    /** Runs {@code -t}; both outputs are in {@code errors}. */
    public Outcome check(Path directory, String configuration) throws IOException {
        Path file = Files.writeString(directory.resolve("check.conf"), configuration);
        Outcome outcome = ServerProcess.run(executable(), directory, "-t", "-c", file.toString());
        return new Outcome(outcome.code(), "", outcome.out() + outcome.errors());
    }

    private Path executable() {
        return this == OURS ? Programs.broker() : Programs.reference();
    }

    /** Replaces the configuration of a node that runs in this directory; the result is what the reload logged. */
    public static String reload(TestingNodeProcess node, Path directory, String configuration)
            throws IOException, InterruptedException {
        write(directory, configuration);
        int before = node.log().length();
        node.signal("HUP");
        Awaitility.await()
                .atMost(Duration.ofSeconds(90))
                .pollInterval(Duration.ofMillis(20))
                .until(() -> {
                    String logged = node.log().substring(before);
                    return logged.contains("Reloaded server configuration") || logged.contains("Failed to reload");
                });
        return node.log().substring(before);
    }

    private static Path write(Path directory, String configuration) throws IOException {
        return Files.writeString(Files.createDirectories(directory).resolve("server.conf"), COMMON + configuration);
    }
}
