package io.penstock.jetstream.stream.schema;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.Stored.json;
import static io.penstock.jetstream.TestingSchemas.integers;
import static io.penstock.jetstream.TestingSchemas.request;
import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.Stored;
import io.penstock.jetstream.TestingMessage;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Inbox;
import io.penstock.jetstream.account.MemoryLedger;
import io.penstock.jetstream.stream.publish.ProducerTest;
import io.penstock.protocol.text.BoundStreams;
import io.penstock.schema.Binding;
import io.penstock.schema.Binding.Mode;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Schema enforcement on one node, in virtual time. */
class SchemaGateTest {
    private static final String SET = "STREAM.SCHEMAS.SET.S";
    private static final long BUDGET = 64 << 20;
    private static final long SLICE = SECOND / 100;
    private static final String LISTS = "{'items':{'type':'integer'}}";

    private final TestingSimNode node = new TestingSimNode();

    private void create(String more) {
        node.options = node.options.toBuilder().memoryBudget(BUDGET).build();
        assertThat(error(node.start().createStream("S", json("'subjects':['s.>','t']" + more))))
                .isZero();
    }

    private void bound(String more) {
        create(more);
        set(integers(1));
    }

    private void set(String body) {
        assertThat(node.api(SET, body).get("error")).isNull();
    }

    private JsonNode status() {
        return node.api("STREAM.STATUS.S", "").get("schemas");
    }

    private List<String> stored() {
        return Stored.payloads(node.stream("S"));
    }

    private MemoryLedger.Share memory() {
        return node.hosts.accounts().get("A").memory();
    }

    @Test
    void aStreamThatIsMadeAgainUnderABoundNameTakesNothingUnchecked() {
        node.limits = node.limits.withBound(new BoundStreams(Set.of(BoundStreams.hash("S"))));
        bound("");
        node.api("STREAM.DELETE.S", "");
        node.createStream("S", json("'subjects':['s.>']"));
        node.createStream("OTHER", json("'subjects':['other']"));

        assertThat(error(node.publish("s.a", "invalid"))).isEqualTo(19004);
        assertThat(error(node.publish("other", "unbound"))).isZero();
        set(integers(2));
        assertThat(error(node.publish("s.a", "invalid"))).isEqualTo(19001);
        assertThat(error(node.publish("s.a", "1"))).isZero();
        assertThat(stored()).containsExactly("1");
    }

    @Test
    void rejectsBySchemaPathAndRuleBeforeTheTransformAndShowsNoValue() {
        create(",'subject_transform':{'src':'s.>','dest':'u.>'}");
        assertThat(status()).isNull();
        set(request(3, "s.>", Mode.REJECT, "{'properties':{'id':{'type':'integer'}}}"));

        JsonNode refused = node.publish("s.a", json("{'id':'secret'}"));
        node.publish("s.a", "{}", Binding.ID_HEADER, "7");
        node.publish("t", "unmatched");

        assertThat(error(refused)).isEqualTo(19001);
        assertThat(refused.at("/error/description").asText()).startsWith("schema violation: n v3 at $.id: ");
        assertThat(error(node.publish("s.a", "{}", Binding.ID_HEADER, "8"))).isEqualTo(19002);
        assertThat(stored()).containsExactly("{}", "unmatched");
        assertThat(status().toString())
                .contains(json("'state':'ready','checked':3,'rejected':2,'warned':0"), "$.id")
                .doesNotContain("secret");
    }

    @Test
    void warnStoresAndKeepsTwentyViolationsWithOneAdvisoryASecond() {
        create("");
        set(request(1, "s.>", Mode.WARN, "{'type':'integer'}"));
        Inbox advisories = node.inbox("$JS.EVENT.ADVISORY.STREAM.SCHEMA_VIOLATION.S");
        for (int i = 0; i < 30; i++) {
            node.publish("s." + i, "x");
            node.loop.advance(SECOND / 20);
        }
        set(request(2, "s.>", Mode.OFF, "{'type':'integer'}"));
        node.publish("s.off", "x");

        assertThat(stored()).hasSize(31);
        assertThat(status().get("warned").asInt()).isEqualTo(30);
        assertThat(status().findValuesAsText("subject")).hasSize(20).startsWith("s.29");
        assertThat(advisories.messages)
                .map(m -> TestingSimNode.json(m).get("subject").asText())
                .containsExactly("s.0", "s.20");
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "memory"})
    void enforcesAfterReplayAndAfterACheckpointUntilItIsUnbound(String storage) {
        bound(",'storage':'" + storage + "'");
        node.crash();
        assertThat(error(node.publish("s.a", "x"))).isEqualTo(19001);
        node.checkpoint();
        node.crash();
        assertThat(status().get("state").asText()).isEqualTo("idle");
        assertThat(error(node.publish("s.a", "x"))).isEqualTo(19001);
        assertThat(node.api("STREAM.SCHEMAS.GET.S", "").toString())
                .endsWith(integers(1).substring(1));

        assertThat(error(node.api(SET, json("{'expected_generation':0,'generation':2}"))))
                .isEqualTo(19006);
        set(json("{'expected_generation':1,'generation':2}"));
        node.checkpoint();
        node.crash();
        assertThat(error(node.publish("s.a", "x"))).isZero();
        assertThat(status().get("generation").asInt()).isEqualTo(2);
    }

    @Test
    void keepsTheOrderOfMatchedAndUnmatchedMessagesAndARequestWaitsForThem() {
        bound("");
        node.loops.schemaDelayNanos = SECOND;
        List<String> sent =
                IntStream.range(0, 1_200).mapToObj(Integer::toString).toList();
        Inbox info = node.inbox();
        sent.forEach(value -> node.send(value.endsWith("0") ? "t" : "s.a", null, value));
        node.send("$JS.API.STREAM.INFO.S", info.subject, "");
        node.loop.advance(5 * SECOND);

        assertThat(stored()).isEqualTo(sent);
        assertThat(TestingSimNode.json(info.take()).at("/state/messages").asInt())
                .isEqualTo(sent.size());
    }

    @Test
    void refusesAMessageThatWaitedTooLongForItsCheck() {
        bound("");
        Inbox acks = node.inbox();
        for (long wait : new long[] {10 * SECOND, 10 * SECOND + 1}) {
            node.loops.schemaDelayNanos = wait;
            node.send("s.a", acks.subject, "1");
            node.loop.advance(11 * SECOND);
        }
        assertThat(acks.messages).map(ack -> error(TestingSimNode.json(ack))).containsExactly(0, 19004);
    }

    /** Takes about ten turns under {@link #LISTS}. */
    private static String longList(String last) {
        return "[" + "1,".repeat(40_000) + last + "]";
    }

    private void bindLists(String... streams) {
        create("");
        set(request(1, ">", Mode.REJECT, LISTS));
        for (String name : streams) {
            node.createStream(name, json("'subjects':['" + name + "']"));
            node.api("STREAM.SCHEMAS.SET." + name, request(1, ">", Mode.REJECT, LISTS));
        }
        node.loops.schemaDelayNanos = SLICE;
    }

    @Test
    void aLongCheckKeepsItsStreamsOrderAndLetsOthersGoOn() {
        bindLists("quiet");
        Inbox acks = node.inbox();
        List.of("[0]", longList("2"), longList("null"), "[3]").forEach(list -> node.send("s.a", acks.subject, list));
        node.send("quiet", null, "[4]");
        node.loop.advance(4 * SLICE);
        assertThat(Stored.payloads(node.stream("quiet"))).containsExactly("[4]");
        assertThat(stored()).containsExactly("[0]");

        node.loop.advance(SECOND);
        assertThat(stored()).containsExactly("[0]", longList("2"), "[3]");
        assertThat(acks.messages).map(ack -> error(TestingSimNode.json(ack))).containsExactlyInAnyOrder(0, 0, 0, 19001);
    }

    @Test
    void anAccountsLongChecksRunOneAtATimeAndAreCharged() {
        bindLists("other");
        long idle = memory().bytes();
        List.of("s.a", "s.a", "other").forEach(subject -> node.send(subject, null, longList("2")));
        long most = 0;
        for (int i = 0; i < 100 && Stored.payloads(node.stream("other")).isEmpty(); i++) {
            node.loop.advance(SLICE);
            most = Math.max(most, memory().bytes() - idle);
        }
        assertThat(most).isBetween(2L << 20, 4L << 20);
        assertThat(stored()).hasSize(1);

        // The second message of S is in the middle of its check.
        node.loop.advance(3 * SLICE);
        memory().charge(BUDGET);
        node.loop.advance(SECOND);
        assertThat(status().toString()).contains(json("'rejected':1"), "share of the server's memory");
        memory().charge(-BUDGET);
        node.send("s.a", null, longList("3"));
        node.loop.advance(SECOND);
        assertThat(stored()).containsExactly(longList("2"), longList("3"));
    }

    @Test
    void aLongCheckEndsWithItsLeader() {
        bindLists();
        node.send("s.a", null, longList("2"));
        node.loop.advance(4 * SLICE);
        long checking = memory().bytes();
        node.stream("S").schemaGate().close();
        node.loop.advance(SLICE);
        assertThat(checking - memory().bytes()).isGreaterThan(1 << 20);
        assertThat(status().get("checked").asInt()).isZero();
    }

    private JsonNode atomic(String id, String... payloads) {
        for (int i = 0; i < payloads.length; i++) {
            node.send("s.a", null, payloads[i], "Nats-Batch-Id", id, "Nats-Batch-Sequence", "" + (i + 1));
        }
        return node.publish(
                "s.a",
                "",
                "Nats-Batch-Id",
                id,
                "Nats-Batch-Sequence",
                "" + (payloads.length + 1),
                "Nats-Batch-Commit",
                "eob");
    }

    @Test
    void aViolationFailsAnAtomicBatchAtItsCommit() {
        bound(",'allow_atomic':true");
        assertThat(error(atomic("a", "1", "x", "2"))).isEqualTo(19001);
        assertThat(error(atomic("b", "3", "4"))).isZero();
        assertThat(stored()).containsExactly("3", "4");
        assertThat(node.stream("S").waiting()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"fail", "ok"})
    void aFastBatchFollowsItsGapMode(String gaps) {
        bound(",'allow_batched':true");
        Inbox answers = node.inbox("i.>");
        String[] payloads = {"1", "2", "x", "4", ""};
        int[] operations = {0, 1, 1, 1, 3};
        for (int i = 0; i < payloads.length; i++) {
            node.send("s.a", "i.b.10.%s.%d.%d.$FI".formatted(gaps, i + 1, operations[i]), payloads[i]);
        }
        node.loop.runAll();

        assertThat(stored()).isEqualTo(gaps.equals("ok") ? List.of("1", "2", "4") : List.of("1", "2"));
        assertThat(answers.messages)
                .map(TestingSimNode::json)
                .anyMatch(a -> error(a) == 19001 && a.get("seq").asInt() == 3);
        assertThat(status().get("rejected").asInt()).isOne();
        assertThat(node.stream("S").waiting()).isZero();
    }

    @Test
    void confluentFramingTakesKafkasTombstones() {
        bound("");
        assertThat(error(node.publish("s.a", "", Binding.TOMBSTONE_HEADER, "true")))
                .isEqualTo(19001);
        set(integers(2).replace("plain", "confluent"));

        assertThat(error(node.publish("s.a", "", Binding.TOMBSTONE_HEADER, "true")))
                .isZero();
        assertThat(error(node.publish("s.a", "x", Binding.TOMBSTONE_HEADER, "true")))
                .isEqualTo(19001);
        assertThat(error(node.publish("s.a", ""))).isEqualTo(19001);
    }

    @Test
    void exemptsOnlyEmptyDeleteMarkersOfABucketAndRepeatsOfAProducer() {
        create("");
        node.publish("s.a", "x", ProducerTest.headers("p", 1, 0));
        set(integers(1));
        node.createStream("KV_b", json("'subjects':['$KV.b.>']"));
        node.api("STREAM.SCHEMAS.SET.KV_b", request(1, ">", Mode.REJECT, "{'type':'integer'}"));

        assertThat(error(node.publish("$KV.b.k", "", "KV-Operation", "DEL"))).isZero();
        assertThat(error(node.publish("$KV.b.k", "x", "KV-Operation", "DEL"))).isEqualTo(19001);
        assertThat(error(node.publish("s.a", "", "KV-Operation", "DEL"))).isEqualTo(19001);
        assertThat(error(node.publish("s.a", "x", "Nats-Batch-Commit", "eob"))).isEqualTo(19001);
        assertThat(node.publish("s.a", "x", ProducerTest.headers("p", 1, 0)).has("duplicate"))
                .isTrue();
        assertThat(error(node.publish("s.a", "x", ProducerTest.headers("p", 2, 1))))
                .isEqualTo(19001);
    }

    @Test
    void cannotBeCombinedWithCountersOrSchedules() {
        bound("");
        for (String feature : List.of("allow_msg_counter", "allow_msg_schedules")) {
            node.createStream(feature, json("'" + feature + "':true"));
            assertThat(error(node.api("STREAM.SCHEMAS.SET." + feature, integers(1))))
                    .isEqualTo(19005);
        }
        node.api("STREAM.UPDATE.S", json("{'name':'S','subjects':['s.>','t'],'allow_msg_schedules':true}"));
        set(integers(2));
        assertThat(error(node.publish("t", "x", "Nats-Schedule", "@every 1s", "Nats-Schedule-Target", "s.a")))
                .isEqualTo(19005);
    }

    @Test
    void anInvalidRequestChangesNothing() {
        bound("");
        long before = memory().bytes();
        List<String> bodies = List.of(
                "{}",
                "[]",
                "{'generation':1.5}",
                "{'generation':2,'bundel':{}}",
                "{'generation':2,'bundle':3}",
                request(2, ">", Mode.REJECT, "{"),
                integers(2) + " ".repeat(769 << 10));
        // More requests than may be under way, so that one that kept its place would block the last ones.
        for (int i = 0; i < 3; i++) {
            assertThat(bodies).map(body -> error(node.api(SET, json(body)))).containsOnly(19005);
        }
        assertThat(error(node.api(SET, "{"))).isEqualTo(10025);
        assertThat(status().get("generation").asInt()).isOne();
        assertThat(memory().bytes()).isEqualTo(before);
    }

    @Test
    void chargesCompiledSchemasAndFailsClosedWithoutMemory() {
        create("");
        set(request(1, ">", Mode.REJECT, "{'type':'integer','title':'" + "t".repeat(100_000) + "'}"));
        node.crash();
        long idle = memory().bytes();
        assertThat(idle).isGreaterThan(100_000);
        memory().charge(BUDGET);
        assertThat(error(node.publish("s.a", "1"))).isEqualTo(19004);
        assertThat(status().get("state").asText()).isEqualTo("failed");
        assertThat(error(node.api(SET, integers(2)))).isEqualTo(10023);

        memory().charge(-BUDGET);
        node.loop.advance(5 * SECOND);
        assertThat(error(node.publish("s.a", "1"))).isZero();
        assertThat(memory().bytes()).isGreaterThan(idle + 200_000);
        set(integers(2));
        node.api("STREAM.DELETE.S", "");
        assertThat(memory().bytes()).isZero();
    }

    @Test
    void onlyTheControlPlaneSetsSchemasInAManagedAccount() {
        node.limits = TestingSimNode.UNLIMITED.withPolicy(1, true);
        create("");
        assertThat(error(node.api(SET, integers(1)))).isEqualTo(19007);
        node.send("$JS.API." + SET, TestingMessage.MANAGEMENT_INBOX, integers(1));
        node.loop.runAll();
        assertThat(error(node.publish("s.a", "x"))).isEqualTo(19001);
    }
}
