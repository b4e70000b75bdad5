package io.penstock.jetstream.stream.publish;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.Stored;
import io.penstock.jetstream.TestingSimCluster;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.protocol.jetstream.ProducerHeaders;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Publishes with producer headers. */
public class ProducerTest {
    private final TestingSimNode node = new TestingSimNode().start();

    public static String[] headers(String producer, Object sequence, Object previous) {
        return new String[] {
            ProducerHeaders.PRODUCER,
            producer,
            ProducerHeaders.SEQUENCE,
            "" + sequence,
            ProducerHeaders.PREVIOUS,
            "" + previous
        };
    }

    private JsonNode produce(String producer, long sequence, long previous) {
        return node.publish("S", producer + sequence, headers(producer, sequence, previous));
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "memory"})
    void storesEachSequenceOnceAndAfterItsPredecessor(String storage) {
        node.createStream("S", Stored.json("'storage':'" + storage + "'"));
        produce("a", 3, 0);
        assertThat(produce("a", 3, 0).path("duplicate").asBoolean()).isTrue();
        assertThat(error(produce("a", 9, 7))).isEqualTo(19010);
        produce("b", 1, 0);
        produce("a", 7, 3);
        produce("a", 9, 7);

        assertThat(Stored.payloads(node.stream("S"))).containsExactly("a3", "b1", "a7", "a9");
        assertThat(Stored.messages(node.stream("S"))).allMatch(message -> message.headers().length == 0);
        assertThat(node.stream("S").waiting()).isZero();
    }

    @Test
    void keepsOtherHeadersAndARefusalDoesNotAdvanceTheProducer() {
        node.createStream("S", "");
        String[] headers = {ProducerHeaders.PRODUCER, "a", "Nats-Expected-Stream", "X", ProducerHeaders.SEQUENCE, "1 "};
        assertThat(error(node.publish("S", "x", headers))).isEqualTo(10060);
        headers[3] = "S";
        node.publish("S", "x", headers);

        assertThat(Stored.messages(node.stream("S")).getFirst().headers())
                .isEqualTo(TestingSimNode.headers("Nats-Expected-Stream", "S"));
    }

    @Test
    void acknowledgesARepeatAfterARestartAndWithoutRoom() {
        node.options = node.options.toBuilder().memoryBudget(1 << 20).build();
        node.createStream("S", "");
        produce("a", 1, 0);
        node.crash();
        node.hosts.accounts().get("A").memory().charge(1 << 20);

        assertThat(produce("a", 1, 0).path("duplicate").asBoolean()).isTrue();
        assertThat(error(produce("a", 2, 1))).isEqualTo(10023);
    }

    @ParameterizedTest
    @CsvSource({"'',1,0", "a,0,0", "a,'',0", "a,1.5,0", "a,99999999999999999999,0", "a,2,2", "a,2,-1"})
    void refusesMalformedHeaders(String producer, String sequence, String previous) {
        node.createStream("S", "");
        assertThat(error(node.publish("S", "x", headers(producer, sequence, previous))))
                .isEqualTo(19011);
    }

    @Test
    void batchesRefuseTheHeaders() {
        node.createStream("S", Stored.json("'allow_atomic':true,'allow_batched':true"));
        TestingSimNode.Inbox answers = node.inbox("i.>");
        node.send(
                "S",
                "i.atomic",
                "x",
                ProducerHeaders.PRODUCER,
                "a",
                ProducerHeaders.SEQUENCE,
                "1",
                "Nats-Batch-Id",
                "b",
                "Nats-Batch-Sequence",
                "1",
                "Nats-Batch-Commit",
                "1");
        node.send("S", "i.b.10.fail.1.2.$FI", "x", headers("a", 1, 0));
        node.loop.runAll();

        assertThat(answers.messages)
                .map(answer -> error(TestingSimNode.json(answer)))
                .containsExactly(19011, 19011);
    }

    @Test
    void survivesForwardingInAMove() {
        TestingSimCluster nodes = new TestingSimCluster(11);
        nodes.create("S", Stored.json("'subjects':['S']"));
        assertThat(nodes.api("STREAM.STATUS.S", "").has("producer_headers")).isTrue();

        nodes.move("S", TestingSimCluster.OTHER);
        int sent = 0;
        for (; nodes.moving("S"); sent++) {
            nodes.send("S", null, "x", headers("p" + sent, 1, 0));
            nodes.send("S", null, "x", headers("p" + sent, 1, 0));
            nodes.cluster.run(SECOND / 500);
        }
        nodes.cluster.run(5 * SECOND);

        assertThat(Stored.messages(nodes.stream("S"))).isNotEmpty().hasSize(sent);
    }
}
