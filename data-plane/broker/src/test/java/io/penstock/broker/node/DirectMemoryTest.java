package io.penstock.broker.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.ClosedReason;
import io.penstock.broker.ConnectionSnapshot;
import io.penstock.broker.UserLimits;
import io.penstock.broker.options.BrokerOptions;
import io.penstock.broker.permission.Permissions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker whose JVM has less direct memory than its limit on pending output allows. */
class DirectMemoryTest {

    /** Runs broker and clients, and fails with an assertion. */
    public static final class Main {
        private Main() {}

        public static void main(String[] args) throws Exception {
            BrokerOptions options = TestingServer.options()
                    .maxPending(1L << 30)
                    .maxPendingMemory(1L << 30)
                    .writeDeadline(Duration.ofMinutes(5))
                    .build();
            try (TestingServer server = TestingServer.start(
                    options,
                    broker -> broker.setAuthenticator(new TestingServer.Users(broker, false)
                            .add("a", "A", Permissions.ALL, UserLimits.UNLIMITED)
                            .add("b", "B", Permissions.ALL, UserLimits.UNLIMITED)))) {
                exhaust(server);
            }
        }

        private static void exhaust(TestingServer server) throws Exception {
            try (RawClient slow = server.connect("\"user\":\"a\"");
                    RawClient publisher = server.connect("\"user\":\"a\"");
                    RawClient other = server.connect("\"user\":\"b\"")) {
                slow.exchange("SUB flood 1\r\n");
                other.exchange("SUB b 1\r\n");
                for (int i = 0; server.broker.closedConnections().isEmpty(); i++) {
                    publisher.exchange(Traffic.publish("flood", i, 500_000));
                    assertThat(other.exchange(Traffic.publish("b", i, 50_000))).startsWith("MSG b 1 50000");
                }
                assertThat(server.broker.memory().allocationFailures()).isPositive();
                assertThat(server.broker.closedConnections())
                        .extracting(ConnectionSnapshot::reason)
                        .containsExactly(ClosedReason.SLOW_CONSUMER_NODE_MEMORY);
                assertThat(publisher.exchange("") + other.exchange("")).isEmpty();
            }
        }
    }

    @Test
    void theSlowReaderGivesWayWhenAnAllocationFails(@TempDir Path folder) throws Exception {
        Path log = folder.resolve("log");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:MaxDirectMemorySize=40m",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Main.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.waitFor(3, TimeUnit.MINUTES)).isTrue();
            assertThat(process.exitValue()).as(Files.readString(log)).isZero();
        } finally {
            process.destroyForcibly();
        }
    }
}
