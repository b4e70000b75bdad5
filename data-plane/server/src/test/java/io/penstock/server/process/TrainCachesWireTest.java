package io.penstock.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.testkit.ServerProcess.Outcome;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The distribution's script that makes a start-up cache which the build left out. */
@Tag("wire")
class TrainCachesWireTest {
    private static final Path BUILT = Path.of("target", "dist").toAbsolutePath();

    @TempDir
    private Path home;

    private Outcome train(String setting) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(home.resolve("train-caches").toString()).redirectErrorStream(true);
        builder.environment().put("PENSTOCK_AOT", setting);
        // Stands for a large build machine.
        builder.environment().put("PENSTOCK_MEMORY", "256GiB");
        Process process = builder.start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Outcome(process.waitFor(), "", said);
    }

    /** The log of a node that fails soon after its first lines, because its port is taken. */
    private String start(String memory, String setting) throws IOException, InterruptedException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            String port = Integer.toString(taken.getLocalPort());
            ProcessBuilder builder = new ProcessBuilder(
                            home.resolve("nats-server").toString(), "-a", "127.0.0.1", "-p", port)
                    .redirectErrorStream(true);
            builder.environment().put("PENSTOCK_MEMORY", memory);
            builder.environment().put("PENSTOCK_AOT", setting);
            builder.environment().put("PENSTOCK_JAVA_OPTS", "-XX:+PrintCommandLineFlags");
            Process process = builder.start();
            String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.waitFor()).as(said).isEqualTo(1);
            assertThat(said).contains("Starting nats-server");
            return said;
        }
    }

    /** Copies the distribution without its caches, and gives the jar. */
    private Path copy() throws IOException {
        try (Stream<Path> files = Files.walk(BUILT)) {
            for (Path file : files.skip(1)
                    .filter(one -> !one.toString().endsWith(".aot"))
                    .toList()) {
                Files.copy(file, home.resolve(BUILT.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
        try (Stream<Path> files = Files.list(home.resolve("lib"))) {
            return files.filter(one -> one.toString().endsWith(".jar"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    @Test
    void makesAMissingCacheThatFitsOrdinaryNodes() throws Exception {
        Path jar = copy();
        Path alone = Path.of(jar.toString().replace(".jar", ".alone.aot"));
        // Only one of the two is trained here.
        Files.createFile(Path.of(jar.toString().replace(".jar", ".cluster.aot")));
        assertThat(train("off")).isEqualTo(new Outcome(0, "", ""));

        Path away = Files.move(jar, home.resolve("away"));
        Outcome failed = train("on");
        assertThat(failed.errors()).contains("'alone' could not be trained", "To try again");
        assertThat(failed.code()).isEqualTo(1);
        assertThat(alone).doesNotExist();

        Files.move(away, jar);
        Outcome trained = train("on");
        assertThat(trained.code()).as(trained.errors()).isZero();
        assertThat(alone).isNotEmptyFile();
        assertThat(train("on")).isEqualTo(new Outcome(0, "", ""));

        assertThat(start("1GiB", "on")).contains("-XX:AOTCache=").doesNotContain("is not in use");
        assertThat(start("128GiB", "on")).contains("The start-up cache " + alone + " is not in use");
        assertThat(start("1GiB", "off")).doesNotContain("-XX:AOTCache=", "is not in use");
    }
}
