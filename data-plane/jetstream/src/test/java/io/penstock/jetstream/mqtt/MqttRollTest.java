package io.penstock.jetstream.mqtt;

import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static io.penstock.protocol.mqtt.MqttStreams.QUEUE;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.mqtt.port.Attach;
import io.penstock.broker.mqtt.port.UserName;
import io.penstock.jetstream.TestingAttachment;
import io.penstock.jetstream.TestingSimCluster;
import io.penstock.protocol.mqtt.MqttStreams;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A full queue and its stored sessions, while the cluster rolls from 0.6.0. */
class MqttRollTest {
    private final TestingSimCluster cluster = new TestingSimCluster(1);

    private TestingAttachment connect(String clientId, String user) {
        Attach request = new Attach(clientId, false, 3_600, 16, null, "", new UserName(user, List.of()));
        return new TestingAttachment(cluster.awaitLeader().hosts, cluster.cluster::run, request);
    }

    private void leave(String name) {
        TestingAttachment device = connect(name, name);
        device.subscribe(name);
        device.session.detach(false, 3_600);
    }

    private void sendAndOverflow(String command) {
        cluster.request(5 * SECOND, "$MQTT.send.quiet", command);
        for (int i = 0; i < 40; i++) {
            cluster.request(5 * SECOND, "$MQTT.send.large", "x".repeat(1_000));
        }
        cluster.cluster.run(2 * SECOND);
        assertThat(cluster.stream(QUEUE).machine().store().bytes()).isBetween(18_000L, 20_000L);
    }

    @Test
    void theOldRulesHoldUntilEveryNodeHasTheNewOnesAndAReplayKeepsBoth() {
        cluster.assignments.upgraded = false;
        cluster.create(QUEUE, "\"retention\":\"interest\",\"max_bytes\":20000");
        cluster.create(MqttStreams.RETAINED, "");
        leave("quiet");
        leave("large");
        sendAndOverflow("dropped");
        var quiet = cluster.stream(QUEUE).machine().features().mqtt().session("quiet");
        assertThat(quiet.attachment().userName()).isEmpty();

        cluster.assignments.upgraded = true;
        sendAndOverflow("kept");
        TestingAttachment back = connect("quiet", "quiet");
        cluster.cluster.run(SECOND);
        assertThat(back.received).containsExactly("kept");
        back.session.detach(false, 3_600);

        String follower = cluster.follower();
        cluster.crash(follower, false);
        cluster.restart(follower);
        cluster.settle();
        cluster.assertEqualReplicas();
        cluster.moveLeader(follower);
        assertThat(connect("quiet", "other").ended).startsWith("FOREIGN_SESSION");
    }
}
