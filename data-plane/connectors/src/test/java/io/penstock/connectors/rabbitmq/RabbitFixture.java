package io.penstock.connectors.rabbitmq;

import static io.penstock.connectors.stream.TestingStream.await;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.GetResponse;
import io.penstock.connectorapi.ConnectorSecrets;
import io.penstock.connectorapi.ConnectorType;
import io.penstock.connectorapi.Definition;
import io.penstock.connectors.spi.ConnectorContext;
import io.penstock.connectors.spi.Remote;
import io.penstock.connectors.spi.StopSignal;
import io.penstock.connectors.stream.TestingCertificate;
import io.penstock.connectors.stream.TestingStream;
import io.penstock.testkit.RabbitProcess;
import io.penstock.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Starts a RabbitMQ and a broker, and gives each test a stream, a queue and connector settings that it may change. */
abstract class RabbitFixture {
    private static final String DEFINITIONS = """
            {"vhosts": [{"name": "/"}],
             "users": [{"name": "app", "password": "hidden", "tags": ""}, {"name": "idle", "password": "hidden", "tags": ""}],
             "permissions": [{"user": "app", "vhost": "/", "configure": ".*", "read": ".*", "write": ".*"},
                             {"user": "idle", "vhost": "/", "configure": "", "read": "", "write": ""}]}
            """;

    static int tlsPort;
    static TestingCertificate certificate;

    @AutoClose
    static RabbitProcess rabbit;

    @AutoClose
    static ServerProcess broker;

    @AutoClose
    TestingStream stream;

    @AutoClose("abort")
    Connection connection;

    Channel channel;

    /** Of the test's queue, and of the topic exchange that routes everything to it. */
    String name;

    List<String> hosts;
    String vhost = "/";
    String user = "app";
    String exchange;
    boolean deduplicate;

    @BeforeAll
    static void startServers(@TempDir Path folder) throws Exception {
        broker = TestingStream.startBroker(folder.resolve("broker"));
        certificate = TestingCertificate.create(folder);
        tlsPort = ServerProcess.freePort();
        rabbit = RabbitProcess.start(
                folder.resolve("rabbit"),
                String.join(
                        "\n",
                        "load_definitions = " + Files.writeString(folder.resolve("definitions.json"), DEFINITIONS),
                        "listeners.ssl.1 = 127.0.0.1:" + tlsPort,
                        "ssl_options.certfile = "
                                + Files.writeString(folder.resolve("peer.pem"), certificate.certificate()),
                        "ssl_options.keyfile = " + Files.writeString(folder.resolve("peer.key"), certificate.key())));
    }

    @BeforeEach
    void declare() throws Exception {
        stream = new TestingStream(broker);
        name = stream.name;
        exchange = name;
        hosts = List.of("peer.test:" + rabbit.port());
        connect();
        channel.queueDeclare(name, true, false, false, null);
        channel.exchangeDeclare(name, "topic", true);
        channel.queueBind(name, name, "#");
    }

    void connect() throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setUri("amqp://app:hidden@127.0.0.1:" + rabbit.port());
        factory.setAutomaticRecoveryEnabled(false);
        connection = factory.newConnection();
        channel = connection.createChannel();
        channel.confirmSelect();
    }

    void redeclareQueue(Map<String, Object> arguments) throws IOException {
        channel.queueDelete(name);
        channel.queueDeclare(name, true, false, false, arguments);
        channel.queueBind(name, name, "#");
    }

    /** Points the outbound connector at a new exchange, and returns its one queue. */
    String sendToAnotherExchange(Map<String, Object> arguments) throws IOException {
        exchange = name + "-out";
        channel.exchangeDeclare(exchange, "fanout");
        channel.queueDeclare(exchange, true, false, false, arguments);
        channel.queueBind(exchange, exchange, "");
        return exchange;
    }

    /** Runs the inbound connector until the stream has {@code count} messages, and pauses it. */
    void copyUntil(int count) throws Exception {
        ConnectorContext base = stream.context(remote(ConnectorType.RABBITMQ_IN));
        StopSignal pause = new StopSignal();
        FutureTask<Void> run = new FutureTask<>(() -> {
            new RabbitIn()
                    .run(new ConnectorContext(
                            base.id(), 0, base.since(), base.remote(), base.nats(), base.progress(), pause));
            return null;
        });
        Thread.ofPlatform().daemon().start(run);
        await(() -> run.isDone() || stream.count(name) >= count);
        pause.request();
        run.get();
    }

    void enqueue(int... sizes) throws Exception {
        for (int size : sizes) {
            channel.basicPublish(
                    "", name, new AMQP.BasicProperties.Builder().deliveryMode(2).build(), new byte[size]);
        }
        channel.waitForConfirmsOrDie();
    }

    /** The first offset that the test's queue of the type stream still has. */
    long oldestOffset() throws Exception {
        CompletableFuture<Object> first = new CompletableFuture<>();
        try (Channel reader = connection.createChannel()) {
            reader.basicQos(1);
            reader.basicConsume(
                    name,
                    false,
                    Map.of("x-stream-offset", "first"),
                    (_, delivery) ->
                            first.complete(delivery.getProperties().getHeaders().get("x-stream-offset")),
                    (String _) -> {});
            return (Long) first.get(10, TimeUnit.SECONDS);
        }
    }

    List<String> dequeue(String queue) throws IOException {
        List<String> bodies = new ArrayList<>();
        for (GetResponse next = channel.basicGet(queue, true); next != null; next = channel.basicGet(queue, true)) {
            bodies.add(new String(next.getBody(), UTF_8));
        }
        return bodies;
    }

    Remote remote(ConnectorType type) {
        return stream.remote(
                type,
                new Definition.RabbitMq(hosts, vhost, user, name, exchange, null, deduplicate),
                null,
                new ConnectorSecrets("hidden", null, null, null, null, null));
    }

    void runIn() throws InterruptedException {
        stream.run(new RabbitIn(), remote(ConnectorType.RABBITMQ_IN));
    }

    void runOut() throws InterruptedException {
        stream.run(new RabbitOut(), remote(ConnectorType.RABBITMQ_OUT));
    }
}
