package io.penstock.broker.node;

import static io.penstock.broker.node.TestingRegions.gateway;
import static io.penstock.broker.node.TestingRegions.remote;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.Broker;
import java.io.IOException;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Gateways to the nodes of earlier releases. */
class OldRegionsTest {
    private static final String ADVICE = "runs a release before 0.6.0: upgrade all regions to 0.6.0 first";
    private static final String HEAD = "{'region':'%s','end':{'epoch':7,'sequence':1}%s}";

    /** As 0.5.1 and 0.6.0 greet. */
    private static final String GREETING =
            TestingGateway.greeting("west", null, null).replace(",\"product_version\":\"\"", "");

    @AutoClose
    private final TestingRegions regions = new TestingRegions(UnaryOperator.identity());

    private static RawClient greet(Broker node, String greeting) throws IOException {
        RawClient caller = new RawClient(node.regions().address().getPort());
        caller.send(greeting);
        return caller;
    }

    private static String broadcast(String account, String region, String more) {
        String body = HEAD.formatted(region, more).replace('\'', '"');
        return "RMSG " + account + " $JS.REGION.HEAD " + body.length() + "\r\n" + body + "\r\n";
    }

    private static String system(Broker node) {
        return node.accounts().system().name();
    }

    @Test
    void aNodeThatBroadcastsAsRelease051IsRefusedInBothDirectionsUntilItRestarts() throws Exception {
        try (TestingGateway west = new TestingGateway("west")) {
            Broker east = regions.add(gateway("east").remotes(List.of(remote("west", west.port()))));
            try (RawClient dialled = west.admit();
                    RawClient caller = greet(east, GREETING)) {
                caller.until("PONG\r\n");

                caller.send(broadcast(system(east), "west", ""));

                assertThat(caller.untilClosed()).contains(ADVICE);
                assertThat(dialled.untilClosed()).contains(ADVICE);
            }
            assertThat(west.answer().untilClosed()).contains(ADVICE).doesNotContain("PING");
            try (RawClient again = greet(east, GREETING)) {
                assertThat(again.untilClosed()).contains(ADVICE).doesNotContain("PONG");
            }
            try (RawClient restarted = greet(east, GREETING.replace("\"X\"", "\"Y\""))) {
                assertThat(restarted.line()).isEqualTo("PONG");
            }
        }
    }

    @Test
    void aNodeOfRelease060StaysWhateverItsClusterVersionItsTenantsAndItsLeafNodesSay() throws Exception {
        Broker east = regions.add("east");
        RawClient subscriber = regions.client(east, "a", "last");
        try (RawClient caller = greet(east, GREETING)) {
            caller.until("PONG\r\n");

            caller.send(broadcast(system(east), "west", ",'recordsSupersession':true")
                    + broadcast(system(east), "west", ",'recordsSupersession':false")
                    + broadcast(system(east), "edge", "")
                    + broadcast("A", "west", "")
                    + "RMSG A last 2\r\nok\r\n");

            assertThat(subscriber.until("ok\r\n")).startsWith("MSG last");
        }
        try (RawClient again = greet(east, GREETING)) {
            assertThat(again.line()).isEqualTo("PONG");
        }
    }

    @Test
    void aNodeNamesItsReleaseAndWhatRelease060AsksFor() throws Exception {
        Broker east = regions.add("east");
        try (RawClient caller = greet(east, "")) {
            assertThat(caller.info)
                    .contains(
                            "\"product_version\":\"" + east.identity().productVersion() + "\"", "\"queue_relay\":true");
        }
    }
}
