package io.penstock.jetstream;

import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.AckPolicy;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.JetStreamJson;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Consumers while a node of the cluster may run the previous release. */
class ConsumerUpgradeTest {
    private final TestingSimCluster nodes = new TestingSimCluster(1);

    @BeforeEach
    void createStreams() {
        nodes.ofLastRelease.add("n3");
        nodes.create("S", "\"subjects\":[\"s.*\"]");
        nodes.create("DEAD", "\"subjects\":[\"dead\"]");
    }

    @Test
    void refusesNewFeaturesByName() {
        Map.of(
                        "\"ack_policy\":\"flow_control\",\"deliver_subject\":\"to\"",
                        "ack policy flow_control",
                        "\"priority_policy\":\"overflow\",\"priority_groups\":[\"g\"]",
                        "priority groups",
                        "\"ack_policy\":\"explicit\",\"metadata\":{\"penstock.key_token\":\"2\"}",
                        "consumer metadata penstock.*",
                        "\"ack_policy\":\"explicit\",\"metadata\":{\"penstock.hold\":\"1m\"}",
                        "consumer metadata penstock.hold",
                        "\"ack_policy\":\"explicit\",\"metadata\":{\"penstock.nak_delay\":\"1s\"}",
                        "consumer metadata penstock.nak_delay",
                        "\"ack_policy\":\"explicit\",\"metadata\":{\"penstock.managed_fields\":\"\"}",
                        "consumer metadata penstock.managed_fields")
                .forEach((config, name) -> assertThat(nodes.createConsumer("S", "c", config)
                                .at("/error/description")
                                .asText())
                        .isEqualTo(name + " can be used once all nodes of the cluster run this release"));
    }

    @Test
    void acceptsMetadataOfThePreviousReleaseAndActsOnItOnlyAfterTheUpgrade() {
        ConsumerConfig config = ConsumerConfig.builder()
                .durableName("c")
                .ackPolicy(AckPolicy.EXPLICIT)
                .ackWait(30 * SECOND)
                .maxWaiting(9)
                .metadata(
                        Map.of("penstock.key_token", "2", "penstock.dead_letter_subject", "dead", "penstock.team", "a"))
                .build();
        byte[] put = new ByteWriter(64)
                .text("c")
                .text("")
                .varint(0)
                .block(JetStreamJson.write(config))
                .toBytes();
        StreamLeader stream = nodes.stream("S");
        stream.group()
                .loop()
                .execute(() -> stream.group().propose(RecordType.CONSUMER_PUT, stream.id(), put, Waiter.NOBODY));
        nodes.publish("s.a", "1", "1");
        nodes.publish("s.a", "2", "2");
        TestingSimCluster.Inbox inbox = nodes.pull("S", "c", "2");
        List<Message> both = List.of(inbox.await(SECOND), inbox.await(SECOND));
        nodes.request(SECOND, both.getFirst().reply(), "+TERM");
        assertThat(stream.machine().consumer("c").deadLetters()).isNull();

        nodes.ofLastRelease.clear();
        String kept =
                "\"ack_policy\":\"explicit\",\"max_waiting\":9,\"metadata\":{\"penstock.dead_letter_subject\":\"dead\",\"penstock.team\":";
        assertThat(nodes.createConsumer("S", "c", kept + "\"b\"}").toString()).contains("is not known");
        assertThat(nodes.createConsumer("S", "c", kept + "\"a\"}").get("error")).isNull();
        nodes.request(SECOND, both.getLast().reply(), "+TERM");
        nodes.cluster.run(SECOND);
        assertThat(TestingWorker.payloads(
                        TestingWorker.stored(nodes.stream("DEAD").machine())))
                .containsExactly("2");
    }
}
