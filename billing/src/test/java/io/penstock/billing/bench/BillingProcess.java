package io.penstock.billing.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.penstock.billing.testing.TestingControlPlane;
import io.penstock.claims.TestingNatsServer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The packaged service in a process of its own, with the JVM options of the local stack. */
final class BillingProcess implements AutoCloseable {
    private final Process process;
    private final TestingControlPlane api;

    BillingProcess(Map<String, String> settings, Path log) throws IOException {
        int port = TestingNatsServer.freePort();
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xms32m",
                "-Xmx320m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:+ExitOnOutOfMemoryError",
                "--enable-native-access=ALL-UNNAMED",
                "-Djava.util.logging.manager=org.jboss.logmanager.LogManager",
                "-Dquarkus.http.port=" + port));
        settings.forEach((key, value) -> command.add("-D" + key + "=" + value));
        command.addAll(List.of("-jar", "target/quarkus-app/quarkus-run.jar"));
        process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
        api = new TestingControlPlane(URI.create("http://127.0.0.1:" + port), "usr_bench");
        await().atMost(Duration.ofMinutes(3))
                .failFast(this::requireAlive)
                .ignoreExceptions()
                .until(() -> api.get("/clock").status() == 200);
    }

    TestingControlPlane api() {
        return api;
    }

    void requireAlive() {
        assertThat(process.isAlive()).as("billing is running").isTrue();
    }

    /** The most resident memory that the process has had, as Linux counts it. */
    long peakMebibytes() throws IOException {
        return Files.readAllLines(Path.of("/proc", Long.toString(process.pid()), "status")).stream()
                .filter(line -> line.startsWith("VmHWM:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) / 1024)
                .findFirst()
                .orElseThrow();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
