package io.penstock.controlplane.provisioning.sharing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.clients.accountservice.AccountService;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.Await;
import io.penstock.controlplane.testing.PostgresResource;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TestingAccountService;
import io.penstock.controlplane.testing.TestingBroker;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Consent, limits and claims of stream shares. {@code RealMirrorsTest} has what they allow in the broker. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class StreamSharingTest extends ApiTest {
    private Tenant owner;
    private String shares;

    @BeforeEach
    void prepare() {
        owner = Tenant.signedUp(base, "owner");
        shares = owner.accountPath() + "/stream-shares";
        owner.api().post(owner.accountPath() + "/streams", Map.of("name", "ORDERS"));
    }

    @Test
    void anotherOrganisationImportsOnlyWhileItAcceptsAndTheOwnerAllows() {
        Tenant guest = Tenant.signedUp(base, "guest");
        Map<String, Object> wish = Map.of("stream", "ORDERS", "target_public_key", key(guest.api(), guest.account()));
        assertThat(owner.api().post(shares, with(wish, "auto_accept", true)).text("invalid_parameters.0.field"))
                .isEqualTo("auto_accept");
        assertThat(owner.api().post(shares, with(wish, "mirror", Map.of())).text("invalid_parameters.0.field"))
                .isEqualTo("mirror");
        Answer share = owner.api().post(shares, wish);
        assertThat(share.text("state")).isEqualTo("offered");
        assertThat(owner.api().post(shares, wish).code()).isEqualTo("already_exists");
        assertThat(claims(owner, AccountService.AccountSpec::exports, 2))
                .allMatch(export -> export.path("token_required").asBoolean());

        String offer = guest.accountPath() + "/stream-offers/" + share.text("id");
        assertThat(guest.api().get(offer).raw().body())
                .doesNotContain(owner.org())
                .doesNotContain(owner.account());
        assertThat(guest.api()
                        .delete("/v1/stream-shares/" + share.text("id"), "If-Match", "*")
                        .status())
                .isEqualTo(404);
        assertThat(guest.api()
                        .post(offer + "/actions/accept", Map.of("mirror", Map.of("name", "no name")))
                        .code())
                .isEqualTo("validation_failed");
        assertThat(guest.api().get(offer).text("state")).isEqualTo("offered");

        assertThat(guest.api()
                        .post(offer + "/actions/accept", Map.of("mirror", Map.of()))
                        .text("state"))
                .isEqualTo("accepted");
        assertThat(guest.api()
                        .get(guest.accountPath() + "/streams/ORDERS")
                        .body()
                        .at("/mirror/external"))
                .isEqualTo(share.body().path("external"));
        assertThat(claims(guest, AccountService.AccountSpec::imports, 2)
                        .at("/0/subject")
                        .asText())
                .startsWith("$JS.API.CONSUMER.SHARED.ORDERS.");
        assertThat(owner.api().get(shares).raw().body())
                .contains("accepted")
                .doesNotContain(guest.org())
                .doesNotContain(guest.account());

        guest.api().post(offer + "/actions/decline", Map.of());
        claims(guest, AccountService.AccountSpec::imports, 0);
        guest.api().post(offer + "/actions/accept", Map.of());
        claims(guest, AccountService.AccountSpec::imports, 2);

        assertThat(owner.api()
                        .delete("/v1/stream-shares/" + share.text("id"), "If-Match", "*")
                        .status())
                .isEqualTo(204);
        claims(owner, AccountService.AccountSpec::exports, 0);
        claims(guest, AccountService.AccountSpec::imports, 0);
        assertThat(guest.api().get(offer).status()).isEqualTo(404);
        assertThat(owner.api().post(shares, wish).body().path("external"))
                .isEqualTo(share.body().path("external"));
    }

    @Test
    void aShareCountsAgainstLimitsAndOverlapsLikeOtherExports() {
        Map<String, Object> wish = Map.of("stream", "ORDERS", "target_public_key", "A".repeat(56));
        assertThat(limitExports(1).status()).isEqualTo(200);
        assertThat(owner.api().post(shares, wish).text("params.limit")).isEqualTo("exports");
        limitExports(2);
        assertThat(owner.api().post(shares, wish).status()).isEqualTo(201);
        assertThat(limitExports(1).code()).isEqualTo("limit_below_usage");
        Map<String, Object> export = Map.of("name", "api", "type", "service", "subject", "$JS.API.>");
        assertThat(owner.api().post(owner.accountPath() + "/exports", export).text("params.limit"))
                .isEqualTo("exports");
        limitExports(3);
        assertThat(owner.api().post(owner.accountPath() + "/exports", export).code())
                .isEqualTo("subject_overlap");
    }

    @Test
    void refusesAWorkQueueACallerWhoMayNotReadAndAMirrorThatCannotBeMade() {
        String other = owner.api()
                .post("/v1/projects/" + owner.project() + "/accounts", Map.of("name", "other"))
                .text("id");
        key(owner.api(), other);
        Map<String, Object> wish = Map.of("stream", "ORDERS", "target_account_id", other);
        owner.api().post(owner.accountPath() + "/streams", Map.of("name", "JOBS", "retention", "workqueue"));
        assertThat(owner.api().post(shares, with(wish, "stream", "JOBS")).text("invalid_parameters.0.rule"))
                .isEqualTo("retention");
        assertThat(ApiClient.withToken(base, owner.token("admin", "sharing:write"))
                        .post(shares, wish)
                        .text("params.permission"))
                .isEqualTo("messages:read");
        ApiClient reader = ApiClient.withToken(base, owner.token("admin", "sharing:write", "messages:read"));
        assertThat(reader.post(shares, with(wish, "mirror", Map.of())).text("params.permission"))
                .isEqualTo("streams:write");
        assertThat(owner.api().get(shares).body().path("data")).isEmpty();

        Map<String, Object> withMirror = with(wish, "mirror", Map.of("name", "COPY"));
        bean(TestingBroker.class).answerLate(4);
        assertThat(owner.api().post(shares, withMirror, "Idempotency-Key", "k").code())
                .isEqualTo("broker_timeout");
        assertThat(owner.api().post(shares, withMirror, "Idempotency-Key", "k").text("state"))
                .isEqualTo("accepted");
        assertThat(owner.api().get(shares + "?stream=ORDERS").body().path("data"))
                .hasSize(1);
        assertThat(owner.api().get("/v1/accounts/" + other + "/streams/COPY").text("mirror.name"))
                .isEqualTo("ORDERS");
    }

    @Test
    void theDatabaseShowsAShareToItsTwoPartiesAndLetsTheTargetOnlyDecide() throws SQLException {
        Tenant guest = Tenant.signedUp(base, "guest");
        owner.api().post(shares, Map.of("stream", "ORDERS", "target_public_key", key(guest.api(), guest.account())));
        try (Connection app = PostgresResource.connect(PostgresResource.APP);
                Statement sql = app.createStatement()) {
            sql.execute("set app.org_id = 'org_of_a_third'");
            assertThat(sql.executeQuery("select id from stream_share").next()).isFalse();
            sql.execute("set app.org_id = '" + guest.org() + "'");
            assertThat(sql.executeUpdate("update stream_share set state = 'declined'"))
                    .isEqualTo(1);
            assertThat(sql.executeUpdate("delete from stream_share")).isZero();
            assertThatThrownBy(() -> sql.executeUpdate("update stream_share set stream = 'SECRET'"))
                    .hasMessageContaining("permission denied");
        }
    }

    private Answer limitExports(int most) {
        return owner.api().patch(owner.accountPath(), Map.of("limits", Map.of("exports", most)), "If-Match", "*");
    }

    private JsonNode claims(Tenant tenant, Function<AccountService.AccountSpec, JsonNode> part, int size) {
        return Await.until(Duration.ofSeconds(60), () -> {
            JsonNode signed = part.apply(bean(TestingAccountService.class).account(tenant.account()));
            return signed.size() == size ? signed : null;
        });
    }

    private static String key(ApiClient api, String account) {
        return Await.until(
                Duration.ofSeconds(60),
                () -> api.get("/v1/accounts/" + account)
                        .body()
                        .path("public_key")
                        .textValue());
    }

    private static Map<String, Object> with(Map<String, Object> body, String field, Object value) {
        Map<String, Object> more = new HashMap<>(body);
        more.put(field, value);
        return more;
    }
}
