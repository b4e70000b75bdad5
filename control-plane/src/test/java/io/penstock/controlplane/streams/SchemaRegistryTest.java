package io.penstock.controlplane.streams;

import static io.penstock.controlplane.testing.Registry.avro;
import static io.penstock.controlplane.testing.Registry.schema;
import static io.penstock.controlplane.testing.Registry.with;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.NullNode;
import io.penstock.controlplane.PlanTest;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.Await;
import io.penstock.controlplane.testing.PostgresResource;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.RealClient;
import io.penstock.controlplane.testing.Registry;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TestingAccountService;
import io.penstock.controlplane.testing.TestingBroker;
import io.penstock.protocol.text.BoundStreams;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Confluent's API, as its clients use it. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class SchemaRegistryTest extends PlanTest {
    private Tenant tenant;
    private Registry registry;

    @BeforeEach
    void signUp() {
        tenant = Tenant.signedUp(base, "registry");
        registry = new Registry(tenant);
    }

    @Test
    void equalSchemasShareAnIdWithinTheirAccountOnly() {
        assertVersion(registry.register("a", Map.of("schema", "{\"type\":\"string\"}", "unknown", 1)), 1, 1);
        assertVersion(registry.register("a", schema(" avro", "\uFEFF 'string'\r\n")), 1, 1);
        assertVersion(registry.register("b%2Fc+d%20%C3%A9", schema("AVRO", "'string'")), 1, 1);
        assertVersion(registry.post("/subjects/a?normalize=False", schema("AVRO", "'string'")), 1, 1);

        assertThat(registry.get("/schemas/ids/1").text("schema")).isEqualTo("\"string\"");
        assertBody("/subjects/a/versions/latest/schema", "'string'");
        assertBody("/schemas/ids/1/subjects", "['a','b/c+d é']");
        assertBody("/schemas/ids/1/versions?limit=1", "[{'subject':'a','version':1}]");
        assertBody("/subjects?offset=1&limit=-1", "['b/c+d é']");
        assertThat(tenant.api()
                        .get(tenant.accountPath() + "/schemas?q=C")
                        .body()
                        .findValuesAsText("name"))
                .containsExactly("b/c+d é");

        allow(tenant, "accounts", -1);
        String sibling = tenant.api()
                .post("/v1/projects/" + tenant.project() + "/accounts", Map.of("name", "sibling"))
                .text("id");
        assertRefused(tenant.api().get("/v1/accounts/" + sibling + "/schema-registry/schemas/ids/1"), 40403, "");
        assertVersion(new Registry(Tenant.signedUp(base, "other")).register("a", avro("id")), 1, 1);
    }

    @Test
    void aJsonSchemaIsStoredAsWrittenAndItsLaterKeywordsCount() {
        var tuple = schema("JSON", "{'prefixItems':[{'type':'number'}]}");
        assertVersion(registry.register("a", tuple), 1, 1);
        assertVersion(registry.post("/subjects/a", tuple), 1, 1);
        assertThat(registry.get("/subjects/a/versions/1").text("schema")).doesNotContain("$schema");
        assertThat(registry.register("a", schema("JSON", "{'prefixItems':[{'type':'string'}]}"))
                        .status())
                .isEqualTo(409);
    }

    @Test
    void takesAJsonSchemaWithABrokenLaterKeywordOnlyByImport() {
        var broken = schema("JSON", "{'prefixItems':5}");
        registry.put("/mode", "mode", "IMPORT");
        assertVersion(registry.register("old", with(broken, "id", 7)), 1, 7);
        registry.delete("/mode");
        var references = List.of(Map.of("name", "old", "subject", "old", "version", 1));

        assertVersion(registry.register("old", broken), 1, 7);
        assertRefused(registry.register("a", broken), 42201, "prefixItems");
        assertRefused(
                registry.register("a", with(schema("JSON", "{'$ref':'old'}"), "references", references)),
                42201,
                "prefixItems");
    }

    @Test
    void takesAnyAvroNameOnlyByImport() {
        String text = "{'type':'record','name':'%s','namespace':'shop-eu.orders','fields':[]}";
        assertVersion(registry.register("a", schema("AVRO", text.formatted("Order"))), 1, 1);
        var hyphen = schema("AVRO", text.formatted("order-line"));
        assertRefused(registry.register("b", hyphen), 42201, "not a name");
        registry.put("/mode?force=true", "mode", "IMPORT");
        assertThat(registry.register("b", with(hyphen, "id", 7)).text("id")).isEqualTo("7");
        registry.put("/mode", "mode", "READWRITE");
        assertThat(registry.post("/subjects/b", hyphen).text("id")).isEqualTo("7");
    }

    @Test
    void takesNullForTheFieldsThatItLacks() {
        Map<String, Object> body = new HashMap<>(avro("id"));
        Stream.of("metadata", "ruleSet", "references").forEach(field -> body.put(field, NullNode.instance));
        assertVersion(registry.register("a", body), 1, 1);
    }

    @Test
    void refusalsHaveConfluentsCodes() {
        registry.register("a", avro("id"));
        assertRefused(registry.get("/subjects/b/versions/1"), 40401, "'b'");
        assertRefused(registry.post("/subjects/b", avro("id")), 40401, "'b'");
        assertRefused(registry.get("/subjects/a/versions/2"), 40402, "latest is 1");
        assertRefused(registry.post("/subjects/a", avro()), 40403, "");
        assertRefused(registry.get("/config/a"), 40408, "defaultToGlobal");
        assertRefused(registry.get("/mode/a"), 40409, "");
        assertRefused(
                registry.register("p", schema("PROTOBUF", "syntax = 'proto3';\r\n\r\nmessage { }")), 42201, "line 3");
        assertRefused(registry.get("/subjects/a/versions/0"), 42202, "");
        assertRefused(registry.put("/config", "compatibility", "SIDEWAYS"), 42203, "FULL_TRANSITIVE");
        assertRefused(registry.put("/mode", "mode", "OPEN"), 42204, "");
        assertRefused(
                registry.register("a", with(avro(), "ruleSet", Map.of("domainRules", List.of(Map.of("name", "r"))))),
                42205,
                "ruleSet");
        assertVersion(registry.register("a", with(avro("id"), "ruleSet", Map.of("domainRules", List.of()))), 1, 1);
        assertRefused(registry.register(":.test:a", avro()), 42208, "Contexts");
        assertRefused(registry.register("x".repeat(256), avro()), 42208, "255");
        assertRefused(
                registry.register("big", schema("JSON", "{'const':'" + "x".repeat(270_000) + "'}")), 42209, "256 KiB");
        assertRefused(
                tenant.api().unchecked("GET", registry.path() + "/associations/resources/-/a", null, Map.of()),
                404,
                "");
    }

    @Test
    void aTokenIsAPasswordOnlyInTheRegistry() {
        registry.register("a", avro("id"));
        String type = "application/vnd.schemaregistry.v1+json";
        byte[] pair = ("anyone:" + tenant.token("viewer", "*")).getBytes(StandardCharsets.UTF_8);
        String basic = "Basic " + Base64.getEncoder().encodeToString(pair);
        Map<String, String> headers =
                Map.of("Authorization", basic, "Content-Type", type, "Accept", type, "Origin", "");
        ApiClient client = new ApiClient(base);

        Answer found = client.unchecked("POST", registry.path() + "/subjects/a", avro("id"), headers);
        assertVersion(found, 1, 1);
        assertThat(found.header("RateLimit")).startsWith("\"read\"");
        assertRefused(client.unchecked("POST", registry.path() + "/subjects/a/versions", avro(), headers), 403, "");
        assertThat(client.call("GET", tenant.accountPath(), null, Map.of("Authorization", basic))
                        .status())
                .isEqualTo(401);
        assertRefused(
                client.call("GET", registry.path() + "/subjects", null, Map.of("Authorization", "Basic !")),
                401,
                "password");
    }

    @Test
    void theLevelChoosesTheDirectionAndTheVersions() {
        registry.register("a", avro("id"));
        assertRefused(registry.register("a", avro("id", "customer")), 409, "customer");
        registry.put("/config", "compatibility", "forward");
        assertVersion(registry.register("a", avro("id", "customer")), 2, 2);
        assertRefused(registry.register("a", avro("customer")), 409, "Version 2 cannot read");

        registry.put("/config/a", "compatibility", "BACKWARD_TRANSITIVE");
        assertRefused(registry.register("a", avro("customer")), 409, "cannot read version 1");
        assertThat(Stream.of(
                                "",
                                "/1",
                                "/latest",
                                "?compatibility=BACKWARD",
                                "?compatibility=FULL",
                                "?compatibility=NONE")
                        .map(rest -> registry.post("/compatibility/subjects/a/versions" + rest, avro("customer"))
                                .text("is_compatible")))
                .containsExactly("false", "false", "true", "true", "false", "true");
        registry.delete("/config/a");
        assertThat(registry.get("/config/a?defaultToGlobal=true").text("compatibilityLevel"))
                .isEqualTo("FORWARD");
        assertThat(registry.get("/schemas?latestOnly=true").body().findValuesAsText("version"))
                .containsExactly("2");
    }

    @Test
    void anOptionalPropertyOfAnOpenObjectNeedsTheLenientPolicy() {
        registry.register("a", schema("JSON", "{'type':'object','properties':{'next':{'$ref':'#'}}}"));
        Map<String, Object> wider =
                schema("JSON", "{'type':'object','properties':{'next':{'$ref':'#'},'note':{'type':'string'}}}");
        assertRefused(registry.register("a", wider), 409, "LENIENT");
        registry.put("/config/a", "compatibilityPolicy", "LENIENT");
        assertVersion(registry.register("a", wider), 2, 2);
    }

    @Test
    void protobufTextAndDescriptorsAreOneSchema() {
        String file =
                "syntax = 'proto3'; package shop; message Order { map<string, %s> items = 1; %s } message Item {}";
        registry.register("text", schema("PROTOBUF", file.formatted("Item", "")));
        assertVersion(
                registry.register("text", schema("PROTOBUF", "// Orders\r\n" + file.formatted(".shop.Item", ""))),
                1,
                1);
        registry.register("text", schema("PROTOBUF", file.formatted("Item", "string note = 2;")));
        for (int id = 1; id <= 2; id++) {
            String descriptor =
                    registry.get("/schemas/ids/" + id + "?format=serialized").text("schema");
            assertThat(descriptor).isBase64();
            assertVersion(registry.register("binary", schema("PROTOBUF", descriptor)), id, id);
        }
    }

    @Test
    void referencesAreResolvedComparedAndProtected() {
        assertRefused(registry.register("cart", cart(1)), 42201, "Register that first");
        registry.register("order", avro("id"));
        assertVersion(registry.register("cart", cart(-1)), 1, 2);
        Answer stored = registry.get("/schemas/ids/2");
        assertThat(List.of(stored.text("schemaType"), stored.text("references.0.version")))
                .containsExactly("AVRO", "1");
        assertBody("/subjects/order/versions/1/referencedby", "[2]");

        registry.put("/config/order", "compatibility", "NONE");
        registry.register("order", avro("id", "customer"));
        assertRefused(registry.register("cart", cart(2)), 409, "customer");

        assertRefused(registry.delete("/subjects/order"), 42206, "version 1 of 'cart'");
        registry.delete("/subjects/cart");
        assertThat(registry.delete("/subjects/order").body()).hasToString("[1,2]");
        assertRefused(registry.delete("/subjects/order?permanent=true"), 42206, "permanently");
    }

    private static Map<String, Object> cart(int version) {
        return with(
                schema("AVRO", "{'type':'record','name':'Cart','fields':[{'name':'order','type':['null','Order']}]}"),
                "references",
                List.of(Map.of("name", "Order", "subject", "order", "version", version)));
    }

    @Test
    void deletionHasTwoStepsAndFreesNoId() {
        registry.register("a", avro("id"));
        registry.register("a", avro());
        assertRefused(registry.delete("/subjects/a/versions/2?permanent=true"), 40407, "");
        assertThat(registry.delete("/subjects/a/versions/latest").body()).hasToString("2");
        assertRefused(registry.delete("/subjects/a/versions/2"), 40406, "");
        assertBody("/subjects/a/versions", "[1]");
        assertBody("/subjects/a/versions?deleted=true", "[1,2]");
        assertThat(registry.get("/schemas/ids/2").status()).isEqualTo(200);
        assertVersion(registry.register("a", avro()), 3, 2);

        assertRefused(registry.delete("/subjects/a?permanent=true"), 40405, "");
        registry.delete("/subjects/a");
        assertRefused(registry.delete("/subjects/a"), 40404, "");
        assertBody("/subjects", "[]");
        assertBody("/subjects?deletedOnly=true", "['a']");
        assertThat(registry.delete("/subjects/a?permanent=true").body()).hasToString("[1,2,3]");
        assertRefused(registry.get("/schemas/ids/2"), 40403, "");
        assertVersion(registry.register("a", avro()), 1, 3);
    }

    @Test
    void importKeepsGivenIdsAndReadOnlyKeepsEverything() {
        registry.register("own", avro());
        Map<String, Object> imported = with(with(avro("id"), "id", 700), "version", 4);
        assertRefused(registry.register("a", imported), 42205, "IMPORT");
        assertRefused(registry.put("/mode", "mode", "IMPORT"), 42205, "force=true");
        registry.put("/mode?force=True", "mode", "IMPORT");
        assertVersion(registry.register("a", imported), 4, 700);
        assertVersion(registry.register("a", imported), 4, 700);
        assertVersion(registry.register("a", with(avro("id"), "id", 650)), 5, 650);
        assertRefused(registry.register("a", with(imported, "id", 701)), 42207, "Version 4");
        assertRefused(registry.register("a", with(avro("x"), "id", 1)), 42205, "another schema");

        registry.put("/mode", "mode", "READONLY");
        assertVersion(registry.register("own", avro()), 1, 1);
        assertRefused(registry.register("b", avro("b")), 42205, "READONLY");
        assertRefused(registry.delete("/subjects/a"), 42205, "READONLY");
        registry.delete("/mode");
        assertVersion(registry.register("b", avro("b")), 1, 701);
    }

    @Test
    void thePlanAndARestrictionRefuseOnlyNewVersions() {
        allow(tenant, "schema_versions", 1);
        registry.register("a", avro("id"));
        assertThat(registry.register("a", avro()).code()).isEqualTo("plan_limit_exceeded");
        allow(tenant, "schema_versions", 2);
        restrict(tenant, "restricted", "block_growth", "payment_overdue");
        assertThat(registry.register("a", avro()).code()).isEqualTo("payment_required");
        assertVersion(registry.register("a", avro("id")), 1, 1);
    }

    @Test
    void idsAreSkippedAfterARestore() throws SQLException {
        registry.register("a", avro("id"));
        try (java.sql.Connection app = PostgresResource.connect(PostgresResource.APP);
                java.sql.Statement statement = app.createStatement()) {
            statement.execute(
                    "select set_config('app.org_id', '" + tenant.org() + "', false); select skip_schema_ids()");
        }
        assertVersion(registry.register("a", avro()), 2, 100_002);
    }

    @Test
    void noIdIsGivenOutAgainAfterRestoresThatNobodyAnnounced() throws SQLException {
        int last = registry.register("a", avro("a")).body().path("id").asInt();
        assertThat(last).isOne();
        for (String name : List.of("b", "c")) {
            restoreAnEmptyRegistry();
            int first = registry.register(name, avro(name)).body().path("id").asInt();
            assertThat(first).isGreaterThan(last);
            last = first + 1;
            assertVersion(registry.register(name + "2", avro(name + "2")), 1, last);
            // The clock passes the ids of this burst.
            Instant passed = Instant.now().plusSeconds(2);
            await(() -> Instant.now().isAfter(passed));
        }
    }

    @Test
    void idsAboveTheClockAreSkippedAfterARestoreToo() throws SQLException {
        registry.register("a", avro("a"));
        PostgresResource.force("update schema_registry set next_id = 2100000000, counted_in_life = 'earlier'"
                + " where account_id = '" + tenant.account() + "'");
        assertVersion(registry.register("b", avro("b")), 1, 2_100_100_000);
    }

    /** Writes the table of accounts anew, as the restore of a dump does. */
    private void restoreAnEmptyRegistry() throws SQLException {
        for (String table : List.of("schema_text", "schema_registry")) {
            PostgresResource.force("delete from " + table + " where account_id = '" + tenant.account() + "'");
        }
        PostgresResource.force("vacuum full account");
    }

    @Test
    void bindingsAreCheckedAndProtectTheirVersions() {
        Map<String, Object> binding = boundStream();
        registry.register("a", avro());
        assertThat(Stream.of(
                                with(binding, "filter", "other"),
                                with(binding, "schema", "b"),
                                with(binding, "version", 3),
                                with(binding, "mode", "on"))
                        .map(wrong -> registry.bind("S", wrong).text("invalid_parameters.0.field")))
                .containsExactly("bindings[0].filter", "bindings[0].schema", "bindings[0].version", "bindings[0].mode");
        assertThat(registry.bind("S", binding, with(binding, "filter", "s.x")).text("detail"))
                .contains("overlaps s.>");
        assertRefused(registry.delete("/subjects/a"), 42206, "Stream S");
        assertThat(registry.bind("S", with(with(binding, "version", 1), "mode", " Warn "))
                        .text("bindings.0.mode"))
                .isEqualTo("warn");
        assertRefused(registry.delete("/subjects/a/versions/1"), 42206, "Stream S");

        tenant.api().delete(tenant.accountPath() + "/streams/S", "If-Match", "*");
        assertThat(tenant.api().get(registry.bindings("S")).text("state")).isEqualTo("no_stream");
        registry.bind("S");
        assertThat(tenant.api().get(registry.bindings("S")).status()).isEqualTo(404);
        assertThat(registry.delete("/subjects/a").status()).isEqualTo(200);
    }

    @Test
    void theClaimsNameAStreamWhileItsBindingsReject() {
        boundStream();
        awaitBound(Set.of(BoundStreams.hash("S")));
        registry.bind("S", Map.of("filter", "s.>", "schema", "a", "mode", "warn"));
        awaitBound(Set.of());
        registry.bind("S", Map.of("filter", "s.>", "schema", "a"));
        tenant.api().delete(tenant.accountPath() + "/streams/S", "If-Match", "*");
        assertThat(tenant.api().get(registry.bindings("S")).text("state")).isEqualTo("no_stream");
        awaitBound(Set.of(BoundStreams.hash("S")));
        registry.bind("S");
        awaitBound(Set.of());
    }

    private void awaitBound(Set<String> hashes) {
        Await.until(Duration.ofSeconds(30), () -> {
            var sent = bean(TestingAccountService.class).account(tenant.account());
            return sent != null && BoundStreams.of(sent.tags()).hashes().equals(hashes) ? sent : null;
        });
    }

    @Test
    void onlyAVersionThatTheStreamLacksWaitsForTheBroker() {
        boundStream();
        bean(TestingBroker.class).unreachable(tenant.account());
        assertRefused(registry.register("a", avro()), 503, "stream S does not yet");
        assertRefused(registry.post("/subjects/a", avro()), 503, "");
        assertVersion(registry.register("a", avro("id")), 1, 1);
        assertVersion(registry.get("/subjects/a/versions/latest"), 2, 2);
        assertThat(tenant.api().get(registry.bindings("S")).text("state")).isEqualTo("pending");

        bean(TestingBroker.class).reachable(tenant.account());
        assertVersion(registry.register("a", avro()), 2, 2);
    }

    @Test
    void aStreamThatNeverGotItsBindingsStopsNoSerializer() throws SQLException {
        boundStream();
        bean(TestingBroker.class).unreachable(tenant.account());
        PostgresResource.force("update schema_binding set applied_revision = 0, state = 'PENDING' where account_id = '"
                + tenant.account() + "'");
        assertVersion(registry.post("/subjects/a", avro("id")), 1, 1);
        assertVersion(registry.register("a", avro()), 2, 2);
        bean(TestingBroker.class).reachable(tenant.account());
    }

    @Test
    void theBindingsOfDeletedStreamsAreBounded() throws SQLException {
        boundStream();
        PostgresResource.force("""
                insert into schema_binding select id || n, org_id, account_id, stream || n, bindings, names, null, false,
                  case when n < 500 then 'NO_STREAM' else 'SYNCED' end, null, 0, 0, 0, null
                from schema_binding, generate_series(1, 501) n where account_id = '%s'""".formatted(tenant.account()));
        assertThat(Stream.of("S500", "S501")
                        .map(stream ->
                                tenant.api().get(registry.bindings(stream)).status()))
                .containsExactlyInAnyOrder(200, 404);
    }

    @Test
    void aNewVersionCannotTurnABindingToAnotherMessage() {
        Map<String, Object> binding = with(boundStream(), "schema", "p");
        registry.register("p", schema("PROTOBUF", "message Order {}"));
        registry.bind("S", binding);
        assertVersion(registry.register("p", schema("PROTOBUF", "message Order {} message Item {}")), 2, 3);
        Map<String, Object> reordered = schema("PROTOBUF", "message Item {} message Order {}");
        assertRefused(registry.register("p", reordered), 42201, "from Order to Item");
        registry.bind("S", with(binding, "message_type", "Order"));
        assertVersion(registry.register("p", reordered), 3, 4);
    }

    @Test
    void anAvroDefaultThatDoesNotFitCanOnlyBeImported() {
        Map<String, Object> lax =
                schema("AVRO", "{'type':'record','name':'R','fields':[{'name':'a','type':'string','default':null}]}");
        assertRefused(registry.register("a", lax), 42201, "does not fit");
        registry.put("/mode", "mode", "IMPORT");
        assertVersion(registry.register("a", with(lax, "id", 7)), 1, 7);
        registry.delete("/mode");
        assertVersion(registry.register("a", lax), 1, 7);
    }

    @Test
    void aVersionThatWouldOverfillABundleIsRefused() {
        boundStream();
        registry.put("/config", "compatibility", "NONE");
        List<Answer> answers = Stream.of("a", "b", "c", "d")
                .map(letter -> registry.register("a", schema("JSON", "{'const':'" + letter.repeat(200_000) + "'}")))
                .toList();
        assertRefused(answers.getLast(), 42209, "Stream S");
        assertBody("/subjects/a/versions", "[1,2,3,4]");
    }

    private Map<String, Object> boundStream() {
        tenant.api().post(tenant.accountPath() + "/streams", Map.of("name", "S", "subjects", List.of("s.>")));
        registry.register("a", avro("id"));
        Map<String, Object> binding = Map.of("filter", "s.>", "schema", "a");
        registry.bind("S", binding);
        RealClient.until(tenant.api(), registry.bindings("S"), "state", "synced");
        return binding;
    }

    private void assertBody(String path, String json) {
        assertThat(registry.get(path).body()).hasToString(json.replace('\'', '"'));
    }

    private static void assertVersion(Answer answer, int version, int id) {
        assertThat(answer.text("version") + " " + answer.text("id"))
                .as("%s", answer.body())
                .isEqualTo(version + " " + id);
    }

    private static void assertRefused(Answer answer, int code, String words) {
        assertThat(answer.text("error_code")).as("%s", answer.body()).isEqualTo(Integer.toString(code));
        assertThat(Integer.toString(code)).startsWith(Integer.toString(answer.status()));
        assertThat(answer.text("message")).isNotEmpty().contains(words);
    }
}
