package io.penstock.jetstream.stream.publish;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.Stored.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.jetstream.Stored;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.state.counter.Counter;
import io.penstock.storage.StoredMessage;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CounterTest {
    private final TestingSimNode node = new TestingSimNode().start();

    @BeforeEach
    void counterStream() {
        node.create("C", "'subjects':['c.*'],'allow_msg_counter':true,'allow_atomic':true,'allow_batched':true");
    }

    private JsonNode add(String subject, String increment) {
        return node.publish(subject, "", "Nats-Incr", increment);
    }

    @Test
    void addsBeyondSixtyFourBitsAndAcrossACrash() {
        assertThat(add("c.a", "+9223372036854775807").toString())
                .isEqualTo(json("{'stream':'C','seq':1,'val':'9223372036854775807'}"));
        node.checkpoint();
        add("c.a", "3");
        add("c.b", "-1");
        node.crash();
        assertThat(add("c.a", "-1").get("val").asText()).isEqualTo("9223372036854775809");
        assertThat(node.payloads("C").get(2)).isEqualTo(json("{'val':'-1'}"));
    }

    @Test
    void countsARepeatedIncrementOnce() {
        node.publish("c.a", "", "Nats-Incr", "5", "Nats-Msg-Id", "x");
        assertThat(node.publish("c.a", "", "Nats-Incr", "5", "Nats-Msg-Id", "x")
                        .get("duplicate")
                        .asBoolean())
                .isTrue();
        assertThat(add("c.a", "0").get("val").asText()).isEqualTo("5");
    }

    @Test
    void refusesWhatIsNoIncrement() {
        assertThat(error(node.publish("c.a", ""))).isEqualTo(10169);
        assertThat(error(node.publish("c.a", "x", "Nats-Incr", "1"))).isEqualTo(10170);
        assertThat(error(add("c.a", "1.5"))).isEqualTo(10171);
        assertThat(error(node.publish("c.a", "", "Nats-Incr", "1", "Nats-Expected-Stream", "C")))
                .isEqualTo(10171);
        assertThat(error(node.publish("c.a", "", "Nats-Incr", "1", "Nats-Stream-Source", "O 1 > > c.a")))
                .isEqualTo(10227);
        assertThat(node.payloads("C")).isEmpty();
    }

    @Test
    void boundsIncrementsAndTotals() {
        String largest = "9".repeat(Counter.MAX_DIGITS);
        assertThat(error(add("c.a", largest + "9"))).isEqualTo(10171);
        assertThat(add("c.a", largest).get("val").asText()).isEqualTo(largest);
        assertThat(error(add("c.a", "1"))).isEqualTo(10171);
    }

    @Test
    void anAtomicBatchAddsToItsOwnTotalsOrNotAtAll() {
        node.send("c.a", null, "", "Nats-Incr", "2", "Nats-Batch-Id", "b", "Nats-Batch-Sequence", "1");
        node.publish(
                "c.a",
                "",
                "Nats-Incr",
                "3",
                "Nats-Batch-Id",
                "b",
                "Nats-Batch-Sequence",
                "2",
                "Nats-Batch-Commit",
                "1");
        node.send("c.a", null, "", "Nats-Incr", "7", "Nats-Batch-Id", "d", "Nats-Batch-Sequence", "1");
        assertThat(error(node.publish(
                        "c.a", "", "Nats-Batch-Id", "d", "Nats-Batch-Sequence", "2", "Nats-Batch-Commit", "1")))
                .isEqualTo(10169);
        assertThat(node.payloads("C")).containsExactly(json("{'val':'2'}"), json("{'val':'5'}"));
    }

    @Test
    void aFastBatchAddsInOrder() {
        node.send("c.a", "_INBOX.f.b.10.fail.1.0.$FI", "", "Nats-Incr", "2");
        node.send("c.a", "_INBOX.f.b.10.fail.2.1.$FI", "", "Nats-Incr", "3");
        node.send("c.a", "_INBOX.f.b.10.fail.3.2.$FI", "", "Nats-Incr", "4");
        node.loop.runAll();
        assertThat(node.payloads("C")).containsExactly(json("{'val':'2'}"), json("{'val':'5'}"), json("{'val':'9'}"));
    }

    @Test
    void republishesTheTotal() {
        node.create("R", "'subjects':['r'],'allow_msg_counter':true,'republish':{'src':'r','dest':'seen'}");
        TestingSimNode.Inbox seen = node.inbox("seen");
        add("r", "4");
        assertThat(seen.take().payload()).isEqualTo(json("{'val':'4'}"));
    }

    @Test
    void sumsItsSourcesThoughTheyRemovedIncrements() {
        node.create("D", "'subjects':['d.*'],'allow_msg_counter':true,'max_msgs_per_subject':1");
        add("d.a", "10");
        add("d.a", "20");
        add("c.a", "1");
        node.create(
                "SUM",
                "'subjects':['sum.*'],'allow_msg_counter':true,'sources':["
                        + "{'name':'C','subject_transforms':[{'src':'c.*','dest':'sum.$1'}]},{'name':'D','subject_transforms':[{'src':'d.*','dest':'sum.$1'}]}]");
        add("d.a", "5");
        StoredMessage sourced = Stored.messages(node.stream("SUM")).getLast();
        assertThat(Stored.header(sourced, "Nats-Incr")).isEqualTo("5");
        assertThat(add("sum.a", "100").get("val").asText()).isEqualTo("136");
        assertThat(Stored.header(Stored.messages(node.stream("SUM")).getLast(), "Nats-Counter-Sources"))
                .isEqualTo(json("{'C':{'c.a':'1'},'D':{'d.a':'35'}}"));
    }

    @Test
    void refusesSettingsThatWouldLoseATotal() {
        for (String more : List.of(
                "'discard':'new'",
                "'allow_msg_ttl':true",
                "'subject_delete_marker_ttl':1000000000",
                "'allow_msg_schedules':true",
                "'retention':'interest'")) {
            assertThat(node.create("X", "'allow_msg_counter':true," + more)
                            .at("/error/description")
                            .asText())
                    .startsWith("counter stream can");
        }
        assertThat(error(node.update("C", "'subjects':['c.*']"))).isEqualTo(10052);
    }

    @Test
    void dropsAClientsOwnListOfSources() {
        node.publish("c.a", "", "Nats-Incr", "1", "Nats-Counter-Sources", "broken");
        assertThat(Stored.header(Stored.messages(node.stream("C")).getFirst(), "Nats-Counter-Sources"))
                .isNull();
    }

    @Test
    void holdsTheHeadersThatAnIncrementTakesOverAgainstTheAccountsLimit() {
        for (int i = 0; i < 100; i++) {
            add("c." + "x".repeat(100) + i, "1");
        }
        node.create(
                "SUM",
                "'subjects':['sum'],'allow_msg_counter':true,'max_msgs_per_subject':1000,'sources':[{'name':'C','subject_transforms':[{'src':'c.*','dest':'sum'}]}]");
        assertThat(add("sum", "0").get("val").asText()).isEqualTo("100");
        long limit = node.api("INFO", "").get("storage").asLong() + 100_000;
        node.hosts.enable("A", node.client, new JetStreamLimits(-1, limit, -1, -1, -1, -1, -1, false, Map.of()));
        node.loop.runAll();
        for (int i = 0; i < 200; i++) {
            node.send("sum", null, "", "Nats-Incr", "1");
        }
        node.loop.runAll();
        assertThat(node.api("INFO", "").get("storage").asLong()).isBetween(limit - 50_000, limit);
    }

    @Test
    void incrementsThatStoreMuchShareAnEntryWithFewOthers() {
        for (int i = 0; i < 100; i++) {
            add("c." + "x".repeat(500) + i, "1");
        }
        node.create(
                "SUM",
                "'subjects':['sum'],'allow_msg_counter':true,'max_msgs':1,'sources':[{'name':'C','subject_transforms':[{'src':'c.*','dest':'sum'}]}]");
        long entries = node.logOf("SUM").lastIndex();
        for (int i = 0; i < 100; i++) {
            node.send("sum", null, "", "Nats-Incr", "1");
        }
        assertThat(add("sum", "0").get("val").asText()).isEqualTo("200");
        assertThat(node.logOf("SUM").lastIndex()).isGreaterThan(entries + 10);
    }
}
