package io.penstock.controlplane.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.Await;
import io.penstock.controlplane.testing.PostgresResource;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TestingBroker;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Findings over REST: their fixes, permissions and dismissal. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class AdvisorTest extends ApiTest {
    private Tenant tenant;
    private ApiClient api;

    @BeforeEach
    void prepare() {
        tenant = Tenant.signedUp(base, "advised");
        api = tenant.api();
    }

    @Test
    void aFixIsTheChangeByHandAndEndsItsFinding() {
        JsonNode finding = unlimitedStream();
        assertThat(fix(api, finding, "?dry_run=true", Map.of()).text("removes.messages"))
                .isEqualTo("0");
        assertThat(maxBytes()).isEqualTo(-1);

        assertThat(fix(api, finding, "", Map.of()).text("applied")).isEqualTo("true");
        assertThat(maxBytes()).isEqualTo(50 << 20);
        assertThat(listed("")).isEmpty();
        assertThat(api.get("/v1/orgs/" + tenant.org() + "/audit-events").body().findValuesAsText("action"))
                .contains("stream.updated", "finding.fixed");
        assertThat(fix(api, finding, "", Map.of()).status()).isEqualTo(404);
    }

    @Test
    void aFixIsRefusedAfterAChangeAndWithoutItsPermission() {
        JsonNode finding = unlimitedStream();
        ApiClient viewer = tenant.join(base, "viewer", null);
        assertThat(fix(viewer, finding, "", Map.of()).text("params.permission")).isEqualTo("streams:write");
        assertThat(fix(viewer, finding, "?dry_run=true", Map.of()).status()).isEqualTo(403);
        assertThat(viewer.post(path(finding) + "/actions/dismiss", Map.of()).status())
                .isEqualTo(403);

        api.patch(tenant.accountPath() + "/streams/S", Map.of("description", "changed"), "If-Match", "*");
        assertThat(fix(api, finding, "", Map.of()).code()).isEqualTo("version_mismatch");
        assertThat(maxBytes()).isEqualTo(-1);
    }

    @Test
    void revokingNeedsTheNameAndItsFindingNeedsTheRightToSeeCredentials() {
        String issuance = api.post(
                        tenant.accountPath() + "/credentials",
                        Map.of("name", "spare"),
                        "Idempotency-Key",
                        UUID.randomUUID().toString())
                .text("issuance.id");
        assertThat(api.patch(tenant.accountPath() + "/advisor/settings", Map.of("unused_after", "0s"))
                        .code())
                .isEqualTo("validation_failed");
        api.patch(tenant.accountPath() + "/advisor/settings", Map.of("unused_after", "1s"));
        JsonNode finding = Await.until(Duration.ofSeconds(60), () -> check().get(0));
        ApiClient narrow = ApiClient.withToken(base, tenant.token("admin", "streams:read", "streams:write"));
        assertThat(narrow.get(tenant.accountPath() + "/findings").body().path("data"))
                .isEmpty();
        assertThat(fix(narrow, finding, "", Map.of("confirm", "spare")).status())
                .isEqualTo(404);

        assertThat(fix(api, finding, "", Map.of()).text("invalid_parameters.0.field"))
                .isEqualTo("confirm");
        assertThat(fix(api, finding, "", Map.of("confirm", "spare")).status()).isEqualTo(200);
        assertThat(api.get("/v1/issuances/" + issuance).text("state")).isEqualTo("revoked");
        assertThat(listed("")).isEmpty();
    }

    @Test
    void aDismissalLastsOverChecksUntilItIsTakenBack() {
        JsonNode finding = unlimitedStream();
        api.post(path(finding) + "/actions/dismiss", Map.of("reason", "a scratch stream"));
        assertThat(check()).isEmpty();
        assertThat(listed("?filter[state]=dismissed").at("/0/dismissal/reason").asText())
                .isEqualTo("a scratch stream");
        api.post(path(finding) + "/actions/restore-finding", null);
        assertThat(api.get(tenant.accountPath() + "/advisor").text("info")).isEqualTo("1");
    }

    @Test
    void aFixTakesAnySizeThatRemovesNothing() {
        api.post(
                tenant.accountPath() + "/streams",
                Map.of("name", "S", "subjects", List.of("s"), "retention", "workqueue"));
        bean(TestingBroker.class).publish(tenant.account(), "s", "a job");
        JsonNode finding = check().get(0);
        assertThat(finding.at("/fixes/0/max_bytes").asLong()).isEqualTo(50 << 20);
        for (int tooSmall : List.of(-1, 0, 1)) {
            assertThat(fix(api, finding, "", Map.of("max_bytes", tooSmall)).text("invalid_parameters.0.field"))
                    .isEqualTo("max_bytes");
        }
        assertThat(fix(api, finding, "", Map.of("max_bytes", 70 << 20)).text("fix.label"))
                .isEqualTo("Limit it to 70 MiB");
        assertThat(maxBytes()).isEqualTo(70 << 20);
        assertThat(api.get(tenant.accountPath() + "/streams/S").text("discard")).isEqualTo("new");
    }

    @Test
    void findingsAreFilteredAndPaged() {
        JsonNode ofConsumer = unlimitedConsumer();
        api.post(tenant.accountPath() + "/streams", Map.of("name", "T"));
        assertThat(check()).hasSize(3);

        assertThat(listed("?filter[stream]=S")).hasSize(2);
        assertThat(listed("?filter[type]=stream&filter[consumer]=")).hasSize(2);
        assertThat(listed("?filter[consumer]=C").findValuesAsText("kind"))
                .containsExactly(ofConsumer.path("kind").asText());
        assertThat(listed("?filter[id]=conn_1")).isEmpty();
        assertThat(api.get(tenant.accountPath() + "/findings?filter[state]=all").status())
                .isEqualTo(400);
        String next = api.get(tenant.accountPath() + "/findings?page[size]=2").text("page.next");
        assertThat(listed("?page[after]=" + next).valueStream().map(this::path))
                .containsExactly(path(listed("").get(2)));
    }

    @Test
    void aConsumersFixSetsUpDeadLetters() {
        JsonNode finding = unlimitedConsumer();
        assertThat(fix(api, finding, "", Map.of("fix", "other")).text("invalid_parameters.0.field"))
                .isEqualTo("fix");
        assertThat(fix(api, finding, "", Map.of("max_bytes", 1)).text("invalid_parameters.0.field"))
                .isEqualTo("max_bytes");

        assertThat(fix(api, finding, "", Map.of("fix", "keep_dead_letters")).text("applied"))
                .isEqualTo("true");

        ApiClient.Answer consumer = api.get(tenant.accountPath() + "/streams/S/consumers/C");
        assertThat(consumer.text("max_deliver")).isEqualTo("5");
        assertThat(consumer.body().path("dead_letter_subject").isTextual()).isTrue();
        assertThat(listed("?filter[consumer]=C")).isEmpty();
    }

    @Test
    void anExpiringCredentialIsIssuedAnew() throws SQLException {
        String issuance = api.post(
                        tenant.accountPath() + "/credentials", Map.of("name", "app"), "Idempotency-Key", "first")
                .text("issuance.id");
        PostgresResource.force(
                "update issuance set issued_at = now() - interval '3 days', expires_at = now() + interval '1 hour' where id = '"
                        + issuance + "'");
        JsonNode finding = check().get(0);
        assertThat(listed("?filter[id]=" + issuance).findValuesAsText("kind")).containsExactly("credential_expiring");

        ApiClient.Answer fixed =
                api.post(path(finding) + "/actions/fix", Map.of(), "If-Match", "*", "Idempotency-Key", "second");

        assertThat(fixed.text("creds")).contains("NKEY SEED");
        assertThat(api.get("/v1/issuances/" + issuance).text("state")).isEqualTo("active");
        assertThat(listed("")).isEmpty();
    }

    private JsonNode unlimitedConsumer() {
        api.post(tenant.accountPath() + "/streams", Map.of("name", "S"));
        api.post(tenant.accountPath() + "/streams/S/consumers", Map.of("name", "C", "max_deliver", -1));
        check();
        return listed("?filter[type]=consumer").get(0);
    }

    private JsonNode unlimitedStream() {
        api.post(tenant.accountPath() + "/streams", Map.of("name", "S"));
        return check().get(0);
    }

    private long maxBytes() {
        return bean(TestingBroker.class)
                .config(tenant.account(), "S")
                .path("max_bytes")
                .asLong();
    }

    private JsonNode check() {
        api.post(tenant.accountPath() + "/advisor/actions/check", null);
        return listed("");
    }

    private JsonNode listed(String query) {
        return api.get(tenant.accountPath() + "/findings" + query).body().path("data");
    }

    private String path(JsonNode finding) {
        return tenant.accountPath() + "/findings/" + finding.path("id").asText();
    }

    private ApiClient.Answer fix(ApiClient who, JsonNode finding, String query, Map<String, ?> body) {
        return who.post(
                path(finding) + "/actions/fix" + query,
                body,
                "If-Match",
                finding.path("etag").asText());
    }
}
