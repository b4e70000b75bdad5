package io.penstock.jetstream.stream.publish;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.Stored.json;
import static io.penstock.jetstream.TestingSchemas.integers;
import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.internal.Restriction;
import io.penstock.jetstream.Stored;
import io.penstock.jetstream.TestingRegions;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Inbox;
import io.penstock.jetstream.group.DiskSpace;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a publish repeats after a wait, and what it does only once. In virtual time. */
class WaitingPublishTest {
    private final TestingSimNode node = new TestingSimNode();
    private boolean logIsBehind;
    private Inbox acks;

    @BeforeEach
    void start() {
        node.room = new DiskSpace() {
            @Override
            public boolean full() {
                return false;
            }

            @Override
            public boolean behind() {
                return logIsBehind;
            }
        };
        node.start().createStream("S", json("'subjects':['s.>']"));
        acks = node.inbox();
    }

    private void bindIntegers() {
        assertThat(error(node.api("STREAM.SCHEMAS.SET.S", integers(1)))).isZero();
    }

    private void sendAndWaitForTheLog(String subject, String payload, String... headers) {
        logIsBehind = true;
        node.send(subject, acks.subject, payload, headers);
        node.loop.advance(SECOND);
        assertThat(acks.messages).isEmpty();
    }

    private List<Integer> errorsAfterTheWait() {
        logIsBehind = false;
        node.loop.advance(SECOND);
        return acks.messages.stream()
                .map(ack -> error(TestingSimNode.json(ack)))
                .toList();
    }

    @Test
    void aMessageIsCheckedAgainstItsSchemaOnce() {
        bindIntegers();
        sendAndWaitForTheLog("s.a", "1");

        assertThat(errorsAfterTheWait()).containsExactly(0);
        assertThat(node.api("STREAM.STATUS.S", "").at("/schemas/checked").asInt())
                .isOne();
    }

    @Test
    void aLaterBindingDoesNotApplyToAMessageThatWaitsForTheLog() {
        sendAndWaitForTheLog("s.a", "x");
        bindIntegers();

        assertThat(errorsAfterTheWait()).containsExactly(0);
        assertThat(error(node.publish("s.a", "x"))).isEqualTo(19001);
    }

    @Test
    void aLaterRestrictionAppliesToAMessageThatWaitsForTheLog() {
        sendAndWaitForTheLog("s.a", "1");
        Restriction restriction = Restriction.of(List.of("penstock-restriction:block_growth:payment_overdue"));
        node.hosts.enable("A", node.client, TestingSimNode.UNLIMITED.withPlan(false, restriction));

        assertThat(errorsAfterTheWait()).containsExactly(10002);
        assertThat(Stored.payloads(node.stream("S"))).isEmpty();
    }

    @Test
    void anIncrementIsChargedForItsCounterOnce() {
        node.createStream("C", json("'subjects':['c'],'allow_msg_counter':true"));
        node.publish("c", "", "Nats-Incr", "+1");
        sendAndWaitForTheLog("c", "", "Nats-Incr", "+1");

        assertThat(errorsAfterTheWait()).containsExactly(0);
        assertThat(node.stream("C").ingest().bytes()).isZero();
    }

    @Test
    void anOriginDoesNotStoreWhatWaitedForTheLogAtItsMirrorsPromotion() {
        TestingRegions regions = new TestingRegions("east", "west");
        regions.get(1).room = node.room;
        regions.get(1).restart();
        TestingRegions.Client east = regions.get(0).a;
        TestingRegions.Client west = regions.get(1).a;
        west.stream("S", "'subjects':['s.>']");
        east.stream("M", "'mirror':{'name':'S'}");
        west.ok("STREAM.SCHEMAS.SET.S", integers(1));
        regions.run(2 * SECOND);
        logIsBehind = true;
        List<TestingSimNode.Message> answers = west.send("s.a", "1");
        regions.run(SECOND);
        east.send("$JS.API.STREAM.PROMOTE.M", "");
        regions.run(10 * SECOND);
        assertThat(answers).isEmpty();

        logIsBehind = false;
        regions.run(SECOND);
        assertThat(answers).extracting(TestingSimNode.Message::isNotTaken).containsExactly(true);
    }

    @Test
    void invalidProducerHeadersAreReportedInsteadOfASchemaViolation() {
        bindIntegers();

        assertThat(error(node.publish("s.a", "x", ProducerTest.headers("p", "none", 0))))
                .isEqualTo(19011);
    }

    @Test
    void aMessageThatWaitsForTheLogIsNotStoredByADeletedStreamsSuccessor() {
        sendAndWaitForTheLog("s.a", "1");
        assertThat(error(node.api("STREAM.DELETE.S", ""))).isZero();
        node.createStream("S", json("'subjects':['s.>']"));

        assertThat(errorsAfterTheWait()).containsExactly(10059);
        assertThat(Stored.payloads(node.stream("S"))).isEmpty();
    }
}
