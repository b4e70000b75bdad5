package io.penstock.controlplane.tenants.plan;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.claims.RateLimits;
import io.penstock.controlplane.PlanTest;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TestingAccountService;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Rates of plans, accounts and users, up to what account-service is asked to sign. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class RateLimitTest extends PlanTest {
    private final TestingAccountService accountService = bean(TestingAccountService.class);

    @Test
    void accountGetsTheLowerOfItsOwnAndThePlansRates() {
        Tenant tenant = onPlanWith1000Messages("rates");
        awaitSigned(tenant.account(), new RateLimits(1000, -1, -1, -1));

        Answer lowered = succeeded(setRates(tenant, Map.of("messages", 400, "bytes", 2048)));
        assertThat(lowered.text("rate_limits.messages")).isEqualTo("400");
        awaitSigned(tenant.account(), new RateLimits(400, 2048, -1, -1));

        allow(tenant, "messages_per_second", 100);
        awaitSigned(tenant.account(), new RateLimits(100, 2048, -1, -1));
        Answer shown = succeeded(setRates(tenant, Map.of("connects", 5)));
        assertThat(List.of(shown.text("rate_limits.messages"), shown.text("effective_rate_limits.messages")))
                .containsExactly("400", "100");

        succeeded(setRates(tenant, Collections.singletonMap("bytes", null)));
        awaitSigned(tenant.account(), new RateLimits(100, -1, -1, 5));
        succeeded(setRates(tenant, null));
        allow(tenant, "messages_per_second", -1);
        awaitSigned(tenant.account(), null);
    }

    @Test
    void newOrganisationStartsWithTheShippedRatesAndAnEntitlementWithoutRatesHasNone() {
        Tenant tenant = Tenant.signedUp(base, "rates-free");
        awaitSigned(tenant.account(), new RateLimits(50_000, 50L << 20, 1_000, 200));

        removeRates(tenant);

        awaitSigned(tenant.account(), null);
        assertThat(limits(tenant).path("rate_limits").findValuesAsText("allowed"))
                .containsExactly("-1", "-1", "-1", "-1", "-1");
    }

    @Test
    void rateAboveThePlanIsRefused() {
        Tenant tenant = onPlanWith1000Messages("rates-above");
        Answer refused = setRates(tenant, Map.of("messages", 1001));
        assertExceeds(refused, "messages_per_second");
        assertThat(refused.text("detail"))
                .contains("staff allow 1,000 messages a second for each account on each node");
        String accounts = "/v1/projects/" + tenant.project() + "/accounts";
        assertExceeds(
                tenant.api().post(accounts, Map.of("name", "b", "rate_limits", Map.of("messages", 1001))),
                "messages_per_second");

        succeeded(setRates(tenant, Map.of("messages", 1000)));
        Answer made =
                succeeded(tenant.api().post(accounts, Map.of("name", "b", "rate_limits", Map.of("api_calls", 7))));
        awaitSigned(made.text("id"), new RateLimits(1000, -1, 7, -1));
        assertThat(limits(tenant).at("/rate_limits/0/allowed").asLong()).isEqualTo(1000);
    }

    @Test
    void throttleOfABudgetSlowsOnlyItsProjectAndEnds() {
        Tenant tenant = onPlanWith1000Messages("rates-throttle");
        String project = succeeded(tenant.api().post("/v1/orgs/" + tenant.org() + "/projects", Map.of("name", "other")))
                .text("id");
        String elsewhere = succeeded(tenant.api().post("/v1/projects/" + project + "/accounts", Map.of("name", "b")))
                .text("id");
        ApiClient viewerElsewhere = tenant.join(base, "viewer", project);

        throttle(tenant, tenant.project());
        awaitSigned(tenant.account(), new RateLimits(100, 4096, -1, -1));
        assertThat(tenant.api().get("/v1/accounts/" + elsewhere).text("effective_rate_limits.messages"))
                .isEqualTo("1000");
        assertThat(limits(tenant).path("throttles")).hasSize(1);
        assertThat(viewerElsewhere
                        .get("/v1/orgs/" + tenant.org() + "/limits")
                        .body()
                        .get("throttles"))
                .isEmpty();
        assertThat(succeeded(setRates(tenant, Map.of("messages", 900))).text("effective_rate_limits.messages"))
                .isEqualTo("100");

        throttle(tenant, null);
        awaitSigned(elsewhere, new RateLimits(100, 4096, -1, -1));

        plans.change(tenant.org(), entitlement -> entitlement.remove("throttles"));
        feed.refresh(tenant.org());
        awaitSigned(tenant.account(), new RateLimits(900, -1, -1, -1));
        assertThat(audited(tenant, "organization.rate_limits_changed")
                        .at("/to/messages")
                        .asLong())
                .isEqualTo(1000);
    }

    private void throttle(Tenant tenant, String project) {
        plans.change(
                tenant.org(),
                entitlement -> entitlement
                        .putArray("throttles")
                        .addObject()
                        .put("project_id", project)
                        .put("messages_per_second", 100)
                        .put("bytes_per_second", 4096));
        feed.refresh(tenant.org());
    }

    @Test
    void unreadableRateInAnEntitlementKeepsTheEarlierOne() {
        Tenant tenant = onPlanWith1000Messages("rates-zero");
        allow(tenant, "messages_per_second", 0);
        assertThat(tenant.api().get(tenant.accountPath()).text("effective_rate_limits.messages"))
                .isEqualTo("1000");
    }

    @Test
    void restrictedOrganisationMayOnlyLowerARate() {
        Tenant tenant = onPlanWith1000Messages("rates-restricted");
        succeeded(setRates(tenant, Map.of("messages", 400)));
        restrict(tenant, "restricted", "block_growth", "payment_overdue");

        assertThat(setRates(tenant, Map.of("messages", 401)).code()).isEqualTo("payment_required");
        assertThat(setRates(tenant, null).code()).isEqualTo("payment_required");
        succeeded(setRates(tenant, Map.of("messages", 399)));
    }

    @Test
    void badRatesAreRefusedWithTheField() throws JsonProcessingException {
        Tenant tenant = Tenant.signedUp(base, "rates-bad");
        for (String value :
                List.of("0", "-2", "1.5", "\"10\"", "true", "[]", "1000000000001", "18446744073709551617")) {
            Answer refused = setRates(tenant, new ObjectMapper().readTree("{\"bytes\":" + value + "}"));
            assertThat(refused.text("invalid_parameters.0.field")).as(value).isEqualTo("rate_limits.bytes");
        }
        assertThat(setRates(tenant, Map.of("msgs", 5)).code()).isEqualTo("unknown_field");
        assertThat(setRates(tenant, 5).text("invalid_parameters.0.field")).isEqualTo("rate_limits");
        Answer tagged = tenant.api()
                .post(tenant.accountPath() + "/users", Map.of("name", "u", "tags", List.of("Penstock-Rate:bytes:1")));
        assertThat(tagged.text("detail")).contains("set rate_limits instead");
    }

    @Test
    void usersRatesGoIntoItsNextCredentialAndChangesAreAudited() {
        Tenant tenant = onPlanWith1000Messages("rates-user");
        Answer first = issue(
                tenant,
                tenant.accountPath() + "/credentials",
                Map.of("name", "app", "rate_limits", Map.of("messages", 10)));
        assertThat(signed(first)).isEqualTo(new RateLimits(10, -1, -1, -1));

        String user = "/v1/users/" + first.text("user.id");
        Map<String, ?> patch = Map.of("rate_limits", Map.of("connects", 2));
        assertThat(tenant.api()
                        .patch(user + "?dry_run=true", patch, "If-Match", "*")
                        .text("warnings.0"))
                .contains("keep their rate limits");
        assertThat(tenant.api().get(user).text("rate_limits.connects")).isEqualTo("-1");
        succeeded(tenant.api().patch(user, patch, "If-Match", "*"));
        assertThat(signed(issue(tenant, user + "/actions/issue", Map.of()))).isEqualTo(new RateLimits(10, -1, -1, 2));

        succeeded(setRates(tenant, Map.of("messages", 400)));
        assertThat(audited(tenant, "user.updated").at("/to/connects").asLong()).isEqualTo(2);
        assertThat(audited(tenant, "account.updated").at("/to/messages").asLong())
                .isEqualTo(400);
    }

    @Test
    void anotherTenantNeitherSetsNorGetsTheRates() {
        Tenant owner = onPlanWith1000Messages("rates-owner");
        Tenant other = onPlanWith1000Messages("rates-other");
        String user = "/v1/users/"
                + owner.api()
                        .post(owner.accountPath() + "/users", Map.of("name", "u"))
                        .text("id");

        for (String path : List.of(owner.accountPath(), user)) {
            assertThat(other.api()
                            .patch(path, Map.of("rate_limits", Map.of("messages", 1)), "If-Match", "*")
                            .status())
                    .isEqualTo(404);
            assertThat(owner.api().get(path).text("rate_limits.messages")).isEqualTo("-1");
        }
        allow(owner, "messages_per_second", 5);
        assertThat(other.api().get(other.accountPath()).text("effective_rate_limits.messages"))
                .isEqualTo("1000");
    }

    private Tenant onPlanWith1000Messages(String name) {
        Tenant tenant = Tenant.signedUp(base, name);
        removeRates(tenant);
        allow(tenant, "messages_per_second", 1000);
        return tenant;
    }

    /** The entitlement becomes one as the previous release wrote them. */
    private void removeRates(Tenant tenant) {
        List<String> rates = Stream.of(Rate.values()).map(Rate::code).toList();
        plans.change(tenant.org(), entitlement -> {
            entitlement.withObject("limits").remove(rates);
            entitlement.withObject("plan_limits").remove(rates);
        });
        feed.refresh(tenant.org());
    }

    private static Answer setRates(Tenant tenant, Object rates) {
        return tenant.api().patch(tenant.accountPath(), Collections.singletonMap("rate_limits", rates));
    }

    private static Answer issue(Tenant tenant, String path, Object body) {
        return succeeded(tenant.api()
                .post(path, body, "Idempotency-Key", UUID.randomUUID().toString()));
    }

    private RateLimits signed(Answer issued) {
        return accountService.issueCommand(issued.text("issuance.id")).rateLimits();
    }

    private void awaitSigned(String account, RateLimits rates) {
        await(() -> accountService.account(account) != null
                && Objects.equals(accountService.account(account).rateLimits(), rates));
    }

    private static JsonNode audited(Tenant tenant, String action) {
        return tenant.api()
                .get("/v1/orgs/" + tenant.org() + "/audit-events")
                .body()
                .path("data")
                .valueStream()
                .filter(event -> event.path("action").asText().equals(action))
                .findFirst()
                .orElseThrow()
                .at("/details/rate_limits");
    }
}
