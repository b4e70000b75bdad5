package io.penstock.jetstream.mqtt;

import static io.penstock.jetstream.TestingAttachment.message;
import static io.penstock.jetstream.TestingMembers.SECOND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.broker.internal.OpenRegions;
import io.penstock.broker.mqtt.port.Result;
import io.penstock.jetstream.TestingAttachment;
import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.TestingMessage;
import io.penstock.jetstream.TestingRegions;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.mqtt.MqttStreams;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** MQTT connections on another node than the leader of their queue. */
class MqttLinkTest {
    enum Fault {
        LOST_FRAMES,
        STEP_DOWN,
        CRASH,
        CUT_OFF,
        MOVE
    }

    private static StreamLeader queue(TestingMembers cluster) {
        return cluster.members.values().stream()
                .map(member -> member.host.stream(MqttStreams.QUEUE))
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow();
    }

    private static TestingAttachment connect(TestingMembers cluster, String node, String clientId) {
        return new TestingAttachment(cluster.members.get(node).host.hosts(), cluster.nodes::run, clientId);
    }

    private static void manage(TestingMembers cluster, String verb, byte[] body) {
        cluster.client.publish(
                "$JS.API.STREAM." + verb + "." + MqttStreams.QUEUE, TestingMessage.MANAGEMENT_INBOX, new byte[0], body);
    }

    private static void inject(Fault fault, TestingMembers cluster, StreamLeader queue) {
        String leader = queue.group().options().serverName();
        switch (fault) {
            case LOST_FRAMES -> cluster.router.isolate(leader);
            case STEP_DOWN -> manage(cluster, "LEADER.STEPDOWN", "{}".getBytes(UTF_8));
            case CRASH -> cluster.crash(leader, true);
            case CUT_OFF -> cluster.isolate(leader);
            case MOVE ->
                manage(
                        cluster,
                        "UPDATE",
                        JetStreamJson.write(queue.machine().config().toBuilder()
                                .numReplicas(2)
                                .build()));
        }
    }

    @ParameterizedTest
    @EnumSource
    void pipelinedPublishesArriveOnceAndInOrder(Fault fault) {
        TestingMembers cluster = new TestingMembers(7, 3, 3, "");
        cluster.awaitGroups(3);
        assertThat(connect(cluster, "n1", "first").ended).isNull();
        StreamLeader before = queue(cluster);
        assertThat(before.machine().config().numReplicas()).isEqualTo(3);
        assertThat(cluster.api("INFO", "").get("streams").asInt()).isZero();
        String other = before.group().options().serverName().equals("n2") ? "n3" : "n2";
        TestingAttachment publisher = connect(cluster, other, "publisher");
        TestingAttachment subscriber = connect(cluster, other, "subscriber");
        subscriber.subscribe("t");

        List<String> sent = IntStream.range(0, 400).mapToObj(Integer::toString).toList();
        List<Object> results = new ArrayList<>();
        for (int i = 0; i < sent.size(); i++) {
            publisher.session.retain(message("t", sent.get(i)), results::add);
            publisher.session.publish(message("t", sent.get(i)), 1, i + 1, results::add);
            cluster.nodes.run(fault == Fault.MOVE ? SECOND / 100 : SECOND / 2_000);
            if (i == 50) {
                inject(fault, cluster, before);
            } else if (i == 70 && fault == Fault.LOST_FRAMES) {
                cluster.router.heal();
            }
        }
        publisher.await(() -> results.size() == 2 * sent.size());
        cluster.nodes.run(20 * SECOND);

        assertThat(results).hasOnlyElementsOfType(Result.Done.class);
        assertThat(subscriber.received).isEqualTo(sent);
        assertThat(subscriber.retained("t")).containsExactly("t=399");
        assertThat(queue(cluster).equals(before)).isEqualTo(fault == Fault.LOST_FRAMES);
        assertThat(queue(cluster).machine().store().state().messages()).isZero();
    }

    @Test
    void withoutALeaderNewConnectionsAreRefusedAndIdleOnesStay() {
        TestingMembers cluster = new TestingMembers(7, 3, 3, "");
        cluster.awaitGroups(3);
        TestingAttachment idle = connect(cluster, "n1", "idle");
        cluster.crash("n2", false);
        cluster.crash("n3", false);
        cluster.nodes.run(30 * SECOND);
        assertThat(connect(cluster, "n1", "late").ended).startsWith("UNAVAILABLE");

        cluster.restart("n2");
        cluster.awaitGroups(3);
        idle.subscribe("t");
    }

    @Test
    void aPublishIsNotSentAfterAnEarlierOneTimedOut() {
        TestingMembers cluster = new TestingMembers(7, 3, 3, "");
        cluster.awaitGroups(3);
        TestingAttachment subscriber = connect(cluster, "n1", "subscriber");
        subscriber.subscribe("t");
        String other = queue(cluster).group().options().serverName().equals("n2") ? "n3" : "n2";
        TestingAttachment publisher = connect(cluster, other, "publisher");
        cluster.router.isolate(other);
        publisher.session.publish(message("t", "1"), 1, 1, _ -> {});
        cluster.nodes.run(4 * SECOND);
        publisher.session.publish(message("t", "2"), 1, 2, _ -> {});
        publisher.await(() -> publisher.ended != null);
        cluster.router.heal();
        cluster.nodes.run(5 * SECOND);

        connect(cluster, other, "publisher").session.publish(message("t", "1"), 1, 1, _ -> {});
        subscriber.await(() -> !subscriber.received.isEmpty());
        assertThat(subscriber.received).containsExactly("1");
    }

    @Test
    void theStreamsAreCreatedWhileANodeIsDown() {
        TestingMembers cluster = new TestingMembers(7, 3, 3, "");
        cluster.awaitGroups(3);
        cluster.nodes.run(5 * SECOND);
        cluster.crash("n3", false);
        cluster.nodes.run(30 * SECOND);

        assertThat(connect(cluster, "n1", "a").ended).isNull();
        assertThat(queue(cluster).machine().config().numReplicas()).isEqualTo(3);
    }

    @Test
    void theStreamsGainReplicasWhenThePlanAllowsMore() {
        TestingMembers cluster = new TestingMembers(7, 3, 3, "");
        cluster.awaitGroups(3);
        cluster.limit(new JetStreamLimits(0, 0, 0, 0, -1, -1, -1, false, Map.of("R2", TestingSimNode.UNLIMITED)));
        TestingAttachment first = connect(cluster, "n1", "a");
        first.subscribe("t");
        assertThat(queue(cluster).machine().config().numReplicas()).isEqualTo(2);

        cluster.limit(TestingSimNode.UNLIMITED);
        connect(cluster, "n2", "b").session.publish(message("t", "x"), 1, 1, _ -> {});
        cluster.nodes.run(20 * SECOND);

        assertThat(queue(cluster).group().assignments().ofAccount("A"))
                .extracting(stream -> stream.config().numReplicas())
                .containsExactly(3, 3);
        assertThat(first.received).containsExactly("x");
    }

    @Test
    void allRegionsUseTheStreamsOfTheHomeRegion() {
        TestingRegions regions = new TestingRegions("east", "west");
        regions.limit(TestingSimNode.UNLIMITED.withRegions(new OpenRegions(List.of("west", "east"), false)));
        regions.get(1).a.stream("S", "'subjects':['s.>']");
        TestingAttachment east = new TestingAttachment(regions.get(0).hosts, regions::run, "e");
        TestingAttachment west = new TestingAttachment(regions.get(1).hosts, regions::run, "w");
        east.subscribe("t");
        east.retain(message("t", "kept"));
        west.session.publish(message("t", "hello"), 1, 1, _ -> {});

        east.await(() -> east.received.contains("hello"));
        assertThat(west.retained("t")).containsExactly("t=kept");
        assertThat(regions.get(0).hosts.accounts().get("A").directory().size()).isZero();
        assertThat(TestingRegions.texts(regions.get(0).a.ok("STREAM.NAMES", "").get("streams")))
                .containsExactly("S");
        assertThat(east.session.hasStream("s.a")).isTrue();
        assertThat(east.session.hasStream("t")).isFalse();
    }

    @Test
    void aThirdRegionFindsBothQueuesOfAPartition() {
        TestingRegions regions = new TestingRegions("east", "west", "south");
        regions.cut(regions.get(1));
        for (int i = 0; i < 2; i++) {
            new TestingAttachment(regions.get(i).hosts, regions::run, "d").subscribe("t");
        }
        regions.heal();
        TestingRegions.Client south = regions.get(2).a;
        var answers = south.subscribe(TestingMessage.MANAGEMENT_INBOX);

        for (String request : List.of(
                "API.STREAM.INFO.",
                "region-west.API.STREAM.DELETE.",
                "region-east.API.STREAM.DELETE.",
                "API.STREAM.INFO.")) {
            south.client.publish(
                    "$JS." + request + MqttStreams.QUEUE,
                    TestingMessage.MANAGEMENT_INBOX,
                    TestingSimNode.headers(),
                    new byte[0]);
            regions.run(TestingRegions.SECOND);
        }

        assertThat(answers)
                .extracting(answer ->
                        TestingSimNode.json(answer).at("/error/err_code").asInt())
                .containsExactly(0, 0, 0, 10059);
        var info = TestingSimNode.json(answers.getFirst());
        assertThat(info.at("/cluster/name").asText()).isEqualTo("east");
        assertThat(info.at("/conflicts/0/region").asText()).isEqualTo("west");
    }
}
