package io.penstock.broker.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ClusterMemoryTest {
    private static final int MIB = 1024 * 1024;

    @Test
    void oneAccountCannotFillANodeThroughTheOthers() throws Exception {
        String subscriptions = IntStream.range(0, 2000)
                .mapToObj(i -> "SUB s." + i + " " + i + "\r\n")
                .collect(Collectors.joining());
        try (TestingEmbeddedNodes nodes = TestingEmbeddedNodes.start(
                        3,
                        cluster -> cluster,
                        broker -> broker.reload(broker.options().toBuilder()
                                .maxSubscriptionMemory(MIB)
                                .build()));
                RawClient first = nodes.get(0).connect("a");
                RawClient second = nodes.get(1).connect("a");
                RawClient other = nodes.get(2).connect("b");
                RawClient sender = nodes.get(0).connect("b")) {
            assertThat(first.exchange(subscriptions)).startsWith("-ERR 'maximum subscriptions exceeded: ");
            assertThat(second.exchange(subscriptions)).startsWith("-ERR 'maximum subscriptions exceeded: ");

            // A node that stands alone takes about 1,600 of these.
            assertThat(nodes.get(0).broker().accounts().find("A").subscriptionCount())
                    .isBetween(400, 600);
            other.exchange("SUB b 1\r\n");
            TestingEmbeddedNodes.awaitInterest(nodes.get(0), "B", "b");
            sender.publish("b", "hello");
            assertThat(other.until("hello")).endsWith("MSG b 1 5\r\n");
        }
    }
}
