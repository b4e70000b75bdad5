package io.penstock.broker.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.Broker;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.InternalClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Plain subscribers play the streams' leaders. */
class LostPullsTest {
    private static final String PULL = "$JS.API.CONSUMER.MSG.NEXT.";
    private static final String CANCELLATION = "Penstock-Resent: REPLACES\r\n\r\n{\"expires\":-1}\r\n";
    private static final String RESENT = "NATS/1.0\r\nPenstock-Resent: ADDS\r\nPenstock-Received: %d\r\n\r\n";
    private static final String TIMEOUT =
            "NATS/1.0 408 Request Timeout\r\nNats-Pending-Messages: 7\r\nNats-Pending-Bytes: 0\r\n\r\n\r\n";

    private static void publish(Broker node, String subject, String reply, String headers) {
        InternalClient client = node.accounts().find("A").internalClient(ConnectionKind.JETSTREAM);
        client.publish(Authority.REPLY, subject, reply, headers.getBytes(StandardCharsets.US_ASCII), new byte[0]);
        client.flush();
    }

    private static void answerCancellation(RawClient leader, Broker node, String reply) throws IOException {
        leader.until(CANCELLATION);
        publish(
                node,
                reply,
                null,
                "NATS/1.0 408 Request Timeout\r\nNats-Pending-Messages: 0\r\nNats-Pending-Bytes: 0\r\n\r\n");
    }

    @Test
    void theRestOfAPullFromALostLeaderGoesToTheNextOne() throws Exception {
        try (TestingRegions regions = new TestingRegions(UnaryOperator.identity())) {
            Broker east = regions.add("east");
            Broker west = regions.add("west", east);
            regions.awaitAll();
            // Unlike a client's, this subscription is not withdrawn when the node stops.
            var _ = east.accounts()
                    .getOrCreate("A")
                    .internalClient(ConnectionKind.JETSTREAM)
                    .subscribe(PULL + "LOST.*", _ -> {});
            RawClient leader = regions.client(east, "a", PULL + "LOST.*");
            RawClient healthy = regions.client(west, "a", PULL + "HEALTHY.*");
            RawClient worker = regions.client(west, "a", "in.*");
            worker.publish(PULL + "HEALTHY.c in.1", "9");
            worker.publish(PULL + "LOST.c in.2", "1");
            worker.publish(PULL + "LOST.c in.3", "777");
            leader.until("777");
            publish(east, "in.2", "$JS.ACK.LOST.c.1.1.1.1.1", "");
            publish(east, "in.3", "$JS.ACK.LOST.c.1.2.2.1.0", "");
            worker.until("1.2.2.1.0 0\r\n\r\n");

            regions.stop(east);
            RawClient next = regions.client(west, "a");
            next.send("SUB " + PULL + "LOST.* 0\r\n");
            answerCancellation(next, west, "in.3");
            assertThat(next.until(RESENT.formatted(1) + "776\r\n"))
                    .isEqualTo("HMSG " + PULL + "LOST.c 0 in.3 57 60\r\n");
            assertThat(worker.exchange("")).isEmpty();
            assertThat(healthy.exchange("")).containsOnlyOnce("HEALTHY");
        }
    }

    @Test
    void aNodeThatKnewTheLostRegionOnlyThroughARouteResendsToo() throws Exception {
        try (TestingRegions regions = new TestingRegions(UnaryOperator.identity())) {
            Broker east = regions.add("east");
            Broker first = regions.add("west", east);
            Broker second = regions.add("west", east);
            regions.awaitAll();
            Broker undialled = first.equals(regions.dialledBy(east, "west")) ? second : first;
            RawClient leader = regions.client(east, "a", PULL + "LOST.*");
            RawClient worker = regions.client(undialled, "a", "in");
            worker.publish(PULL + "LOST.c in", "777");
            leader.until("777");

            regions.stop(east);
            RawClient next = regions.client(first, "a");
            next.send("SUB " + PULL + "LOST.* 0\r\n");
            answerCancellation(next, first, "in");
            assertThat(next.until("777\r\n")).contains(PULL + "LOST.c 0 in ");
        }
    }

    @Test
    void aDeposedLeadersStatusEndsAtTheClientsNodeUnlessThePullIsNotFollowed() throws Exception {
        try (TestingHub hub = new TestingHub(1, options -> options)) {
            RawClient leader = hub.client(0, "a", PULL + "S.*");
            RawClient worker = hub.client(0, "a", "in.*");
            worker.publish(PULL + "S.c in.1", "7");
            worker.publish(PULL + "S.c in.2", "8");
            worker.publish("$JS.ACK.S.c.1.1.1.1.0 in.2", "+NXT");
            worker.until("NATS/1.0 503");
            worker.exchange("");

            publish(hub.node(0), "in.1", null, "NATS/1.0 409 Leadership Change\r\n\r\n");
            publish(hub.node(0), "in.2", null, "NATS/1.0 409 Leadership Change\r\n\r\n");

            answerCancellation(leader, hub.node(0), "in.1");
            assertThat(leader.until(RESENT.formatted(0) + "7\r\n")).endsWith(PULL + "S.c 0 in.1 57 58\r\n");
            assertThat(worker.exchange(""))
                    .isEqualTo("HMSG in.2 0 34 34\r\nNATS/1.0 409 Leadership Change\r\n\r\n\r\n");
        }
    }

    @Test
    void aPullThatFoundNoRespondersTimesOutWhenItsOwnAccountHasALeader() throws Exception {
        try (TestingHub hub = new TestingHub(1, options -> options)) {
            RawClient worker = hub.client(0, "a", "in.*");
            worker.publish(PULL + "THEIRS.c in.1", "7");
            worker.publish(PULL + "OURS.c in.2", "7");
            worker.exchange("");

            hub.client(0, "b", PULL + "THEIRS.*");
            hub.client(0, "a", PULL + "OURS.*");
            assertThat(worker.until(TIMEOUT)).startsWith("HMSG in.2 0 ");
            assertThat(worker.exchange("")).isEmpty();
        }
    }

    @Test
    void everySubscriptionOfAPoolIsTold() throws Exception {
        try (TestingHub hub = new TestingHub(1, options -> options)) {
            RawClient pool = hub.client(0, "a");
            for (int worker = 0; worker < 300; worker++) {
                pool.send("SUB in." + worker + " " + worker + "\r\n");
                pool.publish(PULL + "S.c in." + worker, "7");
            }
            pool.exchange("");

            hub.client(0, "a", PULL + "S.*");
            Set<String> told = new HashSet<>();
            while (told.size() < 300) {
                told.add(pool.until(TIMEOUT));
            }
            assertThat(pool.exchange("")).isEmpty();
        }
    }
}
