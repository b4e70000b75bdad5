package io.penstock.jetstream.consumer;

import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.TestingSimCluster;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Deleting a consumer of a large interest stream with three replicas. */
class ReplicatedCleanupTest {
    private final TestingSimCluster nodes = new TestingSimCluster(43);

    @BeforeEach
    void fill() {
        nodes.create("S", "\"subjects\":[\"s.*\"],\"retention\":\"interest\"");
        for (String name : List.of("0", "1")) {
            nodes.createConsumer("S", "c" + name, "\"ack_policy\":\"explicit\",\"filter_subject\":\"s." + name + "\"");
        }
        for (int i = 0; i < 8_000; i++) {
            nodes.send("s." + i % 2, null, "x");
        }
        nodes.cluster.runUntil(() -> messages() == 8_000, 30 * SECOND);
    }

    private long messages() {
        return nodes.stream("S").machine().store().state().messages();
    }

    private void deleteUntilTheFirstRemoval() {
        nodes.send("$JS.API.CONSUMER.DELETE.S.c1", nodes.inbox().subject, "");
        nodes.cluster.runUntil(() -> messages() < 8_000, 10 * SECOND);
    }

    @Test
    void theNextLeaderFinishesTheRemoval() {
        deleteUntilTheFirstRemoval();
        assertThat(messages()).isGreaterThan(6_000);

        String leader = nodes.leader().name;
        nodes.crash(leader, true);
        nodes.awaitLeader();
        nodes.restart(leader);
        nodes.cluster.run(10 * SECOND);
        nodes.settle();

        assertThat(messages()).isEqualTo(4_000);
        assertThat(nodes.nodes.values())
                .extracting(node -> node.engine.streams().stateHash())
                .containsOnly(nodes.leader().engine.streams().stateHash());
    }
}
