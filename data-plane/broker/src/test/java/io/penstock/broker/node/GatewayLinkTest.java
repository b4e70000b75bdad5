package io.penstock.broker.node;

import static io.penstock.broker.node.TestingHub.messages;
import static io.penstock.broker.node.TestingRegions.gateway;
import static io.penstock.broker.node.TestingRegions.remote;
import static io.penstock.broker.testing.TestingSide.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.Account;
import io.penstock.broker.Broker;
import io.penstock.broker.account.LocalAccount;
import io.penstock.broker.region.GatewayOptions;
import io.penstock.broker.region.GatewaySnapshot;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How gateway connections begin, move and end. */
class GatewayLinkTest {
    private static final String END = "PUB end 0\r\n\r\n";

    @AutoClose
    private final TestingRegions regions = new TestingRegions(UnaryOperator.identity());

    @Test
    void aNodeDialsAnAddressThatItLearntWhenItsGatewayIsGone() throws Exception {
        Broker first = regions.add("west");
        Broker east = regions.add("east", first);
        regions.awaitAll();
        Broker second = regions.add("west");
        regions.awaitAll();
        await("both addresses", () -> east.regions().urls("west").size() == 2);
        RawClient near = regions.client(east, "a", "x");
        RawClient far = regions.client(second, "a", "x");

        regions.stop(first);

        await("the other node", () -> regions.dialledBy(east, "west") == second);
        regions.awaitAll();
        regions.client(east, "a");
        regions.client(second, "a");
        near.send("PUB x 1\r\n.\r\n" + END);
        assertThat(messages(far)).containsExactly("MSG x 0 1");
        far.send("PUB x 2\r\n..\r\n" + END);
        assertThat(messages(near)).containsExactly("MSG x 0 2");
    }

    @Test
    void interestThatStaysInItsRegionDoesNotHoldUpARemoval() throws Exception {
        Broker west = regions.add("west");
        Broker east = regions.add("east", west);
        regions.awaitAll();
        String[] old = IntStream.range(0, 80).mapToObj(i -> "old." + i).toArray(String[]::new);
        RawClient client = regions.client(east, "a", old);
        var seen = ((LocalAccount) west.accounts().find("A")).graph();

        // After a skipped change, a removal goes last. Only changes that are sent in one round meet in that way.
        StringBuilder changes = new StringBuilder();
        for (int i = 0; i < old.length; i++) {
            changes.append("SUB brief b\r\nUNSUB b\r\nUNSUB %d\r\nSUB $JS.API.X%d x%d\r\n".formatted(i, i, i));
        }
        client.exchange(changes.toString());
        regions.client(east, "a");

        assertThat(old).noneMatch(seen::hasSubscription);
    }

    @Test
    void aConnectionLeavesALameDuckWithoutLosingMessagesInEitherDirection() throws Exception {
        Broker duck = regions.add("west");
        Broker east = regions.add("east", duck);
        regions.awaitAll();
        Broker stays = regions.add("west");
        regions.awaitAll();
        RawClient near = regions.client(east, "a", "down");
        RawClient far = regions.client(stays, "a", "up");

        var _ = duck.lameDuck();
        int sent = 0;
        while (duck.regions().connections(false).stream().anyMatch(link -> !link.outbound())) {
            near.send("PUB up r" + sent + " 0\r\n\r\n");
            assertThat(far.until("\r\n\r\n")).isEqualTo("MSG up 0 r" + sent + " 0");
            far.send("PUB down r" + sent + " 0\r\n\r\n");
            assertThat(near.until("\r\n\r\n")).isEqualTo("MSG down 0 r" + sent++ + " 0");
        }

        assertThat(regions.dialledBy(east, "west")).isSameAs(stays);
        near.send("PUB up 0\r\n\r\n" + END);
        assertThat(messages(far)).containsExactly("MSG up 0 0");
    }

    @Test
    void aLostRegionIsKeptWhenConfiguredAndForgottenWhenLearnt() throws Exception {
        Broker west = regions.add("west");
        Broker east = regions.add("east", west);
        Broker north = regions.add("north", east);
        regions.awaitAll();
        RawClient requester = regions.client(east, "a", "r");
        regions.client(west, "a", "ask q");
        AtomicInteger changes = new AtomicInteger();
        east.regions().addListener(changes::incrementAndGet);

        regions.stop(west);

        await(
                "west to be down",
                () -> east.regions().others().equals(Map.of("west", false, "north", true)) && changes.get() > 0);
        await("west to be forgotten", () -> north.regions().others().equals(Map.of("east", true)));
        assertThat(requester.exchange("PUB ask r 0\r\n\r\n")).contains("NATS/1.0 503");
    }

    @Test
    void aReloadAddsARegionAndRejectsOneThatIsNoLongerNamed() throws Exception {
        Broker west = regions.add(gateway("west").user("u").password("p"));
        Broker east = regions.add(gateway("east").user("u").password("p").rejectUnknown(true));
        GatewayOptions alone = east.options().gateway();

        east.reload(east.options().toBuilder()
                .gateway(gateway("east", west)
                        .user("u")
                        .password("p")
                        .rejectUnknown(true)
                        .build())
                .build());
        regions.awaitAll();

        east.reload(east.options().toBuilder().gateway(alone).build());
        await(
                "no region",
                () -> east.regions().others().isEmpty()
                        && east.regions().connections(false).isEmpty());
    }

    @Test
    void theListenerRefusesWhoeverIsNoKnownRegionWithTheSecret() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Broker east = regions.add(gateway("east")
                    .user("u")
                    .password("p")
                    .rejectUnknown(true)
                    .remotes(List.of(remote("west", silent.getLocalPort()))));
            Map<String, String> refusals = Map.of(
                    TestingGateway.greeting("west", "u", "wrong"),
                    "Authorization Violation",
                    TestingGateway.greeting("west", null, null),
                    "Authorization Violation",
                    TestingGateway.greeting("south", "u", "p"),
                    "Connection from gateway \"south\" rejected: reject_unknown_cluster",
                    TestingGateway.greeting("east", "u", "p"),
                    "it has the name of this cluster",
                    "CONNECT {\"lang\":\"go\"}\r\nPING\r\n",
                    "attempted to connect to gateway port",
                    "PING\r\n",
                    "Authorization Violation",
                    TestingGateway.greeting("west", "u", "p")
                            .replace(",\"product_version\":\"\",\"queue_relay\":true", ""),
                    "upgrade all regions to 0.6.0 first",
                    "GET / HTTP/1.1\r\n",
                    "Unknown Protocol Operation",
                    "RS+ A x\r\n",
                    "",
                    "CONNECT [\r\n",
                    "");
            for (Map.Entry<String, String> refusal : refusals.entrySet()) {
                try (RawClient caller = new RawClient(east.regions().address().getPort())) {
                    assertThat(caller.info).doesNotContain("gateway_urls");
                    caller.send(refusal.getKey());
                    assertThat(caller.untilClosed())
                            .as(refusal.getKey())
                            .contains(refusal.getValue())
                            .doesNotContain("PONG");
                }
            }
            assertThat(east.accounts().getOrCreate("A").hasInterest("x")).isFalse();
            TestingGateway.dial(east, "west", "u", "p").close();
        }
    }

    @Test
    void aNodeShowsNoSecretToAnotherRegionThanTheOneItDialled() throws Exception {
        try (TestingGateway south = new TestingGateway("south")) {
            regions.add(gateway("east").user("u").password("p").remotes(List.of(remote("west", south.port()))));

            assertThat(south.answer().untilClosed()).isEmpty();
        }
    }

    /** A reply may come round by two gateways before a route has told of its inbox. */
    @Test
    void aMessageThatNobodyIsKnownToWantIsOfferedToTheOtherNodes() throws Exception {
        Broker east = regions.add("east");
        try (RawClient route = new RawClient(east.clusterAddress().getPort());
                RawClient west = TestingGateway.dial(east, "west", null, null)) {
            route.send(
                    "CONNECT {\"name\":\"X\",\"cluster\":\"east\"}\r\nINFO {\"server_id\":\"X\",\"cluster\":\"east\"}\r\n");
            route.exchange("");
            route.exchange("");

            west.send("RS+ A wanted\r\nRMSG A inbox 2\r\nok\r\n");

            // A node that has no gateways is not told of a region's interest.
            assertThat(route.until("ok\r\n")).endsWith("LMSG %G A inbox 2\r\n").doesNotContain("wanted");
        }
    }

    @Test
    void aQueueGroupFailsOverToTheNearestRegionThatIsConnected() throws Exception {
        try (TestingGateway west = new TestingGateway("west");
                TestingGateway north = new TestingGateway("north")) {
            Broker east = regions.add(
                    gateway("east").remotes(List.of(remote("west", west.port()), remote("north", north.port()))));
            Map<String, RawClient> links = Map.of("west", west.admit(), "north", north.admit());
            links.get("west").send("PONG\r\n");
            links.get("north").send("PONG\r\n");
            await(
                    "both round trips",
                    () -> east.regions().connections(false).stream()
                                    .filter(link -> link.roundTripNanos() > 0)
                                    .count()
                            == 2);
            List<String> byDistance = east.regions().connections(false).stream()
                    .sorted(Comparator.comparingLong(GatewaySnapshot::roundTripNanos))
                    .map(GatewaySnapshot::region)
                    .toList();
            try (RawClient near = TestingGateway.dial(east, byDistance.getFirst(), null, null);
                    RawClient far = TestingGateway.dial(east, byDistance.getLast(), null, null)) {
                far.exchange("RS+ A x q 100\r\n");
                near.exchange("RS+ A x q 1\r\n");
                RawClient publisher = regions.client(east, "a");

                publisher.send("PUB x 1\r\n.\r\n");
                links.get(byDistance.getFirst()).until("RMSG A x | q 1\r\n");
                links.get(byDistance.getFirst()).close();
                await("the loss", () -> !east.regions().others().get(byDistance.getFirst()));
                publisher.send("PUB x 2\r\n..\r\n");

                assertThat(links.get(byDistance.getLast()).until("RMSG A x | q 2\r\n"))
                        .doesNotContain("RMSG");
            }
        }
    }

    @Test
    void aNodeThatDialsAgainReplacesItsConnectionAndItsInterest() throws Exception {
        Broker east = regions.add("east");
        Account account = east.accounts().getOrCreate("A");
        try (RawClient old = TestingGateway.dial(east, "west", null, null);
                RawClient north = TestingGateway.dial(east, "north", null, null)) {
            old.exchange("RS+ A old\r\n");
            north.exchange("RS+ A north\r\n");
            try (RawClient west = TestingGateway.dial(east, "west", null, null)) {
                west.exchange("RS+ A new\r\n");
                old.untilClosed();
                await("the old interest to go", () -> !account.hasInterest("old"));
                assertThat(List.of("new", "north")).allMatch(account::hasInterest);
            }
        }
    }

    @Test
    void anAccountThatStaysInItsRegionNeitherTellsNorHearsAnything() throws Exception {
        try (TestingGateway west = new TestingGateway("west")) {
            Broker east = regions.add(gateway("east").remotes(List.of(remote("west", west.port()))));
            east.accounts().getOrCreate("B").setRegionLocal(true);
            RawClient told = west.admit();
            RawClient local = regions.client(east, "b", "x");
            RawClient shared = regions.client(east, "a", "x");
            assertThat(told.until("RS+ A end")).doesNotContain("RS+ B");
            try (RawClient caller = TestingGateway.dial(east, "west", null, null)) {
                caller.exchange("RMSG B x 1\r\n.\r\nRMSG A x 2\r\n..\r\nRMSG A end 0\r\n\r\n");
                assertThat(messages(shared)).containsExactly("MSG x 0 2");
                regions.client(east, "b").send(END);
                assertThat(messages(local)).isEmpty();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"RS+ A x", "RMSG A x 0\r\n", "CONNECT {}", "-ERR 'no'", "INFO ["})
    void aNodeClosesAConnectionThatItDialledWhenTheOtherSideSaysTooMuch(String line) throws Exception {
        try (TestingGateway west = new TestingGateway("west")) {
            Broker east = regions.add(gateway("east").remotes(List.of(remote("west", west.port()))));
            RawClient link = west.admit();
            link.send(line + "\r\n");
            link.untilClosed();
            assertThat(east.regions().totals().stale()).isZero();
            assertThat(east.accounts().getOrCreate("A").hasInterest("x")).isFalse();
        }
    }

    @Test
    void aSilentConnectionIsClosedAndItsInterestGoes() throws Exception {
        Broker east = regions.add("east");
        try (RawClient west = TestingGateway.dial(east, "west", null, null)) {
            west.exchange("RS+ A x\r\n");
            assertThat(east.accounts().getOrCreate("A").hasInterest("x")).isTrue();

            east.reload(east.options().toBuilder()
                    .pingInterval(Duration.ofMillis(50))
                    .build());

            west.untilClosed();
            assertThat(east.accounts().getOrCreate("A").hasInterest("x")).isFalse();
            assertThat(east.regions().totals().stale()).isEqualTo(1);
        }
    }
}
