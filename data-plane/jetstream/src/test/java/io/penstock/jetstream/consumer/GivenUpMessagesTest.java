package io.penstock.jetstream.consumer;

import static io.penstock.jetstream.TestingWorker.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.TestingSimCluster;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingWorker;
import io.penstock.jetstream.state.consumer.ConsumerState;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A message that reached max_deliver costs nothing once it has left the stream. */
class GivenUpMessagesTest {
    private static final int COUNT = 5_000;
    private static final String ONCE = "\"max_deliver\":1,\"max_ack_pending\":-1,\"ack_wait\":1000000000";

    private final TestingSimNode node = new TestingSimNode().start();
    private final TestingWorker worker = new TestingWorker(node, "S", "c");

    private void giveUp(String stream, String consumer) {
        node.create("S", "'subjects':['s.*']" + stream);
        worker.put(ONCE + consumer);
        for (int i = 0; i < COUNT; i++) {
            node.send("s." + i % 2, null, "x");
        }
        node.loop.runAll();
        assertThat(worker.fetch(COUNT)).hasSize(COUNT);
        node.loop.advance(2 * SECOND);
        assertThat(live().givenUpCount()).isEqualTo(COUNT);
    }

    private ConsumerState live() {
        return node.stream("S").consumer("c").live();
    }

    private int logged() {
        return node.stream("S").machine().consumer("c").givenUpCount();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        STREAM.PURGE.S      | {}                                                  | 0    | 0
        STREAM.PURGE.S      | {}                                                  | 0    | 20
        STREAM.PURGE.S      | {"filter":"s.1"}                                    | 2500 | 0
        STREAM.MSG.DELETE.S | {"seq":4500}                                        | 4999 | 20
        STREAM.UPDATE.S     | {"name":"S","subjects":["s.*"],"max_msgs":10}       | 10   | 0
        STREAM.UPDATE.S     | {"name":"S","subjects":["s.*"],"max_age":500000000} | 0    | 20
        """)
    void isForgottenWhenItIsRemoved(String request, String body, int left, int idleSeconds) {
        giveUp("", "");
        node.loop.advance(idleSeconds * SECOND);

        assertThat(node.api(request, body).has("error")).isFalse();

        node.loop.advance(3 * SECOND);
        assertThat(live().givenUpCount()).isEqualTo(left);
        assertThat(logged()).isEqualTo(left);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        ,'storage':'memory' | ``
        ``                  | ,"mem_storage":true
        """)
    void isForgottenWithoutALog(String stream, String consumer) {
        giveUp(stream, consumer);

        node.api("STREAM.PURGE.S", "");

        node.loop.advance(3 * SECOND);
        assertThat(live().progressBytes()).isZero();
        assertThat(logged()).isZero();
    }

    @Test
    void aCheckpointThatHasRemovedOnesIsHealed() {
        giveUp("", "");
        node.api("STREAM.PURGE.S", "");
        node.checkpoint();
        node.crash();
        assertThat(logged()).isEqualTo(COUNT);

        node.loop.advance(3 * SECOND);

        assertThat(logged()).isZero();
    }

    @Test
    void allReplicasForgetIt() {
        TestingSimCluster nodes = new TestingSimCluster(7);
        nodes.create("S", "\"subjects\":[\"s\"]");
        nodes.createConsumer("S", "c", "\"ack_policy\":\"explicit\"," + ONCE);
        nodes.publish("s", "1", "1");
        nodes.publish("s", "2", "2");
        nodes.pull("S", "c", "2");
        nodes.cluster.run(3 * SECOND);

        nodes.api("STREAM.MSG.DELETE.S", "{\"seq\":2}");

        nodes.cluster.run(3 * SECOND);
        assertThat(nodes.stream("S").machine().consumer("c").givenUpFrom(0)).containsExactly(1L);
        nodes.settle();
        nodes.assertEqualReplicas();
    }
}
