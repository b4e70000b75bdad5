package io.penstock.broker.testing;

import io.penstock.testkit.Programs;
import io.penstock.testkit.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.function.Executable;

/** The two servers that a wire test runs against. */
public enum TestingSide {
    REFERENCE,
    OURS;

    public ServerProcess start(Path folder, String configuration) {
        return ServerProcess.start(this == OURS ? Programs.broker() : Programs.reference(), folder, configuration);
    }

    /** Replaces a part of a server's configuration and waits until it is reloaded. */
    public static void reload(ServerProcess server, String before, String after)
            throws IOException, InterruptedException {
        String text = Files.readString(server.configuration());
        Files.writeString(server.configuration(), text.replace(before, after));
        await(() -> server.logText().contains("Server is ready"));
        int logged = server.logText().length();
        server.signal("HUP");
        await(() -> server.logText().substring(logged).contains("Reloaded server configuration"));
    }

    public static void await(BooleanSupplier condition) {
        await("the expected state", condition);
    }

    /** Waits a minute at most; the failure names what was awaited. */
    public static void await(String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError("there was never " + what);
            }
            LockSupport.parkNanos(2_000_000);
        }
    }

    /** Sends a request to an inbox that the client has subscribed, and says whether it drew no "no responders". */
    public static boolean hasResponder(TestingWire asker, String subject, String inbox) {
        try {
            asker.publish(subject, inbox, "");
            asker.send("PING");
            int lines = 0;
            while (!asker.next().equals("PONG")) {
                lines++;
            }
            return lines == 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A test that exists only for our server. An assumption would skip it for the other, and CI allows no skips. */
    public Stream<DynamicTest> onOursOnly(Executable test) {
        return this == OURS ? Stream.of(DynamicTest.dynamicTest("ours", test)) : Stream.empty();
    }
}
