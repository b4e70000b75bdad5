package io.penstock.server.access;

import static io.penstock.server.TestingClient.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import io.penstock.broker.internal.OwnConsumers;
import io.penstock.claims.PresetMarks;
import io.penstock.server.TestingClient;
import io.penstock.server.TestingSites;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Users whose permissions carry the presets' marks reach only their own inboxes and consumers, over every link. */
@Tag("wire")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PresetMarksWireTest {
    private static final String API = "$JS.hub.API.";
    private static final byte[] EMPTY = new byte[0];

    private TestingLinkedTenant tenant;
    private TestingClient backend;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        tenant = new TestingLinkedTenant(directory);
        tenant.start(List.of("nothing"));
        addEndUser("alice", "users.alice.>", ".0.alice");
        addEndUser("alice-phone", "users.alice.>", ".0.alice");
        addEndUser("alice-demoted", "users.alice.y", ".0.alice");
        addEndUser("bob", "users.bob.>", ".0.bob");
        addEndUser("untagged", "users.>", "");
        addEndUser("auditor", "users.>", ".0.auditor");
        tenant.addUser("listener", List.of("nothing"), List.of(">", PresetMarks.OWN_INBOXES));
        tenant.startEdge("edge-alice", 2, "alice");
        tenant.startEdge("edge-demoted", 3, "alice-demoted");
        backend = tenant.connect("e0", "a");
        for (String region : List.of("east", "west")) {
            TestingSites.await(
                    region,
                    () -> backend.request("$JS.region-" + region + ".API.INFO", null, "", PATIENCE)
                            .has("streams"));
        }
        backend.stream("EVENTS", "'subjects':['users.>'],'placement':{'tags':['e0']}");
        backend.stream("KV_b", "'subjects':['$KV.b.>'],'placement':{'tags':['e0']}");
        backend.publish("users.alice.x", 1, 1);
        backend.publish("users.bob.x", 1, 1);
    }

    private void addEndUser(String name, String subjects, String id) throws Exception {
        List<String> publishes = new ArrayList<>(List.of(
                "$JS.ACK.EVENTS.*.*.*.*.*.*",
                "$JS.region-east.API.STREAM.NAMES",
                PresetMarks.OWN_STREAMS,
                PresetMarks.ownSubjects("EVENTS"),
                PresetMarks.ownConsumers("EVENTS"),
                PresetMarks.ownConsumers("EVENTS") + id));
        for (String request : List.of(
                "STREAM.NAMES",
                "STREAM.INFO.EVENTS",
                "CONSUMER.INFO.KV_b.*",
                "CONSUMER.INFO.EVENTS.*",
                "CONSUMER.CREATE.EVENTS",
                "CONSUMER.CREATE.EVENTS.>",
                "CONSUMER.DELETE.EVENTS.*",
                "CONSUMER.MSG.NEXT.EVENTS.*",
                "CONSUMER.MSG.NEXT.EVENTS.named")) {
            publishes.addAll(List.of(API + request, "$JS.API." + request));
        }
        tenant.addUser(name, publishes, List.of(subjects, PresetMarks.SHARED_INBOX, PresetMarks.OWN_INBOXES));
    }

    @AfterAll
    void stop() {
        tenant.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"e0", "e1", "w", "edge-alice"})
    void anEndUserReadsOnlyItsSubjects(String node) throws Exception {
        TestingClient alice = user(node, "alice");
        for (String filter : List.of(
                "'description':'no filter'",
                "'filter_subject':'users.bob.>'",
                "'filter_subject':'users.*.x'",
                "'filter_subjects':['users.alice.x','users.bob.x']")) {
            assertThat(put(alice, "wide", filter).toString()).contains("may subscribe to");
        }
        String name = "own-" + node;
        assertThat(put(alice, name, "'filter_subjects':['users.alice.x','users.alice.y']")
                        .has("error"))
                .isFalse();
        assertThat(put(alice, name, "'filter_subject':'users.bob.>'").toString())
                .contains("may subscribe to");

        Message event = pull(alice, name, null).nextMessage(PATIENCE);
        assertThat(event.getSubject()).isEqualTo("users.alice.x");
        event.ack();
        backend.await("CONSUMER.INFO.EVENTS." + name, "/ack_floor/stream_seq", 1);
        assertThat(ask(user("e1", "alice-phone"), "DELETE", name)
                        .path("success")
                        .asBoolean())
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"e0", "e1", "w", "edge-alice"})
    void anEndUserLearnsOnlyTheNamesOfItsStreams(String node) throws Exception {
        TestingClient alice = user(node, "alice");
        for (String body : List.of("", "{'subject':'>'}", "{'subject':'users.alice.x'}")) {
            JsonNode answer = alice.request(API + "STREAM.NAMES", null, body, PATIENCE);
            assertThat(answer.path("streams")).extracting(JsonNode::asText).containsExactly("EVENTS");
            assertThat(answer.path("total").asInt()).isEqualTo(1);
        }
        assertThat(user("e1", "alice")
                        .request("$JS.region-east.API.STREAM.NAMES", null, "", PATIENCE)
                        .path("streams"))
                .extracting(JsonNode::asText)
                .containsExactly("EVENTS");
        assertThat(backend.require("STREAM.NAMES", "").path("streams").toString())
                .contains("KV_b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"e0", "e1", "w", "edge-alice"})
    void anEndUserReachesNobodyElsesConsumer(String node) throws Exception {
        TestingClient alice = user(node, "alice");
        for (String creator : List.of("a", "bob")) {
            TestingClient other = user("e0", creator);
            String name = creator + "-" + node;
            JsonNode created = put(other, name, "'filter_subject':'users.bob.>','ack_wait':3600000000000");
            Headers forged = new Headers()
                    .put(
                            OwnConsumers.HEADER,
                            created.at("/config/metadata/_nats.owner").asText("x"));

            assertThat(ask(alice, "INFO", name).toString()).contains("consumer not found");
            assertThat(ask(alice, "DELETE", name).toString()).contains("consumer not found");
            assertThat(put(alice, name, "'filter_subject':'users.alice.>'").toString())
                    .contains("that it created");
            pull(alice, name, forged);
            // The leader answers one connection's requests in their order.
            ask(alice, "INFO", name);
            assertThat(ask(other, "INFO", name).path("num_pending").asInt()).isEqualTo(1);

            Message event = pull(other, name, null).nextMessage(PATIENCE);
            alice.nats().publish(event.getReplyTo(), forged, EMPTY);
            ask(alice, "INFO", name);
            assertThat(ask(other, "INFO", name).path("num_ack_pending").asInt()).isEqualTo(1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"e0", "e1", "w", "edge-demoted"})
    void anOwnConsumerStopsDeliveringWhatItsOwnerHasLost(String node) throws Exception {
        String name = "earlier-" + node;
        put(user("e0", "alice"), name, "'filter_subjects':['users.alice.x','users.alice.y']");
        backend.publish("users.alice.y", 1, 1);
        TestingClient demoted = user(node, "alice-demoted");
        String inbox = demoted.nats().createInbox();
        Subscription deliveries = demoted.nats().subscribe(inbox);
        demoted.nats().publish(API + "CONSUMER.MSG.NEXT.EVENTS." + name, inbox, "2".getBytes(UTF_8));
        assertThat(deliveries.nextMessage(PATIENCE).getSubject()).isEqualTo("users.alice.y");
    }

    @ParameterizedTest
    @ValueSource(strings = {"e0", "e1", "w", "edge-alice"})
    void anEndUserListsOnlyItsSubjects(String node) throws Exception {
        TestingClient alice = user(node, "alice");
        String info = API + "STREAM.INFO.EVENTS";
        assertThat(alice.request(info, null, "{\"subjects_filter\":\">\"}", PATIENCE)
                        .toString())
                .contains("may subscribe to")
                .doesNotContain("users.bob");
        assertThat(alice.request(info, null, "{\"subjects_filter\":\"users.alice.x\"}", PATIENCE)
                        .at("/state/subjects"))
                .hasToString("{\"users.alice.x\":1}");
    }

    @Test
    void aConsumerThatAnotherEntryNamesIsReadButNotChanged() throws Exception {
        put(backend, "named", "'filter_subject':'users.bob.>'");
        TestingClient alice = user("e1", "alice");
        assertThat(pull(alice, "named", null).nextMessage(PATIENCE).getSubject())
                .isEqualTo("users.bob.x");
        assertThat(ask(alice, "DELETE", "named").has("error")).isTrue();
    }

    @Test
    void aConsumerKeepsItsOwnerAndTheSubjectsThatItWasAllowed() throws Exception {
        TestingClient auditor = user("e1", "auditor");
        assertThat(put(auditor, "all", "'description':'a'").at("/config/filter_subjects"))
                .hasToString("[\"users.>\"]");
        assertThat(put(backend, "all", "'description':'b','filter_subjects':['users.>']")
                        .has("error"))
                .isFalse();
        assertThat(ask(auditor, "INFO", "all").at("/config/description").asText())
                .isEqualTo("b");
        assertThat(put(user("e1", "untagged"), "none", "'description':'a'").toString())
                .contains("lacks the tag");
    }

    @Test
    void aBucketsReaderLearnsNoOtherWatchersInbox() throws Exception {
        assertThat(backend.consumer("KV_b", "w", "'deliver_subject':'_INBOX.secret'")
                        .has("error"))
                .isFalse();
        assertThat(user("e1", "alice").ask("CONSUMER.INFO.KV_b.w", "").toString())
                .contains("consumer not found");
    }

    @Test
    void aSubscriberOfEverythingGetsNeitherRepliesNorTheirSubjects() throws Exception {
        Connection listener = tenant.connect("e0", "listener").nats();
        Subscription all = listener.subscribe("*.*");
        listener.flush(PATIENCE);
        backend.nats().publish("_INBOX.other", EMPTY);
        backend.nats().publish("prices.get", "_INBOX.other", EMPTY);

        Message request = all.nextMessage(PATIENCE);
        assertThat(request.getSubject()).isEqualTo("prices.get");
        assertThat(request.getReplyTo()).isNull();
    }

    @Test
    void anEdgeSitesWildcardsGetNoRepliesOfTheHub() throws Exception {
        Connection edge = user("edge-alice", "alice").nats();
        edge.subscribe("_INBOX.>");
        edge.subscribe("_INBOX.*.*", "queue");
        Subscription all = edge.subscribe(">");
        Subscription own = edge.subscribe("_INBOX.mine.*");
        edge.publish(API + "STREAM.INFO.EVENTS", "_INBOX.mine.1", EMPTY);
        assertThat(own.nextMessage(PATIENCE).getSubject()).isEqualTo("_INBOX.mine.1");
        Connection hub = tenant.connect("e1", "a").nats();
        hub.publish("_INBOX.other.1", EMPTY);
        hub.publish("users.alice.end", "_INBOX.other.2", EMPTY);

        Message next = all.nextMessage(PATIENCE);
        for (; !next.getSubject().equals("users.alice.end"); next = all.nextMessage(PATIENCE)) {
            assertThat(next.getSubject()).doesNotStartWith("_INBOX.other");
        }
        assertThat(next.getReplyTo()).isNull();
        edge.close();
    }

    private TestingClient user(String node, String name) throws Exception {
        TestingClient client = tenant.connect(node, name);
        TestingSites.await(
                name + " at " + node,
                () -> client.request(API + "STREAM.INFO.EVENTS", null, "", PATIENCE)
                        .has("state"));
        return client;
    }

    private static JsonNode put(TestingClient client, String name, String settings) {
        return client.request(
                API + "CONSUMER.CREATE.EVENTS." + name,
                null,
                TestingClient.consumerRequest("EVENTS", name, settings),
                PATIENCE);
    }

    private static JsonNode ask(TestingClient client, String request, String name) {
        return client.request(API + "CONSUMER." + request + ".EVENTS." + name, null, "", PATIENCE);
    }

    private static Subscription pull(TestingClient client, String name, Headers headers) {
        String inbox = client.nats().createInbox();
        Subscription deliveries = client.nats().subscribe(inbox);
        client.nats().publish(API + "CONSUMER.MSG.NEXT.EVENTS." + name, inbox, headers, EMPTY);
        return deliveries;
    }
}
