package io.penstock.jetstream.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.protocol.SubjectFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** A consumer's work on a large stream takes many turns of the loop, and comes out right while the stream changes. */
class ConsumerSlicesTest {
    private static final long SECOND = 1_000_000_000L;
    private static final int MESSAGES = 60_000;
    private static final String EXPLICIT = "\"ack_policy\":\"explicit\",\"max_ack_pending\":-1";

    private final TestingSimNode node = new TestingSimNode().start();

    private void createStream(String more) {
        node.createStream("S", "\"subjects\":[\"s.>\"]" + more);
    }

    private void fill(int messages, String... headers) {
        for (int i = 0; i < messages; i++) {
            node.send("s." + i % 2 + "." + i, null, "x", headers);
        }
        node.loop.runAll();
    }

    /** Runs {@code each} in every turn of the stream's loop until {@code done}; answers how many turns that took. */
    private int turnsUntil(BooleanSupplier done, Runnable each) {
        GroupLoop loop = node.stream("S").group().loop();
        int[] turns = {0};
        loop.execute(new Runnable() {
            @Override
            public void run() {
                if (!done.getAsBoolean() && turns[0]++ < 100_000) {
                    each.run();
                    loop.execute(this);
                }
            }
        });
        node.loop.runAll();
        return turns[0];
    }

    private TestingSimNode.Inbox ask(String subject, String body) {
        TestingSimNode.Inbox box = node.inbox();
        node.send("$JS.API." + subject, box.subject, body);
        return box;
    }

    private JsonNode info(String consumer) {
        return node.api("CONSUMER.INFO.S." + consumer, "");
    }

    @Test
    void aLastPerSubjectConsumerIsCreatedWhileMessagesAreStored() {
        createStream("");
        fill(MESSAGES);
        StreamMachine stream = node.stream("S").machine();
        String config = "{\"durable_name\":\"c\",\"deliver_policy\":\"last_per_subject\",\"filter_subject\":\"s.>\"}";
        TestingSimNode.Inbox created = ask("CONSUMER.CREATE.S.c", "{\"stream_name\":\"S\",\"config\":" + config + "}");
        long[] storedMeanwhile = {0};

        turnsUntil(() -> !created.messages.isEmpty(), () -> {
            if (stream.isStarting("c")) {
                storedMeanwhile[0] = stream.store().state().lastSequence() - MESSAGES;
                node.send("s.1.59999", null, "again");
            }
        });

        assertThat(storedMeanwhile[0]).isGreaterThan(10);
        assertThat(TestingSimNode.json(created.take()).get("num_pending").asLong())
                .isEqualTo(stream.store().state().messages());
        assertThat(node.request("$JS.API.CONSUMER.MSG.NEXT.S.c", "").subject()).isEqualTo("s.0.0");
    }

    @Test
    void aCountInSlicesFollowsRemovalsBeforeAndBehindIt() {
        createStream("");
        node.createConsumer("S", "c", EXPLICIT + ",\"filter_subject\":\"s.0.*\"");
        fill(MESSAGES);
        StreamMachine stream = node.stream("S").machine();
        TestingSimNode.Inbox shown = ask("CONSUMER.INFO.S.c", "");
        Random random = new Random(1);

        int turns = turnsUntil(
                () -> !shown.messages.isEmpty(), () -> stream.remove(1 + random.nextInt(MESSAGES), null, false));

        assertThat(turns).isGreaterThan(MESSAGES / 4_000 - 2);
        assertThat(TestingSimNode.json(shown.take()).get("num_pending").asLong())
                .isEqualTo(stream.store().pending(SubjectFilter.of("s.0.*"), 1, false))
                .isLessThan(MESSAGES / 2);
    }

    @Test
    void aBacklogIsCountedFromTheSubjectIndexOrElseInSlices() {
        createStream("");
        node.createConsumer("S", "whole", EXPLICIT + ",\"filter_subject\":\"s.*\"");
        node.createConsumer(
                "S",
                "part",
                EXPLICIT + ",\"filter_subject\":\"s.0\",\"deliver_policy\":\"by_start_sequence\",\"opt_start_seq\":11");
        for (int i = 0; i < MESSAGES; i++) {
            node.send("s." + i % 2, null, "x");
        }
        node.loop.runAll();

        TestingSimNode.Inbox whole = ask("CONSUMER.INFO.S.whole", "");
        assertThat(turnsUntil(() -> !whole.messages.isEmpty(), () -> {})).isLessThan(8);
        assertThat(TestingSimNode.json(whole.take()).get("num_pending").asLong())
                .isEqualTo(MESSAGES);

        TestingSimNode.Inbox part = ask("CONSUMER.INFO.S.part", "");
        assertThat(turnsUntil(() -> !part.messages.isEmpty(), () -> {})).isGreaterThan(MESSAGES / 4_000 - 2);
        assertThat(TestingSimNode.json(part.take()).get("num_pending").asLong()).isEqualTo(MESSAGES / 2 - 5);
    }

    @Test
    void aPullWithoutWaitingGetsAMatchFarAheadAndThenHearsOfTheEnd() {
        createStream("");
        node.createConsumer("S", "c", EXPLICIT + ",\"filter_subject\":\"s.rare.*\"");
        fill(MESSAGES);
        node.publish("s.rare.1", "found");
        fill(10_000);
        TestingSimNode.Inbox box = ask("CONSUMER.MSG.NEXT.S.c", "{\"batch\":2,\"no_wait\":true}");

        int turns = turnsUntil(() -> box.messages.size() == 2, () -> {});

        assertThat(turns).isGreaterThan(MESSAGES / 4_000 - 2);
        assertThat(box.take().payload()).isEqualTo("found");
        assertThat(box.take().status()).startsWith("404");
    }

    @Test
    void aHugePendingSetIsRedeliveredInOrderAndPurgedInSlices() {
        createStream("");
        node.createConsumer("S", "c", EXPLICIT);
        fill(20_000);
        TestingSimNode.Inbox box = ask("CONSUMER.MSG.NEXT.S.c", "{\"batch\":40000}");
        node.loop.runAll();
        assertThat(box.messages).hasSize(20_000);

        node.loop.advance(30 * SECOND);
        assertThat(box.messages.size()).isBetween(20_001, 22_000);
        node.loop.advance(SECOND);
        assertThat(box.messages).hasSize(40_000);
        assertThat(box.messages.get(39_999).reply()).startsWith("$JS.ACK.S.c.2.20000.40000.");

        ask("STREAM.PURGE.S", "");
        int turns =
                turnsUntil(() -> node.stream("S").consumer("c").live().pending().isEmpty(), () -> {});
        assertThat(turns).isGreaterThan(50);
        assertThat(info("c").get("num_ack_pending").asInt()).isZero();
    }

    @Test
    void theMessagesOfADeletedConsumerGoOverSeveralRecordsThatAreReplayedAfterACrash() {
        createStream(",\"retention\":\"interest\"");
        node.createConsumer("S", "even", EXPLICIT + ",\"filter_subject\":\"s.0.*\"");
        node.createConsumer("S", "odd", EXPLICIT + ",\"filter_subject\":\"s.1.*\"");
        fill(20_000);
        long before = node.log.lastIndex();
        StreamMachine stream = node.stream("S").machine();

        node.api("CONSUMER.DELETE.S.odd", "");
        node.loop.advance(SECOND);

        assertThat(stream.store().state().messages()).isEqualTo(10_000);
        assertThat(node.log.lastIndex() - before).isEqualTo(20);

        node.crash();
        assertThat(node.stream("S").machine().store().state().messages()).isEqualTo(10_000);
    }

    @Test
    void coldMessagesArePrefetchedAndDeliveredInOrder() {
        createStream("");
        node.createConsumer("S", "c", EXPLICIT);
        fill(10);
        node.stores.cold.addAll(List.of(1L, 6L));
        List<Integer> deliveredBeforeRead = new ArrayList<>();
        TestingSimNode.Inbox box = ask("CONSUMER.MSG.NEXT.S.c", "{\"batch\":11,\"no_wait\":true}");
        node.stores.prefetching = () -> deliveredBeforeRead.add(box.messages.size());

        node.loop.runAll();

        assertThat(deliveredBeforeRead).containsExactly(0, 5);
        assertThat(box.messages.subList(0, 10))
                .extracting(TestingSimNode.Message::subject)
                .startsWith("s.0.0", "s.1.1", "s.0.2", "s.1.3", "s.0.4", "s.1.5", "s.0.6");
        assertThat(box.messages.getLast().status()).startsWith("404");
    }

    @Test
    void theIdsOfAStreamThatFellSilentAreFreed() {
        createStream(",\"max_msgs\":1");
        for (int i = 0; i < 5_000; i++) {
            node.send("s.a", null, "x", "Nats-Msg-Id", "id" + i);
        }
        node.loop.advance(100 * SECOND);
        StreamMachine stream = node.stream("S").machine();
        long held = stream.memoryBytes();
        assertThat(node.publish("s.a", "x", "Nats-Msg-Id", "id7").has("duplicate"))
                .isTrue();

        node.loop.advance(30 * SECOND);

        assertThat(held - stream.memoryBytes()).isGreaterThan(5_000 * 100);
    }
}
