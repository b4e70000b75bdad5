package io.penstock.testkit.mqtt;

import io.penstock.testkit.Programs;
import io.penstock.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** A Mosquitto broker on loopback that accepts anonymous clients. */
public final class MosquittoProcess implements AutoCloseable {
    private static final Duration START_LIMIT = Duration.ofSeconds(90);

    private final Process process;
    private final int port;

    private MosquittoProcess(Process process, int port) {
        this.process = process;
        this.port = port;
    }

    /** @param configuration further lines for mosquitto.conf */
    public static MosquittoProcess start(Path folder, String configuration) throws IOException {
        int port = ServerProcess.freePort();
        Path log = Files.createDirectories(folder).resolve("mosquitto.log");
        // Started by root, Mosquitto would change to a user that cannot write the folder.
        Path file = Files.writeString(
                folder.resolve("mosquitto.conf"), """
                user %s
                listener %d 127.0.0.1
                allow_anonymous true
                set_tcp_nodelay true
                %s
                """.formatted(System.getProperty("user.name"), port, configuration));
        Process process = new ProcessBuilder(Programs.mosquitto("mosquitto").toString(), "-c", file.toString())
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        long deadline = System.nanoTime() + START_LIMIT.toNanos();
        while (!Files.readString(log).contains(" running\n")) {
            if (!process.isAlive() || System.nanoTime() > deadline) {
                process.destroyForcibly();
                throw new IllegalStateException("Mosquitto did not start; its log:\n" + Files.readString(log));
            }
            LockSupport.parkNanos(10_000_000);
        }
        return new MosquittoProcess(process, port);
    }

    public int port() {
        return port;
    }

    public long pid() {
        return process.pid();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
