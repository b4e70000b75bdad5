package io.penstock.localstack.demo;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.KeyValue;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.ObjectStoreConfiguration;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StreamConfiguration;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Map;

/** The demo tenant's streams, consumers and buckets: those of a small web shop. */
public final class Shop {
    private static final long MAX_STREAM_BYTES = 100 << 20;
    private static final long MAX_BUCKET_BYTES = 10 << 20;
    private static final Duration MAX_MESSAGE_AGE = Duration.ofDays(7);

    private final Connection connection;
    private final JetStreamManagement management;

    public Shop(Connection connection) throws IOException {
        this.connection = connection;
        this.management = connection.jetStreamManagement();
    }

    /** Creates what is missing. Settings that the user has changed stay. */
    public void create() throws IOException, JetStreamApiException, NoSuchAlgorithmException {
        addStream("ORDERS", "orders.>", "Every change of an order", RetentionPolicy.Limits);
        addStream("PAYMENTS", "payments.>", "Captured payments", RetentionPolicy.Limits);
        addStream("EMAILS", "emails.>", "Receipts to send", RetentionPolicy.WorkQueue);
        addStream("PARCELS", "warehouse.>", "Weights from the packing scale", RetentionPolicy.Limits);
        addStream("DEAD_LETTERS", "dead.>", "Messages that kept failing", RetentionPolicy.Limits);
        addConsumer("ORDERS", withDeadLetters("ORDERS", "fulfilment"));
        addConsumer("PAYMENTS", withDeadLetters("PAYMENTS", "ledger"));
        addConsumer("EMAILS", withDeadLetters("EMAILS", "mailer"));
        // This consumer has no max_deliver, so that the advisor has something to find.
        addConsumer(
                "ORDERS",
                ConsumerConfiguration.builder()
                        .durable("invoicing")
                        .filterSubject("orders.*.paid")
                        .maxAckPending(20)
                        .ackWait(Duration.ofHours(1))
                        .build());
        addBuckets();
    }

    private void addStream(String name, String subjects, String description, RetentionPolicy retention)
            throws IOException, JetStreamApiException {
        if (!management.getStreamNames().contains(name)) {
            management.addStream(StreamConfiguration.builder()
                    .name(name)
                    .subjects(subjects)
                    .description(description)
                    .retentionPolicy(retention)
                    .maxBytes(MAX_STREAM_BYTES)
                    .maxAge(MAX_MESSAGE_AGE)
                    .build());
        }
    }

    private static ConsumerConfiguration withDeadLetters(String stream, String name) {
        return ConsumerConfiguration.builder()
                .durable(name)
                .maxDeliver(3)
                .metadata(Map.of("penstock.dead_letter_subject", "dead." + stream + "." + name))
                .build();
    }

    private void addConsumer(String stream, ConsumerConfiguration consumer) throws IOException, JetStreamApiException {
        if (!management.getConsumerNames(stream).contains(consumer.getDurable())) {
            management.createConsumer(stream, consumer);
        }
    }

    private void addBuckets() throws IOException, JetStreamApiException, NoSuchAlgorithmException {
        if (!connection.keyValueManagement().getBucketNames().contains("settings")) {
            connection
                    .keyValueManagement()
                    .create(KeyValueConfiguration.builder()
                            .name("settings")
                            .maxHistoryPerKey(5)
                            .maxBucketSize(MAX_BUCKET_BYTES)
                            .build());
            KeyValue settings = connection.keyValue("settings");
            settings.put("tax.de", "0.19");
            settings.put("tax.fr", "0.20");
            settings.put("shipping.free_from", "50");
        }
        if (!connection.objectStoreManagement().getBucketNames().contains("templates")) {
            connection
                    .objectStoreManagement()
                    .create(ObjectStoreConfiguration.builder("templates")
                            .maxBucketSize(MAX_BUCKET_BYTES)
                            .build());
            connection
                    .objectStore("templates")
                    .put("receipt.txt", "Thank you for your order {{order}}.\n".getBytes(StandardCharsets.UTF_8));
        }
    }
}
