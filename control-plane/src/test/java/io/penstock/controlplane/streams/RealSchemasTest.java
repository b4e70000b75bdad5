package io.penstock.controlplane.streams;

import static io.penstock.controlplane.testing.Registry.avro;
import static io.penstock.controlplane.testing.Registry.schema;
import static io.penstock.controlplane.testing.Registry.with;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.activity.sample.Sample;
import io.penstock.controlplane.clients.broker.Parallel;
import io.penstock.controlplane.monitoring.history.Sampled;
import io.penstock.controlplane.monitoring.history.Samples;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.Await;
import io.penstock.controlplane.testing.PostgresResource;
import io.penstock.controlplane.testing.RealBrokerProfile;
import io.penstock.controlplane.testing.RealClient;
import io.penstock.controlplane.testing.Registry;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.protocol.jetstream.OwnError;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import jakarta.enterprise.inject.spi.CDI;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Schema bindings, with a real account-service and a real node. */
@Tag("e2e")
@QuarkusTest
@TestProfile(RealBrokerProfile.class)
class RealSchemasTest extends ApiTest {
    private static final int VIOLATION = OwnError.SCHEMA_VIOLATION.code();
    private static final Map<String, Object> BINDING = Map.of("filter", "*.created", "schema", "orders");
    private static final Map<String, Object> ANY_OBJECT = schema("JSON", "{'type':'object'}");

    private Tenant tenant;
    private ApiClient api;
    private Registry registry;
    private String streams;
    private RealClient client;

    @BeforeEach
    void bindAStream() throws Exception {
        tenant = Tenant.signedUp(base, "schemas");
        api = tenant.api();
        registry = new Registry(tenant);
        streams = tenant.accountPath() + "/streams";
        client = RealClient.of(tenant);
        api.post(streams, Map.of("name", "ORDERS", "subjects", List.of("orders.>")));
        registry.register("orders", schema("JSON", "{'type':'object','required':['id']}"));
        registry.bind("ORDERS", BINDING);
        untilState("ORDERS", "synced");
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    @Test
    void violationsAreRefusedShownAndFoundByATrial() {
        assertThat(publish("orders.created", "{\"id\":1}")).isZero();
        assertThat(publish("orders.created", "{}")).isEqualTo(VIOLATION);
        Answer shown = api.get(registry.bindings("ORDERS"));
        assertThat(shown.text("checks.rejected")).isEqualTo("1");
        assertThat(shown.text("checks.violations.0.rule")).contains("id");
        api.post(tenant.accountPath() + "/advisor/actions/check", null);
        assertThat(api.get(tenant.accountPath() + "/findings").body().findValuesAsText("kind"))
                .contains("schema_violations");

        registry.bind("ORDERS");
        assertThat(publish("orders.other", "x") + publish("orders.other", "x") + publish("orders.created", "{}"))
                .isZero();
        client.ask("$JS.API.STREAM.MSG.DELETE.ORDERS", "{\"seq\":2}");
        Function<ApiClient, Answer> trial = who -> who.call(
                "PUT", registry.bindings("ORDERS") + "?dry_run=true", Map.of("bindings", List.of(BINDING)), Map.of());
        Answer tried = trial.apply(api);
        assertThat(List.of(tried.text("examined"), tried.text("checked"))).containsExactly("3", "2");
        assertThat(tried.body().findValuesAsText("seq")).containsExactly("4");
        assertThat(publish("orders.created", "{}")).isZero();
        assertThat(publish("orders.created", "[" + "1,".repeat(200_000) + "1]")).isZero();
        assertThat(publish("orders.created", "[" + "{},".repeat(300_000) + "1]"))
                .isZero();
        Answer large = trial.apply(api);
        assertThat(large.body().findValuesAsText("seq")).contains("6").doesNotContain("7");
        assertThat(large.body().at("/warnings/0").asText()).startsWith("Messages too large for a trial: 1.");
        assertThat(trial.apply(ApiClient.withToken(base, tenant.token("admin", "streams:write")))
                        .text("params.permission"))
                .isEqualTo("messages:read");
    }

    @Test
    void concurrentRegistrationsYieldOneIdThatCanBePublishedAtOnce() {
        registry.bind("ORDERS", with(BINDING, "framing", "confluent"));
        List<String> outcomes = Parallel.all(List.of(1, 2, 3, 4), _ -> {
            int id = registry.register("orders", ANY_OBJECT).body().path("id").asInt();
            return id + " " + publish("orders.created", "\0\0\0\0" + (char) id + "{}");
        });
        assertThat(outcomes).containsOnly("2 0");
        assertThat(registry.delete("/subjects/orders/versions/latest").body()).hasToString("2");
        assertThat(publish("orders.created", "\0\0\0\0\2{}")).isEqualTo(OwnError.SCHEMA_UNKNOWN_ID.code());
    }

    @Test
    void aStreamThatIsMadeAnewGetsItsBindings() {
        client.ask("$JS.API.STREAM.DELETE.ORDERS", "");
        api.post(streams, Map.of("name", "ORDERS", "subjects", List.of("orders.>")));
        assertThat(publish("orders.created", "{}")).isEqualTo(VIOLATION);

        client.ask("$JS.API.STREAM.DELETE.ORDERS", "");
        client.ask("$JS.API.STREAM.CREATE.ORDERS", "{\"name\":\"ORDERS\",\"subjects\":[\"orders.>\"]}");
        untilGenerationIsNot(0);
        assertThat(publish("orders.created", "{}")).isEqualTo(VIOLATION);
    }

    @Test
    void aMirrorHasTheBundleBeforeItsPromotionAndGetsLaterVersions() {
        api.post(streams, Map.of("name", "COPY", "mirror", Map.of("name", "ORDERS")));
        assertThat(registry.bind("COPY").text("detail")).contains("change those of ORDERS");
        client.ask("$JS.API.STREAM.DELETE.ORDERS", "");
        ObjectNode config =
                (ObjectNode) client.ask("$JS.API.STREAM.INFO.COPY", "").path("config");
        config.remove(List.of("mirror", "mirror_direct")).putArray("subjects").add("orders.>");
        client.ask("$JS.API.STREAM.UPDATE.COPY", config.toString());
        assertThat(publish("orders.created", "{}")).isEqualTo(VIOLATION);

        assertThat(untilState("COPY", "synced").body().path("origin").isNull()).isTrue();
        assertThat(registry.register("orders", ANY_OBJECT).status()).isEqualTo(200);
        assertThat(publish("orders.created", "{}")).isZero();
    }

    @Test
    void aMirrorThatMissedTheFirstBindingsGetsThemAtItsPromotion() throws SQLException {
        registry.bind("ORDERS");
        api.post(streams, Map.of("name", "COPY", "mirror", Map.of("name", "ORDERS")));
        api.post(streams, Map.of("name", "OTHER", "subjects", List.of("other.>")));
        registry.bind("OTHER", BINDING);
        force("update schema_binding b set (bindings, names) = (select bindings, names from schema_binding"
                + " where stream = 'OTHER' and account_id = b.account_id) where stream = 'ORDERS' and");

        ObjectNode promotion = JsonNodeFactory.instance.objectNode().putNull("mirror");
        promotion.putArray("subjects").add("copy.>");
        assertThat(api.patch(streams + "/COPY", promotion, "If-Match", "*").status())
                .isEqualTo(200);
        assertThat(publish("copy.created", "{}")).isEqualTo(VIOLATION);
    }

    @Test
    void aRestoredSnapshotKeepsItsBindingsAndGetsLaterVersions() {
        String snapshot = api.post(tenant.accountPath() + "/snapshots", Map.of("stream", "ORDERS"))
                .header("Location")
                .replaceAll(".*/v1/", "/v1/");
        RealClient.until(api, snapshot, "state", "ready");
        api.post(snapshot + "/actions/restore", Map.of("name", "COPY", "subjects", List.of("copy.>")));
        RealClient.until(api, snapshot, "restore.state", "done");
        assertThat(publish("copy.created", "{}")).isEqualTo(VIOLATION);
        registry.register("orders", ANY_OBJECT);
        assertThat(publish("copy.created", "{}")).isZero();
    }

    @Test
    void aBundleThatIsNewerThanTheDatabaseStaysUntilTheBindingsAreSaved() throws SQLException {
        registry.register("orders", ANY_OBJECT);
        force("delete from schema_text where id = 2 and");
        force("update schema_registry set next_id = 2 where");
        force("update schema_binding set generation = 1 where");
        assertThat(untilState("ORDERS", "conflict").text("reason")).contains("newer than the registry");
        assertThat(registry.register("other", avro()).text("id")).isEqualTo("100003");

        force("delete from schema_binding where");
        assertThat(untilState("ORDERS", "conflict").text("bindings.0.schema")).isEqualTo("orders");
        assertThat(publish("orders.created", "{}")).isZero();
        registry.bind("ORDERS", BINDING);
        assertThat(publish("orders.created", "{}")).isEqualTo(VIOLATION);
    }

    @Test
    void aSampleAndTheDueTaskEachSendWhatWasMissed() throws SQLException {
        long rejecting = generation();
        force("update schema_binding set bindings = replace(bindings, 'reject', 'warn'), generation = 9 where");
        Sample sample = bean(Samples.class).fresh(tenant.org(), tenant.account());
        CDI.current().getBeanManager().getEvent().fire(new Sampled(tenant.org(), sample));
        long warning = untilGenerationIsNot(rejecting);
        assertThat(publish("orders.created", "{}")).isZero();

        force(
                "update schema_binding set bindings = replace(bindings, 'warn', 'reject'), state = 'PENDING', wanted_revision = 99 where");
        force("update schema_registry set revision = 99 where");
        force("update due_task set due_at = now() where kind = 'schemas.sync' and");
        untilGenerationIsNot(warning);
        assertThat(publish("orders.created", "{}")).isEqualTo(VIOLATION);
    }

    @Test
    void aBundleMayBeLargerThanTheAccountsPayloads() {
        Answer lowered =
                api.patch(tenant.accountPath(), Map.of("limits", Map.of("payload_bytes", 4096)), "If-Match", "*");
        assertThat(lowered.text("limits.payload_bytes")).isEqualTo("4096");
        RealClient.until(api, tenant.accountPath(), "sync.state", "synced");
        Answer large = registry.register("orders", schema("JSON", "{\"description\":\"" + "x".repeat(50_000) + "\"}"));
        assertThat(large.text("version")).as(large.text("detail")).isEqualTo("2");
        assertThat(publish("orders.created", "{}")).isZero();
    }

    private void force(String change) throws SQLException {
        assertThat(PostgresResource.force(change + " account_id = '" + tenant.account() + "'"))
                .isOne();
    }

    private Answer untilState(String stream, String state) {
        return RealClient.until(api, registry.bindings(stream), "state", state);
    }

    /** The generation of the bindings that the node has for ORDERS; 0 without any. */
    private long generation() {
        return client.ask("$JS.API.STREAM.SCHEMAS.GET.ORDERS", "")
                .path("generation")
                .asLong();
    }

    private long untilGenerationIsNot(long old) {
        return Await.until(RealClient.PATIENCE, () -> generation() == old ? null : generation());
    }

    /** The error's code, or 0 when the message is stored. */
    private int publish(String subject, String payload) {
        JsonNode ack = client.ask(subject, payload);
        return ack.path("seq").asLong() > 0 ? 0 : ack.at("/error/err_code").asInt(-1);
    }
}
