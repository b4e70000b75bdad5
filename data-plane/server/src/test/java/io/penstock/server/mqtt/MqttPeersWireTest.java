package io.penstock.server.mqtt;

import static io.penstock.testkit.mqtt.MqttWireClient.V3;
import static io.penstock.testkit.mqtt.MqttWireClient.V5;

import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProgram;
import io.penstock.server.TestingSites;
import io.penstock.server.mqtt.MqttCases.Server;
import io.penstock.server.mqtt.MqttCases.Target;
import io.penstock.testkit.FreePorts;
import io.penstock.testkit.mqtt.MosquittoProcess;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Runs the shared cases of {@link MqttWireTest} against nats-server and Mosquitto, which shows that the cases are right. */
@Tag("wire")
class MqttPeersWireTest {
    private static TestingSites sites;
    private static TestingNodeProcess node;
    private static Target nats;
    private static Target mosquitto;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        sites = new TestingSites(directory);
        int port = FreePorts.take(1).getFirst();
        node = sites.start(TestingProgram.REFERENCE, "reference", """
                jetstream { store_dir: "@STORE@" }
                mqtt { listen: "127.0.0.1:%d", ack_wait: "4s" }
                websocket { listen: "127.0.0.1:-1", no_tls: true }
                accounts { %s }
                """.formatted(port, MqttSubjectCases.ACCOUNT));
        node.awaitLog("Server is ready");
        nats = new Target(Server.NATS, port, V3, "a");
        MosquittoProcess process = sites.keep(MosquittoProcess.start(directory.resolve("mosquitto"), ""));
        mosquitto = new Target(Server.MOSQUITTO, process.port(), V5, "a");
    }

    @AfterAll
    static void stop() {
        sites.close();
    }

    @Nested
    class NatsProtocol extends MqttProtocolCases {
        NatsProtocol() {
            super(nats);
        }
    }

    @Nested
    class NatsSubjects extends MqttSubjectCases {
        NatsSubjects() {
            super(nats, node);
        }
    }

    @Nested
    class MosquittoProtocol extends MqttProtocolCases {
        MosquittoProtocol() {
            super(mosquitto);
        }
    }

    @Nested
    class MosquittoVersion5 extends MqttVersion5Cases {
        MosquittoVersion5() {
            super(mosquitto);
        }
    }
}
