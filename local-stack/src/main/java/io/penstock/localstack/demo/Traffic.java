package io.penstock.localstack.demo;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.Message;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;

/** The shop's programs: a checkout that publishes on the caller's thread, and four workers. */
public final class Traffic {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final List<String> MARKETS = List.of("eu", "eu", "us", "apac");
    private static final List<String> PRODUCTS = List.of("kettle", "grinder", "espresso-cups", "scale", "beans-1kg");
    private static final int ORDERS_PER_BAD_ADDRESS = 500;
    private static final int MAX_PAUSE_MILLIS = 500;
    private static final Duration MAX_RUN_TIME = Duration.ofHours(12);

    private final Connection connection;
    private final RandomGenerator random;
    private long firstOrder;
    private long orders;

    private record Order(long order, int total, String product, int quantity, String customer) {}

    public Traffic(Connection connection, RandomGenerator random) {
        this.connection = connection;
        this.random = random;
    }

    /** Sets the shop up, starts its workers and places the first order. */
    public void start() throws IOException, JetStreamApiException, NoSuchAlgorithmException {
        new Shop(connection).create();
        connection.getConsumerContext("ORDERS", "fulfilment").consume(Message::ack);
        connection.getConsumerContext("PAYMENTS", "ledger").consume(Message::ack);
        connection.getConsumerContext("EMAILS", "mailer").consume(Traffic::sendReceipt);
        // This worker never acknowledges, so that the console has a stuck consumer to show.
        connection.getConsumerContext("ORDERS", "invoicing").consume(_ -> {});
        firstOrder = 10_000
                + connection
                        .jetStreamManagement()
                        .getStreamInfo("ORDERS")
                        .getStreamState()
                        .getLastSequence();
        placeOrder();
    }

    /** Places about four orders a second. It survives failures, because the user may kill nodes or delete streams. */
    public void run() {
        long began = System.nanoTime();
        while (System.nanoTime() - began < MAX_RUN_TIME.toNanos()
                && connection.getStatus() != Connection.Status.CLOSED) {
            LockSupport.parkNanos(
                    Duration.ofMillis(random.nextInt(MAX_PAUSE_MILLIS)).toNanos());
            try {
                placeOrder();
            } catch (IOException | JetStreamApiException e) {
                System.err.println("An order was not stored: " + e.getMessage());
            }
        }
    }

    private void placeOrder() throws IOException, JetStreamApiException {
        long number = firstOrder + orders;
        boolean badAddress = orders++ % ORDERS_PER_BAD_ADDRESS == 0;
        int quantity = random.nextInt(1, 5);
        Order order = new Order(
                number, quantity * random.nextInt(12, 130), pick(PRODUCTS), quantity, "c" + random.nextInt(1000, 5000));
        String market = pick(MARKETS);
        publish("orders." + market + ".new", order);
        publish(
                "payments." + pick(List.of("card", "card", "transfer")),
                Map.of("order", number, "amount", order.total()));
        publish("orders." + market + ".paid", order);
        publish(
                "emails.receipt",
                Map.of("order", number, "to", order.customer() + (badAddress ? ".example.com" : "@example.com")));
    }

    private String pick(List<String> values) {
        return values.get(random.nextInt(values.size()));
    }

    private void publish(String subject, Object body) throws IOException, JetStreamApiException {
        connection.jetStream().publish(subject, JSON.writeValueAsBytes(body));
    }

    /** A receipt for a mistyped address fails every time and becomes a dead letter. */
    private static void sendReceipt(Message message) {
        if (new String(message.getData(), StandardCharsets.UTF_8).contains("@")) {
            message.ack();
        } else {
            message.nak();
        }
    }
}
