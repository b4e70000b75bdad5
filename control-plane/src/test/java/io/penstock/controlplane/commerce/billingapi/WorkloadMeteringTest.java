package io.penstock.controlplane.commerce.billingapi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nats.client.Connection;
import io.nats.client.JetStream;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.StreamConfiguration;
import io.penstock.controlplane.commerce.billingapi.Workload.Quantity;
import io.penstock.testkit.Programs;
import io.penstock.testkit.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sends a workload through a real node, and compares its usage reports with the estimate's quantities. */
@Tag("e2e")
@SuppressWarnings("try") // close() of a client may be interrupted; the test then fails anyway
class WorkloadMeteringTest {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final int MESSAGES = 5_000;
    private static final String SUBJECT = "orders.created.eu.42";
    private static final Map<Quantity, String> METERS = Map.of(
            Quantity.INGRESS_BYTES, "in_bytes",
            Quantity.EGRESS_BYTES, "out_bytes",
            Quantity.PROTOCOL_BYTES, "protocol_bytes",
            Quantity.WRITE_BYTES, "write_bytes",
            Quantity.STORAGE_BYTES, "stored_bytes");

    private static ServerProcess node;

    @BeforeAll
    static void startNode(@TempDir Path folder) {
        node = ServerProcess.start(Programs.broker(), folder, """
                jetstream { store_dir: "@STORE@" }
                authorization { timeout: 10 }
                metering { account: m, interval: "200ms" }
                accounts {
                  m { jetstream: enabled, users: [{user: m, password: m}] }
                  events { jetstream: enabled, users: [{user: events, password: events}] }
                  small { jetstream: enabled, users: [{user: small, password: small}] }
                  core { users: [{user: core, password: core}] }
                }
                """);
    }

    @AfterAll
    static void stopNode() {
        node.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            events | size=1kB,readers=2,retention=1s,replicas=1
            small  | size=100,readers=1,retention=1s,replicas=1
            core   | size=200,readers=3
            """)
    void derivesWhatANodeMeters(String account, String fields) throws Exception {
        Workload workload = WorkloadText.read("rate=" + MESSAGES + "," + fields);
        JsonNode metered;
        try (Connection metering = connect("m")) {
            Subscription reports = metering.subscribe("usage.>");
            metering.flush(PATIENCE);
            try (Connection client = connect(account)) {
                nextLine(reports, account, 1);
                send(client, workload);
            }
            metered = nextLine(reports, account, 0);
        }

        Map<Quantity, Double> derived = workload.during(Duration.ofSeconds(1));
        SoftAssertions.assertSoftly(softly -> METERS.forEach((quantity, meter) -> {
            softly.assertThat(derived.getOrDefault(quantity, 0.0))
                    .as(meter)
                    .isCloseTo(
                            metered.path(meter).asDouble(),
                            withinPercentage(quantity == Quantity.PROTOCOL_BYTES ? 5 : 1));
        }));
    }

    private static void send(Connection client, Workload workload) throws Exception {
        CountDownLatch read = new CountDownLatch(Math.toIntExact(MESSAGES * workload.readers()));
        byte[] payload = new byte[Math.toIntExact(workload.size())];
        if (workload.retention() == null) {
            for (int i = 0; i < workload.readers(); i++) {
                client.createDispatcher(_ -> read.countDown()).subscribe(SUBJECT);
            }
            for (int i = 0; i < MESSAGES; i++) {
                client.publish(SUBJECT, payload);
            }
        } else {
            // The stream has the sequences of one that has run for a while.
            client.jetStreamManagement()
                    .addStream(StreamConfiguration.builder()
                            .name("ORDERS")
                            .subjects("orders.>")
                            .firstSequence(50_000_000)
                            .build());
            for (int i = 0; i < workload.readers(); i++) {
                client.getStreamContext("ORDERS")
                        .createOrUpdateConsumer(ConsumerConfiguration.builder()
                                .durable("invoices-" + i)
                                .build())
                        .consume(message -> {
                            message.ack();
                            read.countDown();
                        });
            }
            JetStream streams = client.jetStream();
            List<CompletableFuture<?>> stored = new ArrayList<>();
            for (int i = 0; i < MESSAGES; i++) {
                stored.add(streams.publishAsync(SUBJECT, payload));
            }
            stored.forEach(CompletableFuture::join);
        }
        assertThat(read.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
        client.flush(PATIENCE);
    }

    /** The account's next line with this many connections. */
    private static JsonNode nextLine(Subscription reports, String account, int connections) throws Exception {
        while (true) {
            for (JsonNode line : new ObjectMapper()
                    .readTree(reports.nextMessage(PATIENCE).getData())
                    .path("accounts")) {
                if (line.path("account").asText().equals(account)
                        && line.path("connections").asInt() == connections) {
                    return line;
                }
            }
        }
    }

    private static Connection connect(String user) throws Exception {
        return Nats.connect(new Options.Builder()
                .server(node.url())
                .userInfo(user, user)
                .connectionTimeout(PATIENCE)
                .build());
    }
}
