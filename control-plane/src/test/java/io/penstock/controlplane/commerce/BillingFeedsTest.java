package io.penstock.controlplane.commerce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.PlanTest;
import io.penstock.controlplane.tenants.plan.DirectoryFeed;
import io.penstock.controlplane.testing.PostgresResource;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TestingBilling;
import io.penstock.controlplane.testing.TestingPlans;
import io.penstock.support.problem.ProblemException;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.sql.SQLException;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The directory that goes to billing and the entitlements that come back. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class BillingFeedsTest extends PlanTest {
    private final DirectoryFeed directory = bean(DirectoryFeed.class);

    @Test
    void directoryIsSentOnceAfterEachChangeAndSurvivesAnOutage() {
        Tenant tenant = Tenant.signedUp(base, "directory");
        JsonNode first = flushed(tenant);
        assertThat(first.path("initial_plan").isNull()).isTrue();
        assertThat(first.at("/owner_emails/0").asText()).isEqualTo(tenant.email());
        assertThat(first.at("/used/storage_bytes").asLong()).isEqualTo(10 * GIB);
        assertThat(first.at("/projects/0/id").asText()).isEqualTo(tenant.project());
        assertThat(first.at("/accounts/0/public_key").asText()).startsWith("A");
        assertThat(flushed(tenant)).isSameAs(first);

        succeeded(tenant.api().patch("/v1/orgs/" + tenant.org(), Map.of("name", "Łódź")));
        assertThat(flushed(tenant).path("name").asText()).isEqualTo("Łódź");
        succeeded(tenant.api().patch("/v1/projects/" + tenant.project(), Map.of("name", "renamed")));
        assertThat(flushed(tenant).at("/projects/0/name").asText()).isEqualTo("renamed");
        tenant.join(base, "owner", null);
        assertThat(flushed(tenant).path("owner_emails")).hasSize(2);

        billing.down(true);
        succeeded(tenant.api().delete(tenant.accountPath(), "If-Match", "*"));
        assertThatThrownBy(() -> directory.flush(tenant.org())).isInstanceOf(ProblemException.class);
        billing.down(false);
        sendUntil(() -> plans.entry(tenant.org()).at("/accounts/0/deleted").asBoolean());
        assertThat(plans.entry(tenant.org()).path("generation").asLong())
                .isGreaterThan(first.path("generation").asLong());
    }

    @Test
    void changeWhileTheDirectoryIsOnItsWayStaysQueued() {
        Tenant tenant = Tenant.signedUp(base, "overtaken");
        billing.on("PUT", "/orgs/" + tenant.org(), call -> {
            tenant.api().patch("/v1/orgs/" + tenant.org(), Map.of("name", "Later"));
            return TestingBilling.noContent();
        });
        directory.flush(tenant.org());
        plans = new TestingPlans(billing);
        assertThat(flushed(tenant).path("name").asText()).isEqualTo("Later");
    }

    @Test
    void newOrganisationGetsBillingsDefaultEvenWhileBillingIsDown() {
        plans.defaultPlan().withObject("plan").put("key", "starter");
        plans.defaultPlan().withObject("limits").put("storage_bytes", 3 * GIB).put("subscriptions", 50);
        feed.round();
        billing.down(true);

        Tenant tenant = Tenant.signedUp(base, "starter");
        assertThat(limits(tenant).at("/plan/key").asText()).isEqualTo("starter");
        assertThat(used(tenant, "storage_bytes")).isEqualTo(GIB);
        assertThat(used(tenant, "subscriptions")).isEqualTo(50);
    }

    @Test
    void feedPassesOverUnknownAndUnreadableEntriesOnEveryPage() {
        Tenant broken = Tenant.signedUp(base, "broken");
        Tenant last = Tenant.signedUp(base, "last");
        restrict(broken, "suspended", "stop_all", "abuse");
        plans.standing(broken.org(), "active", "a_restriction_of_tomorrow", null);
        IntStream.range(0, 500).forEach(i -> plans.limit("org_unknown" + i, "accounts", 1));
        plans.limit(last.org(), "accounts", 7);

        feed.round();
        assertThat(state(broken)).isEqualTo("suspended");
        assertThat(limit(last, "accounts").path("allowed").asLong()).isEqualTo(7);
    }

    @Test
    void silentOrEmptyBillingLiftsNothingAndIsToldEverythingAgain() {
        billing.configured(false);
        Tenant old = Tenant.signedUp(base, "old");
        billing.configured(true);
        Tenant tenant = Tenant.signedUp(base, "silent");
        plans.standing(tenant.org(), "suspended", "stop_all", "abuse");
        feed.round();
        flushed(tenant);
        flushed(old);

        plans.restore();
        feed.round();
        feed.refresh(tenant.org());
        sendUntil(() -> plans.entry(tenant.org()) != null && plans.entry(old.org()) != null);
        assertThat(plans.entry(old.org()).path("initial_plan").asText()).isEqualTo("unlimited");
        billing.down(true);
        feed.round();
        billing.configured(false);
        assertThat(state(tenant)).isEqualTo("suspended");
    }

    @Test
    void billingRestoredToAnOlderStateIsFollowed() {
        Tenant tenant = Tenant.signedUp(base, "restored");
        ObjectNode backup = plans.standing(tenant.org(), "past_due", "none", "payment_overdue");
        plans.limit(tenant.org(), "accounts", 9);
        plans.standing(tenant.org(), "active", "none", null);
        feed.round();
        flushed(tenant);

        plans.restore(backup);
        feed.round();
        assertThat(state(tenant)).isEqualTo("past_due");
        sendUntil(() -> plans.entry(tenant.org()) != null);
        plans.standing(tenant.org(), "restricted", "block_growth", "payment_overdue");
        feed.round();
        assertThat(state(tenant)).isEqualTo("restricted");
    }

    @Test
    void periodicComparisonFindsARestoreThatTheFeedCannotSee() throws SQLException {
        Tenant tenant = Tenant.signedUp(base, "compared");
        ObjectNode backup = plans.standing(tenant.org(), "past_due", "none", "payment_overdue");
        plans.standing(tenant.org(), "active", "none", null);
        feed.round();
        plans.restore(backup);
        plans.limit("org_other", "accounts", 1);
        feed.round();
        assertThat(state(tenant)).isEqualTo("active");

        PostgresResource.force("update entitlement_feed set compared_at = now() - interval '61 minutes'");
        feed.round();
        assertThat(state(tenant)).isEqualTo("past_due");
    }

    private JsonNode flushed(Tenant tenant) {
        directory.flush(tenant.org());
        return plans.entry(tenant.org());
    }

    private void sendUntil(BooleanSupplier condition) {
        await(() -> {
            directory.round();
            return condition.getAsBoolean();
        });
    }

    private static String state(Tenant tenant) {
        return limits(tenant).at("/standing/state").asText();
    }
}
