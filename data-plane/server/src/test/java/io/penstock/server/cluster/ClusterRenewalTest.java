package io.penstock.server.cluster;

import static io.penstock.server.TestingClient.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.consensus.link.VersionRange;
import io.penstock.server.TestingAuthority;
import io.penstock.server.TestingAuthority.Issued;
import io.penstock.server.TestingClient;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProgram;
import io.penstock.testkit.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Routes and peer links take new certificates and a new authority without a signal. */
@Tag("deploy")
class ClusterRenewalTest {
    @TempDir
    private Path directory;

    private final List<Integer> routes = FreePorts.take(2);

    @Test
    void aRestartedNodeJoinsWithACertificateOfTheNewAuthority() throws Exception {
        TestingAuthority old = new TestingAuthority(directory.resolve("old"));
        TestingAuthority renewed = new TestingAuthority(directory.resolve("new"));
        certify(0, old);
        certify(1, old);
        try (TestingNodeProcess stays = start(0);
                TestingClient client = TestingClient.connect(stays, "a")) {
            try (TestingNodeProcess leaves = start(1)) {
                stays.awaitReady();
                leaves.awaitReady();
                client.stream("S", "'subjects':['s'],'num_replicas':2");
                client.publish("s", 1, 10);
                eventually()
                        .untilAsserted(() -> assertThat(leaves.get("metrics").body())
                                .contains("penstock_cluster_version " + VersionRange.SUPPORTED.highest()));
            }
            eventually()
                    .untilAsserted(() -> assertThat(stays.get("metrics").body())
                            .contains("penstock_cluster_nodes 1", "penstock_cluster_members 2"));
            certify(1, renewed);
            try (TestingNodeProcess returns = start(1)) {
                stays.allowError("TLS route handshake error");
                returns.allowError("TLS route handshake error").awaitLog("TLS route handshake error");
                assertThat(stays.json("routez").path("num_routes").asInt()).isZero();

                certify(0, renewed);
                stays.awaitLog("Reloaded: certificate files");
                client.awaitMessages("S", 10);
                returns.awaitReady();
                client.publish("s", 11, 11);
            }
        }
    }

    private void certify(int node, TestingAuthority authority) throws IOException, InterruptedException {
        Issued issued = authority.issue(TestingAuthority.EC, "/CN=n" + node, TestingAuthority.LOCAL);
        Path home = Files.createDirectories(directory.resolve("n" + node));
        Files.write(home.resolve("tls.crt"), Files.readAllBytes(issued.certificate()));
        Files.write(home.resolve("tls.key"), Files.readAllBytes(issued.key()));
        Files.write(home.resolve("ca.crt"), Files.readAllBytes(authority.certificate()));
    }

    private TestingNodeProcess start(int node) throws IOException {
        Path home = directory.resolve("n" + node);
        return TestingProgram.OURS.start(home, """
                server_name: n%1$d
                http: "127.0.0.1:-1"
                file_check_interval: "200ms"
                jetstream { store_dir: "%2$s/store", max_file: 1G }
                accounts { A { jetstream: enabled, users: [{ user: a, password: a }] } }
                cluster {
                  name: C, listen: "127.0.0.1:%3$d", routes: ["nats://127.0.0.1:%4$d"]
                  tls { timeout: 5, cert_file: "%2$s/tls.crt", key_file: "%2$s/tls.key", ca_file: "%2$s/ca.crt" }
                }
                """.formatted(node, home, routes.get(node), routes.get(1 - node)));
    }
}
