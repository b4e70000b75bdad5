package io.penstock.jetstream.sourcing;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.Stored.json;
import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.jetstream.Stored;
import io.penstock.jetstream.TestingInternalClient;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.jetstream.group.DiskSpace;
import io.penstock.jetstream.state.StreamCopy;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.storage.StoredMessage;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Mirrors and sources of streams on the same node. */
class SourcingTest {
    private final TestingSimNode node = new TestingSimNode().start();

    private void publish(String subject, String... payloads) {
        for (String payload : payloads) {
            node.publish(subject, payload);
        }
    }

    private JsonNode status(String name) {
        JsonNode status = node.api("STREAM.STATUS." + name, "");
        return status.has("mirror") ? status.get("mirror") : status.at("/sources/0");
    }

    private String stall(String name) {
        return status(name).get("stall_reason").asText();
    }

    private void twoSeconds() {
        node.loop.advance(2 * SECOND);
    }

    @Test
    void aMirrorKeepsSequencesTimesAndGaps() {
        node.create("O", "'subjects':['o.*']");
        publish("o.a", "1", "2", "3");
        node.api("STREAM.MSG.DELETE.O", json("{'seq':2}"));
        node.loop.advance(SECOND);
        node.create("M", "'mirror':{'name':'O'}");
        node.publish("o.b", "4", "Nats-Expected-Last-Sequence", "3");
        assertThat(Stored.messages(node.stream("M")))
                .usingRecursiveFieldByFieldElementComparatorIgnoringFields("headers")
                .isEqualTo(Stored.messages(node.stream("O")));
        assertThat(Stored.messages(node.stream("M")).getLast().headers()).isEmpty();
        assertThat(status("M").toString())
                .isEqualTo(json(
                        "{'name':'O','state':'current','lag':0,'lag_time':0,'last_sequence':4,'stall_reason':''}"));
        assertThat(node.api("STREAM.INFO.M", "").get("mirror").toString())
                .isEqualTo(json("{'name':'O','lag':0,'active':0}"));
    }

    @Test
    void skipsAGapOfAnyLengthInOneStep() {
        node.create("O", "'first_seq':5000000000001");
        node.create("M", "'mirror':{'name':'O'}");
        assertThat(node.api("STREAM.INFO.M", "").at("/state/first_seq").asLong())
                .isEqualTo(5000000000001L);
        publish("O", "1");
        node.api("STREAM.PURGE.O", json("{'seq':9000000000001}"));
        publish("O", "2");
        assertThat(Stored.messages(node.stream("M")))
                .extracting(StoredMessage::sequence)
                .containsExactly(5000000000001L, 9000000000001L);
        assertThat(StreamCopy.rest(node.stream("M").machine()).get()).hasSizeLessThan(1000);
    }

    @Test
    void beginsAtASequenceOrATimeAndFiltersAndTransforms() {
        node.create("O", "'subjects':['o.*']");
        publish("o.a", "1", "2");
        node.loop.advance(SECOND);
        String time = GoTime.format(node.loop.now());
        publish("o.b", "3");
        publish("o.c", "4");
        node.create("SEQ", "'mirror':{'name':'O','opt_start_seq':2,'filter_subject':'o.a'}");
        node.create("TIME", "'sources':[{'name':'O','opt_start_time':'" + time + "'}]");
        node.create("MAP", "'sources':[{'name':'O','subject_transforms':[{'src':'o.b','dest':'x'},{'src':'o.c'}]}]");
        assertThat(node.payloads("SEQ")).containsExactly("2");
        assertThat(node.payloads("TIME")).containsExactly("3", "4");
        List<StoredMessage> mapped = Stored.messages(node.stream("MAP"));
        assertThat(mapped).extracting(StoredMessage::subject).containsExactly("x", "o.c");
        assertThat(Stored.header(mapped.getFirst(), "Nats-Stream-Source"))
                .isEqualTo("O 3 o.b\fo.c x\f> o.b " + node.stream("O").identity());
    }

    @Test
    void aChainKeepsOnlyTheLastSourceHeaderAndRepublishes() {
        node.create("O", "");
        node.create("A", "'sources':[{'name':'O'}]");
        node.create("B", "'sources':[{'name':'A'}],'republish':{'src':'O','dest':'seen'}");
        TestingSimNode.Inbox seen = node.inbox("seen");
        publish("O", "1");
        assertThat(seen.take().headers())
                .containsOnlyOnce("Nats-Stream-Source")
                .contains("Nats-Stream-Source: A 1 > > O ");
    }

    @Test
    void copiesNothingTwiceAfterACrashThoughItsMessagesAreGone() {
        node.create("O", "");
        node.create("T", "'sources':[{'name':'O'}]");
        publish("O", "1", "2");
        node.api("STREAM.PURGE.T", "");
        node.checkpoint();
        publish("O", "3");
        node.crash();
        publish("O", "4");
        twoSeconds();
        assertThat(node.payloads("T")).containsExactly("3", "4");
        assertThat(node.api("STREAM.INFO.T", "").at("/sources/0/seq").asLong()).isEqualTo(4);
    }

    @Test
    void aSourceThatIsAddedAgainGoesOnUnlessItsMessagesWerePurged() {
        node.create("O", "");
        node.create("T", "'sources':[{'name':'O'}]");
        publish("O", "1");
        node.update("T", "'subjects':['t']");
        publish("O", "2");
        assertThat(node.payloads("T")).containsExactly("1");
        node.update("T", "'sources':[{'name':'O'}]");
        assertThat(node.payloads("T")).containsExactly("1", "2");
        node.update("T", "'subjects':['t']");
        node.api("STREAM.PURGE.T", "");
        node.update("T", "'sources':[{'name':'O'}]");
        assertThat(node.payloads("T")).containsExactly("1", "2");
    }

    @Test
    void resumesWithinTwoSecondsOfItsOriginsReturn() {
        node.create("T", "'sources':[{'name':'O'}]");
        node.loop.advance(60 * SECOND);
        assertThat(stall("T")).isEqualTo("origin_missing");
        assertThat(status("T").get("lag_time").asLong()).isGreaterThan(59 * SECOND);
        assertThat(error(node.api("STREAM.INFO.T", "").at("/sources/0"))).isEqualTo(10059);
        node.create("O", "");
        publish("O", "1", "2");
        twoSeconds();
        assertThat(node.payloads("T")).containsExactly("1", "2");

        node.api("STREAM.DELETE.O", "");
        node.create("O", "");
        publish("O", "a", "b", "c");
        twoSeconds();
        assertThat(node.payloads("T")).containsExactly("1", "2", "a", "b", "c");
        assertThat(stall("T")).isEmpty();
    }

    @Test
    void noticesThatAnOriginInMemoryBeganAnew() {
        node.create("O", "'storage':'memory'");
        node.create("T", "'sources':[{'name':'O'}]");
        publish("O", "1", "2");
        node.loop.advance(SECOND);
        node.crash();
        publish("O", "a");
        twoSeconds();
        assertThat(node.payloads("T")).containsExactly("1", "2", "a");
    }

    @Test
    void aMirrorStallsAtARecreatedOriginUnlessThatContinuesItsSequences() {
        node.create("O", "");
        node.create("M", "'mirror':{'name':'O'}");
        publish("O", "1", "2");
        node.loop.advance(SECOND);
        node.api("STREAM.DELETE.O", "");
        node.create("O", "");
        publish("O", "a", "b", "c");
        twoSeconds();
        assertThat(stall("M")).isEqualTo("origin_recreated");
        node.api("STREAM.DELETE.O", "");
        node.create("O", "'first_seq':3");
        publish("O", "3");
        twoSeconds();
        assertThat(node.payloads("M")).containsExactly("1", "2", "3");
    }

    @Test
    void aWorkQueueKeepsItsMessagesUntilTheCopyIsCommitted() {
        node.create("Q", "'retention':'workqueue'");
        node.create("T", "'sources':[{'name':'Q'}],'persist_mode':'async'");
        node.logOf("T").hold();
        publish("Q", "1", "2");
        node.loop.advance(10 * SECOND);
        assertThat(node.payloads("Q")).hasSize(2);
        node.logOf("T").release();
        twoSeconds();
        assertThat(node.payloads("T")).containsExactly("1", "2");
        assertThat(node.payloads("Q")).isEmpty();
        assertThat(node.logOf("T").asyncProposals()).isZero();
        node.api("STREAM.DELETE.T", "");
        assertThat(node.stream("Q").machine().consumers()).isEmpty();
    }

    @Test
    void copiesThroughAConsumerThatTheOwnerMade() {
        node.create("O", "'retention':'interest'");
        node.createConsumer(
                "O",
                "c",
                json(
                        "'deliver_subject':'d','ack_policy':'flow_control','flow_control':true,'idle_heartbeat':1000000000"));
        node.createConsumer("O", "plain", json("'deliver_subject':'e'"));
        node.create("WRONG", "'mirror':{'name':'O','consumer':{'name':'plain','deliver_subject':'e'}}");
        assertThat(error(status("WRONG"))).isEqualTo(10214);
        publish("O", "1");
        node.create("T", "'sources':[{'name':'O','consumer':{'name':'c','deliver_subject':'d'}}]");
        node.crash();
        publish("O", "2");
        twoSeconds();
        assertThat(node.payloads("T")).containsExactly("1", "2");
        node.api("STREAM.DELETE.T", "");
        assertThat(node.stream("O").machine().consumer("c")).isNotNull();
    }

    @Test
    void aGivenConsumerWithRareHeartbeatsIsAcknowledgedSoonAndStaysConnected() {
        node.create("O", "'retention':'workqueue'");
        node.createConsumer(
                "O", "c", json("'deliver_subject':'d','ack_policy':'flow_control','idle_heartbeat':30000000000"));
        node.create("T", "'sources':[{'name':'O','consumer':{'name':'c','deliver_subject':'d'}}]");
        publish("O", "1");
        node.loop.advance(3 * SECOND);
        assertThat(node.payloads("T")).containsExactly("1");
        assertThat(node.payloads("O")).isEmpty();

        node.loop.advance(100 * SECOND);

        assertThat(status("T").has("error")).isFalse();
        assertThat(node.api("CONSUMER.INFO.O.c", "")
                        .at("/delivered/consumer_seq")
                        .asInt())
                .as("a new session resets it")
                .isOne();
    }

    @Test
    void anOriginThatChangesToInterestKeepsWhatItsCopiesLack() {
        node.create("O", "'retention':'limits'");
        node.create("T", "'sources':[{'name':'O'}],'max_msgs':2,'discard':'new'");
        node.create("M", "'mirror':{'name':'O'}");
        publish("O", "1", "2", "3");
        assertThat(node.update("O", "'retention':'interest'").has("error")).isFalse();
        publish("O", "4");
        node.loop.advance(20 * SECOND);
        assertThat(node.payloads("T")).containsExactly("1", "2");
        assertThat(node.payloads("M")).containsExactly("1", "2", "3", "4");
        assertThat(node.payloads("O")).contains("3", "4");
        node.crash();
        twoSeconds();
        node.api("STREAM.PURGE.T", "");
        node.loop.advance(10 * SECOND);
        assertThat(node.payloads("T")).containsExactly("3", "4");
        assertThat(node.payloads("O")).isEmpty();
        node.api("STREAM.DELETE.T", "");
        node.api("STREAM.DELETE.M", "");
        assertThat(node.stream("O").machine().consumers()).isEmpty();
    }

    @Test
    void aFullStreamStallsTheCopyAndTakesTheRestAsRoomIsMade() {
        node.create("Q", "'retention':'workqueue'");
        publish("Q", "1", "2", "3", "4", "5");
        node.create("T", "'sources':[{'name':'Q'}],'max_msgs':2,'discard':'new'");
        node.loop.advance(10 * SECOND);
        assertThat(stall("T")).isEqualTo("stream_full");
        assertThat(status("T").get("lag").asLong()).isEqualTo(3);
        assertThat(node.payloads("Q")).contains("3", "4", "5");
        node.api("STREAM.PURGE.T", "");
        assertThat(node.payloads("T")).containsExactly("3", "4");
        node.api("STREAM.PURGE.T", "");
        twoSeconds();
        assertThat(node.payloads("T")).containsExactly("5");
        assertThat(node.payloads("Q")).isEmpty();
        assertThat(stall("T")).isEmpty();
    }

    @Test
    void fillsTheAccountsLimitAndGoesOnWhenItIsRaised() {
        node.create("O", "");
        for (int i = 0; i < 20; i++) {
            publish("O", "x".repeat(1000));
        }
        node.hosts.enable("A", node.client, new JetStreamLimits(-1, 30_000, -1, -1, -1, -1, -1, false, Map.of()));
        node.create("M", "'mirror':{'name':'O'}");
        twoSeconds();
        assertThat(stall("M")).isEqualTo("account_limit");
        assertThat(node.payloads("M")).hasSize(9);
        node.hosts.enable("A", node.client, TestingSimNode.UNLIMITED);
        twoSeconds();
        assertThat(node.payloads("M")).hasSize(20);
    }

    @Test
    void waitsForRoomOnTheDisk() {
        boolean[] full = {false};
        node.room = new DiskSpace() {
            @Override
            public boolean full() {
                return full[0];
            }

            @Override
            public boolean behind() {
                return false;
            }
        };
        node.crash();
        node.create("O", "'storage':'memory'");
        node.create("M", "'mirror':{'name':'O'}");
        full[0] = true;
        publish("O", "1", "2");
        twoSeconds();
        assertThat(stall("M")).isEqualTo("storage_full");
        full[0] = false;
        twoSeconds();
        assertThat(node.payloads("M")).containsExactly("1", "2");
    }

    @Test
    void waitsAtAMessageThatIsTooLargeUntilTheOriginDeletesIt() {
        node.create("O", "");
        node.create("M", "'mirror':{'name':'O'},'max_msg_size':5");
        publish("O", "1", "too large", "3");
        twoSeconds();
        assertThat(stall("M")).isEqualTo("message_refused");
        assertThat(node.stream("O").machine().consumers())
                .as("left by the attempts")
                .isEmpty();
        assertThat(node.payloads("M")).containsExactly("1");
        node.api("STREAM.MSG.DELETE.O", json("{'seq':2}"));
        twoSeconds();
        assertThat(node.payloads("M")).containsExactly("1", "3");
        assertThat(stall("M")).isEmpty();
    }

    @Test
    void aCopyThatWaitsForRoomIsMeteredOnceForEachMessage() {
        node.create("O", "");
        for (int i = 0; i < 20; i++) {
            publish("O", "x".repeat(10_000));
        }
        long published = node.client.writeBytes;
        node.create("T", "'sources':[{'name':'O'}],'max_msgs':2,'discard':'new'");
        node.loop.advance(60 * SECOND);
        for (int seq = 1; seq <= 18; seq++) {
            node.api("STREAM.MSG.DELETE.T", json("{'seq':" + seq + "}"));
            twoSeconds();
        }
        assertThat(status("T").get("lag").asLong()).isZero();
        assertThat(node.client.writeBytes - published).isBetween(200_000L, 205_000L);
    }

    @Test
    void aRefusedMessageIsTriedLessAndLessOftenAndAtOnceAfterAnUpdate() {
        node.create("O", "");
        publish("O", "1", "too large");
        node.create("FULL", "'sources':[{'name':'O'}],'max_msgs':1,'discard':'new'");
        node.create("SMALL", "'mirror':{'name':'O'},'max_msg_size':5");
        node.loop.advance(600 * SECOND);
        long before = node.logOf("FULL").lastIndex();
        node.loop.advance(600 * SECOND);
        assertThat(node.logOf("FULL").lastIndex() - before).isBetween(1L, 30L);

        node.update("FULL", "'sources':[{'name':'O'}],'max_msgs':1,'discard':'old'");
        node.update("SMALL", "'mirror':{'name':'O'}");
        twoSeconds();
        assertThat(node.payloads("FULL")).containsExactly("too large");
        assertThat(node.payloads("SMALL")).containsExactly("1", "too large");
    }

    @Test
    void aPromotedMirrorKnowsTheIdsOfItsOrigin() {
        node.create("O", "");
        node.create("M", "'mirror':{'name':'O'}");
        node.publish("O", "1", "Nats-Msg-Id", "x");
        node.checkpoint();
        node.crash();
        node.api("STREAM.DELETE.O", "");
        assertThat(node.update("M", "'subjects':['O']").has("mirror")).isFalse();
        assertThat(node.publish("O", "1", "Nats-Msg-Id", "x").get("duplicate").asBoolean())
                .isTrue();
        assertThat(node.publish("O", "2").get("seq").asLong()).isEqualTo(2);
    }

    @Test
    void aMirrorOfABucketFollowsRollUpsAndAnswersForItsMissingOrigin() {
        String bucket = "'max_msgs_per_subject':5,'allow_rollup_hdrs':true,'discard':'new',";
        node.create("KV_a", bucket + "'subjects':['$KV.a.>'],'allow_direct':true");
        node.create("KV_b", bucket + "'mirror':{'name':'KV_a'}");
        publish("$KV.a.gone", "1", "2");
        publish("$KV.a.k", "v");
        node.publish("$KV.a.gone", "", "KV-Operation", "PURGE", "Nats-Rollup", "sub");
        assertThat(node.payloads("KV_b")).containsExactly("v", "");
        node.api("STREAM.DELETE.KV_a", "");
        TestingSimNode.Message value = node.request("$JS.API.DIRECT.GET.KV_a.$KV.a.k", "");
        assertThat(value.payload()).isEqualTo("v");
        assertThat(value.header("Nats-Stream")).isEqualTo("KV_b");
        assertThat(node.request("$JS.API.DIRECT.GET.KV_b.$KV.a.k", "").status()).isEqualTo("503");
        assertThat(node.request("$JS.API.DIRECT.GET.KV_a.$KV.a.k", "", "Penstock-Consistency", "linearizable")
                        .status())
                .isEqualTo("503");
    }

    @Test
    void aSuspendedStreamKeepsItsPosition() {
        node.create("O", "");
        node.create("T", "'sources':[{'name':'O'}]");
        publish("O", "1");
        node.update("T", "'sources':[{'name':'O'}],'metadata':{'penstock.suspended':'true'}");
        node.api("STREAM.PURGE.T", "");
        publish("O", "2");
        twoSeconds();
        assertThat(stall("T")).isEqualTo("suspended");
        assertThat(node.payloads("T")).isEmpty();
        node.update("T", "'sources':[{'name':'O'}]");
        assertThat(node.payloads("T")).containsExactly("2");
    }

    @Test
    void catchesUpInFewRecordsAndThenWritesNothingAndHoldsNothing() {
        node.create("O", "");
        for (int i = 0; i < 30_000; i++) {
            node.send("O", null, "x".repeat(128));
            if (i % 1000 == 0) {
                node.loop.runAll();
            }
        }
        node.create("M", "'mirror':{'name':'O'}");
        assertThat(node.stream("M").machine().store().state().messages()).isEqualTo(30_000);
        long entries = node.logOf("M").lastIndex();
        assertThat(entries).isLessThan(300);
        node.loop.advance(60 * SECOND);
        assertThat(node.logOf("M").lastIndex()).isEqualTo(entries);
        node.api("STREAM.DELETE.M", "");
        node.api("STREAM.DELETE.O", "");
        assertThat(node.hosts.accounts().get("A").memory().bytes()).isZero();
    }

    @Test
    void countsDiscardedMessagesAndRefusalsThatNobodyHeard() {
        node.create("O", "'max_msgs':2,'max_msg_size':5");
        publish("O", "1", "2", "3", "too large");
        node.send("O", null, "too large");
        JsonNode status = node.api("STREAM.STATUS.O", "");
        assertThat(status.get("discarded").asLong()).isEqualTo(1);
        assertThat(status.get("refused_without_reply").asLong()).isEqualTo(1);
    }

    @Test
    void manyMirrorsCatchUpWithinTheAccountsShareOfMemory() {
        node.options = JetStreamOptions.builder(Path.of("unused"), "n1")
                .memoryBudget(12 << 20)
                .build();
        node.crash();
        List<String> names = IntStream.range(0, 20).mapToObj(i -> "M" + i).toList();
        names.forEach(name -> node.create(name, "'mirror':{'name':'O'},'max_msgs':1"));
        node.create("O", "");
        for (int i = 0; i < 10; i++) {
            publish("O", "x".repeat(100_000));
        }
        long refusals = node.hosts.accounts().memory().refusals();
        node.loop.advance(10 * SECOND);
        assertThat(node.hosts.accounts().memory().refusals())
                .as("the bound was met")
                .isGreaterThan(refusals);
        assertThat(names)
                .allSatisfy(name -> assertThat(status(name).get("last_sequence").asInt())
                        .as(name)
                        .isEqualTo(10));
    }

    @Test
    void anotherAccountNeitherCopiesNorSeesAStream() {
        node.create("O", "'allow_msg_schedules':true");
        publish("O", "secret");
        TestingInternalClient other = new TestingInternalClient("B");
        node.hosts.enable("B", other, TestingSimNode.UNLIMITED);
        node.loop.runAll();
        List<Integer> errors = new ArrayList<>();
        other.subscribe("in", answer -> errors.add(error(TestingSimNode.json(TestingSimNode.Message.of(answer)))));
        other.publish(
                "$JS.API.STREAM.CREATE.M",
                null,
                new byte[0],
                json("{'name':'M','mirror':{'name':'O'}}").getBytes(StandardCharsets.UTF_8));
        other.publish("$JS.API.STREAM.STATUS.O", "in", new byte[0], new byte[0]);
        other.publish("$JS.API.STREAM.SCHEDULES.O", "in", new byte[0], new byte[0]);
        twoSeconds();
        assertThat(errors).containsExactly(10059, 10059);
        assertThat(Stored.messages(node.stream("B", "M"))).isEmpty();
    }
}
