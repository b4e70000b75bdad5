package io.penstock.jetstream.mqtt;

import static io.penstock.jetstream.TestingAttachment.message;
import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.broker.internal.Restriction;
import io.penstock.broker.mqtt.port.DeadLetter;
import io.penstock.broker.mqtt.port.Failure;
import io.penstock.broker.mqtt.port.Loss;
import io.penstock.broker.mqtt.port.Result;
import io.penstock.broker.mqtt.port.RetainedPage;
import io.penstock.jetstream.Answers;
import io.penstock.jetstream.TestingAttachment;
import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.TestingMessage;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.mqtt.MqttStreams;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** The stream of dead letters, and reads that wait for a retained message, at the session port in virtual time. */
class MqttRefusalsTest {
    private static DeadLetter letter(Loss reason, String clientId) {
        return new DeadLetter(reason, "no", clientId, null, message("t", "x".repeat(800)));
    }

    private static void keep(TestingAttachment device, String clientId) {
        DeadLetter letter = letter(Loss.PUBLISH_REJECTED, clientId);
        assertThat(device.<Void>result(done -> device.session.keep(letter, done)))
                .isEqualTo(Result.OK);
    }

    private static long messages(StreamLeader stream) {
        return stream.machine().store().state().messages();
    }

    @Nested
    class OnOneNode {
        private static final long STORAGE_BYTES = 1_600_000;
        private static final long MAX_BYTES = STORAGE_BYTES / 16;

        private final TestingSimNode node = new TestingSimNode().start();
        private final TestingAttachment device = new TestingAttachment(node.hosts, node.loop::advance, "device");

        private void joinTheService() {
            node.hosts.enable(
                    "A",
                    node.client,
                    new JetStreamLimits(0, STORAGE_BYTES, 1, 1, -1, -1, -1, true, Map.of())
                            .withPlan(true, Restriction.NONE));
            node.loop.advance(SECOND);
        }

        private StreamLeader letters() {
            return node.stream(MqttStreams.DEAD_LETTERS);
        }

        @Test
        void noisyDevicesLeaveRoomForOthersAndALetterWithoutRoomIsRefused() {
            joinTheService();
            List<Result<Void>> answers = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                device.session.keep(letter(Loss.PUBLISH_REJECTED, "noisy"), answers::add);
                device.session.keep(letter(Loss.PUBLISH_DENIED, "intruder" + i), answers::add);
            }
            device.await(() -> answers.size() == 200);
            long noisy = messages(letters());
            assertThat(answers).filteredOn(Result.OK::equals).hasSize((int) noisy);
            assertThat(letters().machine().store().bytes()).isBetween(MAX_BYTES / 2 - 5_000, MAX_BYTES / 2);
            assertThat(answers)
                    .containsOnly(
                            Result.OK,
                            new Result.Failed<>(Failure.LIMIT, "no; the dead letters have no room for the message"));

            keep(device, "quiet");
            assertThat(messages(letters())).isEqualTo(noisy + 1);
            for (int i = 0; i < 100; i++) {
                DeadLetter letter = letter(Loss.PUBLISH_REJECTED, "quiet" + i);
                answers.add(device.result(done -> device.session.keep(letter, done)));
            }
            assertThat(letters().machine().store().bytes()).isBetween(MAX_BYTES - 1_000, MAX_BYTES);
            assertThat(letters().machine().store().state().firstSequence()).isEqualTo(1);
            assertThat(answers).filteredOn(Result.OK::equals).hasSize((int) messages(letters()) - 1);
        }

        private Result<Runnable> askForRoom(String subject) {
            return device.result(done -> device.session.delayRetainedReads(message(subject, "x".repeat(800)), done));
        }

        @Test
        void aResendLearnsThatTheAccountStillHasNoRoomToRetainIt() {
            joinTheService();
            assertThat(Answers.error(node.createStream("S", "\"max_bytes\":" + STORAGE_BYTES)))
                    .isZero();
            node.loop.advance(2 * SECOND);
            assertThat(device.retain(message("t", "x".repeat(800)))).isInstanceOf(Result.Failed.class);
            assertThat(askForRoom("t")).isInstanceOf(Result.Failed.class);

            node.api("STREAM.DELETE.S", "");
            node.loop.advance(5 * SECOND);
            assertThat(askForRoom("t")).isInstanceOf(Result.Done.class);
            assertThat(device.retained(">")).isEmpty();
        }

        @Test
        void atTheLimitOfRetainedTopicsOnlyAKnownOneHasRoom() {
            device.retain(message("known", "x"));
            StreamConfig one = node.stream(MqttStreams.RETAINED).machine().config().toBuilder()
                    .maxMsgs(1)
                    .build();
            node.send(
                    "$JS.API.STREAM.UPDATE." + MqttStreams.RETAINED,
                    TestingMessage.MANAGEMENT_INBOX,
                    new String(JetStreamJson.write(one), StandardCharsets.UTF_8));
            node.loop.advance(SECOND);

            assertThat(askForRoom("new")).isEqualTo(new Result.Failed<>(Failure.LIMIT, "maximum messages exceeded"));
            assertThat(askForRoom("known")).isInstanceOf(Result.Done.class);
        }

        @Test
        void anAnsweredLetterSurvivesACrash() {
            keep(device, "device");
            node.crash();
            node.loop.advance(SECOND);
            assertThat(messages(letters())).isEqualTo(1);
        }

        @Test
        void clientsReadTheLettersOnlyOutsideTheServiceAndNeverCopyThem() {
            keep(device, "device");
            String get = "STREAM.MSG.GET." + MqttStreams.DEAD_LETTERS;
            assertThat(Answers.error(node.api(get, "{\"seq\":1}"))).isZero();
            for (String request : List.of("STREAM.UPDATE.", "STREAM.SNAPSHOT.", "CONSUMER.CREATE.")) {
                assertThat(Answers.error(node.api(request + MqttStreams.DEAD_LETTERS, "{}")))
                        .isEqualTo(19020);
            }
            joinTheService();
            assertThat(Answers.error(node.api(get, "{\"seq\":1}"))).isEqualTo(19020);
            assertThat(node.api("STREAM.NAMES", "").get("total").asInt()).isZero();
        }

        private Runnable delayReads() {
            Result<Runnable> result = device.result(done -> device.session.delayRetainedReads(null, done));
            return ((Result.Done<Runnable>) result).value();
        }

        @Test
        void aReadWaitsForEarlierDelaysOnlyAndSeesTheirMessages() {
            Runnable resume = delayReads();
            List<Result<RetainedPage>> pages = new ArrayList<>();
            device.session.readRetained("t", RetainedPage.Cursor.START, pages::add);
            delayReads();
            node.loop.advance(SECOND / 2);
            assertThat(pages).isEmpty();

            device.session.retain(message("t", "new"), _ -> {});
            resume.run();
            node.loop.advance(SECOND / 2);
            assertThat(pages).hasSize(1);
            assertThat(((Result.Done<RetainedPage>) pages.getFirst()).value().messages())
                    .hasSize(1);
            // The second delay ends by its time limit.
            assertThat(device.retained("t")).containsExactly("t=new");
        }
    }

    @Test
    void lettersAndUserKeysOutliveTheirLeader() {
        TestingMembers cluster = new TestingMembers(7, 3, 3, "");
        cluster.awaitGroups(3);
        keep(connect(cluster, "n1"), "device");
        String first = leader(cluster).group().options().serverName();
        cluster.crash(first, true);
        cluster.nodes.run(10 * SECOND);
        keep(connect(cluster, first.equals("n1") ? "n2" : "n1"), "device");
        assertThat(messages(leader(cluster))).isEqualTo(2);
        assertThat(userKey(cluster)).isEqualTo("Udevice");
    }

    private static TestingAttachment connect(TestingMembers cluster, String node) {
        return new TestingAttachment(cluster.members.get(node).host.hosts(), cluster.nodes::run, "device");
    }

    private static String userKey(TestingMembers cluster) {
        return leader(cluster, MqttStreams.QUEUE)
                .machine()
                .features()
                .mqtt()
                .session("device")
                .attachment()
                .userKey();
    }

    private static StreamLeader leader(TestingMembers cluster) {
        return leader(cluster, MqttStreams.DEAD_LETTERS);
    }

    private static StreamLeader leader(TestingMembers cluster, String stream) {
        return cluster.members.values().stream()
                .map(member -> member.host.stream(stream))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }
}
