package io.penstock.jetstream.failover;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.TestingRegions.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.TestingFailover;
import io.penstock.jetstream.TestingSimNode.Message;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a promotion does with consumers that are no workers: readers of the mirror, and watchers of the origin. */
class FailoverReadersTest extends TestingFailover {
    private static final String WATCHER =
            "'ack_policy':'none','max_deliver':1,'flow_control':true,'idle_heartbeat':30000000000";

    private void promoteWithReader(String retention) {
        mirrored("S", ",'retention':'" + retention + "'");
        west.consumer("S", "c", "'filter_subject':'s.a'");
        east.consumer("M", "reader", "");
        publish(west, 1, 2);
        promote();
    }

    private void promote() {
        east.ok("STREAM.PROMOTE.M", "{'planned':true}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"workqueue", "interest"})
    void anIdleReaderKeepsNoFinishedJob(String retention) {
        promoteWithReader(retention);
        eastRegion.restart();
        settle();
        publish(east, 3, 3);
        assertThat(work(east, "S.c", 9)).containsExactly("1", "2", "3");
        assertThat(east.messages("S")).isZero();
    }

    @Test
    void aReaderTakesNoJob() {
        promoteWithReader("workqueue");
        east.json("s.b", "for a later worker");
        assertThat(work(east, "M.reader", 9)).hasSize(3);
        assertThat(east.messages("S")).isEqualTo(3);
    }

    @Test
    void onlyWorkersConflictWithEachOther() {
        promoteWithReader("workqueue");
        east.consumer("S", "c", "'filter_subject':'s.a','max_deliver':9");
        east.consumer("M", "reader", "'max_deliver':9");
        assertThat(error(createUnfiltered())).isEqualTo(10099);
        east.ok("CONSUMER.DELETE.S.c", "");
        assertThat(error(createUnfiltered())).isZero();
    }

    private JsonNode createUnfiltered() {
        return east.api(
                "CONSUMER.CREATE.S.all", "{'stream_name':'S','config':{'durable_name':'all','ack_policy':'explicit'}}");
    }

    @Test
    void aConsumerWithTheNameOfAWorkerTakesItsPlace() {
        mirrored("S", ",'retention':'workqueue'");
        east.consumer("M", "c", "");
        west.consumer("S", "c", "");
        publish(west, 1, 2);
        settle();
        failOver();
        assertThat(work(east, "S.c", 9)).containsExactly("1", "2");
        assertThat(east.messages("S")).isZero();
    }

    @Test
    void theNextStandbyGetsNoReader() {
        promoteWithReader("workqueue");
        north.stream("NEXT", mirrorOf("M"));
        settle();
        assertThat(consumers("NEXT")).containsExactly("c");
    }

    private List<Message> listen(String stream, String consumer) {
        List<Message> heard = north.subscribe("to");
        north.ok(
                "CONSUMER.CREATE." + stream,
                "{'stream_name':'%s','config':{'deliver_subject':'to',%s}}".formatted(stream, consumer));
        settle();
        return heard;
    }

    /** Clients create an ordered consumer again when its sequence skips a number. */
    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void aWatcherSeesAGapSoonAfterThePromotion(int values) {
        mirrored("KV_b", "");
        publish(west, 1, values);
        List<Message> heard = listen("KV_b", WATCHER);
        promote();
        assertThat(heard).hasSize(values);
        regions.run(2 * SECOND);
        assertThat(heard).hasSize(values + 1);
        assertThat(heard.getLast().subject()).as("it names no key").isEqualTo("to");
        assertThat(heard.getLast().reply().split("\\.")[6]).isEqualTo(Integer.toString(values + 2));
    }

    /** The request waits behind a publish until the origin has heard of the promotion. */
    @Test
    void aWatcherThatIsCreatedOnAWakingOriginSeesAGap() {
        mirrored("KV_b", "");
        publish(west, 1, 1);
        settle();
        freezeWest(10 * SECOND);
        failOver();
        List<Message> heard = west.subscribe("to");
        west.send("s.a", "2");
        west.send("$JS.API.CONSUMER.CREATE.KV_b", watcher("to"));
        regions.run(10 * SECOND);
        regions.heal();
        settle();
        assertThat(heard).map(Message::subject).containsExactly("to");

        List<Message> stale = west.subscribe("stale");
        west.api("west", "CONSUMER.CREATE.KV_b", watcher("stale"));
        settle();
        assertThat(stale)
                .as("a reader that names the region")
                .map(Message::payload)
                .containsExactly("1");
    }

    private static String watcher(String subject) {
        return "{'stream_name':'KV_b','config':{'deliver_subject':'%s',%s}}".formatted(subject, WATCHER);
    }

    @Test
    void anOrderedConsumerOfAStreamSeesTheGapInAHeartbeat() {
        mirrored("S", "");
        publish(west, 1, 1);
        List<Message> heard = listen("S", WATCHER);
        promote();
        regions.run(2 * SECOND);
        assertThat(heard).map(Message::status).containsExactly("", "100 Idle Heartbeat");
        assertThat(heard.getLast().header("Nats-Last-Consumer")).isEqualTo("3");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"'ack_policy':'none'", "'ack_policy':'explicit','flow_control':true,'idle_heartbeat':30000000000"
            })
    void otherPushConsumersSeeNoGap(String consumer) {
        mirrored("KV_b", "");
        List<Message> heard = listen("KV_b", consumer);
        promote();
        settle();
        assertThat(heard).isEmpty();
    }
}
