package io.penstock.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.tenants.plan.EntitlementFeed;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.Await;
import io.penstock.controlplane.testing.PostgresResource;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TestingBilling;
import io.penstock.controlplane.testing.TestingPlans;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Base of tests that run with billing configured. */
public abstract class PlanTest extends ApiTest {
    public static final long GIB = 1L << 30;

    public final TestingBilling billing = bean(TestingBilling.class);
    public final EntitlementFeed feed = bean(EntitlementFeed.class);
    public TestingPlans plans;

    @BeforeEach
    void configureBilling() {
        plans = new TestingPlans(billing);
    }

    @AfterEach
    void forgetBilling() throws SQLException {
        billing.reset();
        PostgresResource.force("update entitlement_feed set position = 0, default_plan = null, compared_at = null");
    }

    public static JsonNode limits(Tenant tenant) {
        return tenant.api().get("/v1/orgs/" + tenant.org() + "/limits").body();
    }

    public static JsonNode limit(Tenant tenant, String name) {
        return limits(tenant)
                .path("limits")
                .valueStream()
                .filter(line -> line.path("name").asText().equals(name))
                .findFirst()
                .orElseThrow();
    }

    public static long used(Tenant tenant, String name) {
        return limit(tenant, name).path("used").asLong();
    }

    public static void awaitUsed(Tenant tenant, String name, long amount) {
        await(() -> used(tenant, name) == amount);
    }

    public static void await(BooleanSupplier condition) {
        Await.until(Duration.ofSeconds(60), () -> condition.getAsBoolean() ? true : null);
    }

    public static Answer createAccount(Tenant tenant, String name, Map<String, ?> limits) {
        return tenant.api()
                .post("/v1/projects/" + tenant.project() + "/accounts", Map.of("name", name, "limits", limits));
    }

    public static Answer setLimits(Tenant tenant, String account, Map<String, ?> limits) {
        return tenant.api().patch("/v1/accounts/" + account, Map.of("limits", limits));
    }

    public static Map<String, ?> storage(long bytes) {
        return Map.of("jetstream", Map.of("storage_bytes", bytes));
    }

    public static Answer succeeded(Answer answer) {
        assertThat(answer.status()).as(String.valueOf(answer.body())).isBetween(200, 299);
        return answer;
    }

    public static void assertExceeds(Answer answer, String limit) {
        assertThat(answer.code()).as(String.valueOf(answer.body())).isEqualTo("plan_limit_exceeded");
        assertThat(answer.text("params.limit")).isEqualTo(limit);
    }

    public void restrict(Tenant tenant, String state, String restriction, String reason) {
        plans.standing(tenant.org(), state, restriction, reason);
        feed.refresh(tenant.org());
    }

    public void allow(Tenant tenant, String limit, long value) {
        plans.limit(tenant.org(), limit, value);
        feed.refresh(tenant.org());
    }

    protected static void issueCredential(Tenant tenant, String account) {
        String path = "/v1/accounts/" + account;
        await(() -> "synced".equals(tenant.api().get(path).text("sync.state")));
        succeeded(tenant.api()
                .post(path + "/credentials", Map.of("name", "app", "ttl", "1h"), "Idempotency-Key", account));
    }
}
