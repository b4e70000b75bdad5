package io.penstock.server.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.server.TestingClient;
import io.penstock.server.TestingProcessCluster;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A worker asks for four times {@code max_pending} in one pull, and reads a message only now and then. */
@Tag("wire")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SlowLinkWireTest {
    private static final int MESSAGES = 128;
    private static final int MESSAGE_BYTES = 256 << 10;

    private TestingProcessCluster nodes;
    private int leader;

    @BeforeAll
    void form(@TempDir Path directory) throws Exception {
        nodes = new TestingProcessCluster(directory, 3, null, null);
        nodes.configure("max_pending: 8MB\nwrite_deadline: 2m");
        nodes.startAll();
        try (TestingClient client = nodes.connect(0, "a")) {
            client.stream("BIG", "'num_replicas':1");
            for (int i = 0; i < MESSAGES; i++) {
                client.nats().jetStream().publish("BIG", new byte[MESSAGE_BYTES]);
            }
        }
        leader = Integer.parseInt(nodes.awaitLeader(0, "BIG").substring(1));
    }

    @AfterAll
    void stop() {
        nodes.close();
    }

    @ParameterizedTest
    @CsvSource({"0,explicit", "1,explicit", "1,none"})
    void aWorkerGetsEachMessageOnceOnOneConnection(int nodesAway, String acks) throws Exception {
        String name = acks + nodesAway;
        int home = (leader + nodesAway) % 3;
        try (TestingClient observer = nodes.connect(home, "a");
                Socket worker = new Socket()) {
            observer.require(
                    "CONSUMER.CREATE.BIG." + name,
                    "{'stream_name':'BIG','config':{'durable_name':'" + name + "','ack_policy':'" + acks
                            + "','ack_wait':600000000000}}");
            worker.setReceiveBufferSize(64 << 10);
            worker.setSoTimeout((int) TestingClient.PATIENCE.toMillis());
            worker.connect(new InetSocketAddress(
                    InetAddress.getLoopbackAddress(), nodes.node(home).port("nats")));
            send(worker, "CONNECT {\"verbose\":false,\"headers\":true,\"user\":\"a\",\"pass\":\"a\"}\r\nSUB in 1\r\n");
            send(worker, "PUB $JS.API.CONSUMER.MSG.NEXT.BIG." + name + " in 3\r\n" + MESSAGES + "\r\n");
            BufferedReader in = new BufferedReader(new InputStreamReader(worker.getInputStream(), ISO_8859_1));

            for (int sequence = 1; sequence <= MESSAGES; sequence++) {
                assertThat(nextDelivery(in)).startsWith("MSG BIG 1 $JS.ACK.BIG." + name + ".1." + sequence + ".");
                assertThat(in.readLine()).hasSize(MESSAGE_BYTES);
                int delivered = observer.require("CONSUMER.INFO.BIG." + name, "")
                        .at("/delivered/stream_seq")
                        .asInt();
                assertThat(delivered - sequence).isLessThan(MESSAGES / 2);
            }
        }
    }

    private static void send(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(ISO_8859_1));
    }

    private static String nextDelivery(BufferedReader in) throws IOException {
        String line = in.readLine();
        while (line.startsWith("INFO ") || line.equals("PING")) {
            line = in.readLine();
        }
        return line;
    }
}
