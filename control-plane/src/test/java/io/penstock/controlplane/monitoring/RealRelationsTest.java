package io.penstock.controlplane.monitoring;

import static io.penstock.controlplane.PlanTest.succeeded;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.delivery.ConnectorsTest;
import io.penstock.controlplane.monitoring.history.Sampler;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.RealBrokerProfile;
import io.penstock.controlplane.testing.RealClient;
import io.penstock.controlplane.testing.Registry;
import io.penstock.controlplane.testing.Tenant;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import jakarta.inject.Inject;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An account with one relation of each kind, on a real node. */
@Tag("e2e")
@QuarkusTest
@TestProfile(RealBrokerProfile.class)
class RealRelationsTest extends ApiTest {
    @Inject
    Sampler sampler;

    private Tenant tenant;

    @Test
    void showsWhatTheCallerMayRead() {
        tenant = Tenant.signedUp(base, "relations");
        create("streams", Map.of("name", "S", "subjects", List.of("s.>")));
        create("streams", Map.of("name", "D", "subjects", List.of("dead")));
        create("streams", Map.of("name", "M", "mirror", Map.of("name", "S")));
        create("streams", Map.of("name", "ALL", "sources", List.of(Map.of("name", "S"))));
        create(
                "streams",
                Map.of("name", "R", "subjects", List.of("r"), "republish", Map.of("src", ">", "dest", "s.>")));
        sampler.sampleNow(tenant.account());
        create("streams/S/consumers", Map.of("name", "work", "max_deliver", 2, "dead_letter_subject", "dead"));
        create("connectors", ConnectorsTest.webhook());
        create("snapshot-schedules", Map.of("stream", "S", "every", "24h", "keep", 1));
        create("mqtt/devices", Map.of("name", "listener", "subscribe", List.of("s/#")));
        String device = create("mqtt/devices", Map.of("name", "press", "publish", List.of("s/+/heat")))
                .text("device.id");
        Registry registry = new Registry(tenant);
        succeeded(registry.register("order", Registry.avro("id")));
        succeeded(registry.bind("D", Map.of("filter", "dead", "schema", "order", "mode", "warn")));

        String path = tenant.accountPath() + "/relations";
        assertThat(edges(tenant.api().get(path)))
                .containsExactlyInAnyOrder(
                        "S connector hook",
                        "S mirror M",
                        "R republish S",
                        "S source ALL",
                        "S snapshots Snapshot schedule",
                        "order schema D",
                        "S consumer work",
                        "work dead_letters D",
                        "press device S");
        assertThat(edges(tenant.api().get(path + "?filter[stream]=D")))
                .containsExactly("order schema D", "work dead_letters D");
        assertThat(edges(tenant.api().get(path + "?filter[device]=" + device))).containsExactly("press device S");
        RealClient.until(tenant.api(), path + "?filter[stream]=M", "edges.0.lag_messages", "0");

        ApiClient.Answer limited = ApiClient.withToken(base, tenant.token("developer", "streams:read"))
                .get(path);
        assertThat(edges(limited)).hasSize(5);
        assertThat(limited.body().path("nodes").toString()).doesNotContain("hook", "press", "work");
        assertThat(limited.body().path("hidden"))
                .extracting(JsonNode::asText)
                .containsExactly("consumer", "connector", "device");

        tenant = Tenant.signedUp(base, "stranger");
        create("streams", Map.of("name", "S", "subjects", List.of("s.>")));
        assertThat(tenant.api().get(path).status()).isEqualTo(404);
        assertThat(edges(tenant.api().get(tenant.accountPath() + "/relations?filter[device]=" + device)))
                .isEmpty();
    }

    @Test
    void findingsListsAndTheMapAgree() {
        tenant = Tenant.signedUp(base, "agree");
        create("streams", Map.of("name", "S", "subjects", List.of("s")));
        create("streams", Map.of("name", "D", "subjects", List.of("dead.*")));
        for (String name : List.of("a", "b", "c")) {
            create(
                    "streams/S/consumers",
                    Map.of("name", name, "max_deliver", 2, "dead_letter_subject", "dead." + name));
        }
        ApiClient api = tenant.api();
        String account = tenant.accountPath();
        for (String name : List.of("b", "c", "c")) {
            bean(JetStream.class).publish(tenant.account(), "dead." + name, Map.of(), new byte[1]);
        }
        succeeded(api.post(account + "/advisor/actions/check", null));

        assertThat(read("findings?filter[type]=consumer", "data", "/target/name"))
                .containsExactly("c", "b");
        assertThat(read("consumers?filter[health]=needs_look", "data", "/name")).containsExactly("c", "b");
        assertThat(read("relations", "nodes", "/name")).startsWith("c", "b");
        assertThat(read("relations", "nodes", "/health/reason")).startsWith("dead_letters_waiting");
        assertThat(read("stream-summaries", "data", "/health/message"))
                .containsExactly("2 consumers need a look", "Works");
        assertThat(read("findings?filter[stream]=D", "data", "/target/name")).isSubsetOf("D");
        assertThat(api.get(account + "/findings?filter[type]=queue").status()).isEqualTo(400);
        ApiClient narrow = ApiClient.withToken(base, tenant.token("developer", "streams:read"));
        assertThat(narrow.get(account + "/stream-summaries/S").text("health.state"))
                .isEqualTo("steady");

        String finding = read("findings?filter[stream]=S&filter[consumer]=b", "data", "/id")
                .getFirst();
        succeeded(api.post(account + "/findings/" + finding + "/actions/dismiss", Map.of()));
        assertThat(read("consumers?filter[health]=needs_look", "data", "/name")).containsExactly("c");
    }

    private List<String> read(String path, String list, String field) {
        return succeeded(tenant.api().get(tenant.accountPath() + "/" + path))
                .body()
                .path(list)
                .valueStream()
                .map(row -> row.at(field).asText())
                .toList();
    }

    private ApiClient.Answer create(String collection, Map<String, ?> body) {
        return succeeded(tenant.api()
                .post(tenant.accountPath() + "/" + collection, body, "Idempotency-Key", "new-" + body.get("name")));
    }

    private static List<String> edges(ApiClient.Answer answer) {
        JsonNode body = succeeded(answer).body();
        Map<JsonNode, String> names = body.path("nodes")
                .valueStream()
                .collect(Collectors.toMap(
                        node -> node.path("id"), node -> node.path("name").asText()));
        return body.path("edges")
                .valueStream()
                .map(edge -> names.get(edge.path("from")) + " "
                        + edge.path("kind").asText() + " " + names.get(edge.path("to")))
                .toList();
    }
}
