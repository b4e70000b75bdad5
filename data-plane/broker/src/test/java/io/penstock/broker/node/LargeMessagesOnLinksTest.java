package io.penstock.broker.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.Broker;
import io.penstock.broker.memory.MemoryKind;
import io.penstock.broker.options.BrokerOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** One account's messages never close a route, which all accounts share. */
class LargeMessagesOnLinksTest {
    private static final int MIB = 1024 * 1024;

    /** The input budget holds two of the largest messages, as on a small node. */
    private static BrokerOptions.Builder small(BrokerOptions.Builder options) {
        return options.maxPayload(MIB).maxInputMemory(MIB);
    }

    private static RawClient peer(Broker node, String id) throws IOException {
        RawClient route = new RawClient(node.clusterAddress().getPort());
        route.send(MeshTest.route(id, id, "TEST").replace("\"port\":1", "\"port\":1,\"route_pool_size\":1"));
        route.until("PONG\r\n");
        return route;
    }

    @Test
    void partlyReceivedMessagesCloseNoRoute() throws Exception {
        try (TestingEmbeddedNodes.Node node = TestingEmbeddedNodes.node(
                        "n1",
                        0,
                        List.of(),
                        cluster -> cluster.poolSize(1),
                        broker -> broker.reload(
                                small(broker.options().toBuilder()).build()));
                RawClient first = peer(node.broker(), "NX");
                RawClient second = peer(node.broker(), "NY");
                RawClient third = peer(node.broker(), "NZ")) {
            node.connect("a").close();
            List<RawClient> routes = List.of(first, second, third);
            for (int round = 0; round < 20; round++) {
                for (RawClient route : routes) {
                    route.send("RMSG A large " + MIB + "\r\n" + "x".repeat(MIB - 1));
                }
                for (RawClient route : routes) {
                    route.exchange("x\r\n");
                }
            }

            assertThat(node.broker().routes(false)).hasSize(3);
            assertThat(node.broker().memory().of(MemoryKind.INPUT).evictions()).isZero();
        }
    }

    @Test
    void anAccountThatFillsARouteLosesOnlyItsOwnMessages() throws Exception {
        try (TestingEmbeddedNodes nodes = TestingEmbeddedNodes.start(
                        2,
                        cluster -> cluster.writeDeadline(Duration.ofMinutes(5)).poolSize(1),
                        broker -> broker.reload(broker.options().toBuilder()
                                .maxPendingMemory(4 * MIB)
                                .noFastProducerStall(true)
                                .build()));
                RawClient flooder = nodes.get(0).connect("a");
                RawClient sender = nodes.get(0).connect("b");
                RawClient receiver = nodes.get(1).connect("b")) {
            Broker sending = nodes.get(0).broker();
            long route = sending.routes(false).getFirst().id();
            CompletableFuture<Void> stuck = new CompletableFuture<>();
            nodes.get(1).broker().accounts().find("A").subscribe("flood", null, message -> {
                stuck.join();
                return 1;
            });
            receiver.exchange("SUB calm 1\r\n");
            TestingEmbeddedNodes.awaitInterest(nodes.get(0), "A", "flood");
            TestingEmbeddedNodes.awaitInterest(nodes.get(0), "B", "calm");

            int sent = 0;
            try {
                for (int size : new int[] {500_000, 2_000}) {
                    long before = sending.memory().of(MemoryKind.OUTPUT).evictions();
                    while (sending.memory().of(MemoryKind.OUTPUT).evictions() == before) {
                        assertThat(sent).isLessThan(500);
                        flooder.exchange(Traffic.publish("flood", 0, size).repeat(500_000 / size));
                        sender.exchange("PUB calm 3\r\n%03d\r\n".formatted(sent++));
                    }
                }
            } finally {
                stuck.complete(null);
            }

            assertThat(sending.routes(false)).extracting(open -> open.id()).contains(route);
            for (int number = 0; number < sent; number++) {
                assertThat(receiver.line()).isEqualTo("MSG calm 1 3");
                assertThat(receiver.line()).isEqualTo("%03d".formatted(number));
            }
        }
    }
}
