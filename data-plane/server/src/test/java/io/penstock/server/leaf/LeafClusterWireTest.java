package io.penstock.server.leaf;

import static io.penstock.server.TestingProgram.OURS;
import static io.penstock.server.TestingProgram.REFERENCE;
import static io.penstock.server.TestingSites.bytes;
import static io.penstock.server.TestingSites.received;
import static io.penstock.server.TestingSites.settle;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.Subscription;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProgram;
import io.penstock.server.TestingSites;
import io.penstock.testkit.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A cluster of ours and a cluster of real servers, with a link from each node of the spoke to another node of the hub. */
@Tag("wire")
class LeafClusterWireTest {
    private static final int MESSAGES = 200;

    private final List<Integer> ports = FreePorts.take(6);

    @TempDir
    Path directory;

    @AutoClose
    private TestingSites sites;

    @BeforeEach
    void open() {
        sites = new TestingSites(directory);
    }

    private String cluster(String name, int first, int index) {
        return "cluster { name: %s, listen: \"127.0.0.1:%d\", routes: [\"nats://127.0.0.1:%d\"] }\n"
                .formatted(name, ports.get(first + index), ports.get(first + 1 - index));
    }

    @ParameterizedTest
    @EnumSource
    void everybodyGetsEachMessageOnce(TestingProgram asHub) throws Exception {
        List<Connection> clients = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            String address = "127.0.0.1:" + ports.get(4 + i);
            // Each edge must stay with its node. An older nats-server cannot ignore the other's address.
            TestingNodeProcess hub = sites.start(
                    asHub,
                    "hub" + i,
                    cluster("HUB", 0, i)
                            + "leafnodes { listen: \"%s\", no_advertise: %s, authorization { timeout: 5 } }"
                                    .formatted(address, asHub == OURS));
            TestingNodeProcess edge = sites.start(
                    asHub == OURS ? REFERENCE : OURS,
                    "edge" + i,
                    cluster("EDGE", 2, i)
                            + "leafnodes { remotes: [{url: \"nats://%s\", %s first_info_timeout: 10s}] }"
                                    .formatted(address, asHub == OURS ? "" : "ignore_discovered_servers: true,"));
            clients.add(sites.connect(hub, (String) null));
            clients.add(sites.connect(edge, (String) null));
        }
        settleAll(clients);
        List<Subscription> plain =
                clients.stream().map(client -> client.subscribe("x")).toList();
        List<Subscription> atEdge =
                List.of(clients.get(1).subscribe("x", "edge"), clients.get(3).subscribe("x", "edge"));
        List<Subscription> atHub = List.of(clients.get(2).subscribe("x", "hub"));
        settleAll(clients);

        for (int i = 0; i < MESSAGES; i++) {
            clients.get(i % clients.size()).publish("x", bytes(Integer.toString(i)));
        }
        settleAll(clients);

        for (Subscription each : plain) {
            assertThat(received(each)).hasSize(MESSAGES).doesNotHaveDuplicates();
        }
        for (List<Subscription> group : List.of(atEdge, atHub)) {
            List<String> all = new ArrayList<>();
            for (Subscription member : group) {
                all.addAll(received(member));
            }
            assertThat(all).hasSize(MESSAGES).doesNotHaveDuplicates();
        }
    }

    private static void settleAll(List<Connection> clients) throws Exception {
        for (Connection from : clients) {
            for (Connection to : clients) {
                settle(from, to);
            }
        }
    }
}
