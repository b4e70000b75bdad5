package io.penstock.connectors.kafka;

import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.Definition;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.connectors.spi.Remote;
import java.net.PasswordAuthentication;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Creates one connector's Kafka clients. A tenant sets no client property, because some load classes or read files. */
final class KafkaClients {
    /** Event Hubs closes the connection at a request above 1,046,528 bytes. */
    private static final int EVENT_HUBS_REQUEST_BYTES = 1_000_000;

    private static final Pattern EVENT_HUBS =
            Pattern.compile("\\.servicebus\\.(windows\\.net|usgovcloudapi\\.net|chinacloudapi\\.cn)\\.?:");

    /** The client's limit counts only records. A request also has names, and a few bytes for each partition. */
    private static final int REQUEST_OVERHEAD_BYTES = 8 << 10;

    /** Azure's load balancers drop a connection silently after 240 idle seconds. */
    private static final int MAX_IDLE_MILLIS = 180_000;

    /** Shared among the brokers. Each still sends one whole batch, however large. */
    private static final int MAX_FETCH_BYTES = 4 << 20;

    /** Kept low because a poll decompresses this many records at once. */
    private static final int MAX_POLL_RECORDS = 64;

    private static final int MAX_BATCH_BYTES = 256 << 10;

    private final BrokerAddresses addresses;
    private final int maxRecordBytes;
    private final Map<String, Object> common = new HashMap<>();

    private KafkaClients(Remote remote, SSLContext tls) {
        addresses = new BrokerAddresses(remote);
        Definition.Kafka kafka = remote.definition().kafka();
        maxRecordBytes = maxRequestBytes(kafka) - REQUEST_OVERHEAD_BYTES;
        common.put("connections.max.idle.ms", MAX_IDLE_MILLIS);
        common.put("metadata.max.age.ms", MAX_IDLE_MILLIS);
        common.put("bootstrap.servers", addresses.bootstrapServers());
        common.put(
                "security.protocol",
                (kafka.saslMechanism() == null ? "" : "SASL_") + (tls == null ? "PLAINTEXT" : "SSL"));
        common.put("socket.connection.setup.timeout.ms", 4_000);
        common.put("enable.metrics.push", false);
        common.put("metric.reporters", List.of());
        // The kernel sizes the buffers. Kafka's fixed sizes are slow over long distances.
        common.put("send.buffer.bytes", -1);
        common.put("receive.buffer.bytes", -1);
        if (tls != null) {
            common.put("ssl.engine.factory.class", TlsEngines.class);
            common.put(TlsEngines.CONTEXT, tls);
        }
        if (kafka.saslMechanism() != null) {
            char[] password = Objects.toString(remote.secrets().password(), "").toCharArray();
            common.put("sasl.mechanism", kafka.saslMechanism());
            common.put("sasl.jaas.config", loginModule(kafka.saslMechanism()).getName() + " required;");
            common.put("sasl.client.callback.handler.class", PasswordHandler.class);
            common.put(PasswordHandler.LOGIN, new PasswordAuthentication(kafka.username(), password));
        }
    }

    /** Returns once a bootstrap server has answered. */
    static KafkaClients connect(Remote remote) throws InterruptedException {
        SSLContext tls = remote.definition().tls().enabled() ? remote.tls().sslContext() : null;
        KafkaClients clients = new KafkaClients(remote, tls);
        new BootstrapProbe(remote, tls).check();
        return clients;
    }

    static int maxRequestBytes(Definition.Kafka kafka) {
        boolean eventHubs = kafka.bootstrapServers().stream().anyMatch(EVENT_HUBS.asPredicate());
        return Objects.requireNonNullElse(
                kafka.maxRequestBytes(), eventHubs ? EVENT_HUBS_REQUEST_BYTES : Definition.Kafka.MAX_REQUEST_BYTES);
    }

    private static Class<?> loginModule(String mechanism) {
        return switch (mechanism) {
            case "PLAIN" -> PlainLoginModule.class;
            case "SCRAM-SHA-256", "SCRAM-SHA-512" -> ScramLoginModule.class;
            default ->
                throw ConnectorException.stall(Cause.LOGIN, "The SASL mechanism " + mechanism + " is not supported.");
        };
    }

    BrokerAddresses addresses() {
        return addresses;
    }

    Admin admin() {
        Map<String, Object> settings = new HashMap<>(common);
        settings.put("request.timeout.ms", 6_000);
        settings.put("default.api.timeout.ms", 12_000);
        return GuardedResolver.create(addresses, () -> Admin.create(settings));
    }

    /** A consumer without a group, which will fetch from this many brokers. */
    Consumer<byte[], byte[]> recordConsumer(int brokers) {
        return consumer(Map.of(
                "fetch.max.bytes", MAX_FETCH_BYTES / Math.max(1, brokers), "max.poll.records", MAX_POLL_RECORDS));
    }

    /** A consumer that only reads a group's committed offsets. */
    Consumer<byte[], byte[]> offsetConsumer(String group) {
        return consumer(Map.of("group.id", group));
    }

    private Consumer<byte[], byte[]> consumer(Map<String, Object> own) {
        Map<String, Object> settings = new HashMap<>(common);
        settings.putAll(own);
        // The newer protocol creates its resolver on another thread, where GuardedResolver would refuse every address.
        settings.put("group.protocol", "classic");
        settings.put("isolation.level", "read_committed");
        settings.put("enable.auto.commit", false);
        settings.put("auto.offset.reset", "none");
        settings.put("allow.auto.create.topics", false);
        settings.put("default.api.timeout.ms", 30_000);
        return GuardedResolver.create(
                addresses,
                () -> new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer()));
    }

    /** {@code transactionalId} is null for a producer without transactions. */
    Producer<byte[], byte[]> producer(String transactionalId, int partitions) {
        Map<String, Object> settings = new HashMap<>(common);
        if (transactionalId == null) {
            // Services without transactions may lack idempotence too. One request at a time keeps the order.
            settings.put("enable.idempotence", false);
            settings.put("max.in.flight.requests.per.connection", 1);
        } else {
            settings.put("transactional.id", transactionalId);
        }
        settings.put("acks", "all");
        settings.put("buffer.memory", Definition.Kafka.MAX_REQUEST_BYTES);
        settings.put("max.request.size", maxRecordBytes);
        int share = Definition.Kafka.MAX_REQUEST_BYTES / 2 / partitions;
        settings.put("batch.size", Math.min(Math.min(MAX_BATCH_BYTES, maxRecordBytes), share));
        settings.put("retry.backoff.ms", 10);
        settings.put("max.block.ms", 20_000);
        settings.put("delivery.timeout.ms", 50_000);
        return GuardedResolver.create(
                addresses, () -> new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer()));
    }
}
