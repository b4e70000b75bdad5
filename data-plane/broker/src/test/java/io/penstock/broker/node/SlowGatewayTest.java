package io.penstock.broker.node;

import static io.penstock.broker.testing.TestingSide.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.Broker;
import io.penstock.broker.options.BrokerOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Account A floods a gateway whose other side reads only when the test does. */
class SlowGatewayTest {
    private static final int MAX_PENDING = 16 << 20;
    private static final int SIZE = 16 * 1024;
    private static final int MESSAGES = 3 * MAX_PENDING / SIZE;
    private static final byte[] FLOOD =
            ("PUB flood " + SIZE + "\r\n" + "x".repeat(SIZE) + "\r\n").getBytes(StandardCharsets.US_ASCII);

    private TestingRegions regions;
    private TestingGateway west;
    private Broker east;
    private RawClient interest;
    private RawClient link;

    private void start(UnaryOperator<BrokerOptions.Builder> options) throws Exception {
        regions = new TestingRegions(
                builder -> options.apply(builder.maxPending(MAX_PENDING).pingMax(1000)));
        west = new TestingGateway("west");
        east = regions.add(TestingRegions.gateway("east").remotes(List.of(TestingRegions.remote("west", west.port()))));
        link = west.admit();
        interest = TestingGateway.dial(east, "west", null, null);
        interest.exchange("RS+ A flood\r\nRS+ B calm\r\n");
        await("the gateway", () -> east.regions().others().get("west"));
    }

    @AfterEach
    void stop() throws IOException {
        interest.close();
        west.close();
        regions.close();
    }

    private static void flood(RawClient publisher) throws IOException {
        for (int i = 0; i < MESSAGES; i++) {
            publisher.send(FLOOD);
        }
        publisher.exchange("");
    }

    /** Reads the next line, and the payload of a message of the flood. */
    private String next() throws IOException {
        String line = link.line();
        if (line.startsWith("RMSG A flood")) {
            assertThat(link.bytes(SIZE + 2)).hasSize(SIZE + 2);
        }
        return line;
    }

    private long held(String account) {
        return east.accounts().getOrCreate(account).memory().output().charged();
    }

    @Test
    void otherTenantsInterestAndPongsOvertakeAFloodThatLosesOnlyItsOwnMessages() throws Exception {
        start(options -> options.noFastProducerStall(true));
        RawClient flooder = regions.client(east, "a");
        flood(flooder);
        long dropped = east.regions().totals().dropped();
        assertThat(dropped).isPositive();
        assertThat(held("A")).isBetween(MAX_PENDING / 2L, 3L * MAX_PENDING);

        regions.client(east, "b").exchange("PUB calm 0\r\n\r\n");
        flooder.exchange("SUB late 1\r\n");
        link.send("PING\r\n");

        Set<String> awaited = new HashSet<>(Set.of("RMSG B calm 0", "RS+ A late", "PONG"));
        int before = 0;
        while (!awaited.isEmpty()) {
            String line = next();
            awaited.remove(line);
            before += line.startsWith("RMSG A") ? 1 : 0;
        }
        assertThat(before).isLessThan((int) (MESSAGES - dropped) / 2);
        for (int left = (int) (MESSAGES - dropped) - before; left > 0; ) {
            left -= next().startsWith("RMSG A") ? 1 : 0;
        }
        await("the memory to be free", () -> held("A") == 0 && held("B") == 0);
        assertThat(east.regions().totals().dropped()).isEqualTo(dropped);
    }

    @Test
    void aPublisherIsSlowedToThePaceOfTheGatewayAndLosesNothing() throws Exception {
        start(UnaryOperator.identity());
        RawClient flooder = regions.client(east, "a");
        RawClient calm = regions.client(east, "b");
        FutureTask<Void> flooding = new FutureTask<>(() -> {
            flood(flooder);
            return null;
        });
        Thread.startVirtualThread(flooding);
        await("a stall", () -> east.stats().stalledClients() > 0);

        assertThat(calm.exchange("PUB calm 0\r\n\r\n")).isEmpty();

        for (int left = MESSAGES; left > 0; ) {
            left -= next().startsWith("RMSG A") ? 1 : 0;
        }
        flooding.get();
        assertThat(east.regions().totals().dropped()).isZero();
    }

    @Test
    void aNodeShortOfMemoryDropsTheFloodAndKeepsTheConnection() throws Exception {
        start(options -> options.noFastProducerStall(true).maxPendingMemory(MAX_PENDING / 4));
        RawClient calm = regions.client(east, "b");
        calm.exchange("PUB calm r1 0\r\n\r\n");

        flood(regions.client(east, "a"));
        calm.exchange("PUB calm r2 0\r\n\r\n");

        await(
                "the eviction",
                () -> held("A") <= MAX_PENDING / 4 && east.regions().totals().dropped() > 0);
        List<String> others = new ArrayList<>();
        while (others.size() < 2) {
            String line = next();
            if (line.startsWith("RMSG B")) {
                others.add(line);
            }
        }
        assertThat(others).containsExactly("RMSG B calm r1 0", "RMSG B calm r2 0");
    }

    @Test
    void interestBeyondItsBoundIsPostponedAndDelaysNoOtherTenant() throws Exception {
        start(options -> options.maxSubscriptionMemory(1L << 30));
        int count = 4000;
        String token = "t".repeat(4000);
        RawClient subscriber = regions.client(east, "a");
        for (int i = 0; i < count; i++) {
            subscriber.send("SUB " + i + "." + token + " s" + i + "\r\n");
        }
        subscriber.exchange("");
        regions.client(east, "b").exchange("PUB calm 0\r\n\r\n");
        assertThat(held("A")).isLessThan(10L << 20);

        int told = 0;
        for (String line = next(); !line.startsWith("RMSG B"); line = next()) {
            told += line.endsWith(token) ? 1 : 0;
        }
        assertThat(told).isLessThan(count / 2);
        while (told < count) {
            told += next().endsWith(token) ? 1 : 0;
        }
    }

    @Test
    void aLostConnectionGivesBackAllThatWaited() throws Exception {
        start(options -> options.noFastProducerStall(true));
        flood(regions.client(east, "a"));

        link.close();

        await("the memory to be free", () -> held("A") == 0);
        await("the loss of west", () -> !east.regions().others().get("west"));
    }
}
