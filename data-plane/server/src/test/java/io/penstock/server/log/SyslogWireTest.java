package io.penstock.server.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.server.TestingNodeProcess;
import io.penstock.testkit.Programs;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Servers log to listeners of these tests, never to the machine's syslog. */
@Tag("wire")
class SyslogWireTest {
    private static final int PATIENCE_MILLIS = 60_000;
    private static final String HEAD = "<%d>\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\S+ \\S+ nats-server\\[%d]: ";

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theFlagSendsADatagramForEachLine(boolean reference) throws Exception {
        try (DatagramSocket daemon = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            daemon.setSoTimeout(PATIENCE_MILLIS);
            String[] flags = {"-a", "127.0.0.1", "-p", "-1", "-r", "udp://127.0.0.1:" + daemon.getLocalPort()};
            try (TestingNodeProcess node = reference
                    ? TestingNodeProcess.start(Programs.reference(), folder, flags)
                    : TestingNodeProcess.start(folder, flags)) {
                DatagramPacket packet = new DatagramPacket(new byte[4096], 4096);
                daemon.receive(packet);

                assertThat(new String(packet.getData(), 0, packet.getLength(), StandardCharsets.UTF_8))
                        .matches(HEAD.formatted(5, node.pid()) + "Starting \\S+\n");
            }
        }
    }

    @Test
    void theKeySendsTheWholeLogWithWhatProfilingDoesNotDo() throws Exception {
        try (ServerSocket daemon = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            daemon.setSoTimeout(PATIENCE_MILLIS);
            Path config = Files.writeString(folder.resolve("server.conf"), """
                    listen: "127.0.0.1:-1"
                    remote_syslog: "tcp://127.0.0.1:%d"
                    prof_port: 65432
                    """.formatted(daemon.getLocalPort()));
            try (TestingNodeProcess node =
                            TestingNodeProcess.start(folder, "-c", config.toString(), "--profile", "65432");
                    Socket socket = daemon.accept()) {
                socket.setSoTimeout(PATIENCE_MILLIS);
                node.ports();
                node.terminate();
                List<String> lines = new BufferedReader(
                                new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
                        .lines()
                        .toList();

                assertThat(lines.get(0))
                        .matches(HEAD.formatted(4, node.pid()) + ".*\"prof_port\" is ignored: no port is opened.*");
                assertThat(lines.get(1)).contains("--profile is ignored");
                assertThat(lines.getLast()).endsWith("Server Exiting..");
                assertThat(node.log()).doesNotContain("Server is ready");
            }
        }
    }
}
