package io.penstock.broker.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.Broker;
import io.penstock.broker.ConnectionKind;
import java.util.HashSet;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Plain subscribers play the streams' leaders. */
class LostPullsTest {
    private static final String PULL = "$JS.API.CONSUMER.MSG.NEXT.";
    private static final String STATUS = "NATS/1.0 409 Leadership Change\r\n\r\n\r\n";

    @Test
    void onlyTheLastPullFromALostLeaderIsToldOfTheNextOne() throws Exception {
        try (TestingRegions regions = new TestingRegions(UnaryOperator.identity())) {
            Broker east = regions.add("east");
            Broker west = regions.add("west", east);
            regions.awaitAll();
            // Unlike a client's, this subscription is not withdrawn when the node stops.
            var _ = east.accounts()
                    .find("A")
                    .internalClient(ConnectionKind.JETSTREAM)
                    .subscribe(PULL + "LOST.*", _ -> {});
            RawClient leader = regions.client(east, "a", PULL + "LOST.*");
            regions.client(west, "a", PULL + "HEALTHY.*");
            RawClient worker = regions.client(west, "a", "in.*");
            worker.publish(PULL + "HEALTHY.c in.1", "");
            worker.publish(PULL + "LOST.c in.2", "");
            worker.publish(PULL + "LOST.c in.3", "last");
            leader.until("last");

            regions.stop(east);
            regions.client(west, "a", PULL + "LOST.*");
            assertThat(worker.until(STATUS)).isEqualTo("HMSG in.3 0 34 34\r\n");
            worker.send("PING\r\n");
            assertThat(worker.until("PONG")).isEmpty();
        }
    }

    @Test
    void aNodeThatKnewTheLostRegionOnlyThroughARouteTellsItsClientsToo() throws Exception {
        try (TestingRegions regions = new TestingRegions(UnaryOperator.identity())) {
            Broker east = regions.add("east");
            Broker first = regions.add("west", east);
            Broker second = regions.add("west", east);
            regions.awaitAll();
            Broker undialled = first.equals(regions.dialledBy(east, "west")) ? second : first;
            RawClient leader = regions.client(east, "a", PULL + "LOST.*");
            RawClient worker = regions.client(undialled, "a", "in");
            worker.publish(PULL + "LOST.c in", "pull");
            leader.until("pull");

            regions.stop(east);
            regions.client(first, "a", PULL + "LOST.*");
            assertThat(worker.until(STATUS)).isEqualTo("HMSG in 0 34 34\r\n");
        }
    }

    @Test
    void theJavaClientIsAlsoToldToResetItsCounts() throws Exception {
        try (TestingHub hub = new TestingHub(1, options -> options);
                RawClient worker =
                        RawClient.connect(hub.node(0).clientAddress().getPort(), "\"user\":\"a\",\"lang\":\"java\"")) {
            worker.send("SUB in 0\r\n");
            worker.publish(PULL + "S.c in", "");
            worker.until("503");

            hub.client(0, "a", PULL + "S.*");
            worker.until("409 Leadership Change");
            assertThat(worker.until("\r\n\r\n"))
                    .contains("Nats-Pending-Messages: 2000000000", "Nats-Pending-Bytes: 1000000000000000000");
        }
    }

    @Test
    void aPullDuringAnElectionIsToldOfTheLeaderInItsOwnAccount() throws Exception {
        try (TestingHub hub = new TestingHub(1, options -> options)) {
            RawClient worker = hub.client(0, "a", "in.*");
            worker.publish(PULL + "THEIRS.c in.1", "");
            worker.publish(PULL + "OURS.c in.2", "");
            worker.send("PING\r\n");
            worker.until("PONG\r\n");

            hub.client(0, "b", PULL + "THEIRS.*");
            hub.client(0, "a", PULL + "OURS.*");
            assertThat(worker.until(STATUS)).isEqualTo("HMSG in.2 0 34 34\r\n");
            worker.send("PING\r\n");
            assertThat(worker.until("PONG")).isEmpty();
        }
    }

    @Test
    void everySubscriptionOfAPoolIsToldUpToTheLimit() throws Exception {
        try (TestingHub hub = new TestingHub(1, options -> options)) {
            RawClient pool = hub.client(0, "a");
            for (int worker = 0; worker <= 256; worker++) {
                pool.send("SUB in." + worker + " " + worker + "\r\n");
                pool.publish(PULL + "S.c in." + worker, "");
            }
            pool.exchange("");

            hub.client(0, "a", PULL + "S.*");
            Set<String> told = new HashSet<>();
            while (told.size() < 256) {
                told.add(pool.until(STATUS));
            }
            assertThat(told).noneMatch(line -> line.contains("in.0 "));
            assertThat(pool.exchange("")).isEmpty();
        }
    }
}
