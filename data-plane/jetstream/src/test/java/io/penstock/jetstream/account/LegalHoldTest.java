package io.penstock.jetstream.account;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.internal.Restriction;
import io.penstock.jetstream.TestingAttachment;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.protocol.mqtt.MqttStreams;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LegalHoldTest {
    private final TestingSimNode node = new TestingSimNode();

    private void claim(String... tags) {
        node.limits = TestingSimNode.UNLIMITED.withPlan(false, Restriction.of(List.of(tags)));
        node.hosts.enable("A", node.client, node.limits);
        node.loop.runAll();
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "memory"})
    void noMessageExpiresUntilTheHoldEnds(String storage) {
        node.start().create("S", "'storage':'" + storage + "','allow_msg_ttl':true,'max_age':" + 30 * SECOND);
        node.publish("S", "by age");
        node.publish("S", "by ttl", "Nats-TTL", "5s");
        claim("penstock-restriction:stop_all:legal", "penstock.legal_hold");
        node.loop.advance(60 * SECOND);
        if (storage.equals("file")) {
            node.crash();
            node.loop.advance(60 * SECOND);
        }
        assertThat(node.payloads("S")).hasSize(2);

        claim("penstock-restriction:stop_all:legal");
        node.loop.advance(2 * SECOND);
        assertThat(node.payloads("S")).isEmpty();
    }

    @Test
    void anInactiveConsumerKeepsItsMessages() {
        node.start().create("S", "'retention':'interest'");
        assertThat(error(node.createConsumer(
                        "S", "C", "\"ack_policy\":\"explicit\",\"inactive_threshold\":" + 10 * SECOND)))
                .isZero();
        node.publish("S", "kept");
        claim("penstock.legal_hold");
        node.loop.advance(60 * SECOND);
        assertThat(node.payloads("S")).containsExactly("kept");

        claim();
        node.loop.advance(60 * SECOND);
        assertThat(node.payloads("S")).isEmpty();
    }

    @Test
    void noFiringPushesAMessageOut() {
        node.start().create("S", "'subjects':['s.*'],'allow_msg_schedules':true,'max_msgs':2");
        node.publish("s.plan", "plan", "Nats-Schedule", "@every 10s", "Nats-Schedule-Target", "s.due");
        node.publish("s.due", "kept");
        claim("penstock-restriction:stop_all:legal", "penstock.legal_hold");
        node.loop.advance(60 * SECOND);
        assertThat(node.payloads("S")).containsExactly("plan", "kept");
    }

    @Test
    void aMirrorFollowsNoDeletionUntilTheHoldEnds() {
        node.start().create("S", "");
        node.create("M", "'mirror':{'name':'S'}");
        node.publish("S", "kept");
        node.loop.advance(10 * SECOND);
        claim("penstock.legal_hold");
        node.api("STREAM.MSG.DELETE.S", "{\"seq\":1}");
        node.loop.advance(60 * SECOND);
        assertThat(node.payloads("M")).containsExactly("kept");

        claim();
        node.loop.advance(10 * SECOND);
        assertThat(node.payloads("M")).isEmpty();
    }

    @Test
    void anMqttSessionStays() {
        node.start();
        new TestingAttachment(node.hosts, node.loop::advance, "device").session.detach(true, 10);
        claim("penstock.legal_hold");
        node.loop.advance(60 * SECOND);
        var sessions = node.stream(MqttStreams.QUEUE).machine().features().mqtt();
        assertThat(sessions.nextDeadline()).isLessThan(node.loop.now());

        claim();
        node.loop.advance(2 * SECOND);
        assertThat(sessions.nextDeadline()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void theArchiveOfADeletedStreamStays() {
        node.withArchive().start().create("S", "'metadata':{'penstock.local_bytes':'10kB'}");
        for (int i = 0; i < 40; i++) {
            node.publish("S", "x".repeat(1000));
        }
        node.runWithCheckpoints(30);
        List<String> archived = List.copyOf(node.objects.names());
        assertThat(archived).isNotEmpty();
        claim("penstock.legal_hold");
        node.api("STREAM.DELETE.S", "");
        node.runWithCheckpoints(200);
        assertThat(node.objects.names()).containsAll(archived);

        claim();
        node.runWithCheckpoints(200);
        assertThat(node.objects.names()).isEmpty();
    }
}
