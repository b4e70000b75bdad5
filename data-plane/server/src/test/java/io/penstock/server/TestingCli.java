package io.penstock.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The {@code nats} command with the options of one connection. */
public final class TestingCli {
    private final List<String> options;

    public TestingCli(String... options) {
        this.options = List.of(options);
    }

    /** Runs a command that must end with this exit code, and returns both of its outputs. */
    public String run(int exitCode, String... arguments) throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(List.of(TestingProcessCluster.cli().toString(), "--no-context"));
        command.addAll(options);
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue()).as("%s%n%s", command, text).isEqualTo(exitCode);
        return text;
    }
}
