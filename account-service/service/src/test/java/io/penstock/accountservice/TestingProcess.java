package io.penstock.accountservice;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A program that a test runs in the background, with its output in a file. */
final class TestingProcess implements AutoCloseable {
    private final Process process;
    private final Path log;

    TestingProcess(Path log, Map<String, String> variables, List<String> command) throws IOException {
        this.log = log;
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(log.getParent().toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().keySet().removeIf(name -> name.matches("(PENSTOCK|QUARKUS|VAULT|NATS)_.*"));
        builder.environment().put("HOME", log.getParent().toString());
        builder.environment().putAll(variables);
        this.process = builder.start();
    }

    /** The command that runs a jar with little work for the compiler. */
    static List<String> java(Path jar, String... arguments) {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        return Stream.concat(
                        Stream.of(
                                java,
                                "-XX:TieredStopAtLevel=1",
                                "-XX:+UseSerialGC",
                                "-Xmx256m",
                                "-jar",
                                jar.toAbsolutePath().toString()),
                        Stream.of(arguments))
                .toList();
    }

    String output() throws IOException {
        return Files.readString(log);
    }

    int exitCode() throws IOException, InterruptedException {
        assertThat(process.waitFor(3, TimeUnit.MINUTES))
                .as("the program has ended: %s", output())
                .isTrue();
        return process.exitValue();
    }

    /** Waits for a successful end and returns the output. */
    String succeed() throws IOException, InterruptedException {
        int code = exitCode();
        assertThat(code).as(output()).isZero();
        return output();
    }

    void signal(String name) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("kill", "-" + name, Long.toString(process.pid()))
                        .start()
                        .waitFor())
                .isZero();
    }

    @Override
    public void close() {
        process.destroy();
        process.onExit()
                .completeOnTimeout(process, 20, TimeUnit.SECONDS)
                .join()
                .destroyForcibly()
                .onExit()
                .join();
    }
}
