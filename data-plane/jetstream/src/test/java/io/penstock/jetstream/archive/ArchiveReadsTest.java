package io.penstock.jetstream.archive;

import static io.penstock.jetstream.TestingWorker.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.TestingMessage;
import io.penstock.jetstream.TestingSimCluster;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Inbox;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.TestingWorker;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.storage.RemoteRead;
import io.penstock.storage.StreamStore;
import io.penstock.storage.archive.TestingObjects.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Readers of a stream whose messages are all archived and none cached. */
class ArchiveReadsTest {
    private static final String ARCHIVES = ",\"metadata\":{\"penstock.archive_after\":\"1s\"}";
    private static final String CONFIG = "\"subjects\":[\"s.>\"],\"allow_direct\":true";
    private static final String UNAVAILABLE = "the archive is unavailable";
    private static final int MESSAGES = 60;
    private static final String FILLER = "x".repeat(15_000);

    private final TestingSimNode node = new TestingSimNode().withArchive();
    private final String midway = GoTime.format(node.loop.now() + MESSAGES / 2 * 1_000_000L);
    private final List<Runnable> hanging = new ArrayList<>();

    private static void fill(TestingSimNode on, String more) {
        assertThat(on.start().createStream("S", CONFIG + more).get("error")).isNull();
        for (int i = 1; i <= MESSAGES; i++) {
            on.publish("s." + i / 10 + "." + i % 2, i + FILLER, "KV-Operation", i == 9 ? "PURGE" : "PUT");
            on.loop.advance(1_000_000);
        }
        on.runWithCheckpoints(6);
    }

    private void archive(String more) {
        fill(node, more + ARCHIVES);
        assertThat(node.stream("S").machine().store().prefetch(MESSAGES)).isInstanceOf(RemoteRead.class);
    }

    private void hang() {
        node.loops.remote = hanging::add;
    }

    private void heal() {
        node.objects.heal();
        node.loops.remote = node.loop;
        hanging.forEach(node.loop::execute);
        node.loop.advance(3 * SECOND);
    }

    private static List<Message> ask(TestingSimNode on, String subject, String body) {
        Inbox inbox = on.inbox();
        on.send("$JS.API." + subject, inbox.subject, body);
        on.loop.runAll();
        return inbox.messages;
    }

    private static List<Message> pull(TestingSimNode on, String consumer, String config) {
        assertThat(new TestingWorker(on, "S", consumer).put(config).get("error"))
                .isNull();
        return ask(on, "CONSUMER.MSG.NEXT.S." + consumer, "{\"batch\":" + MESSAGES + "}");
    }

    private static List<String> numbers(List<Message> messages) {
        return messages.stream()
                .filter(m -> m.status().isEmpty())
                .map(m -> m.payload().replace(FILLER, ""))
                .toList();
    }

    private static List<String> range(int first, int last) {
        return IntStream.rangeClosed(first, last).mapToObj(String::valueOf).toList();
    }

    private void emptyCache() {
        node.stream("S")
                .machine()
                .archive()
                .objects()
                .values()
                .forEach(o -> node.options.archive().evict(o.object()));
    }

    /** Compares what a reader gets from each. */
    private void same(TestingSimNode local, Function<TestingSimNode, List<Message>> reader) {
        List<String> answers = new ArrayList<>();
        for (TestingSimNode on : List.of(local, node)) {
            emptyCache();
            List<Message> messages = reader.apply(on);
            on.loop.advance(SECOND);
            assertThat(messages).isNotEmpty();
            answers.add(messages.toString().replace(FILLER, ""));
        }
        assertThat(answers.getLast()).isEqualTo(answers.getFirst());
    }

    @Test
    void answersAsALocalStream() {
        TestingSimNode local = new TestingSimNode().withArchive();
        fill(local, "");
        archive("");
        same(local, on -> ask(on, "STREAM.MSG.DELETE.S", "{\"seq\":7}"));
        same(local, on -> ask(on, "STREAM.PURGE.S", "{\"filter\":\"s.2.*\",\"keep\":3}"));
        for (String get : List.of(
                "{\"seq\":1}",
                "{\"seq\":7}",
                "{\"last_by_subj\":\"s.1.1\"}",
                "{\"last_by_subj\":\"s.3.*\"}",
                "{\"seq\":20,\"next_by_subj\":\"s.*.0\"}",
                "{\"start_time\":\"" + midway + "\"}",
                "{\"seq\":2,\"batch\":50}",
                "{\"next_by_subj\":\"s.*.1\",\"batch\":99}",
                "{\"multi_last\":[\"s.>\"]}",
                "{\"multi_last\":[\"s.>\"],\"up_to_seq\":45,\"batch\":7}")) {
            same(local, on -> ask(on, "STREAM.MSG.GET.S", get));
            same(local, on -> ask(on, "DIRECT.GET.S", get));
        }
        same(local, on -> pull(on, "all", ""));
        same(local, on -> pull(on, "again", "\"ack_wait\":400000000,\"filter_subject\":\"s.1.*\""));
        same(local, on -> pull(on, "last", "\"deliver_policy\":\"last_per_subject\",\"filter_subject\":\"s.>\""));
        same(local, on -> pull(on, "keys", "\"metadata\":{\"penstock.key_token\":\"2\"}"));
        same(local, on -> {
            on.createConsumer("S", "push", "\"deliver_subject\":\"push\",\"headers_only\":true");
            return on.inbox("push").messages;
        });
        same(local, on -> {
            Inbox inbox = on.inbox(TestingMessage.MANAGEMENT_INBOX);
            String scan = "{\"to\":60,\"limit\":3,\"count\":true,\"any\":[\"NXg=\"]}";
            on.send("$JS.API.STREAM.MSG.GET.S", inbox.subject, "{\"seq\":1}", "Penstock-Scan", scan);
            return inbox.messages;
        });
        same(local, on -> {
            on.createStream("M", "\"mirror\":{\"name\":\"S\"}");
            on.loop.advance(3 * SECOND);
            return TestingWorker.stored(on.stream("M").machine());
        });
    }

    @Test
    void expiresAndLeavesMarkersWithoutTheStore() {
        archive(",\"max_age\":30000000000,\"allow_msg_ttl\":true,\"subject_delete_marker_ttl\":20000000000");
        node.objects.fail();
        node.loop.advance(25 * SECOND);

        // The last message of s.0.1 is a marker already.
        assertThat(TestingWorker.stored(node.stream("S").machine()))
                .allMatch(m -> "MaxAge".equals(m.header("Nats-Marker-Reason")))
                .extracting(Message::subject)
                .hasSize(12)
                .doesNotContain("s.0.1");
    }

    @Test
    void servesPublishersAndTheTailWhileSeeksAndGetsHang() {
        archive("");
        hang();
        node.createConsumer("S", "seek", "\"deliver_policy\":\"by_start_time\",\"opt_start_time\":\"" + midway + "\"");
        List<Message> seek = ask(
                node,
                "CONSUMER.MSG.NEXT.S.seek",
                "{\"batch\":99,\"expires\":60000000000,\"idle_heartbeat\":1000000000}");
        List<List<Message>> gets = IntStream.rangeClosed(1, MESSAGES)
                .mapToObj(i -> ask(node, "STREAM.MSG.GET.S", "{\"seq\":" + i + "}"))
                .toList();

        assertThat(node.publish("s.new", "61").path("seq").asInt()).isEqualTo(61);
        assertThat(numbers(pull(node, "tail", "\"deliver_policy\":\"last\""))).containsExactly("61");
        node.loop.advance(4 * SECOND);
        assertThat(gets).allSatisfy(get -> assertThat(get.getFirst().payload()).contains("10051", UNAVAILABLE));
        assertThat(seek).isNotEmpty().allMatch(m -> m.status().startsWith("100"));

        heal();
        assertThat(numbers(seek)).isEqualTo(range(31, 61));
        assertThat(gets).allMatch(get -> get.size() == 1);
    }

    private List<Message> burstOfGets() {
        Inbox inbox = node.inbox();
        for (int i = 0; i < 100; i++) {
            node.send("$JS.API.DIRECT.GET.S", inbox.subject, "{\"seq\":1}");
        }
        node.loop.runAll();
        return inbox.messages;
    }

    @Test
    void queuesABurstOfGetsAndShedsItOnlyInAnOutage() {
        archive("");
        hang();
        assertThat(burstOfGets()).isEmpty();
        node.loop.advance(8 * SECOND);

        List<Message> answers = burstOfGets();
        assertThat(answers).hasSize(36).allMatch(m -> m.status().contains(UNAVAILABLE));
        assertThat(node.api("STREAM.INFO.S", "").has("state")).isTrue();
        heal();
        assertThat(numbers(answers)).hasSize(64);
    }

    @Test
    void reportsAMissingObjectAsAnErrorAndRetriesSlowly() {
        archive("");
        node.objects.names().forEach(node.objects.contents::remove);
        List<Message> pulled = pull(node, "c", "");
        int requests = node.objects.requests(Operation.GET);
        node.loop.advance(10 * SECOND);

        assertThat(node.objects.requests(Operation.GET) - requests).isBetween(1, 30);
        assertThat(pulled).isEmpty();
        assertThat(stallReason()).isEqualTo("archive_unavailable");
        assertThat(ask(node, "DIRECT.GET.S.s.1.1", "").getFirst().status()).startsWith("500");
        assertThat(node.api("STREAM.INFO.S", "").at("/state/messages").asInt()).isEqualTo(MESSAGES);
    }

    private String stallReason() {
        return node.api("CONSUMER.STATUS.S.c", "").get("stall_reason").asText();
    }

    @Test
    void aConsumerNamesTheArchiveWhileItsFetchHangs() {
        archive("");
        hang();
        List<Message> pulled = pull(node, "c", "");
        assertThat(stallReason()).isEmpty();
        node.loop.advance(4 * SECOND);
        assertThat(stallReason()).isEqualTo("archive_unavailable");
        heal();
        assertThat(pulled).hasSize(MESSAGES);
        assertThat(stallReason()).isEmpty();
    }

    @Test
    void findsAKeyThatIsReplacedDuringItsFetch() {
        archive(",\"allow_rollup_hdrs\":true");
        hang();
        List<Message> one = ask(node, "DIRECT.GET.S.s.1.1", "");
        List<Message> many = ask(node, "DIRECT.GET.S", "{\"multi_last\":[\"s.1.*\"]}");
        node.publish("s.1.1", "new", "Nats-Rollup", "sub");
        heal();

        assertThat(numbers(one)).containsExactly("new");
        assertThat(numbers(many)).containsExactly("18", "new");
    }

    @Test
    void manyReadersFinishOnATinyCache() {
        node.cacheBytes = 300_000;
        archive("");
        hang();
        List<List<Message>> readers = IntStream.rangeClosed(1, 20)
                .mapToObj(
                        i -> pull(node, "c" + i, "\"deliver_policy\":\"by_start_sequence\",\"opt_start_seq\":" + 3 * i))
                .toList();
        heal();

        for (int i = 1; i <= readers.size(); i++) {
            assertThat(numbers(readers.get(i - 1))).isEqualTo(range(3 * i, MESSAGES));
        }
    }

    @Test
    void storesDeadLettersAfterAnOutageAndRedrivesArchivedOnes() {
        archive("");
        node.createStream("DEAD", "\"subjects\":[\"dead\"]" + ARCHIVES);
        TestingWorker worker = new TestingWorker(node, "S", "c");
        worker.put(TestingWorker.deadLetters("dead"));
        Message[] messages = worker.fetch(MESSAGES).toArray(Message[]::new);
        emptyCache();
        node.objects.fail();
        worker.answer("+TERM", messages);
        assertThat(worker.status().toString()).contains(UNAVAILABLE);

        heal();
        node.runWithCheckpoints(6);
        assertThat(node.stream("DEAD").machine().store().prefetch(1)).isInstanceOf(RemoteRead.class);
        assertThat(worker.api("REDRIVE", "{\"all\":true}").path("matched").asInt())
                .isEqualTo(MESSAGES);
        node.loop.advance(SECOND);
        assertThat(numbers(worker.fetch(99))).isEqualTo(range(1, MESSAGES));
    }

    @Test
    void aScheduleSamplesAMessageThatWasArchivedEarlier() {
        archive("");
        node.api("STREAM.UPDATE.S", "{\"name\":\"S\",\"allow_msg_schedules\":true," + CONFIG + "}");
        node.publish(
                "s.plan",
                "",
                "Nats-Schedule",
                "@every 1s",
                "Nats-Schedule-Target",
                "s.copy",
                "Nats-Schedule-Source",
                "s.1.1");
        node.loop.advance(4 * SECOND);

        assertThat(numbers(ask(node, "DIRECT.GET.S.s.copy", ""))).containsExactly("19");
    }

    @Test
    void aMoveWaitsForItsUploads() {
        TestingSimCluster nodes = new TestingSimCluster(11);
        nodes.create("S", CONFIG + ",\"metadata\":{\"penstock.local_bytes\":\"200KiB\"}");
        for (int i = 1; i <= 24; i++) {
            assertThat(nodes.publish("s.a", i + FILLER.repeat(8), "id" + i)
                            .path("seq")
                            .asInt())
                    .isEqualTo(i);
        }
        nodes.runWithCheckpoints(5);
        nodes.objects.fail(Operation.PUT);
        nodes.move("S", TestingSimCluster.OTHER);
        nodes.runWithCheckpoints(5);
        assertThat(nodes.moving("S")).isTrue();

        nodes.objects.heal();
        nodes.runWithCheckpoints(12);
        assertThat(nodes.moving("S")).isFalse();
        StreamStore store = nodes.stream("S").machine().store();
        assertThat(store.archivedBytes()).isGreaterThan(store.bytes() / 2);
        nodes.createConsumer("S", "c", "");
        var inbox = nodes.pull("S", "c", "{\"batch\":24}");
        nodes.cluster.run(SECOND);
        assertThat(numbers(inbox.messages)).isEqualTo(range(1, 24));
    }
}
