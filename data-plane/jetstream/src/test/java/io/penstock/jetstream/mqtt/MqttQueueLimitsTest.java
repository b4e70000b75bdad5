package io.penstock.jetstream.mqtt;

import static io.penstock.jetstream.TestingAttachment.message;
import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.broker.internal.Restriction;
import io.penstock.broker.mqtt.port.Queued;
import io.penstock.broker.mqtt.port.Result;
import io.penstock.broker.mqtt.port.TopicSubscription;
import io.penstock.jetstream.Answers;
import io.penstock.jetstream.TestingAttachment;
import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.TestingMessage;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.jetstream.config.MqttStreamConfigs;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.mqtt.MqttDrop;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.DiscardPolicy;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.mqtt.MqttStreams;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The MQTT queue under storage limits, while an absent device subscribes to {@code t}. */
class MqttQueueLimitsTest {
    private static final String KILOBYTE = "x".repeat(1_000);

    private final TestingSimNode node = new TestingSimNode();
    private TestingAttachment publisher;

    enum Limit {
        POOLED,
        PLAIN,
        NODE
    }

    private static JetStreamLimits storage(long bytes, boolean pooled) {
        return new JetStreamLimits(0, bytes, -1, -1, -1, -1, -1, false, Map.of()).withPlan(pooled, Restriction.NONE);
    }

    private void start(Limit kind, long bytes) {
        if (kind == Limit.NODE) {
            node.options = JetStreamOptions.builder(Path.of("unused"), "n1")
                    .maxStorage(bytes)
                    .build();
        }
        node.start();
        limit(storage(kind == Limit.NODE ? -1 : bytes, kind == Limit.POOLED));
        leave(connect("absent"));
        publisher = connect("publisher");
    }

    private static void leave(TestingAttachment device) {
        device.subscribe("t");
        device.session.detach(false, 3_600);
    }

    private TestingAttachment connect(String clientId) {
        return new TestingAttachment(node.hosts, node.loop::advance, clientId);
    }

    private void limit(JetStreamLimits limits) {
        node.hosts.enable("A", node.client, limits);
        node.loop.advance(2 * SECOND);
    }

    private StreamMachine queue() {
        return node.stream(MqttStreams.QUEUE).machine();
    }

    private void update(StreamConfig.Builder config, String reply) {
        String body = new String(JetStreamJson.write(config.build()), StandardCharsets.UTF_8);
        node.send("$JS.API.STREAM.UPDATE." + MqttStreams.QUEUE, reply, body);
        node.loop.advance(SECOND);
    }

    private void chooseSize(long bytes) {
        update(queue().config().toBuilder().maxBytes(bytes), TestingMessage.MANAGEMENT_INBOX);
    }

    private void discardNew() {
        update(queue().config().toBuilder().discard(DiscardPolicy.NEW), TestingMessage.MANAGEMENT_INBOX);
    }

    /** Returns null for a refusal. */
    private Queued publish(String subject, String payload, int qos) {
        Result<Queued> result =
                publisher.result(done -> publisher.session.publish(message(subject, payload), qos, 1, done));
        return result instanceof Result.Done<Queued> done ? done.value() : null;
    }

    private List<String> fill(int messages) {
        List<String> payloads =
                IntStream.range(0, messages).mapToObj(i -> i + KILOBYTE).toList();
        payloads.forEach(payload -> assertThat(publish("t", payload, 1)).isNotNull());
        return payloads;
    }

    private void assertKeptTheNewestAndCountedTheRest(List<String> sent) {
        node.loop.advance(2 * SECOND);
        int dropped = (int) queue().features().mqtt().dropped(MqttDrop.QUEUE_FULL);
        TestingAttachment back = connect("absent");
        node.loop.advance(SECOND);
        assertThat(dropped).isBetween(1, sent.size() - 1);
        assertThat(back.received).isEqualTo(sent.subList(dropped, sent.size()));
    }

    private void leave(String clientId, List<String> filters) {
        TestingAttachment device = connect(clientId);
        filters.forEach(device::subscribe);
        device.session.detach(false, 3_600);
    }

    private List<String> receivedBy(String clientId) {
        node.loop.advance(2 * SECOND);
        TestingAttachment back = connect(clientId);
        node.loop.advance(SECOND);
        return back.received;
    }

    @ParameterizedTest
    @CsvSource({"POOLED, 0", "PLAIN, 0", "NODE, 0", "POOLED, 300000"})
    void aFullQueueTakesItsRoomFromTheSessionThatHoldsMost(Limit kind, int streamBytes) {
        start(kind, 400_000);
        node.createStream("S", "\"subjects\":[\"s\"]");
        node.publish("s", "x".repeat(streamBytes));
        leave("quiet", List.of("command"));
        publish("command", "stop", 1);
        List<String> sent = fill(300);

        assertThat(receivedBy("quiet")).containsExactly("stop");
        assertThat(queue().store().bytes()).isLessThanOrEqualTo(200_000);
        assertKeptTheNewestAndCountedTheRest(sent);
    }

    @ParameterizedTest
    @CsvSource({"'#', 1", "many, 1", "$share/g/big/#, 1", "big/#, 20"})
    void aSmallBacklogStaysHoweverTheLargeOneIsSubscribed(String filter, int sessions) {
        start(Limit.POOLED, 200_000);
        List<String> topics = IntStream.range(0, 30).mapToObj(i -> "big/" + i).toList();
        for (int i = 0; i < sessions; i++) {
            leave("large" + i, filter.equals("many") ? topics : List.of(filter));
        }
        List<String> sent = fill(10);
        for (int i = 0; i < 150; i++) {
            assertThat(publish("big." + i % 30, KILOBYTE, 1)).isNotNull();
        }

        assertThat(receivedBy("absent")).isEqualTo(sent);
        assertThat(queue().features().mqtt().dropped(MqttDrop.QUEUE_FULL)).isPositive();
    }

    @Test
    void aFleetKeepsItsCommandsAndBroadcastsBesideABacklogOfSmallMessages() {
        int devices = 10_000;
        start(Limit.POOLED, 8_000_000);
        for (int i = 0; i < devices; i++) {
            leave("d" + i, List.of("command/" + i, "all"));
        }
        publish("all", "update", 1);
        List<Result<Queued>> results = new ArrayList<>();
        for (int i = 0; i < 8 * devices; i++) {
            publisher.session.publish(
                    i < devices ? message("command." + i, "stop") : message("t", "x".repeat(40)), 1, 1, results::add);
            int sent = i + 1;
            if (sent % 100 == 0) {
                publisher.await(() -> results.size() == sent);
            }
        }
        node.loop.advance(10 * SECOND);

        assertThat(results).allMatch(Result.Done.class::isInstance);
        assertThat(queue().store().bytes()).isLessThanOrEqualTo(4_000_000);
        assertThat(queue().features().mqtt().dropped(MqttDrop.QUEUE_FULL)).isGreaterThan(devices);
        assertThat(IntStream.range(0, devices)).allMatch(i -> queue().store().subject("command." + i) != null);
        assertThat(receivedBy("d0")).containsExactly("update", "stop");
    }

    @Test
    void unacknowledgedDeliveriesCountTowardsTheirSession() {
        start(Limit.POOLED, 200_000);
        TestingAttachment stuck = connect("stuck");
        stuck.acknowledges = false;
        stuck.subscribe("big");
        List<String> sent = fill(20);
        for (int i = 0; i < 12; i++) {
            publish("big", KILOBYTE.repeat(10), 1);
        }

        assertThat(receivedBy("absent")).isEqualTo(sent);
        assertThat(queue().features().mqtt().dropped(MqttDrop.QUEUE_FULL)).isPositive();
    }

    @Test
    void aSmallerSizeTakesFromTheLargestBacklogAndRefusesWhatCanNeverFit() {
        start(Limit.POOLED, 1_000_000);
        leave("quiet", List.of("command"));
        publish("command", "stop", 1);
        List<String> sent = fill(100);

        chooseSize(20_000);

        assertThat(publish("command", KILOBYTE.repeat(21), 1)).isNull();
        assertThat(receivedBy("quiet")).containsExactly("stop");
        assertThat(queue().store().bytes()).isBetween(18_000L, 20_000L);
        assertKeptTheNewestAndCountedTheRest(sent);
    }

    @Test
    void theDefaultSizeFollowsTheLimitDownAndUp() {
        start(Limit.POOLED, 1_000_000);
        List<String> sent = fill(200);
        limit(storage(300_000, true));
        assertThat(queue().store().state().messages()).as("all still fit").isEqualTo(200);

        limit(storage(100_000, true));
        assertThat(queue().store().bytes()).isBetween(92_000L, 93_750L);
        assertKeptTheNewestAndCountedTheRest(sent);
        node.loop.advance(2 * SECOND);
        assertThat(queue().config().maxBytes()).isEqualTo(50_000);

        limit(storage(-1, true));
        assertThat(queue().config().maxBytes()).isEqualTo(MqttStreams.DEFAULT_QUEUE_BYTES);
    }

    @Test
    void aChosenSizeStaysWhileItsMessagesMakeRoom() {
        start(Limit.POOLED, 1_000_000);
        chooseSize(700_000);
        List<String> sent = fill(200);
        limit(storage(100_000, true));

        assertThat(queue().config().maxBytes()).isEqualTo(700_000);
        assertThat(queue().store().bytes()).isBetween(92_000L, 93_750L);
        assertKeptTheNewestAndCountedTheRest(sent);
    }

    @Test
    void aLateResizeUndoesNoSetting() {
        start(Limit.POOLED, 1_000_000);
        StreamConfig outdated = queue().config();
        chooseSize(700_000);
        update(outdated.toBuilder(), MqttStreamConfigs.RESIZE_REPLY);
        assertThat(queue().config().maxBytes()).isEqualTo(700_000);
    }

    @ParameterizedTest
    @EnumSource
    void anAbsentDeviceStopsNeitherPublishersNorStreams(Limit kind) {
        start(kind, 400_000);
        node.createStream("S", "\"subjects\":[\"s\"]");
        node.publish("s", KILOBYTE.repeat(250));
        List<String> sent = fill(200);
        for (int i = 0; i < 10; i++) {
            assertThat(Answers.error(node.publish("s", KILOBYTE.repeat(10)))).isZero();
            node.loop.advance(SECOND);
        }
        assertKeptTheNewestAndCountedTheRest(sent);
    }

    @Test
    void aBurstLargerThanTheAccountIsAcceptedAndDroppedInSlices() {
        start(Limit.POOLED, 50_000);
        chooseSize(1L << 30);
        List<String> sent =
                IntStream.range(0, 10_000).mapToObj(Integer::toString).toList();
        sent.forEach(payload -> publisher.session.publish(message("t", payload), 1, 1, _ -> {}));
        node.loop.advance(2 * SECOND);

        assertThat(queue().store().bytes()).isLessThan(50_000);
        assertKeptTheNewestAndCountedTheRest(sent);
    }

    @Test
    void aFullAccountKeepsASmallQueue() {
        start(Limit.POOLED, 1_024_000);
        node.createStream("S", "\"max_bytes\":1024000");
        List<String> sent = fill(20);
        assertThat(publish("t", KILOBYTE.repeat(5), 1)).isNull();
        assertThat(publish("other", KILOBYTE.repeat(5), 1)).isNotNull();
        node.loop.advance(SECOND);

        assertThat(queue().store().bytes()).isLessThanOrEqualTo(4_000);
        assertKeptTheNewestAndCountedTheRest(sent);
    }

    @Test
    void discardNewKeepsEverythingAndRefusesOnlyWhatASessionNeeds() {
        start(Limit.POOLED, 40_000);
        discardNew();
        List<String> sent = fill(17);
        while (publish("t", "", 1) != null) {
            assertThat(queue().store().bytes()).isLessThan(20_000);
        }
        assertThat(publish("other", KILOBYTE, 1)).isNotNull();
        limit(storage(10_000, true));

        assertThat(publish("t", "", 1)).isNull();
        assertThat(publish("other", KILOBYTE, 2).repeated()).isFalse();
        assertThat(publish("other", KILOBYTE, 2).repeated()).isTrue();
        assertThat(Answers.error(node.publish("$MQTT.send.other", KILOBYTE))).isZero();
        TestingAttachment back = connect("absent");
        node.loop.advance(2 * SECOND);
        assertThat(back.received).containsAll(sent);
        assertThat(queue().config().maxBytes()).isEqualTo(5_000);
    }

    @Test
    void aReplicatedQueueFollowsTheLimitAndLeavesReservedStorageFree() {
        TestingMembers cluster = new TestingMembers(7, 3, 3, "");
        cluster.awaitGroups(3);
        var hosts = cluster.members.get("n1").host.hosts();
        leave(new TestingAttachment(hosts, cluster.nodes::run, "absent"));
        publisher = new TestingAttachment(hosts, cluster.nodes::run, "publisher");
        cluster.limit(storage(480_000, true));
        cluster.client.publish(
                "$JS.API.STREAM.CREATE.S",
                "reply",
                new byte[0],
                JetStreamJson.write(
                        StreamConfig.builder().name("S").maxBytes(360_000).build()));
        cluster.nodes.run(2 * SECOND);
        fill(60);
        cluster.nodes.run(2 * SECOND);

        StreamMachine queue = leader(cluster).machine();
        assertThat(queue.config().maxBytes()).isEqualTo(80_000);
        assertThat(queue.store().bytes()).isBetween(28_000L, 30_000L);
        assertThat(queue.features().mqtt().dropped(MqttDrop.QUEUE_FULL)
                        + queue.store().state().messages())
                .isEqualTo(60);
    }

    @Test
    void aFullAccountDropsTheOldestMessagesInACluster() {
        TestingMembers cluster = new TestingMembers(7, 3, 3, "");
        cluster.awaitGroups(3);
        var hosts = cluster.members.get("n1").host.hosts();
        leave(new TestingAttachment(hosts, cluster.nodes::run, "absent"));
        publisher = new TestingAttachment(hosts, cluster.nodes::run, "publisher");
        fill(60);
        cluster.create("S", 3, "\"max_bytes\":120000");
        cluster.limit(storage(480_000, true));
        cluster.nodes.run(20 * SECOND);

        assertThat(leader(cluster).machine().store().bytes()).isBetween(28_000L, 30_000L);
        publisher = new TestingAttachment(hosts, cluster.nodes::run, "publisher");
        assertThat(publish("t", KILOBYTE, 1)).isNotNull();
    }

    @Test
    void aSessionTakesFiltersWithSpacesAndOverAHundredOfThem() {
        TestingMembers cluster = new TestingMembers(7, 3, 3, "");
        cluster.awaitGroups(3);
        var hosts = cluster.members.get("n1").host.hosts();
        List<TopicSubscription> spaced = List.of(new TopicSubscription("a b", 1, false, false, 0));
        List<TopicSubscription> many = IntStream.rangeClosed(0, 100)
                .mapToObj(i -> new TopicSubscription("t/" + i, 1, false, false, 0))
                .toList();
        TestingAttachment hub = new TestingAttachment(hosts, cluster.nodes::run, "hub");
        assertThat(hub.subscribe(spaced)).isInstanceOf(Result.Done.class);
        assertThat(hub.subscribe(many)).isInstanceOf(Result.Done.class);
    }

    @Test
    void aLeaderThatDiesAsItDropsLeavesNothingUncounted() {
        TestingMembers cluster = new TestingMembers(7, 3, 3, "");
        cluster.awaitGroups(3);
        var hosts = cluster.members.get("n1").host.hosts();
        leave(new TestingAttachment(hosts, cluster.nodes::run, "absent"));
        publisher = new TestingAttachment(hosts, cluster.nodes::run, "publisher");
        fill(60);
        cluster.create("S", 3, "\"max_bytes\":120000");
        StreamLeader first = leader(cluster);
        cluster.limit(storage(480_000, true));
        for (int i = 0; i < 500_000 && first.machine().store().state().messages() == 60; i++) {
            cluster.nodes.run(10_000);
        }
        assertThat(first.machine().features().mqtt().dropped(MqttDrop.QUEUE_FULL))
                .isPositive();
        cluster.crash(first.group().options().serverName(), true);
        cluster.nodes.run(10 * SECOND);

        StreamMachine queue = leader(cluster).machine();
        assertThat(queue.features().mqtt().dropped(MqttDrop.QUEUE_FULL))
                .isEqualTo(60 - queue.store().state().messages());
    }

    private static StreamLeader leader(TestingMembers cluster) {
        return cluster.members.values().stream()
                .map(member -> member.host.stream(MqttStreams.QUEUE))
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow();
    }
}
