package io.penstock.connectors.kafka;

import io.penstock.connectors.stream.TestingCertificate;
import io.penstock.connectors.stream.TestingStream;
import io.penstock.testkit.KafkaCluster;
import io.penstock.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/** The one Kafka and the one broker that this package's tests share. JUnit closes them after the last test. */
final class TestingServers implements AutoCloseable {
    final KafkaCluster kafka;
    final ServerProcess broker;
    final TestingCertificate certificate;

    /** Kafka's further listeners. Each binds 127.0.0.1. */
    enum Listener {
        LOGIN("SASL_PLAINTEXT", "127.0.0.1"),
        SECURE("SASL_SSL", "peer.test"),
        MUTUAL("SSL", "peer.test"),
        MISNAMED("SSL", "other.test"),
        LITERAL("PLAINTEXT", "127.0.0.2"),
        NAMED("PLAINTEXT", "other.test");

        final int port = ServerProcess.freePort();
        private final String protocol;
        private final String advertised;

        Listener(String protocol, String advertised) {
            this.protocol = protocol;
            this.advertised = advertised;
        }

        String address() {
            return "peer.test:" + port;
        }

        private static String join(Function<Listener, String> suffix) {
            return Arrays.stream(values())
                    .map(listener -> listener + suffix.apply(listener))
                    .collect(Collectors.joining(","));
        }
    }

    /** Passes the servers to a test's methods. */
    static final class Shared implements ParameterResolver {
        @Override
        public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
            return parameter.getParameter().getType() == TestingServers.class;
        }

        @Override
        public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
            return context.getRoot().getStore(ExtensionContext.Namespace.GLOBAL).computeIfAbsent(TestingServers.class);
        }
    }

    TestingServers() throws Exception {
        Path folder = Files.createTempDirectory("penstock-connectors-");
        certificate = TestingCertificate.create(folder);
        String settings = """
                listeners=@LISTENERS@,%s
                advertised.listeners=@LISTENERS@,%s
                listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,%s
                ssl.keystore.type=PEM
                ssl.keystore.location=%s
                ssl.truststore.type=PEM
                ssl.truststore.location=%s
                listener.name.mutual.ssl.client.auth=required
                listener.name.login.sasl.enabled.mechanisms=PLAIN
                listener.name.login.plain.sasl.jaas.config=%s required user_app="plain-secret" user_worker="worker-secret";
                listener.name.secure.sasl.enabled.mechanisms=SCRAM-SHA-256,SCRAM-SHA-512
                listener.name.secure.scram-sha-256.sasl.jaas.config=%s required;
                listener.name.secure.scram-sha-512.sasl.jaas.config=%<s required;
                authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
                super.users=User:ANONYMOUS;User:CN=peer.test;User:scram;User:worker
                auto.create.topics.enable=false
                # The limit of Azure Event Hubs.
                socket.request.max.bytes=1046528
                """.formatted(
                        Listener.join(listener -> "://127.0.0.1:" + listener.port),
                        Listener.join(listener -> "://" + listener.advertised + ":" + listener.port),
                        Listener.join(listener -> ":" + listener.protocol),
                        Files.writeString(folder.resolve("key.pem"), certificate.key() + certificate.certificate()),
                        Files.writeString(folder.resolve("ca.pem"), certificate.certificate()),
                        PlainLoginModule.class.getName(),
                        ScramLoginModule.class.getName());
        kafka = KafkaCluster.startSmall(settings);
        broker = TestingStream.startBroker(folder);
    }

    @Override
    public void close() throws IOException {
        kafka.close();
        broker.close();
        try (Stream<Path> paths = Files.walk(broker.folder())) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }
}
