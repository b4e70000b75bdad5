package io.penstock.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The executable that the build makes. */
@Tag("wire")
class LauncherTest {
    @TempDir
    Path folder;

    @Test
    void reloadsAndQuitsThoughItsParentIgnoredTheSignals() throws Exception {
        Path parent = Files.writeString(
                folder.resolve("parent"), "#!/bin/sh\ntrap '' HUP INT\nexec '" + Programs.broker() + "' \"$@\"\n");
        assertThat(parent.toFile().setExecutable(true)).isTrue();
        try (ServerProcess server = ServerProcess.start(parent, folder, "")) {
            ProcessHandle process = ProcessHandle.of(server.pid()).orElseThrow();
            awaitLog(server, "Server is ready");

            server.signal("HUP");
            awaitLog(server, "Reloaded server configuration");
            server.signal("INT");

            assertThat(process.onExit()).succeedsWithin(Duration.ofMinutes(1));
        }
    }

    @Test
    void aFlightRecordingDoesNotStartLameDuckMode() throws Exception {
        Path recording = folder.resolve("node.jfr");
        Path parent = Files.writeString(folder.resolve("parent"), """
                #!/bin/sh
                export PENSTOCK_JAVA_OPTS="$PENSTOCK_JAVA_OPTS -XX:StartFlightRecording=settings=profile,duration=3s,filename=%s"
                exec '%s' "$@"
                """.formatted(recording, Programs.broker()));
        assertThat(parent.toFile().setExecutable(true)).isTrue();
        try (ServerProcess server = ServerProcess.start(parent, folder, "")) {
            awaitLog(server, "Server is ready");
            Awaitility.await("the recording")
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> Files.exists(recording) && Files.size(recording) > 0);

            assertThat(server.logText()).doesNotContain("user defined signal 2");
        }
    }

    @Test
    void givesANodeOfAClusterTheCollectorWithShortPauses() throws Exception {
        try (ServerProcess server = ServerProcess.start(Programs.broker(), folder, member())) {
            awaitLog(server, "Server is ready");
            assertThat(ProcessHandle.of(server.pid())
                            .flatMap(process -> process.info().commandLine())
                            .orElseThrow())
                    .contains("-XX:+UseG1GC", "-XX:+ExplicitGCInvokesConcurrent")
                    .doesNotContain("io.netty.buffer.check");
            assertThat(server.logText()).doesNotContain("PENSTOCK_JAVA_OPTS");
        }
    }

    @Test
    void aNodeOfAClusterThatWasTakenForOneAloneSaysWhatToSet() throws Exception {
        Files.writeString(folder.resolve("member.conf"), member());
        try (ServerProcess server = ServerProcess.start(Programs.broker(), folder, "include member.conf\n")) {
            awaitLog(server, "Server is ready");
            assertThat(server.logText()).contains("set PENSTOCK_JAVA_OPTS=-XX:+UseG1GC");
        }
    }

    private String member() {
        return """
                server_name: n1
                jetstream { store_dir: "%s" }
                cluster { name: c, listen: "127.0.0.1:-1", routes: ["nats-route://127.0.0.1:1"] }
                """.formatted(folder);
    }

    private static void awaitLog(ServerProcess server, String text) {
        Awaitility.await(text)
                .atMost(Duration.ofMinutes(1))
                .until(() -> server.logText().contains(text));
    }
}
