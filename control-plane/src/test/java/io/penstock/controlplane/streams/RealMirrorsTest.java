package io.penstock.controlplane.streams;

import static io.penstock.controlplane.testing.RealClient.until;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.RealBrokerProfile;
import io.penstock.controlplane.testing.RealClient;
import io.penstock.controlplane.testing.Tenant;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import jakarta.inject.Inject;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Mirrors, sources, stream shares, schedules and counters, with a real account-service and a real node. */
@Tag("e2e")
@QuarkusTest
@TestProfile(RealBrokerProfile.class)
class RealMirrorsTest extends ApiTest {
    @Inject
    JetStream jetStream;

    private Tenant tenant;
    private ApiClient api;
    private String streams;
    private RealClient client;

    @BeforeEach
    void signUp() throws Exception {
        tenant = Tenant.signedUp(base, "mirrors");
        api = tenant.api();
        streams = tenant.accountPath() + "/streams";
        client = RealClient.of(tenant);
        created(streams, Map.of("name", "ORDERS", "subjects", List.of("orders.>")));
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    @Test
    void aSharedStreamIsMirroredAndNothingElseOfItsOwnerCanBeReached() throws Exception {
        created(streams, Map.of("name", "SECRET", "subjects", List.of("secret.>")));
        created(streams + "/ORDERS/consumers", Map.of("name", "own"));
        // More than the first window of flow control, so the mirror's answers have to come through.
        for (int i = 0; i < 12; i++) {
            client.ask("orders.big", "x".repeat(500_000));
        }
        Tenant guest = Tenant.signedUp(base, "guest");
        Map<String, String> wish = Map.of(
                "stream",
                "ORDERS",
                "target_public_key",
                guest.api().get(guest.accountPath()).text("public_key"));
        Answer share = created(tenant.accountPath() + "/stream-shares", wish);
        guest.api()
                .post(
                        guest.accountPath() + "/stream-offers/" + share.text("id") + "/actions/accept",
                        Map.of("mirror", Map.of()));
        String mirror = guest.accountPath() + "/streams/ORDERS";
        until(guest.api(), mirror, "state.messages", "12");
        assertThat(guest.api().get(mirror + "/subjects").text("data.0.subject")).isEqualTo("orders.big");

        try (RealClient importer = RealClient.of(guest)) {
            assertConfined(importer, share.text("external.api") + ".", share.text("external.deliver") + ".");
        }

        api.delete("/v1/stream-shares/" + share.text("id"), "If-Match", "*");
        until(api, tenant.accountPath(), "sync.state", "synced");
        client.ask("orders.later", "x");
        until(guest.api(), mirror + "/status", "mirror.state", "stalled");
        assertThat(guest.api().get(mirror).text("state.messages")).isEqualTo("12");

        String again = created(tenant.accountPath() + "/stream-shares", wish).text("id");
        guest.api().post(guest.accountPath() + "/stream-offers/" + again + "/actions/accept", Map.of());
        until(guest.api(), mirror, "state.messages", "13");
    }

    @Test
    void aMirrorKeepsItsKindInTheTrashAndInACopyOfItsDocument() {
        created(streams, Map.of("name", "O", "allow_direct", true));
        created(streams, Map.of("name", "BACKUP", "mirror", Map.of("name", "O")));
        created(streams, Map.of("name", "FOLLOWER", "mirror", Map.of("name", "O"), "mirror_direct", true));
        client.ask("O", "x");
        until(api, streams + "/FOLLOWER", "state.messages", "1");
        assertThat(api.delete(streams + "/FOLLOWER", "If-Match", "*").status()).isLessThan(300);
        assertThat(api.post(streams + "/FOLLOWER/actions/restore", Map.of()).status())
                .isLessThan(300);

        for (String name : List.of("BACKUP", "FOLLOWER")) {
            created(streams, ((ObjectNode) api.get(streams + "/" + name).body()).put("name", name + "2"));
        }

        assertThat(List.of("BACKUP", "BACKUP2", "FOLLOWER", "FOLLOWER2"))
                .filteredOn(name ->
                        api.get(streams + "/" + name).body().path("metadata").has("_nats.mirror.follows"))
                .containsExactly("FOLLOWER", "FOLLOWER2");
    }

    private void assertConfined(RealClient importer, String prefix, String deliver) {
        String own = streams + "/ORDERS/consumers/own";
        JsonNode before = api.get(own).body();
        String create = prefix + "CONSUMER.CREATE.ORDERS.own";
        assertThat(importer.ask(prefix + "STREAM.INFO.SECRET", "").isMissingNode())
                .isTrue();
        assertThat(importer.ask(prefix + "STREAM.PURGE.ORDERS", "").isMissingNode())
                .isTrue();
        assertThat(importer.ask(prefix + "CONSUMER.CREATE.SECRET.x", consumer("SECRET", deliver + "x"))
                        .at("/error/err_code")
                        .asInt())
                .isEqualTo(10059);
        assertThat(importer.ask(create, consumer("ORDERS", "secret.injected"))
                        .at("/error/description")
                        .asText())
                .contains("deliver subject");
        for (String verb : List.of("DELETE", "PAUSE", "RESET", "INFO", "MSG.NEXT", "DURABLE.CREATE")) {
            assertThat(importer.ask(prefix + "CONSUMER." + verb + ".ORDERS.own", "")
                            .has("error"))
                    .as(verb)
                    .isTrue();
        }

        JsonNode made = importer.ask(create, consumer("SECRET", deliver + "x"));
        assertThat(made.path("stream_name").asText()).isEqualTo("ORDERS");
        assertThat(made.path("name").asText()).startsWith("JS_SHARE_");
        assertThat(made.path("config").toString()).doesNotContain("durable_name", "explicit", "dead_letter");
        List<JsonNode> more = IntStream.range(0, 16)
                .mapToObj(i -> importer.ask(create, consumer("ORDERS", deliver + i)))
                .toList();
        assertThat(more)
                .anyMatch(answer -> answer.at("/error/description").asText().contains("at most 16"));

        String inside = "$JS.API.CONSUMER.SHARED.SECRET.x.CREATE.SECRET";
        assertThat(client.ask(inside, consumer("SECRET", "$SHARE.x.DELIVER.x"))
                        .at("/error/description")
                        .asText())
                .contains("through its import");
        assertThat(api.get(own).body()).isEqualTo(before);
        assertThat(api.get(streams + "/SECRET").text("state.messages")).isEqualTo("0");
    }

    private static String consumer(String stream, String deliverSubject) {
        return """
                {"stream_name": "%s", "config": {"durable_name": "own", "ack_policy": "explicit", "deliver_subject": "%s",
                 "metadata": {"penstock.dead_letter_subject": "secret.dead"}}}""".formatted(stream, deliverSubject);
    }

    @Test
    void aDeletedMirrorOrSourceCopiesNothingAndGoesOnAfterARestore() {
        created(streams, Map.of("name", "COPY", "mirror", Map.of("name", "ORDERS")));
        created(streams, Map.of("name", "ALL", "sources", List.of(Map.of("name", "ORDERS", "opt_start_seq", "1"))));
        client.ask("orders.a", "1");
        for (String name : List.of("COPY", "ALL")) {
            until(api, streams + "/" + name, "state.messages", "1");
            assertThat(api.delete(streams + "/" + name, "If-Match", "*").status())
                    .isEqualTo(204);
        }
        client.ask("orders.a", "2");
        created(streams, Map.of("name", "LIVE", "mirror", Map.of("name", "ORDERS")));
        until(api, streams + "/LIVE?include_status=true", "status.mirror.last_seq", "2");
        for (String name : List.of("COPY", "ALL")) {
            assertThat(jetStream
                            .ensure(tenant.account(), "STREAM.INFO." + name, null)
                            .at("/state/messages")
                            .asInt())
                    .isEqualTo(1);
            api.post(streams + "/" + name + "/actions/restore", Map.of());
        }
        until(api, streams + "/ALL/status", "sources.0.last_seq", "2");
        until(api, streams + "/ALL", "state.messages", "2");
        until(api, streams + "/COPY", "state.messages", "2");

        assertThat(api.patch(streams + "/COPY", Map.of("mirror", Map.of("name", "ALL")), "If-Match", "*")
                        .code())
                .isEqualTo("immutable_field");
        assertThat(api.patch(streams + "/COPY", Collections.singletonMap("mirror", null), "If-Match", "*")
                        .text("subjects.0"))
                .isEqualTo("COPY");
        assertThat(client.ask("COPY", "3").path("seq").asInt()).isEqualTo(3);
        assertThat(api.get("/v1/orgs/" + tenant.org() + "/audit-events").raw().body())
                .contains("stream.promoted");

        created(streams, Map.of("name", "ORPHAN", "mirror", Map.of("name", "NOWHERE")));
        assertThat(until(api, streams + "/ORPHAN/status", "mirror.stall_reason", "origin_missing")
                        .text("mirror.error"))
                .contains("not found");
    }

    @Test
    void keysOfMirroredAndSourcedBucketsCanBeRead() {
        String kv = tenant.accountPath() + "/kv";
        created(kv, Map.of("name", "main"));
        client.ask("$KV.main.price.us", "4");
        client.ask("$KV.main.price.eu", "3");
        Answer copy = created(kv, Map.of("name", "copy", "mirror", Map.of("name", "main", "opt_start_seq", "1")));
        List<Map<String, String>> sources = List.of(Map.of("name", "main", "filter_subject", "$KV.main.*.eu"));
        assertThat(created(kv, Map.of("name", "part", "sources", sources))
                        .body()
                        .path("sources"))
                .isEqualTo(new ObjectMapper().valueToTree(sources));
        until(api, kv + "/copy/entries/price.eu", "value", "3");
        until(api, kv + "/part/entries/price.eu", "value", "3");
        assertThat(api.get(kv + "/copy/entries").body().path("data")).hasSize(2);
        assertThat(api.get(kv + "/part/entries").body().path("data")).hasSize(1);
        assertThat(api.patch(kv + "/copy", Map.of("mirror", copy.body().path("mirror")), "If-Match", "*")
                        .status())
                .isEqualTo(200);
        assertThat(api.patch(kv + "/copy", Collections.singletonMap("mirror", null), "If-Match", "*")
                        .code())
                .isEqualTo("state_conflict");

        String other = created("/v1/projects/" + tenant.project() + "/accounts", Map.of("name", "other"))
                .text("id");
        until(api, "/v1/accounts/" + other, "sync.state", "synced");
        created(
                tenant.accountPath() + "/stream-shares",
                Map.of("stream", "KV_main", "target_account_id", other, "mirror", Map.of()));
        String theirs = "/v1/accounts/" + other + "/kv/main";
        until(api, theirs + "/status", "mirror.last_seq", "2");
        assertThat(api.patch(theirs, Collections.singletonMap("mirror", null), "If-Match", "*")
                        .status())
                .isEqualTo(200);
        Answer put =
                api.call("PUT", theirs + "/entries/price.us", Map.of("value", "5", "expected_revision", "1"), Map.of());
        assertThat(put.text("revision")).as(put.raw().body()).isEqualTo("3");
    }

    @Test
    void schedulesFireAndAreCancelledAndCountersAddUp() {
        String schedules = streams + "/ORDERS/schedules";
        assertThat(api.get(schedules).code()).isEqualTo("state_conflict");
        api.patch(streams + "/ORDERS", Map.of("allow_msg_schedules", true), "If-Match", "*");
        Map<String, Object> daily = Map.of(
                "subject",
                "orders.a/b",
                "pattern",
                " 0 0  9 * * * ",
                "time_zone",
                "Europe/Berlin",
                "target",
                "orders.due",
                "headers",
                Map.of("Team", "red"));
        String location = created(schedules, daily).header("Location").replaceAll(".*/v1/", "/v1/");
        assertThat(api.post(schedules, daily).code()).isEqualTo("already_exists");
        assertThat(api.post(schedules, Map.of("subject", "orders.x", "pattern", "often", "target", "orders.due"))
                        .code())
                .isEqualTo("broker_rejected");
        assertThat(created(
                                schedules,
                                Map.of(
                                        "subject",
                                        "orders.far",
                                        "pattern",
                                        "@at 2099-01-01T00:00:00Z",
                                        "target",
                                        "orders.due"))
                        .text("next_at"))
                .startsWith("2099-01-01");
        Answer first = api.get(schedules + "?page[size]=1");
        assertThat(first.text("data.0.pattern")).isEqualTo("0 0 9 * * *");
        assertThat(first.body().at("/data/0/headers")).hasToString("{\"Team\":[\"red\"]}");
        assertThat(api.get(schedules + "?page[size]=1&page[after]=" + first.text("page.next"))
                        .text("data.0.subject"))
                .isEqualTo("orders.far");
        assertThat(api.delete(location).status()).isEqualTo(204);
        assertThat(api.get(streams + "/ORDERS/status").text("schedules.count")).isEqualTo("1");

        created(
                schedules,
                Map.of(
                        "subject",
                        "orders.now",
                        "pattern",
                        "@at 2020-01-01T00:00:00Z",
                        "target",
                        "orders.fired",
                        "payload",
                        "wake up"));
        until(api, streams + "/ORDERS/messages?subject=orders.fired", "data.0.payload.data", "wake up");
        assertThat(api.delete(schedules + "/orders.fired").status()).isEqualTo(404);
        assertThat(api.post(
                                schedules,
                                Map.of(
                                        "subject",
                                        "orders.fired",
                                        "pattern",
                                        "@hourly",
                                        "target",
                                        "orders.due",
                                        "replace",
                                        true))
                        .text("detail"))
                .contains("ordinary messages");

        created(streams, Map.of("name", "HITS", "subjects", List.of("hits.>"), "allow_msg_counter", true));
        String counters = streams + "/HITS/counters";
        api.post(counters, Map.of("subject", "hits.a", "increment", "100000000000000000000"));
        assertThat(api.post(counters, Map.of("subject", "hits.a", "increment", "-1"), "Idempotency-Key", "c")
                        .text("value"))
                .isEqualTo("99999999999999999999");
        assertThat(api.get(counters).text("data.0.value")).isEqualTo("99999999999999999999");
        assertThat(api.post(counters, Map.of("subject", "orders.a", "increment", "1"))
                        .code())
                .isEqualTo("validation_failed");
        assertThat(api.post(counters, Map.of("subject", "hits.a", "increment", "1,5"))
                        .code())
                .isEqualTo("validation_failed");
    }

    private Answer created(String path, Object body) {
        Answer made = api.post(path, body);
        assertThat(made.status()).as(String.valueOf(made.body())).isEqualTo(201);
        return made;
    }
}
