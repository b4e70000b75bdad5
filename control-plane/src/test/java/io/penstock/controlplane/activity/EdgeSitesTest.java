package io.penstock.controlplane.activity;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.activity.connection.NodeQuestions;
import io.penstock.controlplane.monitoring.history.Sampler;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TestingAccountService;
import io.penstock.controlplane.testing.TestingNodeQuestions;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Edge sites and kicks, up to what the broker and account-service are asked. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class EdgeSitesTest extends ApiTest {
    private static Answer add(ApiClient api, Tenant tenant, String name) {
        return api.post(tenant.accountPath() + "/edge-sites", Map.of("name", name));
    }

    private String scraped(Tenant tenant, ApiClient api) {
        bean(Sampler.class).sampleNow(tenant.account());
        return api.get("/v1/projects/" + tenant.project() + "/openmetrics")
                .raw()
                .body();
    }

    @Test
    void aDeveloperAddsSitesUntilTheLimitIsExplained() {
        Tenant tenant = Tenant.signedUp(base, "edge-limit");
        ApiClient developer = tenant.join(base, "developer", null);
        List<Answer> sites = List.of("Shop", "shop", "SHOP!", "Works").stream()
                .map(name -> add(developer, tenant, name))
                .toList();

        assertThat(sites).extracting(site -> site.text("domain")).containsExactly("shop", "shop-2", "shop-3", "works");
        assertThat(developer
                        .get("/v1/signing-key-groups/" + sites.getLast().text("signing_key_group_id"))
                        .body()
                        .at("/template/connection_types"))
                .extracting(JsonNode::asText)
                .containsExactly("LEAFNODE");
        Answer refused = add(developer, tenant, "Fifth");
        assertThat(refused.code()).isEqualTo("plan_limit_exceeded");
        assertThat(refused.text("detail")).contains("leaf_nodes is 4", "Raise the limit in the account's settings");
    }

    @Test
    void aSiteIsCollectedWatchedAndDeletedWithItsCredential() {
        Tenant tenant = Tenant.signedUp(base, "edge-life");
        ApiClient api = tenant.api();
        assertThat(api.post(
                                tenant.accountPath() + "/edge-sites",
                                Map.of("name", "x", "signing_key_group_id", tenant.group()))
                        .text("invalid_parameters.0.rule"))
                .isEqualTo("connection_types");
        Answer site = add(api, tenant, "Shop");
        String path = "/v1/edge-sites/" + site.text("id");
        String user = "/v1/users/" + site.text("user_id");
        String key = api.post(
                        user + "/actions/issue",
                        Map.of(),
                        "Idempotency-Key",
                        UUID.randomUUID().toString())
                .text("issuance.user_public_key");
        Map<String, Object> collect = Map.of("edge_stream", "TILL", "subjects", List.of("till.>"), "stream", "SALES");
        api.post(path + "/actions/collect", collect);
        assertThat(api.post(path + "/actions/collect", collect).text("configuration"))
                .contains("deny_exports: [\"till.>\"]");
        String stream = tenant.accountPath() + "/streams/SALES";
        assertThat(api.get(stream).body().findValuesAsText("api")).containsExactly("$JS.shop.API");

        api.post(path + "/actions/collect", Map.of("edge_stream", "OOPS", "subjects", List.of("x"), "stream", "SALES"));
        assertThat(api.delete(path + "/edge-streams/OOPS").status()).isEqualTo(204);
        assertThat(api.get(stream).raw().body() + api.get(path).raw().body())
                .contains("TILL")
                .doesNotContain("OOPS");

        TestingNodeQuestions nodes = bean(TestingNodeQuestions.class);
        assertThat(api.get(path + "/status").text("state")).isEqualTo("never_connected");
        for (String link : List.of("n-1", "n-2")) {
            nodes.connect(tenant.account(), link, "leaf", key, "edge-shop");
            assertThat(api.get(path + "/status").text("links.0.credential.user_id"))
                    .isEqualTo(site.text("user_id"));
        }
        assertThat(scraped(tenant, api)).contains("site=\"Shop\"} 1.0");
        assertThat(scraped(tenant, ApiClient.withToken(base, tenant.token("developer", "accounts:read"))))
                .contains("account_sampled")
                .doesNotContain("Shop");
        nodes.disconnect(tenant.account());
        Answer status = api.get(path + "/status");
        assertThat(List.of(status.text("state"), status.text("reconnects"), status.text("collections.0.stream")))
                .containsExactly("disconnected", "1", "SALES");
        assertThat(scraped(tenant, api)).contains("site=\"Shop\"} 0.0");

        assertThat(api.delete(user, "If-Match", "*").code()).isEqualTo("has_dependents");
        assertThat(api.delete(path + "?remove_sources=true", "If-Match", "*").status())
                .isEqualTo(204);
        assertThat(bean(TestingAccountService.class).revoked()).anyMatch(one -> one.contains(key));
        assertThat(api.get(user).status()).isEqualTo(404);
        assertThat(api.get(stream).body().findValuesAsText("api")).isEmpty();
    }

    @Test
    void aKickIsAuditedWhateverTheClientCallsItself() {
        Tenant tenant = Tenant.signedUp(base, "kick");
        bean(TestingNodeQuestions.class).connect(tenant.account(), "n-7", "client", "U", "a\0b");
        String path = tenant.accountPath() + "/connections/n-7";

        assertThat(tenant.api().delete(path).status()).isEqualTo(204);

        assertThat(tenant.api().delete(path).status()).isEqualTo(404);
        assertThat(tenant.api()
                        .get("/v1/orgs/" + tenant.org() + "/audit-events")
                        .raw()
                        .body())
                .contains("connection.kicked", "a?b");
    }

    @Test
    void aSiteTakesItsGivenDomainOnceAndGetsNoPassword() {
        Tenant owner = Tenant.signedUp(base, "domains");
        String all = owner.accountPath() + "/edge-sites";
        ApiClient.Answer made = owner.api().post(all, Map.of("name", "Shop", "domain", "till"));

        assertThat(made.text("domain")).isEqualTo("till");
        assertThat(owner.api()
                        .post(all, Map.of("name", "Other", "domain", "till"))
                        .text("invalid_parameters.0.field"))
                .isEqualTo("domain");
        assertThat(owner.api()
                        .post(
                                "/v1/users/" + made.text("user_id") + "/actions/issue",
                                Map.of("format", "password"),
                                "Idempotency-Key",
                                "k")
                        .text("invalid_parameters.0.field"))
                .isEqualTo("format");
        assertThat(owner.api()
                        .call(
                                "PUT",
                                owner.accountPath() + "/auth-callout",
                                Map.of("service_user_id", made.text("user_id")),
                                Map.of())
                        .text("invalid_parameters.0.rule"))
                .isEqualTo("kind");
    }

    @Test
    void aSitesStatusHasItsLastDisconnectAndOnlyALaterRefusalOfALink() {
        Tenant tenant = Tenant.signedUp(base, "edge-refused");
        Answer site = add(tenant.api(), tenant, "Shop");
        String key = tenant.api()
                .post("/v1/users/" + site.text("user_id") + "/actions/issue", Map.of(), "Idempotency-Key", "k")
                .text("issuance.user_public_key");
        String event =
                "{key:'%1$s',type:'%2$s',kind:'%3$s',reason:'%1$s',login:'credential',connection_id:'n-1',user_key:'"
                        + key
                        + "',connected_at:'2020-01-02T00:00:00Z',first_at:'%4$sT00:00:00Z',last_at:'%4$sT00:00:00Z'}";
        String rows = String.join(
                ",",
                event.formatted("ended", "leaf_disconnect", "leaf", "2020-01-03"),
                event.formatted("earlier", "login", "leaf", "2020-01-01"),
                event.formatted("client", "login", "client", "2020-01-04"));
        String status = "/v1/edge-sites/" + site.text("id") + "/status";

        bean(TestingNodeQuestions.class)
                .answer(tenant.account(), NodeQuestions.Operation.EVENTS, "rows:[" + rows + "]");
        Answer ended = tenant.api().get(status);
        assertThat(List.of(ended.text("state"), ended.text("last_disconnect_reason"), ended.text("last_refusal")))
                .containsExactly("disconnected", "ended", "null");

        bean(TestingNodeQuestions.class)
                .answer(
                        tenant.account(),
                        NodeQuestions.Operation.EVENTS,
                        "rows:[" + rows + "," + event.formatted("barred", "login", "leaf", "2020-01-04") + "]");
        assertThat(tenant.api().get(status).text("last_refusal.reason")).isEqualTo("barred");
    }
}
