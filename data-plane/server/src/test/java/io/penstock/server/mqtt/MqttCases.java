package io.penstock.server.mqtt;

import static io.penstock.server.TestingSites.PATIENCE;
import static io.penstock.server.TestingSites.bytes;
import static io.penstock.testkit.mqtt.Packet.Type.PUBACK;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.penstock.server.TestingNodeProcess;
import io.penstock.testkit.mqtt.Connect;
import io.penstock.testkit.mqtt.MqttWireClient;
import io.penstock.testkit.mqtt.Publish;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;

/** Opens and closes the clients of an MQTT test. Tests share servers, so each uses its own topics and client ids. */
public abstract class MqttCases {
    public enum Server {
        OURS,
        NATS,
        MOSQUITTO
    }

    /** Where a set of cases runs. */
    public record Target(Server server, int port, int version, String user, String password) {
        Target(Server server, int port, int version, String user) {
            this(server, port, version, user, "p");
        }
    }

    private static final AtomicInteger IDS = new AtomicInteger();
    private static final int WINDOW = 100;

    final Target target;
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    public MqttCases(Target target) {
        this.target = target;
    }

    @AfterEach
    void closeClients() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    public <T extends AutoCloseable> T keep(T resource) {
        opened.push(resource);
        return resource;
    }

    boolean on(Server server) {
        return target.server() == server;
    }

    public Connect id(String clientId) {
        return Connect.of(target.version(), clientId).login(target.user(), target.password());
    }

    public Connect anyId() {
        return id("client" + IDS.incrementAndGet());
    }

    public MqttWireClient open() {
        return keep(MqttWireClient.open(target.port(), target.version()));
    }

    public MqttWireClient connect() {
        return connect(anyId());
    }

    public MqttWireClient connect(Connect connect) {
        return keep(MqttWireClient.connect(target.port(), connect));
    }

    MqttWireClient subscriber(String filter, int options) {
        return subscriber(anyId(), filter, options);
    }

    public MqttWireClient subscriber(Connect connect, String filter, int options) {
        return subscribed(connect(connect), filter, options);
    }

    Connection nats(TestingNodeProcess node, String user) throws IOException, InterruptedException {
        return keep(Nats.connect(Options.builder()
                .server("nats://127.0.0.1:" + node.port("nats"))
                .userInfo(user, "p")
                .connectionTimeout(PATIENCE)
                .noReconnect()
                .build()));
    }

    static MqttWireClient subscribed(MqttWireClient client, String filter, int options) {
        assertThat(client.subscribe(filter, options)).as("SUBACK for " + filter).isEqualTo(options & 3);
        return client;
    }

    public static Subscription listen(Connection nats, String subject) throws Exception {
        Subscription subscription = nats.subscribe(subject);
        nats.flush(PATIENCE);
        return subscription;
    }

    public static JsonNode request(Connection nats, String subject, String body)
            throws IOException, InterruptedException {
        Message answer = nats.request(subject, bytes(body), PATIENCE);
        assertThat(answer).as("the answer to " + subject).isNotNull();
        return new ObjectMapper().readTree(answer.getData());
    }

    /** Creates a stream of the subjects below its name. The settings are JSON fields. */
    public static void addStream(Connection nats, String name, String settings)
            throws IOException, InterruptedException {
        String config = "{\"name\":\"%s\",\"subjects\":[\"%s.>\"],%s}".formatted(name, name, settings);
        assertThat(request(nats, "$JS.API.STREAM.CREATE." + name, config).path("error"))
                .isEmpty();
    }

    static long stored(Connection nats, String stream) throws IOException, InterruptedException {
        return request(nats, "$JS.API.STREAM.INFO." + stream, "")
                .at("/state/messages")
                .asLong(-1);
    }

    static List<String> receive(MqttWireClient client, int count) {
        return Stream.generate(() -> client.receive().toString()).limit(count).toList();
    }

    static void assertReceives(MqttWireClient client, String... messages) {
        for (String message : messages) {
            assertThat(client.receive()).hasToString(message);
        }
    }

    /** Publishes QoS 1 messages in windows, and checks that they are acknowledged in order. */
    static void publishAll(MqttWireClient client, int count, IntFunction<Publish> messages) {
        for (int first = 0; first < count; first += WINDOW) {
            int size = Math.min(WINDOW, count - first);
            ByteArrayOutputStream window = new ByteArrayOutputStream();
            for (int i = 0; i < size; i++) {
                window.writeBytes(messages.apply(first + i).bytes(client.version(), i + 1));
            }
            client.send(window.toByteArray());
            for (int i = 0; i < size; i++) {
                assertThat(client.expect(PUBACK, i + 1).reason()).isLessThan(0x80);
            }
        }
    }

    static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits.replace(" ", ""));
    }
}
