package io.penstock.jetstream.api;

import static io.penstock.jetstream.Answers.error;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Inbox;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.state.StreamMachine;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests on a stream that is too large for one turn. Message {@code n} has the subject {@code s.<n % 2>.<n>}. */
class LongRequestTest {

    private static final int MESSAGES = 20_000;
    private static final long SECOND = 1_000_000_000L;

    private final TestingSimNode node = new TestingSimNode().start();

    private void fill(String config) {
        node.createStream("S", "\"subjects\":[\"s.>\"],\"allow_direct\":true," + config);
        for (int n = 1; n <= MESSAGES; n++) {
            node.send("s." + n % 2 + "." + n, null, "x");
        }
        node.loop.runAll();
    }

    private void fill() {
        fill("\"storage\":\"file\"");
    }

    private long held() {
        return node.stream("S").machine().store().state().messages();
    }

    /** Runs {@code action} between the tasks of the node, {@code times} times. */
    private void betweenTasks(int times, Runnable action) {
        node.loop.execute(() -> {
            action.run();
            if (times > 1) {
                betweenTasks(times - 1, action);
            }
        });
    }

    private List<Message> direct(String body) {
        return directWhile(body, 1, () -> {});
    }

    private List<Message> directWhile(String body, int times, Runnable action) {
        // Making an inbox runs the loop's tasks.
        Inbox inbox = node.inbox();
        betweenTasks(times, action);
        node.send("$JS.API.DIRECT.GET.S", inbox.subject, body);
        node.loop.runAll();
        return inbox.messages;
    }

    @Test
    void infoListsAndCountsSubjectsAndDeletedSequences() {
        fill();
        node.api("STREAM.PURGE.S", "{\"filter\":\"s.0.*\"}");
        node.publish("s.1.\"q\\", "x");
        long before = node.hosts.accounts().get("A").memory().bytes();
        JsonNode info = node.api("STREAM.INFO.S", "{\"subjects_filter\":\"s.1.>\",\"deleted_details\":true}");
        assertThat(info.get("total").asInt()).isEqualTo(10_001);
        assertThat(info.at("/state/subjects")).hasSize(10_001);
        assertThat(info.at("/state/subjects").get("s.1.\"q\\").asInt()).isEqualTo(1);
        assertThat(info.at("/state/deleted")).hasSize(10_000);
        assertThat(info.at("/state/deleted/9999").asInt()).isEqualTo(20_000);
        JsonNode last = node.api("STREAM.INFO.S", "{\"subjects_filter\":\">\",\"offset\":10000}");
        assertThat(last.at("/state/subjects").toString()).isEqualTo("{\"s.1.9999\":1}");
        assertThat(node.hosts.accounts().get("A").memory().bytes()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "memory"})
    void aPurgeGoesInSlicesAndSparesLaterMessages(String storage) {
        fill("\"storage\":\"" + storage + "\"");
        Inbox inbox = node.inbox();
        node.send("$JS.API.STREAM.PURGE.S", inbox.subject, "{\"filter\":\"s.0.*\"}");
        List<Long> seen = new ArrayList<>(List.of(held()));
        betweenTasks(200, () -> {
            if (held() != seen.getLast()) {
                seen.add(held());
                if (seen.size() == 2) {
                    node.send("s.0.late", null, "x");
                }
            }
        });
        node.loop.runAll();
        assertThat(TestingSimNode.json(inbox.take()).get("purged").asInt()).isEqualTo(10_000);
        assertThat(held()).isEqualTo(10_001);
        assertThat(seen).hasSizeGreaterThan(5);
        for (int i = 1; i < seen.size(); i++) {
            assertThat(seen.get(i - 1) - seen.get(i)).isLessThanOrEqualTo(1_000);
        }
    }

    @Test
    void aPurgeKeepsTheNewestMatchesAndIsReplayedToTheSameState() {
        fill();
        assertThat(node.api("STREAM.PURGE.S", "{\"filter\":\"s.0.*\",\"keep\":10001}")
                        .get("purged")
                        .asInt())
                .isZero();
        assertThat(node.api("STREAM.PURGE.S", "{\"filter\":\"s.0.*\",\"keep\":4321}")
                        .get("purged")
                        .asInt())
                .isEqualTo(5_679);
        assertThat(direct("{\"next_by_subj\":\"s.0.*\"}").getFirst().header("Nats-Sequence"))
                .isEqualTo("11360");
        assertThat(node.api("STREAM.PURGE.S", "{\"seq\":5001}").get("purged").asInt())
                .isEqualTo(2_500);
        assertThat(node.api("STREAM.PURGE.S", "{\"keep\":7}").get("purged").asInt())
                .isEqualTo(11_814);
        long hash = node.stream("S").machine().stateHash();
        node.crash();
        assertThat(node.stream("S").machine().stateHash()).isEqualTo(hash);
        assertThat(held()).isEqualTo(7);
    }

    @Test
    void replicasAgreeAfterASlicedPurge() {
        TestingMembers cluster = new TestingMembers(1, 3, 3, "");
        cluster.awaitGroups(3);
        cluster.create("S", 3, "");
        for (int n = 1; n <= 5_000; n++) {
            cluster.client.publish("S." + (n % 10 == 0 ? "keep." : "drop.") + n, null, new byte[0], new byte[1]);
        }
        cluster.nodes.run(2 * SECOND);
        assertThat(cluster.api("STREAM.PURGE.S", "{\"filter\":\"S.drop.*\"}")
                        .get("purged")
                        .asInt())
                .isEqualTo(4_500);
        cluster.nodes.run(SECOND);
        List<Long> hashes = cluster.members.values().stream()
                .flatMap(member -> member.host.groups().stream())
                .flatMap(group -> group.streams().all().stream())
                .map(StreamMachine::stateHash)
                .toList();
        assertThat(hashes).hasSize(3).containsOnly(hashes.getFirst());
    }

    @Test
    void wildcardSearchesCrossTheStream() {
        fill();
        assertThat(direct("{\"last_by_subj\":\"s.*.3\"}").getFirst().header("Nats-Sequence"))
                .isEqualTo("3");
        assertThat(direct("{\"last_by_subj\":\"s.*.none\"}").getFirst().status())
                .startsWith("404");
        assertThat(node.api("STREAM.MSG.GET.S", "{\"next_by_subj\":\"s.*.19999\"}")
                        .at("/message/seq")
                        .asInt())
                .isEqualTo(19_999);
        assertThat(error(node.api("STREAM.MSG.GET.S", "{\"next_by_subj\":\"s.*.none\"}")))
                .isEqualTo(10037);
    }

    @Test
    void aBatchCountsWhatIsLeftAndComesInOrder() {
        fill();
        List<Message> got = direct("{\"seq\":1,\"next_by_subj\":\"s.0.*\",\"batch\":5000}");
        assertThat(got).hasSize(5_001);
        for (int i = 0; i < 5_000; i++) {
            assertThat(got.get(i).header("Nats-Sequence")).isEqualTo(Integer.toString(2 * i + 2));
            assertThat(got.get(i).header("Nats-Num-Pending")).isEqualTo(Integer.toString(9_999 - i));
        }
        assertThat(got.getLast().status()).isEqualTo("204 EOB");
    }

    @Test
    void multiLastSeesAKeyThatIsReplacedBetweenItsSteps() {
        fill("\"max_msgs_per_subject\":1,\"storage\":\"memory\"");
        List<Message> got =
                directWhile("{\"multi_last\":[\"s.*.10\",\"s.*.9999\"]}", 60, () -> node.send("s.0.10", null, "new"));
        assertThat(got).extracting(Message::payload).containsExactly("x", "new", "");
        assertThat(direct("{\"multi_last\":[\"s.>\"]}").getFirst().status()).startsWith("413");
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "memory"})
    void aLargeMultiLastHasEveryKeyOfOneMomentWhileAllAreReplaced(String storage) {
        node.createStream(
                "S",
                "\"subjects\":[\"s.>\"],\"allow_direct\":true,\"max_msgs_per_subject\":1,\"storage\":\"" + storage
                        + "\"");
        String value = "x".repeat(200_000);
        for (int i = 0; i < 200; i++) {
            node.send("s." + i, null, value);
            node.loop.runAll();
        }
        long before = node.hosts.accounts().get("A").memory().bytes();
        // The writes begin with the messages that are sent last.
        int[] key = {200};
        List<Message> got =
                directWhile("{\"multi_last\":[\"s.*\"]}", 200, () -> node.send("s." + --key[0], null, value));

        long upTo = Long.parseLong(got.getLast().header("Nats-UpTo-Sequence"));
        assertThat(got.subList(0, got.size() - 1))
                .allMatch(message -> Long.parseLong(message.header("Nats-Sequence")) <= upTo)
                .extracting(message -> message.header("Nats-Subject"))
                .doesNotHaveDuplicates()
                .hasSize(200);
        assertThat(node.hosts.accounts().get("A").memory().bytes()).isLessThan(before + value.length());
    }

    @Test
    void manyLongRequestsWaitInTheQueueAndAreAllAnswered() {
        fill();
        Inbox inbox = node.inbox();
        for (int i = 0; i < 40; i++) {
            node.send("$JS.API.DIRECT.GET.S", inbox.subject, "{\"last_by_subj\":\"s.*.1\"}");
        }
        int[] most = {0};
        betweenTasks(
                200,
                () -> most[0] = Math.max(
                        most[0], node.engine.context().loopContext().scheduler().jobs("A")));
        node.loop.runAll();
        assertThat(most[0]).isEqualTo(16);
        assertThat(inbox.messages).hasSize(40);
    }

    @Test
    void aBacklogOfExpiredMessagesGoesInSlices() {
        fill("\"max_age\":" + 10 * SECOND);
        node.loop.advance(5 * SECOND);
        node.publish("s.young", "x");
        long entries = node.log.appliedIndex();
        node.loop.advance(6 * SECOND);
        assertThat(held()).isEqualTo(1);
        assertThat(node.log.appliedIndex() - entries).isGreaterThanOrEqualTo(10);
    }
}
