package io.penstock.controlplane.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.JetStreamManagement;
import io.nats.client.Nats;
import io.nats.client.ObjectStore;
import io.nats.client.Options;
import io.nats.client.api.StreamConfiguration;
import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.platform.web.Names;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.Await;
import io.penstock.controlplane.testing.RealBrokerProfile;
import io.penstock.controlplane.testing.RealBrokerResource;
import io.penstock.controlplane.testing.Tenant;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the API says of streams and what a NATS client finds, with a real account-service and a real node. */
@Tag("e2e")
@QuarkusTest
@TestProfile(RealBrokerProfile.class)
class RealStreamsTest extends ApiTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final List<String> errors = new CopyOnWriteArrayList<>();
    private Tenant tenant;
    private ApiClient api;
    private String streams;
    private String creds;
    private Connection client;

    @BeforeEach
    void signUp() throws Exception {
        tenant = Tenant.signedUp(base, "streams");
        api = tenant.api();
        streams = tenant.accountPath() + "/streams";
        creds = api.post(
                        tenant.accountPath() + "/credentials",
                        Map.of("name", "app", "ttl", "1h"),
                        "Idempotency-Key",
                        "k")
                .text("creds");
        connect();
    }

    private void connect() throws Exception {
        client = Nats.connect(new Options.Builder()
                .server(RealBrokerResource.nodeUrl())
                .authHandler(Nats.staticCredentials(creds.getBytes(StandardCharsets.UTF_8)))
                .noReconnect()
                .connectionTimeout(PATIENCE)
                .errorListener(new ErrorListener() {
                    @Override
                    public void errorOccurred(Connection connection, String error) {
                        errors.add(error);
                    }
                })
                .build());
    }

    @AfterEach
    void disconnect() throws InterruptedException {
        client.close();
    }

    private JsonNode ask(String subject, String body) throws Exception {
        return new ObjectMapper()
                .readTree(client.request(subject, body.getBytes(StandardCharsets.UTF_8), PATIENCE)
                        .getData());
    }

    private Answer patch(String path, Object body) {
        return api.patch(
                path,
                body,
                "If-Match",
                api.get(path.replace("?dry_run=true", "")).header("ETag"));
    }

    private Answer created(String path, Object body) {
        Answer made = api.post(path, body);
        assertThat(made.status()).as(String.valueOf(made.body())).isEqualTo(201);
        return made;
    }

    private void changeAccount(Object body) {
        assertThat(patch(tenant.accountPath(), body).status()).isEqualTo(200);
        Await.until(
                PATIENCE, () -> "synced".equals(api.get(tenant.accountPath()).text("sync.state")) ? body : null);
    }

    @Test
    void aClientDeletesNeitherAProtectedStreamNorOneThatCanBeRestored() throws Exception {
        created(streams, Map.of("name", "D", "deletion_protection", true));
        ask("D", "x");
        assertThat(ask("$JS.API.STREAM.DELETE.D", "").at("/error/description").asText())
                .contains("deletion protection");
        ask("$JS.API.STREAM.UPDATE.D", "{\"name\":\"D\",\"max_msgs\":9}");
        assertThat(api.get(streams + "/D").text("deletion_protection")).isEqualTo("true");

        Answer open = patch(streams + "/D", Map.of("deletion_protection", false, "sealed", true));
        assertThat(api.delete(streams + "/D", "If-Match", open.header("ETag")).status())
                .isEqualTo(204);
        assertThat(ask("$JS.API.STREAM.DELETE.D", "").has("error")).isTrue();

        Answer back = api.post(streams + "/D/actions/restore", Map.of());
        assertThat(back.text("state.messages")).isEqualTo("1");
        assertThat(back.text("deletion_protection")).isEqualTo("false");
        assertThat(ask("$JS.API.STREAM.DELETE.D", "").path("success").asBoolean())
                .isTrue();
    }

    @Test
    void whatAClientChangesIsInTheAuditLogUnderItsCredentialsName() throws Exception {
        created(streams, Map.of("name", "API", "deletion_protection", true));
        ask("$JS.API.STREAM.CREATE.S", "{\"name\":\"S\"}");
        ask("$JS.API.CONSUMER.CREATE.S.c", "{\"stream_name\":\"S\",\"config\":{\"durable_name\":\"c\"}}");
        ask("$JS.API.STREAM.DELETE.API", "");
        ask("$JS.API.STREAM.DELETE.S", "");
        List<String> events = Await.until(PATIENCE, () -> {
            List<String> now = api.get("/v1/orgs/" + tenant.org() + "/audit-events")
                    .body()
                    .path("data")
                    .valueStream()
                    .filter(event -> event.at("/actor/kind").asText().equals("client"))
                    .map(event -> String.join(
                            " ",
                            event.at("/actor/name").asText(),
                            event.path("action").asText(),
                            event.path("resource").asText().replace(streams, ""),
                            event.path("result").asText()))
                    .toList();
            return now.contains("app stream.deleted /S success") ? now : null;
        });
        assertThat(events)
                .containsExactlyInAnyOrder(
                        "app stream.created /S success",
                        "app consumer.created /S/consumers/c success",
                        "app stream.deleted /API failure",
                        "app stream.deleted /S success");
    }

    /** Checks the dry run of the change against what the change then does. */
    private void assertRemoves(String path, String stream, Object change, long expected, boolean exact) {
        long before =
                api.get(streams + "/" + stream).body().at("/state/messages").asLong();
        Answer dry = patch(path + "?dry_run=true", change);
        assertThat(dry.text("impact.removes.messages"))
                .as(change + " " + dry.body())
                .isEqualTo(Long.toString(expected));
        assertThat(dry.body().at("/impact/removes/exact").asBoolean())
                .as(change.toString())
                .isEqualTo(exact);
        assertThat(api.get(streams + "/" + stream).body().at("/state/messages").asLong())
                .isEqualTo(before);
        assertThat(patch(path, change).status()).isEqualTo(200);
        Await.until(
                PATIENCE,
                () -> api.get(streams + "/" + stream)
                                        .body()
                                        .at("/state/messages")
                                        .asLong()
                                == before - expected
                        ? path
                        : null);
    }

    @Test
    void aDryRunCountsWhatAnEditRemoves() throws Exception {
        created(streams, Map.of("name", "S", "subjects", List.of("s.*"), "duplicate_window", "100ms"));
        for (int i = 0; i < 30; i++) {
            ask(i < 20 ? "s.a" : "s.b", "0123456789");
        }
        String path = streams + "/S";
        assertThat(patch(path + "?dry_run=true", Map.of("description", "d"))
                        .body()
                        .path("changes")
                        .findValuesAsText("field"))
                .containsExactly("description");
        assertRemoves(path, "S", Map.of("max_msgs", 30, "max_age", "24h"), 0, true);
        assertRemoves(path, "S", Map.of("max_msgs", 25), 5, true);
        assertRemoves(path, "S", Map.of("max_msgs_per_subject", 9), 7, true);
        assertRemoves(path, "S", Map.of("max_msgs", 16, "discard", "new"), 0, true);
        assertRemoves(path, "S", Map.of("discard", "old"), 2, true);
        assertRemoves(
                path,
                "S",
                Map.of("max_bytes", api.get(path).body().at("/state/bytes").asLong() / 2),
                8,
                false);
        created(path + "/consumers", Map.of("name", "c", "deliver_policy", "by_start_sequence", "opt_start_seq", "28"));
        assertRemoves(path, "S", Map.of("retention", "interest"), 5, true);
        Map<String, String> young = Map.of("max_age", "100ms");
        Await.until(
                PATIENCE,
                () -> "3".equals(patch(path + "?dry_run=true", young).text("impact.removes.messages")) ? path : null);
        assertRemoves(path, "S", young, 3, true);

        created(tenant.accountPath() + "/kv", Map.of("name", "k", "history", 5));
        for (String key : List.of("a", "a", "a", "a", "b")) {
            ask("$KV.k." + key, "v");
        }
        assertRemoves(tenant.accountPath() + "/kv/k", "KV_k", Map.of("history", 3), 1, true);
        assertRemoves(tenant.accountPath() + "/kv/k", "KV_k", "{\"history\": null}", 2, true);
    }

    @Test
    void aDryRunCountsWhatAnInterestStreamLosesWithAConsumer() throws Exception {
        created(streams, Map.of("name", "S", "subjects", List.of("s.*"), "retention", "interest"));
        String consumers = streams + "/S/consumers";
        created(consumers, Map.of("name", "all"));
        for (String subject : List.of("s.a", "s.a", "s.a", "s.b", "s.b", "s.c")) {
            ask(subject, "x");
        }
        assertRemoves(consumers + "/all", "S", Map.of("description", "d"), 0, true);
        assertRemoves(consumers + "/all", "S", Map.of("filter_subjects", List.of("s.a", "s.b")), 1, true);
        created(consumers, Map.of("name", "b", "filter_subject", "s.b"));
        assertThat(api.delete(consumers + "/b?dry_run=true", "If-Match", "*").text("impact.removes.messages"))
                .isEqualTo("0");
        assertThat(api.delete(consumers + "/all?dry_run=true", "If-Match", "*").text("impact.removes.messages"))
                .isEqualTo("3");
        api.delete(consumers + "/all", "If-Match", "*");
        assertThat(api.get(streams + "/S").text("state.messages")).isEqualTo("2");
    }

    @Test
    void theDryRunOfAnActionIsRefusedAsTheActionIs() throws Exception {
        created(streams, Map.of("name", "S", "deny_purge", true, "deny_delete", true));
        ask("S", "x");
        String stream = streams + "/S";
        created(stream + "/consumers", Map.of("name", "new", "deliver_policy", "new"));
        Map.of(
                        "/actions/purge", Map.of(),
                        "/consumers/new/actions/unpin", Map.of("group", "g"))
                .forEach((action, body) -> {
                    assertThat(api.post(stream + action + "?dry_run=true", body).code())
                            .as(action)
                            .isEqualTo("broker_rejected");
                    assertThat(api.post(stream + action, body).code())
                            .as(action)
                            .isEqualTo("broker_rejected");
                });
        for (String query : List.of("?dry_run=true", "")) {
            assertThat(api.delete(stream + "/messages/1" + query).code()).isEqualTo("broker_rejected");
        }
    }

    private static void assertSameRefusal(Answer dry, Answer real) {
        assertThat(real.status()).as(String.valueOf(real.body())).isBetween(400, 499);
        assertThat(dry.status()).as(String.valueOf(real.body())).isEqualTo(real.status());
        assertThat(dry.text("params.err_code")).isEqualTo(real.text("params.err_code"));
    }

    @Test
    void aDryRunIsRefusedAsTheRealCallIs() {
        created(streams, Map.of("name", "S", "subjects", List.of("s.>"), "retention", "workqueue"));
        created(streams, Map.of("name", "T"));
        String consumers = streams + "/S/consumers";
        created(consumers, Map.of("name", "c", "filter_subject", "s.a"));
        created(consumers, Map.of("name", "d", "filter_subject", "s.d"));
        long tooMuch = 15_000_000_000L;
        Map<String, List<Map<String, ?>>> creates = Map.of(
                streams,
                List.of(
                        Map.of("name", "N", "max_bytes", tooMuch),
                        Map.of("name", "N", "num_replicas", 5),
                        Map.of("name", "N", "mirror", Map.of("name", "S"), "subjects", List.of("n")),
                        Map.of("name", "N", "subjects", List.of("*.x")),
                        Map.of("name", "N", "max_age", "1s", "duplicate_window", "1m")),
                tenant.accountPath() + "/kv",
                List.of(Map.of("name", "n", "max_bytes", tooMuch), Map.of("name", "n", "num_replicas", 3)),
                tenant.accountPath() + "/objects",
                List.of(Map.of("name", "n", "max_bytes", tooMuch)),
                consumers,
                List.of(
                        Map.of("name", "n", "filter_subject", "s.*"),
                        Map.of("name", "n", "filter_subject", "s.n", "ack_policy", "none")));
        creates.forEach((path, bodies) -> bodies.forEach(
                body -> assertSameRefusal(api.post(path + "?dry_run=true", body), api.post(path, body))));
        Map<String, List<Map<String, ?>>> updates = Map.of(
                streams + "/S",
                List.of(Map.of("max_bytes", tooMuch), Map.of("retention", "limits"), Map.of("subjects", List.of("T"))),
                consumers + "/c",
                List.of(Map.of("filter_subject", "s.d"), Map.of("filter_subject", "s.*")));
        updates.forEach((path, bodies) ->
                bodies.forEach(body -> assertSameRefusal(patch(path + "?dry_run=true", body), patch(path, body))));

        assertThat(api.post(streams + "?dry_run=true", Map.of("name", "N")).status())
                .isEqualTo(200);
        assertThat(api.get(streams + "/N").status()).isEqualTo(404);
        assertThat(api.post(consumers + "?dry_run=true", Map.of("name", "n", "filter_subject", "s.n"))
                        .status())
                .isEqualTo(200);
        assertThat(api.get(consumers + "/n").status()).isEqualTo(404);
    }

    @Test
    void aDeletedStreamIsNotReplacedByOneThatTheBrokerRefuses() throws Exception {
        Answer made = created(streams, Map.of("name", "S", "max_bytes", 8_000_000_000L));
        ask("S", "x");
        api.delete(streams + "/S", "If-Match", made.header("ETag"));
        assertThat(api.post(streams + "?replace_deleted=true", Map.of("name", "S", "num_replicas", 5))
                        .status())
                .isEqualTo(422);
        assertThat(api.post(streams + "/S/actions/restore?dry_run=true", Map.of())
                        .status())
                .isEqualTo(200);
        created(streams + "?replace_deleted=true", Map.of("name", "S", "max_bytes", 8_000_000_000L));
    }

    @Test
    void anApplicationIsToldOfADeletedStreamAndCanFreeItsName() throws Exception {
        JetStreamManagement app = client.jetStreamManagement();
        StreamConfiguration declared =
                StreamConfiguration.builder().name("S").subjects("s").build();
        created(streams, Map.of("name", "S", "subjects", List.of("s")));
        ask("s", "x");
        api.delete(streams + "/S", "If-Match", "*");

        assertThatThrownBy(() -> app.addStream(declared)).hasMessageContainingAll("S was deleted", "19040");
        assertThatThrownBy(() -> app.updateStream(declared)).hasMessageContainingAll("S was deleted", "10059");
        assertThatThrownBy(() -> app.deleteStream("S")).hasMessageContainingAll("S was deleted", "10059");
        assertThat(app.getStreamNames()).isEmpty();
        assertThat(api.post(streams + "/S/actions/restore", Map.of()).text("state.messages"))
                .isEqualTo("1");
        assertThat(app.getStreamInfo("S").getConfiguration().getSubjects()).containsExactly("s");

        api.delete(streams + "/S", "If-Match", "*");
        ask("$JS.API.STREAM.DELETE.S", "{\"permanent\":true}");
        Await.until(
                PATIENCE,
                () -> api.get(tenant.accountPath() + "/deleted-streams")
                                .body()
                                .path("data")
                                .isEmpty()
                        ? "gone"
                        : null);
        app.addStream(declared);
        assertThat(client.jetStream().publish("s", new byte[1]).getSeqno()).isOne();
    }

    @Test
    void aSealedStreamGivesUpItsSubjectsWhileItIsDeleted() throws Exception {
        created(streams, Map.of("name", "S", "subjects", List.of("s")));
        ask("s", "x");
        api.patch(streams + "/S", Map.of("sealed", true), "If-Match", "*");
        api.delete(streams + "/S", "If-Match", "*");

        created(streams, Map.of("name", "NEXT", "subjects", List.of("s")));
        api.delete(streams + "/NEXT", "If-Match", "*");
        Answer back = api.post(streams + "/S/actions/restore", Map.of());
        assertThat(List.of(back.text("sealed"), back.text("subjects.0"), back.text("state.messages")))
                .containsExactly("true", "s", "1");
    }

    @Test
    void aConsumersFilterChangesBetweenOneManyAndNone() {
        created(streams, Map.of("name", "S", "subjects", List.of("t.>")));
        created(streams + "/S/consumers", Map.of("name", "c", "filter_subject", "t.a"));
        String many = "{\"filter_subjects\": [\"t.a\", \"t.b\"]}";
        String one = "{\"filter_subject\": \"t.c\"}";
        for (String none :
                List.of("{\"filter_subject\": null}", "{\"filter_subject\": \"\"}", "{\"filter_subjects\": []}")) {
            assertThat(filters(many)).containsExactly("t.a", "t.b");
            assertThat(filters(none)).isEmpty();
            assertThat(filters(many)).containsExactly("t.a", "t.b");
            assertThat(filters(one)).containsExactly("t.c");
            assertThat(filters(none)).isEmpty();
            assertThat(filters(one)).containsExactly("t.c");
        }
    }

    private List<String> filters(String change) {
        Answer after = patch(streams + "/S/consumers/c", change);
        assertThat(after.status()).as(String.valueOf(after.body())).isEqualTo(200);
        return after.body().has("filter_subject")
                ? List.of(after.text("filter_subject"))
                : after.body()
                        .path("filter_subjects")
                        .valueStream()
                        .map(JsonNode::asText)
                        .toList();
    }

    @Test
    void namesThatClientsCanMakeWork() throws Exception {
        for (String name : List.of("Aufträge", "a:b+c", "50%;x=1?#&", "%41", "注文😀", "KV_ä")) {
            String path = streams + "/" + Names.inPath(name);
            assertThat(created(streams, Map.of("name", name)).header("Location"))
                    .endsWith(path);
            assertThat(api.get(path).text("name")).isEqualTo(name);
            String consumer = path + "/consumers/" + Names.inPath(name);
            assertThat(created(path + "/consumers", Map.of("name", name)).header("Location"))
                    .endsWith(consumer);
            assertThat(patch(consumer, Map.of("description", "d")).text("name")).isEqualTo(name);
            assertThat(api.get(path + "/messages").status()).isEqualTo(200);
            assertThat(api.get(streams + "?include_buckets=false")
                            .body()
                            .path("data")
                            .findValuesAsText("name"))
                    .contains(name);
            assertThat(api.delete(path, "If-Match", api.get(path).header("ETag"))
                            .status())
                    .isEqualTo(204);
        }
        for (String name : List.of("a.b", "a b", "a/b", "*", "ä".repeat(128))) {
            assertThat(api.post(streams, Map.of("name", name)).code()).isEqualTo("validation_failed");
        }

        created(tenant.accountPath() + "/kv", Map.of("name", "k"));
        ask("$KV.k.größe:1+1", "v");
        String entries = tenant.accountPath() + "/kv/k/entries/";
        assertThat(api.get(entries + Names.inPath("größe:1+1")).text("value")).isEqualTo("v");
        assertThat(api.call("PUT", entries + Names.inPath("größe:2"), Map.of("value", "v"), Map.of())
                        .code())
                .isEqualTo("validation_failed");
        assertThat(api.delete(entries + Names.inPath("größe:1+1")).status()).isEqualTo(204);
        assertThat(api.get(streams + "?include_buckets=false").body().path("data"))
                .isEmpty();
        assertThat(api.get(tenant.accountPath()).text("usage.kv_buckets")).isEqualTo("1");
    }

    @Test
    void objectsOfAnyNameHaveATimeAndCanBeDeleted() throws Exception {
        created(tenant.accountPath() + "/objects", Map.of("name", "o"));
        String items = tenant.accountPath() + "/objects/o/items/";
        ObjectStore store = client.objectStore("o");
        for (String name : List.of("ab?.txt", "a b+c%20;d", "/a//b/../", "Aufträge>>>", "..")) {
            store.put(name, new byte[] {1});
            String path = name.equals("..") ? items + "-?name=.." : items + Names.inPath(name);
            Answer item = api.get(path);
            assertThat(item.text("name")).as(name).isEqualTo(name);
            assertThat(Instant.parse(item.text("modified_at"))).isAfter(Instant.EPOCH);
            assertThat(api.delete(path).status()).isEqualTo(204);
            assertThatThrownBy(() -> store.get(name, new ByteArrayOutputStream()))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void aPayloadComesWholeAndAValueAboveALimitIsRefusedByName() throws Exception {
        created(streams, Map.of("name", "S"));
        String payload = "\ufeff{\"2\":1541815603606036481,\"1\":4410.00}" + " ".repeat(999_000);
        ask("S", payload);
        assertThat(api.get(streams + "/S/messages/1").text("payload.data")).isEqualTo(payload);
        assertThat(api.delete(streams + "/S/messages/1").status()).isEqualTo(204);
        for (String absent : List.of("1", "2")) {
            assertThat(api.delete(streams + "/S/messages/" + absent).status()).isEqualTo(404);
        }

        created(tenant.accountPath() + "/kv", Map.of("name", "k"));
        String key = tenant.accountPath() + "/kv/k/entries/a";
        assertThat(api.call("PUT", key, Map.of("value", "a\0b"), Map.of()).text("value"))
                .isEqualTo("a\0b");
        assertThat(api.call("PUT", key, "{\"value\": \"\\ud800\"}", Map.of()).status())
                .isBetween(400, 422);
        changeAccount(Map.of("limits", Map.of("payload_bytes", 1024)));
        Map<String, String> large = Map.of("value", "x".repeat(2000));
        for (String path : List.of(key + "?dry_run=true", key)) {
            Answer refused = api.call("PUT", path, large, Map.of());
            assertThat(refused.status()).isEqualTo(422);
            assertThat(refused.text("params.limit")).isEqualTo("1024");
        }
        changeAccount(Map.of("limits", Map.of("payload_bytes", 4096)));
        assertThat(api.call("PUT", key, large, Map.of()).status()).isEqualTo(200);
    }

    @Test
    void aRequestAboveThePayloadLimitIsRefusedByName() {
        changeAccount(Map.of("limits", Map.of("payload_bytes", 1024)));
        Answer refused = api.post(streams, Map.of("name", "S", "description", "d".repeat(2000)));
        assertThat(refused.status()).as(String.valueOf(refused.body())).isEqualTo(422);
        assertThat(refused.text("params.limit")).isEqualTo("1024");
    }

    @Test
    void aTenantAtItsConnectionLimitManagesStreamsAndRaisesTheLimit() {
        changeAccount(Map.of("limits", Map.of("connections", 1)));
        created(streams, Map.of("name", "S"));
        assertThat(api.get(tenant.accountPath()).text("usage.connections")).isEqualTo("1");
        changeAccount(Map.of("limits", Map.of("connections", 50)));
    }

    @Test
    void defaultPermissionsHoldForTheCredentialsOfTheDefaultGroup() throws Exception {
        created(
                tenant.accountPath() + "/signing-key-groups",
                Map.of("name", "own", "template", Map.of("publish", Map.of("allow", List.of("a")))));
        Object deny = Map.of("default_permissions", Map.of("publish", Map.of("deny", List.of("hello.secret"))));
        Answer dry = patch(tenant.accountPath() + "?dry_run=true", deny);
        assertThat(dry.text("affected.users")).isEqualTo("1");
        assertThat(dry.body().path("warnings").toString()).contains("group own");
        created(streams, Map.of("name", "S", "subjects", List.of("hello.>")));

        changeAccount(deny);
        client.close();
        connect();
        client.publish("hello.secret", new byte[0]);
        assertThat(ask("hello.open", "x").path("seq").asInt()).isOne();
        Await.until(PATIENCE, () -> errors.toString().contains("hello.secret") ? errors : null);

        changeAccount("{\"default_permissions\": null}");
        client.close();
        connect();
        assertThat(ask("hello.secret", "x").path("seq").asInt()).isEqualTo(2);
    }
}
