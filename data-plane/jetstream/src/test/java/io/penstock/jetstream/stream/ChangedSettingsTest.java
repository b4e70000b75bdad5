package io.penstock.jetstream.stream;

import static io.penstock.jetstream.Stored.json;
import static io.penstock.jetstream.TestingWorker.SECOND;
import static io.penstock.jetstream.TestingWorker.deadLetters;
import static io.penstock.jetstream.TestingWorker.payloads;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.Stored;
import io.penstock.jetstream.TestingArchiveFaults;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Inbox;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.TestingWorker;
import io.penstock.jetstream.state.MessageExpiry;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.storage.RemoteRead;
import io.penstock.storage.StreamStore;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What an update does to messages that are stored or under way. */
class ChangedSettingsTest {
    private static final long HOUR = 3_600 * SECOND;
    private static final String TTLS = ",'allow_msg_ttl':true";

    private final TestingSimNode node = new TestingSimNode().start();
    private final TestingWorker worker = new TestingWorker(node, "S", "c");

    private void update(String stream, String fields) {
        JsonNode answer = node.api("STREAM.UPDATE." + stream, json("{'name':'" + stream + "'," + fields + "}"));
        assertThat(answer.get("error")).isNull();
    }

    private void put(String fields) {
        assertThat(worker.put(json(fields)).get("error")).isNull();
    }

    private void publish(int count) {
        IntStream.rangeClosed(1, count).forEach(i -> node.send("S", null, "m" + i));
        node.loop.runAll();
    }

    private List<String> copied() {
        return Stored.payloads(node.stream("C"));
    }

    /** Lets C copy one message for each TTL, which is also its payload, and deletes the origin. */
    private void copy(String config, String... ttls) {
        node.createStream("S", json("'subjects':['S']" + TTLS));
        node.createStream("C", json(config));
        Arrays.stream(ttls).forEach(ttl -> node.send("S", null, ttl, "Nats-TTL", ttl));
        node.loop.advance(SECOND / 2);
        node.api("STREAM.DELETE.S", "");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        'mirror':{'name':'S'}                    | 'mirror':{'name':'S'}
        'mirror':{'name':'S'}                    | 'subjects':['C']
        'sources':[{'name':'S'}]                 | 'sources':[{'name':'S'}]
        'mirror':{'name':'S'},'storage':'memory' | 'storage':'memory'
        """)
    void copiedMessagesExpireOnceTtlsAreAllowed(String before, String after) {
        copy(before, "1s", "10s", "", "never");
        node.loop.advance(5 * SECOND);
        assertThat(copied()).hasSize(4);

        update("C", after + TTLS);
        node.loop.advance(SECOND);
        assertThat(copied()).containsExactly("10s", "", "never");
        node.loop.advance(4 * SECOND);
        assertThat(copied()).containsExactly("", "never");
    }

    @Test
    void anAgeThatComesWithTtlsSparesMessagesThatNeverExpireAlsoAfterACrash() {
        String[] ttls = new String[2_500];
        Arrays.setAll(ttls, i -> i % 1_200 == 0 ? "never" : "");
        copy("'mirror':{'name':'S'}", ttls);
        node.loop.advance(5 * SECOND);

        StreamMachine machine = node.stream("C").machine();
        node.client.subscribe("answer", _ -> node.logOf("C").hold());
        node.send("$JS.API.STREAM.UPDATE.C", "answer", json("{'name':'C','max_age':1000000000" + TTLS + "}"));
        node.loop.advance(SECOND);
        assertThat(MessageExpiry.indexOf(machine).firstUnread()).isPositive();
        node.checkpoint();
        node.crash();
        node.logOf("C").release();
        node.loop.advance(2 * SECOND);

        assertThat(copied()).containsExactly("never", "never", "never");
    }

    @Test
    void ttlsAreReadFromTheArchive() {
        TestingSimNode archived = new TestingSimNode().withArchive().start();
        String mirror = "'mirror':{'name':'S'}," + TestingArchiveFaults.BY_AGE;
        archived.createStream("S", json("'subjects':['S']" + TTLS));
        archived.createStream("C", json(mirror));
        for (int i = 0; i < 40; i++) {
            archived.send("S", null, "x".repeat(500), "Nats-TTL", i == 0 ? "1h" : "2s");
        }
        archived.runWithCheckpoints(20);
        archived.crash();
        StreamStore store = archived.stream("C").machine().store();
        assertThat(store.prefetch(2)).isInstanceOf(RemoteRead.class);

        archived.api("STREAM.UPDATE.C", json("{'name':'C'," + mirror + TTLS + "}"));
        archived.loop.advance(2 * SECOND);

        assertThat(store.state().messages()).isOne();
    }

    @Test
    void aShorterAckWaitHoldsForMessagesInFlightButNotForTheDelayOfANak() {
        node.createStream("S", "");
        put("'max_ack_pending':-1,'ack_wait':" + HOUR);
        publish(3_000);
        worker.answer("-NAK 1m", worker.fetch(3_000).getFirst());
        node.loop.advance(2 * SECOND);

        put("'max_ack_pending':-1,'ack_wait':" + 4 * SECOND);
        node.loop.advance(SECOND);
        assertThat(worker.fetch(1)).isEmpty();
        node.loop.advance(2 * SECOND);
        assertThat(worker.answerAll("+ACK")).hasSize(2_999).doesNotContain("m1");
    }

    @Test
    void aLongerBackoffHoldsForMessagesInFlightAlsoAfterACrash() {
        node.createStream("S", "");
        put("'ack_wait':" + SECOND);
        publish(1);
        worker.next();

        put("'backoff':[" + 10 * SECOND + "]");
        node.loop.advance(2 * SECOND);
        node.crash();
        assertThat(worker.fetch(1)).isEmpty();
        node.loop.advance(9 * SECOND);
        assertThat(worker.fetch(1)).hasSize(1);
    }

    @Test
    void aNewDeliverSubjectGetsTheMessagesInFlightAtOnce() {
        node.createStream("S", "");
        Inbox old = node.inbox("old");
        put("'deliver_subject':'old'");
        publish(2);
        old.close();

        Inbox next = node.inbox("next");
        put("'deliver_subject':'next'");
        node.loop.advance(SECOND / 10);
        assertThat(payloads(next.messages)).containsExactly("m1", "m2");
    }

    @Test
    void aNewRateEndsTheWaitOfTheOldOne() {
        node.createStream("S", "");
        Inbox to = node.inbox("to");
        put("'deliver_subject':'to','rate_limit_bps':1");
        publish(2);
        assertThat(to.messages).hasSize(1);

        put("'deliver_subject':'to'");
        assertThat(to.messages).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "memory"})
    void interestRetentionCountsTheAcksOfAConsumerInMemory(String storage) {
        node.createStream("S", json("'storage':'" + storage + "'"));
        put("'mem_storage':true,'max_deliver':1");
        publish(6);
        List<Message> fetched = worker.fetch(5);
        worker.answer("+ACK", fetched.get(0), fetched.get(2), fetched.get(4));
        worker.answer("-NAK", fetched.get(1));
        Message last = worker.next();

        update("S", "'retention':'interest','storage':'" + storage + "'");
        assertThat(payloads(worker.stored("S"))).containsExactly("m2", "m4", "m6");
        worker.answer("+ACK", fetched.get(3), last);
        assertThat(payloads(worker.stored("S"))).containsExactly("m2");
    }

    @ParameterizedTest
    @CsvSource({"+WPI,1", "-NAK,0"})
    void aReturnToInterestRetentionLogsWhatBecameOfAWaitingMessage(String answer, int ackPending) {
        node.createStream("S", json("'retention':'interest'"));
        put("'mem_storage':true,'max_deliver':1,'metadata':{'penstock.key_token':'1'}");
        publish(2);
        Message first = worker.fetch(2).getFirst();
        update("S", "'retention':'limits'");
        // Only a new leader stops logging its progress.
        node.crash();
        worker.answer("+ACK", first);
        worker.answer(answer, worker.next());
        assertThat(worker.fetch(1)).isEmpty();

        update("S", "'retention':'interest'");
        node.crash();
        assertThat(worker.info().path("num_pending").asInt()).isZero();
        assertThat(worker.info().path("num_ack_pending").asInt()).isEqualTo(ackPending);
        assertThat(worker.fetch(1)).isEmpty();
        assertThat(payloads(worker.stored("S"))).containsExactly("m2");
    }

    @Test
    void aFilterCannotTakeAWaitingDeadLetterFromAnInterestStream() {
        node.createStream("S", json("'subjects':['S','T'],'retention':'interest'"));
        put(deadLetters("dead"));
        publish(1);
        worker.answerAll("+TERM");

        String narrow = deadLetters("dead") + ",'filter_subject':'T'";
        assertThat(worker.put(json(narrow)).at("/error/description").asText()).contains("waiting dead letters");
        put(deadLetters("dead") + ",'filter_subject':'S'");
        node.createStream("dead", "");
        node.loop.advance(2 * SECOND);

        put(narrow);
        assertThat(payloads(worker.stored("dead"))).containsExactly("m1");
    }
}
