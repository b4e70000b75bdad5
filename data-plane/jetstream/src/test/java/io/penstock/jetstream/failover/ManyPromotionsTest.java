package io.penstock.jetstream.failover;

import static io.penstock.jetstream.TestingRegions.SECOND;
import static io.penstock.jetstream.TestingRegions.description;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.TestingFailover;
import io.penstock.jetstream.TestingMessage;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Message;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Promoting or demoting all streams of an account at once takes about as long as one does, in virtual time. */
class ManyPromotionsTest extends TestingFailover {
    private static final String PLANNED = "{'planned':true}";

    private int count;

    private void queues(int streams) {
        count = streams;
        for (int i = 0; i < count; i++) {
            west.stream("S" + i, "'subjects':['s" + i + "'],'retention':'workqueue'");
            west.consumer("S" + i, "c", "");
            east.stream("M" + i, mirrorOf("S" + i));
            west.json("s" + i, "old");
        }
        settle();
    }

    /** Sends the control plane's request for every stream, and expects all to succeed within the time. */
    private void all(String verbAndPrefix, String body, long nanos) {
        String inbox = TestingMessage.MANAGEMENT_INBOX;
        List<Message> replies = east.subscribe(inbox);
        byte[] json = body.replace('\'', '"').getBytes(UTF_8);
        IntStream.range(0, count)
                .forEach(i -> east.client.publish(
                        "$JS.API.STREAM." + verbAndPrefix + i, inbox, TestingSimNode.headers(), json));
        regions.run(nanos);
        assertThat(replies.stream().map(reply -> description(TestingSimNode.json(reply))))
                .as(verbAndPrefix)
                .hasSize(count)
                .containsOnly("");
    }

    private void assertFirstAndLastServe() {
        for (int i : new int[] {0, count - 1}) {
            east.json("s" + i, "new");
            assertThat(work(east, "S" + i + ".c", 9)).containsExactly("old", "new");
        }
    }

    /** An account has at most 64 requests under way. */
    @ParameterizedTest
    @ValueSource(ints = {50, 70})
    void allSwitchAndReturnAtOnce(int streams) {
        queues(streams);
        all("PROMOTE.M", PLANNED, 2 * SECOND);
        all("DEMOTE.S", "", 2 * SECOND);
        settle();
        all("PROMOTE.S", PLANNED, 2 * SECOND);
        all("DEMOTE.M", "", 2 * SECOND);
        assertFirstAndLastServe();
    }

    @Test
    void anOriginWithASlowLogRecordsItsDecisionAndItsSupersessionOnce() {
        queues(1);
        List<Message> updates = west.subscribe("$JS.EVENT.ADVISORY.STREAM.UPDATED.S0");
        var decision = regions.gateways
                .client("west", "SYS")
                .subscribe("$JS.REGION.HAND_OVER.west", _ -> westRegion.log.hold());
        List<Message> replies = east.send("$JS.API.STREAM.PROMOTE.M0", PLANNED);
        regions.run(SECOND);
        decision.close();
        westRegion.log.release();
        for (int i = 0; i < 1_000 && replies.isEmpty(); i++) {
            regions.run(SECOND / 1_000);
        }
        westRegion.log.hold();
        regions.run(5 * SECOND);
        westRegion.log.release();
        settle();

        assertThat(description(TestingSimNode.json(replies.getFirst()))).isEmpty();
        assertThat(updates).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {50, 70})
    void allArePromotedAtOnceWhenTheOriginsRegionIsDead(int streams) {
        queues(streams);
        regions.gateways.cut("west");
        all("PROMOTE.M", "", SECOND);
        assertFirstAndLastServe();
    }

    @ParameterizedTest
    @CsvSource({"50, 4500", "70, 7000"})
    void allWaitTogetherForAFrozenRegion(int streams, int millis) {
        queues(streams);
        regions.gateways.silent.add("west");
        all("PROMOTE.M", "", millis * (SECOND / 1_000));
        assertFirstAndLastServe();
        regions.heal();
        all("UNCOPIED.S", "", 2 * SECOND);
    }
}
