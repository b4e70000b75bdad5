package io.penstock.connectors.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;
import com.sun.net.httpserver.HttpServer;
import io.penstock.connectorapi.ConnectorSecrets;
import io.penstock.connectorapi.ConnectorType;
import io.penstock.connectorapi.Definition;
import io.penstock.connectors.worker.TestingServices;
import io.penstock.egress.WebhookSignature;
import io.penstock.testkit.RabbitProcess;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/** Feeds and checks the three connectors that deliver at least once. Each has a stream and an id named after its type. */
final class RabbitAndWebhookLoad implements AutoCloseable {
    private static final String IN = "rabbitmq_in";
    private static final String OUT = "rabbitmq_out";
    private static final String WEBHOOK = "webhook_out";
    private static final int BYTES = 100;

    private final Brokers brokers;
    private final HttpServer endpoint =
            HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final Channel channel;
    private final Queue<String> queued = new ConcurrentLinkedQueue<>();
    private final Queue<String> posted = new ConcurrentLinkedQueue<>();
    private int sent;

    RabbitAndWebhookLoad(Brokers brokers, RabbitProcess rabbit, TestingServices services) throws Exception {
        this.brokers = brokers;
        endpoint.createContext("/", exchange -> {
            posted.add("all " + new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        endpoint.start();
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(rabbit.port());
        channel = factory.newConnection().createChannel();
        channel.confirmSelect();
        channel.queueDeclare(IN, true, false, false, null);
        channel.queueDeclare(OUT, true, false, false, null);
        channel.basicConsume(
                OUT, true, (_, delivery) -> queued.add("all " + new String(delivery.getBody(), UTF_8)), _ -> {});

        String origin = "http://127.0.0.1:" + endpoint.getAddress().getPort();
        Definition.RabbitMq queues =
                new Definition.RabbitMq(List.of("127.0.0.1:" + rabbit.port()), "/", "guest", IN, "", OUT, false);
        for (ConnectorType type :
                List.of(ConnectorType.RABBITMQ_IN, ConnectorType.RABBITMQ_OUT, ConnectorType.WEBHOOK_OUT)) {
            String name = type.wire();
            Definition definition = new Definition(
                    type,
                    name,
                    Definition.Start.ALL,
                    Definition.OnError.STALL,
                    null,
                    name,
                    List.of(),
                    new Definition.Tls(false, null, null),
                    null,
                    queues,
                    new Definition.Webhook(origin, 4, null));
            brokers.createStream(name);
            if (!type.inbound()) {
                brokers.createConsumer(name, definition);
            }
            services.put(
                    name,
                    "account",
                    definition,
                    new ConnectorSecrets(
                            "guest", null, null, origin + "/", WebhookSignature.secret(new byte[32]), null));
        }
    }

    void feedUpTo(int count) throws Exception {
        int from = sent;
        for (; sent < count; sent++) {
            channel.basicPublish("", IN, MessageProperties.PERSISTENT_BASIC, Brokers.payload(sent, BYTES));
        }
        brokers.fill(WEBHOOK, from, count, BYTES);
        brokers.fill(OUT, from, count, BYTES);
    }

    /** Fails unless every message arrives, and prints the counts either way. */
    void verify() throws Exception {
        channel.waitForConfirmsOrDie(60_000);
        try {
            Brokers.await(() -> brokers.acknowledged(OUT, OUT) == sent
                    && brokers.acknowledged(WEBHOOK, WEBHOOK) == sent
                    && Stream.of(brokers.read(IN), queued, posted)
                            .allMatch(lines -> Tally.of(sent, lines).lost() == 0));
        } finally {
            Tally.of(sent, brokers.read(IN)).print(IN);
            Tally.of(sent, queued).print(OUT);
            Tally.of(sent, posted).print(WEBHOOK);
        }
    }

    @Override
    public void close() {
        endpoint.stop(0);
        channel.getConnection().abort();
    }
}
