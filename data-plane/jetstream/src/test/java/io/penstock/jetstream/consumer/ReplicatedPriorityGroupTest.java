package io.penstock.jetstream.consumer;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.Stored.json;
import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Message;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Priority groups on three replicas, before and after the leader is lost. In virtual time. */
class ReplicatedPriorityGroupTest {
    private final TestingMembers cluster = new TestingMembers(1, 3, 3, "");
    private int inboxes;

    private void create(String policy) {
        cluster.awaitGroups(3);
        assertThat(error(cluster.create("S", 3, ""))).isZero();
        String config =
                "'ack_policy':'explicit','ack_wait':3600000000000,'priority_groups':['g'],'priority_policy':'%s'";
        assertThat(error(cluster.createConsumer("S", "c", json(config.formatted(policy)))))
                .isZero();
    }

    private List<Message> pull(String fields) {
        List<Message> got = new ArrayList<>();
        String inbox = "worker." + ++inboxes;
        var _ = cluster.client.subscribe(inbox, message -> got.add(Message.of(message)));
        byte[] body = json("{'group':'g'," + fields + "}").getBytes(StandardCharsets.UTF_8);
        cluster.client.publish("$JS.API.CONSUMER.MSG.NEXT.S.c", inbox, TestingSimNode.headers(), body);
        cluster.nodes.run(SECOND);
        return got;
    }

    private void publish(int messages) {
        for (int i = 0; i < messages; i++) {
            assertThat(cluster.store("S.a")).isZero();
        }
        cluster.nodes.run(SECOND);
    }

    private void crashLeader() {
        cluster.crash(cluster.info("S").at("/cluster/leader").asText(), true);
        cluster.nodes.run(20 * SECOND);
    }

    @Test
    void aNewLeaderCountsTheBacklogForOverflowRequests() {
        create("overflow");
        publish(3);
        assertThat(pull("'batch':1")).hasSize(1);
        crashLeader();

        assertThat(pull("'batch':1,'min_pending':3")).isEmpty();
        assertThat(pull("'batch':1,'min_ack_pending':2")).isEmpty();
        assertThat(pull("'batch':1,'min_pending':2")).hasSize(1);
    }

    @Test
    void aNewLeaderServesTheLowerPriorityFirst() {
        create("prioritized");
        crashLeader();
        List<Message> later = pull("'batch':9,'priority':5");
        List<Message> first = pull("'batch':2,'priority':1");

        publish(3);

        assertThat(first).hasSize(2);
        assertThat(later).hasSize(1);
    }

    @Test
    void aNewLeaderPinsOneClientUnderANewId() {
        create("pinned_client");
        List<Message> before = pull("'batch':1");
        publish(1);
        String old = before.getFirst().header("Nats-Pin-Id");
        crashLeader();
        List<Message> pinned = pull("'batch':9");
        List<Message> standby = pull("'batch':9");

        publish(2);

        assertThat(pinned).hasSize(2);
        assertThat(pinned.getFirst().header("Nats-Pin-Id")).isNotEmpty().isNotEqualTo(old);
        assertThat(standby).isEmpty();
        assertThat(pull("'id':'" + old + "'").getFirst().status()).isEqualTo("423 Nats-Pin-Id mismatch");
    }
}
