package io.penstock.connectors.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.ConnectorType;
import io.penstock.connectorapi.Definition;
import io.penstock.connectors.kafka.TestingServers.Listener;
import io.penstock.connectors.spi.ConnectorException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import org.apache.kafka.clients.DefaultHostResolver;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class KafkaConnectionTest extends KafkaFixture {
    /** Null if the connection test passes. */
    private ConnectorException test(ConnectorType type) {
        return catchThrowableOfType(
                ConnectorException.class, () -> (type.inbound() ? new KafkaIn() : new KafkaOut()).test(remote(type)));
    }

    private void assertFails(Cause cause, String text) {
        assertThat(test(ConnectorType.KAFKA_IN))
                .hasMessageContaining(text)
                .returns(cause, ConnectorException::category);
    }

    private void trustKafka() {
        stream.tls = new Definition.Tls(true, servers.certificate.certificate(), null);
    }

    private void assertCopiesBothWays() throws Exception {
        publish(List.of("there and back"));
        runOut(new KafkaOut());
        assertThat(written("%s")).containsExactly("there and back");
        runIn();
        await(() -> stream.progress.skipped.get() == 1);
    }

    @Test
    void namesAWrongHostPortOrTopic() throws Exception {
        bootstrap = List.of("unknown.test:" + Listener.LOGIN.port);
        assertFails(Cause.NAME_LOOKUP, "unknown.test");
        try (Socket notListening = new Socket()) {
            notListening.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0));
            bootstrap = List.of("peer.test:" + notListening.getLocalPort());
            assertFails(Cause.UNREACHABLE, "Cannot connect to peer.test");
        }
        bootstrap = List.of("peer.test:" + servers.broker.port());
        assertFails(Cause.DESTINATION, "not a Kafka broker");
        bootstrap = List.of("unknown.test:" + Listener.LOGIN.port, topic.address);
        assertThat(test(ConnectorType.KAFKA_IN)).isNull();
        topicName = "missing";
        assertFails(Cause.NOT_FOUND, "no topic missing");
    }

    @Test
    void verifiesCertificatesBothWays() throws Exception {
        bootstrap = List.of(Listener.MUTUAL.address());
        assertFails(Cause.TLS, "expects TLS");
        stream.tls = new Definition.Tls(true, null, null);
        assertFails(Cause.TLS, "certification path");
        trustKafka();
        assertFails(Cause.TLS, "client certificate");
        bootstrap = List.of(topic.address);
        assertFails(Cause.TLS, "port uses TLS");
        bootstrap = List.of(Listener.MISNAMED.address());
        assertFails(Cause.TLS, "other.test");

        bootstrap = List.of(Listener.MUTUAL.address());
        stream.tls = new Definition.Tls(true, servers.certificate.certificate(), servers.certificate.certificate());
        tlsKey = servers.certificate.key();
        assertCopiesBothWays();
    }

    @ParameterizedTest
    @ValueSource(strings = {"SCRAM-SHA-256", "SCRAM-SHA-512"})
    void logsInOverTlsWithAnyCharactersInThePassword(String chosen) throws Exception {
        mechanism = chosen;
        username = "scram";
        password = "a\"; b=\\ ${c} é";
        ScramCredentialInfo info = new ScramCredentialInfo(ScramMechanism.fromMechanismName(chosen), 4_096);
        topic.admin
                .alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(username, info, password)))
                .all()
                .get();
        bootstrap = List.of(Listener.SECURE.address());
        trustKafka();
        await(() -> test(ConnectorType.KAFKA_IN) == null);
        assertCopiesBothWays();
        password = "wrong-secret";
        assertThat(test(ConnectorType.KAFKA_IN))
                .hasMessageNotContaining(password)
                .returns(Cause.LOGIN, ConnectorException::category);
    }

    @Test
    void namesAMissingLoginAndEachMissingRight() throws Exception {
        bootstrap = List.of(Listener.LOGIN.address());
        assertFails(Cause.LOGIN, "kafka.sasl_mechanism");
        username = "app";
        password = "plain-secret";
        mechanism = "SCRAM-SHA-256";
        assertFails(Cause.LOGIN, "[PLAIN]");
        mechanism = "PLAIN";
        assertFails(Cause.PERMISSION, "Read on the topic");
        allow(ResourceType.TOPIC, topic.name, AclOperation.READ);
        assertThat(test(ConnectorType.KAFKA_IN)).isNull();

        String id = "penstock-" + stream.name;
        assertThat(test(ConnectorType.KAFKA_OUT)).hasMessageContaining("Write on the topic");
        allow(ResourceType.TOPIC, topic.name, AclOperation.WRITE);
        assertThat(test(ConnectorType.KAFKA_OUT)).hasMessageContaining("Write on the transactional id " + id);
        allow(ResourceType.TRANSACTIONAL_ID, id, AclOperation.WRITE);
        assertThat(test(ConnectorType.KAFKA_OUT)).hasMessageContaining("Read on the group " + id);
        allow(ResourceType.GROUP, id, AclOperation.READ);
        assertThat(test(ConnectorType.KAFKA_OUT)).isNull();
        assertCopiesBothWays();

        bootstrap = List.of(topic.address);
        assertFails(Cause.LOGIN, "takes no SASL");
    }

    @Test
    void transactionsNeedTheRightToReadTheTopicToo() throws Exception {
        bootstrap = List.of(Listener.LOGIN.address());
        username = "app";
        password = "plain-secret";
        mechanism = "PLAIN";
        allow(ResourceType.TOPIC, topic.name, AclOperation.WRITE);
        allow(ResourceType.TRANSACTIONAL_ID, "penstock-" + stream.name, AclOperation.WRITE);
        allow(ResourceType.GROUP, "penstock-" + stream.name, AclOperation.READ);
        publish(List.of("one"));
        assertThat(test(ConnectorType.KAFKA_OUT)).hasMessageContaining("Read and Write on the topic");
        assertThat(runOut(new KafkaOut()).failure()).hasMessageContaining("Read and Write on the topic");
        guarantee = Definition.Guarantee.AT_LEAST_ONCE;
        assertThat(test(ConnectorType.KAFKA_OUT)).isNull();
    }

    private void allow(ResourceType type, String name, AclOperation operation) throws Exception {
        AclBinding rule = new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry("User:app", "*", operation, AclPermissionType.ALLOW));
        topic.admin.createAcls(List.of(rule)).all().get();
        await(() -> !topic.admin.describeAcls(rule.toFilter()).values().get().isEmpty());
    }

    @ParameterizedTest
    @EnumSource(names = {"LITERAL", "NAMED"})
    void noClientConnectsToADeniedAddressThatKafkaAdvertises(Listener listener) throws Exception {
        try (ServerSocketChannel denied = listenAtDeniedAddress(listener)) {
            stream.names.put("other.test", "127.0.0.2");
            bootstrap = List.of(listener.address());
            assertThat(test(ConnectorType.KAFKA_IN)).hasMessageContaining("advertises a broker");

            KafkaClients writing = KafkaClients.connect(remote(ConnectorType.KAFKA_OUT));
            Producer<byte[], byte[]> producer = writing.producer(null, 1);
            Future<?> sent = producer.send(new ProducerRecord<>(topic.name, new byte[1]));
            await(() -> writing.addresses().takeRefusal().isPresent());
            assertThat(sent).isNotDone();
            producer.close(Duration.ZERO);

            KafkaClients reading = KafkaClients.connect(remote(ConnectorType.KAFKA_IN));
            try (Consumer<byte[], byte[]> consumer = reading.recordConsumer(1)) {
                consumer.assign(List.of(new TopicPartition(topic.name, 0)));
                consumer.seekToBeginning(List.of());
                await(() -> consumer.poll(Duration.ofMillis(50)).isEmpty()
                        && reading.addresses().takeRefusal().isPresent());
            }
            assertThat(denied.accept()).isNull();
        }
    }

    @Test
    void aBootstrapNameIsCheckedAgainWhenItIsResolvedAgain() throws Exception {
        try (ServerSocketChannel denied = listenAtDeniedAddress(Listener.NAMED)) {
            bootstrap = List.of(Listener.NAMED.address());
            KafkaClients clients = KafkaClients.connect(remote(ConnectorType.KAFKA_IN));
            stream.names.put("peer.test", "127.0.0.2");
            try (Consumer<byte[], byte[]> consumer = clients.recordConsumer(1)) {
                assertThatThrownBy(() -> consumer.partitionsFor(topic.name, Duration.ofMillis(500)))
                        .isInstanceOf(KafkaException.class);
            }
            assertThat(test(ConnectorType.KAFKA_IN)).hasMessageContaining("penstock.connectors.allow");
            assertThat(denied.accept()).isNull();
        }
    }

    @Test
    void aClientWithoutAGuardResolvesNothing() {
        assertThatThrownBy(() -> new DefaultHostResolver().resolve("127.0.0.1"))
                .isInstanceOf(UnknownHostException.class);
    }

    private static ServerSocketChannel listenAtDeniedAddress(Listener listener) throws IOException {
        ServerSocketChannel channel = ServerSocketChannel.open()
                .bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.2"), listener.port));
        channel.configureBlocking(false);
        return channel;
    }
}
