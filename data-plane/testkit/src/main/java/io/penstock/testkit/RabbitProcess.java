package io.penstock.testkit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A RabbitMQ node on loopback, with its own port mapper and data folder. The login is guest, guest. */
public final class RabbitProcess implements AutoCloseable {
    /** The package's own scripts. Those on PATH switch to another user. */
    private static final Path SCRIPTS = Path.of("/usr/lib/rabbitmq/bin");

    private static final Duration START_LIMIT = Duration.ofMinutes(4);

    private final Path folder;
    private final int port = ServerProcess.freePort();
    private final int mapperPort = ServerProcess.freePort();
    private final int distributionPort = ServerProcess.freePort();
    private Process mapper;
    private Process node;

    private RabbitProcess(Path folder) {
        this.folder = folder;
    }

    /** @param configuration further lines for rabbitmq.conf */
    public static RabbitProcess start(Path folder, String configuration) throws IOException {
        if (!Files.isDirectory(SCRIPTS)) {
            throw new IllegalStateException("RabbitMQ is not installed: run ./penstock test connectors");
        }
        RabbitProcess rabbit = new RabbitProcess(Files.createDirectories(folder));
        Files.writeString(folder.resolve("plugins"), "[].");
        Files.writeString(
                folder.resolve("rabbitmq.conf"),
                "listeners.tcp.1 = 127.0.0.1:" + rabbit.port + "\n" + configuration + "\n");
        rabbit.mapper =
                rabbit.launch(List.of("epmd", "-address", "127.0.0.1", "-port", Integer.toString(rabbit.mapperPort)));
        rabbit.start();
        return rabbit;
    }

    /** Starts the node again after {@link #kill}, on the same port and data. */
    public void start() throws IOException {
        Files.writeString(log(), "");
        node = launch(List.of(SCRIPTS.resolve("rabbitmq-server").toString()));
        long deadline = System.nanoTime() + START_LIMIT.toNanos();
        while (!logText().contains("Server startup complete")) {
            if (!node.isAlive() || System.nanoTime() > deadline) {
                close();
                throw new IllegalStateException("RabbitMQ did not start; its log:\n" + logText());
            }
            LockSupport.parkNanos(100_000_000);
        }
    }

    public int port() {
        return port;
    }

    /** Runs rabbitmqctl against this node. */
    public void control(String... arguments) throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(List.of(SCRIPTS.resolve("rabbitmqctl").toString()));
        command.addAll(List.of(arguments));
        if (launch(command).waitFor() != 0) {
            throw new IllegalStateException(command + " failed; the log:\n" + logText());
        }
    }

    /** Sends SIGKILL to the node. Its start script then ends by itself. */
    public void kill() {
        node.descendants().forEach(ProcessHandle::destroyForcibly);
        node.onExit().completeOnTimeout(node, 5, TimeUnit.SECONDS).join().destroyForcibly();
    }

    @Override
    public void close() {
        kill();
        mapper.destroyForcibly();
    }

    private Process launch(List<String> command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()));
        String erlang = "+S 1 +sbwt none +sbwtdcpu none +sbwtdio none -kernel inet_dist_use_interface {127,0,0,1}";
        Map<String, String> environment = builder.environment();
        environment.put("HOME", folder.toString());
        environment.put("ERL_EPMD_ADDRESS", "127.0.0.1");
        environment.put("ERL_EPMD_PORT", Integer.toString(mapperPort));
        environment.put("RABBITMQ_NODENAME", "test@localhost");
        environment.put("RABBITMQ_DIST_PORT", Integer.toString(distributionPort));
        environment.put("RABBITMQ_CONFIG_FILE", folder.resolve("rabbitmq.conf").toString());
        environment.put(
                "RABBITMQ_ENABLED_PLUGINS_FILE", folder.resolve("plugins").toString());
        environment.put("RABBITMQ_MNESIA_BASE", folder.resolve("data").toString());
        environment.put("RABBITMQ_LOG_BASE", folder.toString());
        environment.put("RABBITMQ_LOGS", "-");
        environment.put("RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS", erlang);
        environment.put("RABBITMQ_CTL_ERL_ARGS", erlang);
        return builder.start();
    }

    private Path log() {
        return folder.resolve("rabbitmq.log");
    }

    private String logText() throws IOException {
        return Files.readString(log(), ISO_8859_1);
    }
}
