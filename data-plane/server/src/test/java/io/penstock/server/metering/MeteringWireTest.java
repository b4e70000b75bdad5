package io.penstock.server.metering;

import static io.penstock.server.TestingUsage.client;
import static io.penstock.server.TestingUsage.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.DiscardPolicy;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.impl.Headers;
import io.penstock.server.TestingAuthority;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProcessCluster;
import io.penstock.server.TestingUsage;
import io.penstock.server.TestingWebSocket;
import io.penstock.testkit.mqtt.Connect;
import io.penstock.testkit.mqtt.MqttWireClient;
import io.penstock.testkit.mqtt.Property;
import io.penstock.testkit.mqtt.Publish;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What one node reports of real clients. Each test has an account of its own, named as its user and password. */
@Tag("wire")
@SuppressWarnings("try") // close() of a client may be interrupted; the test then fails anyway
class MeteringWireTest {
    private static final Duration PATIENCE = TestingProcessCluster.PATIENCE;

    /** Each way through the outbox: copied in a block, written to the buffer, shared. */
    private static final int[] SIZES = {0, 1, 100, 511, 512, 9_000, 16_384, 200_000};

    private static final int LARGE = 50_000;

    private static Path directory;
    private static TestingAuthority authority;
    private static String certificate;
    private static TestingNodeProcess node;
    private static TestingUsage usage;

    @BeforeAll
    static void start(@TempDir Path shared) throws Exception {
        directory = shared;
        authority = new TestingAuthority(shared.resolve("authority"));
        certificate = authority
                .issue(TestingAuthority.EC, "/CN=server", TestingAuthority.LOCAL)
                .settings();
        node = TestingNodeProcess.start(shared, "-c", configure("gone").toString());
        usage = new TestingUsage(client(node, "m"));
    }

    @AfterAll
    static void stop() {
        usage.close();
        node.close();
    }

    private static Path configure(String... further) throws IOException {
        String plain = Stream.concat(
                        Stream.of(
                                "m",
                                "tcp",
                                "tls",
                                "ws",
                                "js",
                                "slow",
                                "late",
                                "latetls",
                                "latews",
                                "stranger",
                                "empty",
                                "copied",
                                "stored"),
                        Stream.of(further))
                .map(name -> "%1$s { jetstream: enabled, users: [{user: %1$s, password: %1$s}] }".formatted(name))
                .collect(Collectors.joining("\n"));
        return Files.writeString(
                directory.resolve("node.conf"), """
                listen: "127.0.0.1:-1"
                http: "127.0.0.1:-1"
                tls { timeout: 5, %s }
                allow_non_tls: true
                authorization { timeout: 10 }
                websocket { listen: "127.0.0.1:-1", no_tls: true, compression: true }
                server_name: metered
                mqtt { listen: "127.0.0.1:-1" }
                max_pending: 32MB
                write_deadline: "10m"
                jetstream { store_dir: "%s", max_file: 200M }
                metering { account: m, interval: "200ms" }
                accounts {
                  %s
                  mqtt {
                    jetstream: enabled, users: [{user: mqtt, password: mqtt}]
                    rate_limits { messages: 10, api_calls: 2 }
                  }
                  exporter { users: [{user: exporter, password: exporter}], exports: [{stream: news}] }
                  importer {
                    users: [{user: importer, password: importer}]
                    imports: [{stream: {account: exporter, subject: news}}]
                  }
                }
                """.formatted(certificate, directory.resolve("store"), plain));
    }

    private static Connection connect(String user) throws Exception {
        return Nats.connect(client(node, user).build());
    }

    private static Options.Builder over(String transport) throws Exception {
        return switch (transport) {
            case "tls" -> client("tls://localhost:" + node.port("nats"), "tls").sslContext(authority.client(null));
            case "ws" -> client("ws://127.0.0.1:" + node.port("websocket"), "ws");
            default -> client(node, "tcp");
        };
    }

    private static long size(Message message) {
        return (long) message.getData().length
                + (message.hasHeaders() ? message.getHeaders().serializedLength() : 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"tcp", "tls", "ws"})
    void countsExactlyWhatClientsSentAndReceived(String account) throws Exception {
        int count = 50 * SIZES.length;
        long bytes = 0;
        try (Connection publisher = connect(account);
                Connection receiver = Nats.connect(over(account).build())) {
            List<Subscription> twice = List.of(receiver.subscribe("a"), receiver.subscribe("*"));
            receiver.flush(PATIENCE);
            for (int i = 0; i < count; i++) {
                Headers headers = i % 3 == 0 ? new Headers().put("Key", "value") : null;
                publisher.publish("a", headers, new byte[SIZES[i % SIZES.length]]);
            }
            for (Subscription subscription : twice) {
                for (int i = 0; i < count; i++) {
                    bytes += size(subscription.nextMessage(PATIENCE));
                }
            }
            usage.await(account, "connections", 2);
        }
        usage.await(account, "connections", 0);
        assertThat(usage.total(account, "out_bytes")).isEqualTo(bytes);
        assertThat(usage.total(account, "out_msgs")).isEqualTo(2L * count);
        assertThat(usage.total(account, "in_bytes")).isEqualTo(bytes / 2);
        assertThat(usage.total(account, "in_msgs")).isEqualTo(count);
    }

    private static MqttWireClient device(int version, String clientId) throws IOException {
        return MqttWireClient.connect(
                node.port("mqtt"),
                Connect.of(version, clientId).login("mqtt", "mqtt").persistent());
    }

    /** The clients' own messages and API calls fit the account's burst, so any delay would come from internal traffic. */
    @Test
    void mqttCountsOnlyWhatClientsSendAndReceive() throws Exception {
        byte[] create = "{\"name\":\"S\",\"subjects\":[\"stream\"]}".getBytes(StandardCharsets.UTF_8);
        try (Connection nats = connect("mqtt");
                MqttWireClient sender = device(MqttWireClient.V5, "sender");
                MqttWireClient v5 = device(MqttWireClient.V5, "v5");
                MqttWireClient v3 = device(MqttWireClient.V3, "v3")) {
            long answers = size(nats.request("$JS.API.STREAM.CREATE.S", create, PATIENCE));
            try (MqttWireClient absent = device(MqttWireClient.V3, "absent")) {
                absent.subscribe("waiting", 1);
                absent.subscribe("$share/g/shared", 1);
                absent.disconnect();
            }
            for (MqttWireClient subscriber : List.of(v3, v5)) {
                subscriber.subscribe("both", 2);
            }
            for (int qos = 0; qos <= 2; qos++) {
                // The property takes 7 bytes, and version 3.1.1 does not get it.
                sender.publish(Publish.of("both", "x".repeat(100), qos).with(Property.CONTENT_TYPE, "text"));
                v3.receive();
                v5.receive();
            }
            v3.subscribe("$share/g/shared", 1);
            sender.publish("shared", "x".repeat(20_000), 1);
            v3.receive();
            sender.publish(Publish.of("kept", "x".repeat(3_000), 1).retained());
            v5.subscribe("kept", 1);
            v5.receive();
            assertThat(sender.publish("stream", "x".repeat(50), 1)).isZero();
            sender.publish("waiting", "x".repeat(400), 1);
            answers += size(nats.request("$MQTT.send.shared", new byte[9], PATIENCE));
            v3.receive();

            eventually(() -> {
                List<JsonNode> states = mqttStreamStates();
                assertThat(states)
                        .extracting(state -> state.get("messages").asInt())
                        .containsExactly(1, 1, 1);
                assertThat(usage.total("mqtt", "stored_bytes"))
                        .isEqualTo(states.stream()
                                .mapToLong(state -> state.get("bytes").asLong())
                                .sum());
            });
            try (MqttWireClient back = device(MqttWireClient.V3, "absent")) {
                back.receive();
                usage.await("mqtt", "connections", 5);
            }
            usage.await("mqtt", "connections", 4);
            usage.await("mqtt", "in_msgs", 9);
            usage.await("mqtt", "in_bytes", create.length + 3L * 107 + 20_000 + 3_000 + 50 + 400 + 9);
            usage.await("mqtt", "out_msgs", 12);
            usage.await("mqtt", "out_bytes", answers + 3 * (100 + 107) + 20_000 + 3_000 + 9 + 400);
            assertThat(node.json("accountz?acc=mqtt").findValuesAsText("delays"))
                    .containsOnly("0");
        }
    }

    private static List<JsonNode> mqttStreamStates() throws Exception {
        return node.json("jsz?acc=mqtt&streams=true").findValues("state");
    }

    @Test
    void countsDeliveriesAndAnswersOfJetStream() throws Exception {
        long bytes = 0;
        try (Connection client = connect("js")) {
            Subscription answers = client.subscribe("answer");
            Subscription deliveries = client.subscribe("deliver");
            client.publish("$JS.API.STREAM.CREATE.S", "answer", bytes("{\"name\":\"S\",\"subjects\":[\"s\"]}"));
            bytes += size(answers.nextMessage(PATIENCE));
            client.publish(
                    "$JS.API.CONSUMER.CREATE.S",
                    "answer",
                    bytes(
                            "{\"stream_name\":\"S\",\"config\":{\"deliver_subject\":\"deliver\",\"ack_policy\":\"none\"}}"));
            bytes += size(answers.nextMessage(PATIENCE));
            for (int size : SIZES) {
                client.publish("s", "answer", new byte[size]);
                bytes += size(answers.nextMessage(PATIENCE)) + size(deliveries.nextMessage(PATIENCE));
            }
            usage.await("js", "connections", 1);
        }
        usage.await("js", "connections", 0);
        assertThat(usage.total("js", "out_bytes")).isEqualTo(bytes);
        assertThat(usage.total("js", "out_msgs")).isEqualTo(2 + 2L * SIZES.length);
    }

    @Test
    void countsTheSubjectsAndLinesOfEmptyMessagesAsProtocolBytes() throws Exception {
        int count = 1_000;
        String line = "MSG a 1 0\r\n\r\n";
        try (Socket subscriber = silentSubscriber("empty", false)) {
            eventually(() -> assertThat(usage.total("empty", "protocol_bytes")).isPositive());
            subscriber.getOutputStream().write(bytes("PUB a 0\r\n\r\n".repeat(count)));
            for (int i = 0; i < count; i++) {
                readUpTo(subscriber, line);
            }
        }
        usage.await("empty", "out_msgs", count);
        assertThat(usage.total("empty", "out_bytes")).isZero();
        assertThat(usage.total("empty", "protocol_bytes"))
                .isBetween((long) count * line.length(), (long) count * line.length() + 2_000);
    }

    @Test
    void countsWhatMirrorsAndRepublishingCopyAsWrites() throws Exception {
        try (Connection client = connect("copied")) {
            for (String stream : List.of(
                    "{\"name\":\"S\",\"subjects\":[\"s\"],\"republish\":{\"src\":\"s\",\"dest\":\"r\"}}",
                    "{\"name\":\"R\",\"subjects\":[\"r\"],\"storage\":\"memory\"}",
                    "{\"name\":\"M\",\"mirror\":{\"name\":\"S\"}}")) {
                client.request("$JS.API.STREAM.CREATE." + stream.charAt(9), bytes(stream), PATIENCE);
            }
            client.request("s", new byte[LARGE], PATIENCE);
            eventually(
                    () -> assertThat(usage.total("copied", "write_bytes")).isBetween(3L * LARGE, 3L * LARGE + 1_000));
            assertThat(usage.total("copied", "in_bytes")).isLessThan(LARGE + 1_000);
        }
    }

    @Test
    void countsAnImportedMessageForTheReceivingAccount() throws Exception {
        try (Connection exporter = connect("exporter");
                Connection importer = connect("importer")) {
            Subscription news = importer.subscribe("news");
            importer.flush(PATIENCE);
            exporter.publish("news", new byte[700]);
            assertThat(news.nextMessage(PATIENCE)).isNotNull();
        }
        usage.await("importer", "out_bytes", 700);
        usage.await("exporter", "in_bytes", 700);
        assertThat(usage.total("exporter", "out_bytes")).isZero();
        assertThat(usage.total("importer", "in_bytes")).isZero();
    }

    /** A subscriber of {@code a} that reads nothing until it is asked to. */
    private static Socket silentSubscriber(String user, boolean tls) throws Exception {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(16_384);
        socket.setSoTimeout((int) PATIENCE.toMillis());
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), node.port("nats")));
        readUpTo(socket, "\r\n");
        if (tls) {
            socket =
                    authority.client(null).getSocketFactory().createSocket(socket, "localhost", socket.getPort(), true);
        }
        socket.getOutputStream().write(bytes(subscribing(user)));
        readUpTo(socket, "PONG\r\n");
        return socket;
    }

    private static String subscribing(String user) {
        return "CONNECT {\"verbose\":false,\"user\":\"%1$s\",\"pass\":\"%1$s\"}\r\nSUB a 1\r\nPING\r\n".formatted(user);
    }

    private static void readUpTo(Socket socket, String end) throws IOException {
        StringBuilder read = new StringBuilder();
        while (!read.toString().endsWith(end)) {
            int next = socket.getInputStream().read();
            assertThat(next).isNotNegative();
            read.append((char) next);
        }
    }

    private static void publishLarge(String user, int count) throws Exception {
        publish(user, count, bytes("x".repeat(LARGE)));
    }

    private static void publish(String user, int count, byte[] payload) throws Exception {
        try (Connection publisher = connect(user)) {
            for (int i = 0; i < count; i++) {
                publisher.publish("a", payload);
            }
            publisher.flush(PATIENCE);
        }
        usage.await(user, "in_msgs", count);
    }

    private static long payloadBytes(byte[] wire) {
        return new String(wire, StandardCharsets.ISO_8859_1)
                .chars()
                .filter(c -> c == 'x')
                .count();
    }

    @Test
    void doesNotCountWhatASlowConsumerLost() throws Exception {
        try (Socket slow = silentSubscriber("slow", false)) {
            publishLarge("slow", 1_000);
            usage.await("slow", "connections", 0);
            long received = payloadBytes(slow.getInputStream().readAllBytes());

            assertThat(received).isLessThan(20_000_000);
            assertThat(usage.total("slow", "out_bytes")).isPositive().isLessThanOrEqualTo(received);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"late", "latetls"})
    void countsQueuedMessagesOnlyWhenTheSocketHasTakenThem(String account) throws Exception {
        int count = 400;
        int wireBytes = count * (("MSG a 1 " + LARGE + "\r\n\r\n").length() + LARGE);
        try (Socket late = silentSubscriber(account, account.endsWith("tls"))) {
            publishLarge(account, count);
            assertThat(usage.total(account, "out_msgs")).isLessThan(count);

            assertThat(late.getInputStream().readNBytes(wireBytes)).hasSize(wireBytes);
            usage.await(account, "out_bytes", (long) count * LARGE);
        }
    }

    @Test
    void countsQueuedCompressedMessagesByTheirOwnSize() throws Exception {
        int count = 400;
        byte[] payload = new byte[LARGE];
        new Random(1).nextBytes(payload);
        Arrays.fill(payload, 0, LARGE / 4, (byte) 0);
        try (TestingWebSocket late =
                new TestingWebSocket(node.port("websocket"), "/", "Sec-WebSocket-Extensions: permessage-deflate")) {
            assertThat(late.answer()).contains("permessage-deflate");
            late.frame(TestingWebSocket.BINARY, subscribing("latews"));
            assertThat(late.until("PONG")).contains("PONG");
            publish("latews", count, payload);
            assertThat(usage.total("latews", "out_msgs")).isLessThan(count);

            late.frame(TestingWebSocket.BINARY, "PING\r\n");
            assertThat(late.until("PONG")).contains("PONG");
            usage.await("latews", "out_bytes", (long) count * LARGE);
        }
    }

    @Test
    void countsStoredBytesInFilesAndMemoryOverTime() throws Exception {
        long stored = 0;
        try (Connection client = connect("stored")) {
            for (StorageType type : StorageType.values()) {
                client.jetStreamManagement()
                        .addStream(StreamConfiguration.builder()
                                .name(type.name())
                                .storageType(type)
                                .build());
                client.jetStream().publish(type.name(), new byte[10_000]);
                stored += client.jetStreamManagement()
                        .getStreamInfo(type.name())
                        .getStreamState()
                        .getByteCount();
            }
            usage.await("stored", "stored_bytes", stored);
            long oneSecond = stored;
            eventually(() ->
                    assertThat(usage.total("stored", "storage_byte_seconds")).isGreaterThan(oneSecond));
            eventually(() ->
                    assertThat(usage.total("stored", "connection_seconds")).isPositive());
            for (StorageType type : StorageType.values()) {
                client.jetStreamManagement().deleteStream(type.name());
            }
        }
        usage.await("stored", "stored_bytes", 0);
    }

    @Test
    void reportsAnAccountThatWasRemoved() throws Exception {
        try (Connection client = connect("gone")) {
            client.publish("a", new byte[321]);
            client.flush(PATIENCE);
            configure();
            node.signal("HUP");
            node.awaitLog("Reloaded server configuration");
            usage.await("gone", "in_bytes", 321);
            usage.await("gone", "connections", 0);
        }
    }

    @Test
    void keepsTenantsAwayFromTheStream() throws Exception {
        try (Connection stranger = connect("stranger")) {
            Subscription everything = stranger.subscribe("usage.>");
            stranger.publish("usage.forged", bytes("{}"));
            assertThat(everything.nextMessage(PATIENCE).getSubject()).isEqualTo("usage.forged");
            usage.await("stranger", "out_msgs", 1);
            stranger.flush(PATIENCE);

            assertThat(everything.getPendingMessageCount()).isZero();
            assertThat(usage.reports()).allMatch(report -> report.get("v").asInt() == 1);
            assertThatThrownBy(() -> stranger.jetStreamManagement()
                            .addOrUpdateConsumer(
                                    "USAGE",
                                    ConsumerConfiguration.builder()
                                            .durable("billing")
                                            .build()))
                    .isInstanceOf(JetStreamApiException.class)
                    .hasMessageContaining("10059");
        }
    }

    @Test
    void makesABoundedWorkQueueAndShowsItsFigures() throws Exception {
        try (Connection client = connect("stranger")) {
            client.publish("a", new byte[1]);
            eventually(() -> assertThat(usage.reports()).isNotEmpty());
        }
        StreamConfiguration stream = usage.info().getConfiguration();
        assertThat(stream.getRetentionPolicy()).isEqualTo(RetentionPolicy.WorkQueue);
        assertThat(stream.getDiscardPolicy()).isEqualTo(DiscardPolicy.New);
        assertThat(stream.getStorageType()).isEqualTo(StorageType.File);
        assertThat(stream.getMaxBytes()).isEqualTo(10_000_000);
        assertThat(usage.latest("m")).isEmpty();
        assertThat(usage.latest("$SYS")).isEmpty();
        assertThat(usage.reports().stream().map(report -> report.get("seq")).map(JsonNode::asLong))
                .isSorted()
                .doesNotHaveDuplicates();
        eventually(() -> assertThat(node.get("metrics").body())
                .containsPattern("penstock_metering_reports_sent_total [1-9]")
                .contains("penstock_metering_reports_failed_total", "penstock_metering_report_age_seconds"));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
