package io.penstock.jetstream.mqtt;

import static io.penstock.jetstream.TestingAttachment.message;
import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.internal.OpenRegions;
import io.penstock.broker.mqtt.port.Queued;
import io.penstock.broker.mqtt.port.Result;
import io.penstock.broker.mqtt.port.Will;
import io.penstock.jetstream.Answers;
import io.penstock.jetstream.TestingAttachment;
import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.TestingRegions;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.protocol.mqtt.MqttStreams;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Acknowledgements wait for the tenant's stream, also on nodes that have not heard of it. */
class MqttTenantStreamTest {
    /** What the connection does with a publish. */
    enum Outcome {
        AWAITS_STREAM,
        ACKNOWLEDGES,
        CLOSES
    }

    private static Outcome publish(TestingAttachment device, String subject) {
        return publish(device, subject, () -> {});
    }

    private static Outcome publish(TestingAttachment device, String subject, Runnable meanwhile) {
        assertThat(device.ended).isNull();
        List<Boolean> awaits = new ArrayList<>();
        device.session.publish(
                message(subject, "x"),
                1,
                1,
                result -> awaits.add(
                        ((Result.Done<Queued>) result).value().hasStream() || device.session.hasStream(subject)));
        meanwhile.run();
        device.await(() -> !awaits.isEmpty() || device.ended != null);
        if (awaits.isEmpty()) {
            return Outcome.CLOSES;
        }
        return awaits.getFirst() ? Outcome.AWAITS_STREAM : Outcome.ACKNOWLEDGES;
    }

    @Nested
    class InACluster {
        private final TestingMembers cluster = new TestingMembers(7, 3, 3, "").withSoloStreams();

        /** Leads the queue and has the device. */
        private final String near;

        /** Leads the metadata and has the stream. */
        private final String far;

        private final TestingAttachment device;

        InACluster() {
            cluster.awaitGroups(3);
            connect("n1", "first");
            cluster.nodes.run(60 * SECOND);
            near = cluster.members.values().stream()
                    .filter(member -> member.host.stream(MqttStreams.QUEUE) != null)
                    .findFirst()
                    .orElseThrow()
                    .name;
            far = near.equals("n2") ? "n3" : "n2";
            cluster.nodes.moveLeader("_meta_", far);
            cluster.nodes.run(3 * SECOND);
            assertThat(cluster.metaLeader().name).isEqualTo(far);
            device = connect(near, "device");
        }

        private TestingAttachment connect(String node, String clientId) {
            return new TestingAttachment(cluster.members.get(node).host.hosts(), cluster.nodes::run, clientId);
        }

        private String placement() {
            return "\"placement\":{\"tags\":[\"node:" + far + "\"]}";
        }

        private void create() {
            assertThat(Answers.error(cluster.create("S", 1, placement()))).isZero();
        }

        private void healSoon() {
            cluster.nodes.run(SECOND / 2);
            cluster.heal();
        }

        @Test
        void aNewStreamIsAwaitedWhenTheMetadataArrivesLate() {
            assertThat(publish(device, "S.a")).isEqualTo(Outcome.ACKNOWLEDGES);
            cluster.nodes.deafen(near, "_meta_");
            create();
            assertThat(publish(device, "S.a", this::healSoon)).isEqualTo(Outcome.AWAITS_STREAM);
        }

        @Test
        void anAddedSubjectIsAwaitedAndARemovedOneIsNot() {
            create();
            cluster.nodes.deafen(near, "_meta_");
            assertThat(Answers.error(cluster.update("S", 1, "new", placement())))
                    .isZero();
            assertThat(publish(device, "new", this::healSoon)).isEqualTo(Outcome.AWAITS_STREAM);
            assertThat(publish(device, "S.a")).isEqualTo(Outcome.ACKNOWLEDGES);
        }

        @Test
        void aNodeWithoutTheMetadataAcknowledgesNothing() {
            cluster.nodes.deafen(near, "_meta_");
            create();
            assertThat(publish(device, "S.a")).isEqualTo(Outcome.CLOSES);
        }

        @Test
        void aDeletedStreamIsNotAwaitedThoughTheQueuesLeaderStillListsIt() {
            create();
            TestingAttachment other = connect(far, "other");
            cluster.nodes.deafen(near, "_meta_");
            assertThat(Answers.error(cluster.api("STREAM.DELETE.S", ""))).isZero();
            assertThat(publish(other, "S.a")).isEqualTo(Outcome.ACKNOWLEDGES);
        }

        @Test
        void publishesOutlastAMetadataElectionAndAStreamWithoutALeaderIsAwaited() {
            create();
            cluster.crash(far, false);
            assertThat(publish(device, "t")).isEqualTo(Outcome.ACKNOWLEDGES);
            assertThat(publish(device, "S.a")).isEqualTo(Outcome.AWAITS_STREAM);
        }
    }

    @Nested
    class InRegions {
        private final TestingRegions regions = new TestingRegions("east", "west", "north");
        private final TestingRegions.Region east = regions.get(0);
        private final TestingRegions.Region west = regions.get(1);
        private final TestingAttachment device;

        InRegions() {
            regions.limit(TestingSimNode.UNLIMITED.withRegions(new OpenRegions(List.of("east", "west"), false)));
            device = connect(null);
        }

        private TestingAttachment connect(Will will) {
            return new TestingAttachment(east.hosts, regions::run, "device", will);
        }

        private void create() {
            west.a.stream("S", "'subjects':['s.>']");
        }

        private JsonNode send(String subject) {
            return east.a.json("$MQTT.send." + subject, "x", "Nats-Msg-Id", subject);
        }

        private void dieWithWill(String subject) {
            connect(new Will(message(subject, "gone"), 1, false, 0, -1)).session.detach(true, 0);
            regions.run(SECOND);
        }

        private int rejected() {
            return east.a
                    .ok("STREAM.MQTT_STATUS." + MqttStreams.QUEUE, "")
                    .at("/dropped/publish_rejected")
                    .asInt();
        }

        @Test
        void aStreamIsAwaitedFromTheMomentOfItsAnswer() {
            List<?> answers = west.a.send("$JS.API.STREAM.CREATE.S", "{'name':'S','subjects':['s.>']}");
            // These keep a read under way that began too early to see the stream.
            device.await(() -> {
                device.session.publish(message("t", "x"), 1, 2, _ -> {});
                return !answers.isEmpty();
            });
            assertThat(publish(device, "s.a")).isEqualTo(Outcome.AWAITS_STREAM);

            west.a.ok("STREAM.DELETE.S", "");
            assertThat(publish(device, "s.a")).isEqualTo(Outcome.ACKNOWLEDGES);
        }

        @Test
        void aLostRegionStopsOnlyTheTopicsOfItsStreams() {
            create();
            regions.run(SECOND);
            regions.cut(west);
            assertThat(publish(device, "t")).isEqualTo(Outcome.ACKNOWLEDGES);
            assertThat(Answers.error(send("t"))).isZero();
            assertThat(publish(device, "s.a")).isEqualTo(Outcome.AWAITS_STREAM);
        }

        @Test
        void aRestartedNodeDoesNotTrustItsSavedCopyOfARegion() {
            east.a.stream("HOME", "");
            regions.cut(west);
            create();
            regions.run(30 * SECOND);
            east.restart();
            assertThat(publish(connect(null), "s.a")).isEqualTo(Outcome.CLOSES);
            assertThat(publish(connect(null), "HOME")).isEqualTo(Outcome.AWAITS_STREAM);
            assertThat(publish(connect(null), "s.a", regions::heal)).isEqualTo(Outcome.AWAITS_STREAM);
        }

        @Test
        void aRetiredRegionIsNotAwaitedThoughTheClaimsStillNameIt() {
            create();
            regions.run(30 * SECOND);
            regions.cut(west);
            regions.removeGateway(west);
            east.restart();
            assertThat(publish(connect(null), "t")).isEqualTo(Outcome.CLOSES);

            regions.new Client(regions.gateways.client("east", "SYS")).send("$JS.REGION.FORGET", "{'region':'west'}");
            regions.run(30 * SECOND);
            assertThat(publish(connect(null), "t")).isEqualTo(Outcome.ACKNOWLEDGES);
            east.restart();
            assertThat(publish(connect(null), "s.a")).isEqualTo(Outcome.ACKNOWLEDGES);
        }

        @Test
        void aStartingNodeWaitsToDiscoverARegionThatTheClaimsName() {
            regions.limit(TestingSimNode.UNLIMITED.withRegions(new OpenRegions(List.of("east", "south"), false)));
            east.restart();
            List<Object> results = new ArrayList<>();
            connect(null).session.publish(message("t", "x"), 1, 1, results::add);
            regions.run(2 * SECOND);
            assertThat(results).isEmpty();
        }

        @Test
        void withoutNamedRegionsThoseWithStreamsMustAnswer() {
            regions.limit(TestingSimNode.UNLIMITED);
            west.a.stream("OLD", "");
            regions.run(5 * SECOND);
            regions.gateways.silent.add("west");
            east.restart();
            regions.run(30 * SECOND);
            create();
            assertThat(publish(connect(null), "s.a")).isEqualTo(Outcome.CLOSES);
        }

        @Test
        void anUnrelatedRegionIsNotNeeded() {
            regions.cut(regions.get(2));
            assertThat(publish(device, "t")).isEqualTo(Outcome.ACKNOWLEDGES);
            regions.limit(TestingSimNode.UNLIMITED);
            assertThat(publish(device, "t")).isEqualTo(Outcome.ACKNOWLEDGES);
        }

        @Test
        void publishesShareTheirReads() {
            List<?> reads =
                    regions.new Client(regions.gateways.client("west", "SYS")).subscribe("$JS.REGION.READ.west");
            List<Object> results = new ArrayList<>();
            for (int id = 1; id <= 1_000; id++) {
                device.session.publish(message("t." + id, "x"), 1, id, results::add);
                regions.run(SECOND / 10_000);
            }
            regions.run(10 * SECOND);
            assertThat(results).hasSize(1_000);
            assertThat(reads).hasSizeBetween(1, 5);
        }

        @Test
        void aSendFailsWithoutItsStreamAndARepeatStoresItOnce() {
            device.subscribe("s/#");
            create();
            regions.run(SECOND);
            regions.cut(west);
            assertThat(send("s.a").at("/error/code").asInt()).isEqualTo(503);
            regions.heal();
            for (int i = 0; i < 2; i++) {
                assertThat(send("s.a").path("duplicate").asBoolean()).isTrue();
                assertThat(west.a.messages("S")).isEqualTo(1);
            }
            assertThat(device.received).containsExactly("x");
            assertThat(Answers.error(send("t"))).isZero();
        }

        @Test
        void sendsThatWaitAreBounded() {
            create();
            regions.run(SECOND);
            regions.cut(west);
            List<TestingSimNode.Message> last = List.of();
            for (int i = 0; i < 19; i++) {
                last = east.a.send("$MQTT.send.s.a", "x".repeat(1_000_000), "Nats-Msg-Id", "same");
                regions.run(SECOND / 100);
            }
            assertThat(TestingSimNode.json(last.getFirst()).at("/error/code").asInt())
                    .isEqualTo(429);
            regions.run(5 * SECOND);
            assertThat(Answers.error(send("t"))).isZero();
        }

        @Test
        void aStreamsRefusalAnswersASendAndCountsAWill() {
            west.a.stream("S", "'subjects':['s.>'],'max_msg_size':1");
            assertThat(Answers.error(send("s.a"))).isEqualTo(10054);
            dieWithWill("s.a");
            assertThat(rejected()).isEqualTo(1);
        }

        @ParameterizedTest
        @ValueSource(booleans = {false, true})
        void aWillReachesAStreamThatWasCutOff(boolean restart) {
            create();
            regions.run(SECOND);
            regions.cut(west);
            dieWithWill("s.a");
            if (restart) {
                east.restart();
            }
            regions.run(10 * SECOND);
            regions.heal();
            regions.run(20 * SECOND);
            assertThat(west.a.messages("S")).isEqualTo(1);
        }

        @ParameterizedTest
        @CsvSource({
            "device, false, s.a, false, 0",
            "device, false, s.a, true, 0",
            "other, true, s.a, false, 0",
            "device, false, t, false, 1",
            "other, false, s.a, false, 1"
        })
        void aWillIsNotRepeatedAfterAMessageThatReplacesIt(
                String sender, boolean retain, String subject, boolean restart, int stored) {
            create();
            regions.run(SECOND);
            regions.cut(west);
            connect(new Will(message("s.a", "gone"), 1, retain, 0, -1)).session.detach(true, 0);
            regions.run(6 * SECOND);

            // The port only queues a message, so the stream can get nothing but the will.
            new TestingAttachment(east.hosts, regions::run, sender)
                    .session.publish(message(subject, "back"), 1, 1, _ -> {});
            regions.run(3 * SECOND);
            if (restart) {
                east.restart();
            }
            regions.heal();
            regions.run(60 * SECOND);

            assertThat(west.a.messages("S")).isEqualTo(stored);
            assertThat(rejected()).isEqualTo(1 - stored);
        }

        @Test
        void aMessageOutsideTheQueueReplacesAWillToo() {
            create();
            regions.run(SECOND);
            regions.cut(west);
            dieWithWill("s.a");
            connect(null);
            east.a.client.publish("s.a", null, new byte[0], new byte[] {1});
            regions.run(10 * SECOND);
            regions.heal();
            regions.run(60 * SECOND);

            assertThat(west.a.messages("S")).isZero();
            assertThat(east.a.messages(MqttStreams.DEAD_LETTERS)).isOne();
        }

        @Test
        void aClientIsAcceptedOnlyOnceItsWillIsPublishedHoweverManyComeBefore() {
            create();
            regions.run(SECOND);
            regions.cut(west);
            Will large = new Will(message("s.a", "x".repeat(1_000_000)), 1, false, 0, -1);
            for (int i = 0; i < 17; i++) {
                new TestingAttachment(east.hosts, regions::run, "large" + i, large).session.detach(true, 0);
            }
            List<?> wills = east.a.subscribe("t");
            dieWithWill("t");

            assertThat(connect(null).ended).startsWith("UNAVAILABLE");
            assertThat(wills).isEmpty();
            regions.heal();
            regions.run(60 * SECOND);
            assertThat(connect(null).ended).isNull();
            assertThat(wills).hasSize(1);
        }

        @Test
        void aWillIsADeadLetterIfNobodyCanTellWhetherAStreamTakesIt() {
            east.a.stream("HOME", "");
            regions.cut(west);
            create();
            regions.run(30 * SECOND);
            east.restart();
            dieWithWill("s.a");
            regions.run(330 * SECOND);
            assertThat(east.a.messages(MqttStreams.DEAD_LETTERS)).isOne();
        }

        @Test
        void aWillIsCountedWhenItsStreamStaysAway() {
            create();
            regions.cut(west);
            dieWithWill("s.a");
            regions.run(300 * SECOND);
            assertThat(rejected()).isEqualTo(1);
        }
    }
}
