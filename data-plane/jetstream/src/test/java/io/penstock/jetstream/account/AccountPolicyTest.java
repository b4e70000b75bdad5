package io.penstock.jetstream.account;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.internal.InternalClient;
import io.penstock.consensus.link.VersionRange;
import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.TestingMessage;
import io.penstock.jetstream.TestingSimNode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What the control plane sets for an account: a minimum of replicas, deletion protection, and the audit of changes. */
class AccountPolicyTest {
    private static final String SINGLE = "\"metadata\":{\"penstock.single_replica\":\"true\"}";
    private static final String PROTECTED = "\"metadata\":{\"penstock.deletion_protection\":\"true\"}";
    private static final String UNPROTECTED = "\"metadata\":{\"penstock.deletion_protection\":\"false\"}";

    private static TestingMembers cluster() {
        TestingMembers cluster = new TestingMembers(3, 3, 3, "").withSoloStreams();
        cluster.awaitGroups(3);
        return cluster;
    }

    private static int replicas(TestingMembers cluster, JsonNode answer) {
        assertThat(error(answer)).as(String.valueOf(answer)).isZero();
        cluster.nodes.run(5 * SECOND);
        JsonNode info = cluster.info(answer.at("/config/name").asText());
        return info.at("/cluster/replicas").size() + 1;
    }

    private static JsonNode manage(TestingMembers cluster, String subject, String body) {
        List<TestingSimNode.Message> answers = new ArrayList<>();
        InternalClient client = cluster.router.client("outside");
        var inbox = client.subscribe(TestingMessage.MANAGEMENT_INBOX, m -> answers.add(TestingSimNode.Message.of(m)));
        client.publish(
                "$JS.API." + subject,
                TestingMessage.MANAGEMENT_INBOX,
                new byte[0],
                body.getBytes(StandardCharsets.UTF_8));
        cluster.nodes.run(5 * SECOND);
        inbox.close();
        return TestingSimNode.json(answers.getFirst());
    }

    private static void assertShown(TestingMembers c, JsonNode answer, int shown) {
        assertThat(replicas(c, answer)).isEqualTo(3);
        assertThat(List.of(
                        answer,
                        c.info("S"),
                        c.api("STREAM.INFO.S", "{\"subjects_filter\":\">\"}"),
                        c.api("STREAM.LIST", "").at("/streams/0")))
                .allSatisfy(info -> {
                    assertThat(info.at("/config/num_replicas").asInt()).isEqualTo(shown);
                    assertThat(info.toString()).doesNotContain("_nats.replicas");
                });
        assertThat(List.of(
                        manage(c, "STREAM.INFO.S", ""),
                        manage(c, "STREAM.LIST", "").at("/streams/0")))
                .map(info -> info.at("/config/num_replicas").asInt())
                .containsOnly(3);
    }

    @Test
    void noStreamNotesWhatClientsReadWhileAnOlderNodeCouldAnswerThem() {
        TestingMembers c = new TestingMembers(1, 3, 4, "");
        c.nodes.version("n3", VersionRange.LAST_RELEASE);
        c.awaitGroups(3);
        c.limit(TestingSimNode.UNLIMITED.withPolicy(3, true));
        assertShown(c, c.create("S", 1, ""), 3);
    }

    @Test
    void aClientReadsTheReplicasThatItDeclaredAndTheControlPlaneTheRealOnes() {
        TestingMembers c = cluster();
        c.limit(TestingSimNode.UNLIMITED.withPolicy(3, true));
        assertShown(c, c.create("S", 0, ""), 1);
        assertShown(c, c.create("S", 1, ""), 1);
        assertShown(c, c.update("S", 2, "S.>", ""), 2);
        assertShown(c, c.update("S", 3, "S.>", ""), 3);
        assertShown(c, c.update("S", 1, "S.>", ""), 1);
        String edit = "{\"name\":\"S\",\"subjects\":[\"S.>\"],\"num_replicas\":3,\"max_msgs\":9}";
        assertThat(error(manage(c, "STREAM.UPDATE.S", edit))).isZero();
        assertShown(c, c.info("S"), 1);

        // A tool that edits what it has read takes no replicas away.
        c.limit(TestingSimNode.UNLIMITED.withPolicy(1, true));
        assertShown(c, c.update("S", 1, "S.>", "\"max_msgs\":5"), 1);
        assertThat(replicas(c, c.update("S", 1, "S.>", SINGLE))).isEqualTo(1);
    }

    @Test
    void raisesNewStreamsToTheMinimumAndLeavesExistingOnes() {
        TestingMembers c = cluster();
        c.create("OLD", 1, "");
        c.limit(TestingSimNode.UNLIMITED.withPolicy(3, true));

        assertThat(replicas(c, c.create("NEW", 1, ""))).isEqualTo(3);
        assertThat(replicas(c, c.update("NEW", 1, "NEW.>", "\"max_msgs\":5"))).isEqualTo(3);
        assertThat(replicas(c, c.update("NEW", 0, "NEW.>", ""))).isEqualTo(3);
        assertThat(replicas(c, c.create("NONE", 0, ""))).isEqualTo(3);
        assertThat(replicas(c, c.update("NEW", 1, "NEW.>", SINGLE))).isEqualTo(1);

        assertThat(replicas(c, c.create("OLD", 1, ""))).isEqualTo(1);
        assertThat(replicas(c, c.update("OLD", 1, "OLD.>", "\"max_msgs\":5"))).isEqualTo(1);
        assertThat(replicas(c, c.update("OLD", 2, "OLD.>", ""))).isEqualTo(3);

        assertThat(replicas(c, c.create("ONE", 1, SINGLE))).isEqualTo(1);
        assertThat(replicas(c, c.create("ONE", 1, ""))).isEqualTo(1);
        assertThat(error(c.create("BAD", -1, ""))).isEqualTo(10133);
        assertThat(c.create("BAD", 1, SINGLE.replace("true", "yes")).toString()).contains("penstock.single_replica");
        assertThat(c.create("BAD", 1, "\"persist_mode\":\"async\"").toString()).contains("penstock.single_replica");
    }

    @Test
    void theDeclaredNumberChoosesTheReadersAndOutlastsTheMinimum() {
        String direct = "\"allow_direct\":true";
        TestingMembers c = cluster();
        c.create("UNRECORDED", 3, direct);
        c.limit(TestingSimNode.UNLIMITED.withPolicy(3, true));
        assertThat(c.create("ONE", 1, direct).toString()).doesNotContain("declared");
        c.create("THREE", 3, direct);
        assertThat(replicas(c, c.update("ONE", 3, "ONE.>", direct))).isEqualTo(3);

        for (int minimum : new int[] {3, 1}) {
            c.limit(TestingSimNode.UNLIMITED.withPolicy(minimum, true));
            assertThat(replicas(c, c.create("ONE", 1, direct))).isEqualTo(3);
            assertThat(replicas(c, c.create("UNRECORDED", 1, direct))).isEqualTo(3);
            assertThat(List.of("ONE", "UNRECORDED", "THREE"))
                    .map(name -> Stream.of("n1", "n2", "n3")
                            .filter(node -> c.router.subscribes(node, "$JS.API.DIRECT.GET." + name))
                            .count())
                    .containsExactly(1L, 1L, 3L);
        }
        assertThat(error(c.create("THREE", 1, direct))).isEqualTo(10058);
        assertThat(replicas(c, c.update("ONE", 1, "ONE.>", direct))).isEqualTo(1);
    }

    @Test
    void aClusterKeepsAProtectedStreamAndAuditsEachRequestOnce() {
        TestingMembers c = cluster();
        c.limit(TestingSimNode.UNLIMITED.withPolicy(1, true));
        c.create("S", 3, PROTECTED);
        assertThat(error(c.create("S", 3, ""))).isZero();
        assertThat(error(c.update("S", 3, "S.>", ""))).isZero();
        assertThat(error(c.update("S", 3, "S.>", UNPROTECTED))).isEqualTo(10052);
        assertThat(error(c.api("STREAM.DELETE.S", ""))).isEqualTo(10050);
        assertThat(error(c.api("STREAM.PURGE.S", ""))).isZero();
        c.nodes.run(SECOND);

        assertThat(summaries(c.router.systemEvents))
                .containsExactly(
                        "stream.create S 0",
                        "stream.create S 0",
                        "stream.update S 0",
                        "stream.update S 10052",
                        "stream.delete S 10050",
                        "stream.purge S 0");
    }

    private static JsonNode manage(TestingSimNode node, String subject, String body) {
        TestingSimNode.Inbox inbox = node.inbox(TestingMessage.MANAGEMENT_INBOX);
        node.send("$JS.API." + subject, inbox.subject, body);
        node.loop.runAll();
        inbox.close();
        return TestingSimNode.json(inbox.take());
    }

    @Test
    void onlyTheControlPlaneEndsProtectionInAManagedAccountAndTheTenantDoesNotHearIt() {
        TestingSimNode node = new TestingSimNode();
        node.limits = TestingSimNode.UNLIMITED.withPolicy(3, true);
        node.start();
        node.createStream("S", "");
        TestingSimNode.Inbox advisories = node.inbox("$JS.EVENT.ADVISORY.API");
        assertThat(error(manage(node, "STREAM.UPDATE.S", "{\"name\":\"S\"," + PROTECTED + "}")))
                .isZero();
        assertThat(advisories.messages).isEmpty();
        assertThat(summaries(node.client.systemEvents)).containsExactly("stream.create S 0");

        assertThat(error(node.createStream("S", ""))).isZero();
        assertThat(error(node.api("STREAM.UPDATE.S", "{\"name\":\"S\"}"))).isZero();
        assertThat(node.api("STREAM.DELETE.S", "").at("/error/description").asText())
                .contains("deletion protection");

        manage(node, "STREAM.UPDATE.S", "{\"name\":\"S\"}");
        assertThat(error(node.api("STREAM.DELETE.S", ""))).isZero();
    }

    @Test
    void onlyTheControlPlaneEndsArchivingInAManagedAccount() {
        TestingSimNode node = new TestingSimNode().withArchive();
        node.limits = TestingSimNode.UNLIMITED.withPolicy(1, true).withArchive(-1);
        node.start().createStream("S", "\"metadata\":{\"penstock.archive_after\":\"7d\"}");
        String after = "/config/metadata/penstock.archive_after";
        String plain = "{\"name\":\"S\"}";
        String changed = "{\"name\":\"S\",\"metadata\":{\"penstock.archive_after\":\"1d\"}}";

        assertThat(node.api("STREAM.UPDATE.S", plain).at(after).asText()).isEqualTo("7d");
        assertThat(node.api("STREAM.UPDATE.S", changed).at(after).asText()).isEqualTo("1d");
        JsonNode ended = manage(node, "STREAM.UPDATE.S", plain);
        assertThat(error(ended)).isZero();
        assertThat(ended.at(after).asText()).isEmpty();
    }

    @Test
    void aClientEndsProtectionInAnAccountThatNobodyManages() {
        TestingSimNode node = new TestingSimNode().start();
        node.createStream("S", PROTECTED);
        assertThat(error(node.api("STREAM.DELETE.S", ""))).isEqualTo(10050);
        node.api("STREAM.UPDATE.S", "{\"name\":\"S\"}");
        assertThat(error(node.api("STREAM.DELETE.S", ""))).isZero();
    }

    @Test
    void auditsChangesOfStreamsAndDurableConsumersAndNothingElse() {
        TestingSimNode node = new TestingSimNode().start();
        node.createStream("S", "");
        node.publish("S", "x");
        node.api("STREAM.INFO.S", "");
        node.api("CONSUMER.CREATE.S.e", "{\"stream_name\":\"S\",\"config\":{}}");
        node.api("CONSUMER.DELETE.S.e", "");
        node.createConsumer("S", "d", "");
        node.createConsumer("S", "d", "\"description\":\"new\"");
        node.api("CONSUMER.DELETE.S.d", "");
        node.api("STREAM.MSG.DELETE.S", "{\"seq\":1}");
        node.api("STREAM.DELETE.S", "");

        assertThat(summaries(node.client.systemEvents))
                .containsExactly(
                        "stream.create S 0",
                        "consumer.create Sd 0",
                        "consumer.update Sd 0",
                        "consumer.delete Sd 0",
                        "stream.message_delete S 0",
                        "stream.delete S 0");
        TestingSimNode.Message first = node.client.systemEvents.getFirst();
        assertThat(first.subject()).isEqualTo("JS.AUDIT");
        assertThat(TestingSimNode.json(first).path("account").asText()).isEqualTo("A");
        assertThat(TestingSimNode.json(first).path("client").toString())
                .isEqualTo("{\"user\":\"u\",\"name_tag\":\"\",\"host\":\"127.0.0.1\",\"name\":\"test\"}");
    }

    @Test
    void auditEventsWaitForASubscriberAndThoseBeyondTheBoundAreCounted() {
        TestingMembers c = cluster();
        c.limit(TestingSimNode.UNLIMITED.withPolicy(1, true));
        c.create("S", 3, "");
        c.router.systemEvents.clear();
        c.router.hearsSystemEvents = _ -> false;
        for (int i = 0; i < AuditOutbox.MAX_EVENTS_OF_A_KIND + 2; i++) {
            c.api("STREAM.DELETE.absent", "");
        }
        assertThat(error(c.api("STREAM.DELETE.S", ""))).isZero();
        c.nodes.run(5 * SECOND);
        c.router.hearsSystemEvents = _ -> true;
        c.nodes.run(5 * SECOND);

        assertThat(summaries(c.router.systemEvents))
                .hasSize(AuditOutbox.MAX_EVENTS_OF_A_KIND + 2)
                .endsWith("stream.delete absent 10059", "stream.delete S 0", "dropped  0");
        assertThat(TestingSimNode.json(c.router.systemEvents.getLast())
                        .path("dropped")
                        .asInt())
                .isEqualTo(2);
    }

    @Test
    void theOnlyNodeOfAStreamRepeatsTheEventOfItsLastChangeAfterACrash() {
        TestingMembers c = cluster();
        c.create("S", 1, "");
        c.runWithCheckpoints(2);
        c.router.systemEvents.clear();
        c.router.hearsSystemEvents = _ -> false;
        assertThat(error(c.api("STREAM.PURGE.S", ""))).isZero();
        String only = c.leader("S");
        c.crash(only, false);
        c.router.hearsSystemEvents = _ -> true;
        c.restart(only);
        c.nodes.run(10 * SECOND);

        assertThat(summaries(c.router.systemEvents)).containsExactly("stream.purge S 0");
    }

    @Test
    void aNodeAloneRepeatsTheEventsOfItsLastChangesAfterACrash() {
        TestingSimNode node = new TestingSimNode().start();
        node.createStream("OLD", "");
        node.checkpoint();
        node.client.systemEvents.clear();
        node.api("STREAM.DELETE.OLD", "");
        node.createStream("S", "");
        node.api("STREAM.UPDATE.S", "{\"name\":\"S\",\"max_msgs\":1}");
        List<TestingSimNode.Message> events = List.copyOf(node.client.systemEvents);
        assertThat(summaries(events)).containsExactly("stream.delete OLD 0", "stream.create S 0", "stream.update S 0");
        node.client.systemEvents.clear();

        node.crash();
        node.runWithCheckpoints(2);

        assertThat(node.client.systemEvents).containsExactlyInAnyOrderElementsOf(events);
    }

    @Test
    void anUpdateThatMovesAStreamHasOneEvent() {
        TestingMembers c = cluster();
        c.create("S", 1, "");
        assertThat(replicas(c, c.update("S", 3, "S.>", ""))).isEqualTo(3);

        assertThat(summaries(c.router.systemEvents)).containsExactly("stream.create S 0", "stream.update S 0");
    }

    @Test
    void followersRepeatUnconfirmedEventsWithTheirIdsAndInventNone() {
        TestingMembers c = cluster();
        c.limit(TestingSimNode.UNLIMITED.withPolicy(1, true));
        c.create("S", 3, "");
        c.api("STREAM.PURGE.S", "");
        c.api("STREAM.MSG.DELETE.S", "{\"seq\":7}");
        List<String> once = List.of("stream.create S 0", "stream.purge S 0", "stream.message_delete S 10057");
        assertThat(summaries(c.router.systemEvents)).isEqualTo(once);

        c.nodes.run(45 * SECOND);

        assertThat(summaries(c.router.systemEvents)).hasSizeGreaterThan(4).hasSameElementsAs(once);
        assertThat(c.router.systemEvents.stream()
                        .map(event -> TestingSimNode.json(event).path("id"))
                        .distinct())
                .hasSize(3);
    }

    private static List<String> summaries(List<TestingSimNode.Message> events) {
        return events.stream()
                .map(TestingSimNode::json)
                .map(e -> e.path("action").asText() + " " + e.path("stream").asText()
                        + e.path("consumer").asText() + " " + error(e))
                .toList();
    }
}
