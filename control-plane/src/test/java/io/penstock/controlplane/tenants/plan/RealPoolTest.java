package io.penstock.controlplane.tenants.plan;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.Subscription;
import io.penstock.claims.JwtDecoder;
import io.penstock.claims.RateLimits;
import io.penstock.controlplane.PlanTest;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.RealBrokerProfile;
import io.penstock.controlplane.testing.RealBrokerResource;
import io.penstock.controlplane.testing.RealClient;
import io.penstock.controlplane.testing.Tenant;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Holds and restrictions with a real account-service and a real node. */
@Tag("e2e")
@QuarkusTest
@TestProfile(RealBrokerProfile.class)
class RealPoolTest extends PlanTest {
    private static final long MIB = 1L << 20;
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @Test
    void deletedAccountHoldsWhatItsStreamsReserve() {
        Tenant tenant = withStream("real-hold");
        succeeded(tenant.api().delete(tenant.accountPath(), "If-Match", "*"));
        awaitUsed(tenant, "storage_bytes", 8 * MIB);
        assertThat(used(tenant, "streams")).isOne();
        assertExceeds(createAccount(tenant, "all", storage(15 * GIB)), "storage_bytes");

        succeeded(tenant.api().post(tenant.accountPath() + "/actions/restore", Map.of()));
        RealClient.until(tenant.api(), tenant.accountPath(), "sync.state", "synced");
        succeeded(enlarge(tenant));
    }

    @Test
    void streamsGrowAgainAfterAMoveToTiersThatThePoolCannotHoldTwice() {
        Tenant tenant = withStream("real-tiers");
        succeeded(setLimits(tenant, tenant.account(), Map.of("tiers", Map.of("R1", Map.of()))));
        RealClient.until(tenant.api(), tenant.accountPath(), "sync.state", "synced");
        succeeded(enlarge(tenant));
        assertThat(used(tenant, "storage_bytes")).isEqualTo(10 * GIB);
    }

    @Test
    void restrictionReachesTheNodeAndIsLifted() {
        Tenant tenant = withStream("real-standing");
        enforce(tenant, "restricted", "block_growth", "payment_overdue");
        assertThat(enlarge(tenant).code()).isEqualTo("payment_required");
        enforce(tenant, "suspended", "stop_all", "abuse");
        succeeded(tenant.api().get(tenant.accountPath() + "/streams/S"));
        enforce(tenant, "active", "none", null);
        succeeded(enlarge(tenant));
    }

    @Test
    void ratesAreSignedIntoTheAccountAndTheUser() throws Exception {
        Tenant tenant = Tenant.signedUp(base, "real-rates");
        succeeded(tenant.api().patch(tenant.accountPath(), Map.of("rate_limits", Map.of("messages", 400))));
        allow(tenant, "connects_per_second", 30);
        Answer issued = tenant.api()
                .post(
                        tenant.accountPath() + "/credentials",
                        Map.of("name", "app", "rate_limits", Map.of("bytes", 4096)),
                        "Idempotency-Key",
                        "k");

        assertThat(RateLimits.fromTags(JwtDecoder.decodeUser(issued.text("jwt")).tags()))
                .isEqualTo(new RateLimits(-1, 4096, -1, -1));
        await(() -> "synced".equals(tenant.api().get(tenant.accountPath()).text("sync.state")));
        String stored = RealBrokerResource.accountJwt(
                tenant.api().get(tenant.accountPath()).text("public_key"));
        assertThat(RateLimits.fromTags(JwtDecoder.decodeAccount(stored).tags()))
                .isEqualTo(new RateLimits(400, 50 * MIB, 1000, 30));
    }

    @Test
    void rateSetThroughTheApiSlowsAConnectedClientAndDropsNothing() throws Exception {
        Tenant tenant = Tenant.signedUp(base, "real-slowed");
        Connection client = RealClient.of(tenant).connection();
        try {
            Subscription advisories = client.subscribe("$PENSTOCK.ADVISORY.RATE_LIMITED");
            Subscription received = client.subscribe("a");
            succeeded(tenant.api().patch(tenant.accountPath(), Map.of("rate_limits", Map.of("messages", 50))));
            await(() -> "synced".equals(tenant.api().get(tenant.accountPath()).text("sync.state")));

            for (int i = 0; i < 150; i++) {
                client.publish("a", new byte[0]);
            }
            client.flush(PATIENCE);

            assertThat(advisories.nextMessage(PATIENCE).getData())
                    .asString(UTF_8)
                    .containsIgnoringWhitespaces("\"rate\":\"messages\",\"limit\":50");
            await(() -> received.getPendingMessageCount() == 150);
        } finally {
            client.close();
        }
    }

    private void enforce(Tenant tenant, String state, String restriction, String reason) {
        restrict(tenant, state, restriction, reason);
        await(() -> !limits(tenant).path("enforcing").asBoolean());
    }

    private Tenant withStream(String name) {
        Tenant tenant = Tenant.signedUp(base, name);
        succeeded(tenant.api()
                .post(
                        tenant.accountPath() + "/streams",
                        Map.of("name", "S", "subjects", List.of("s"), "max_bytes", 8 * MIB)));
        return tenant;
    }

    private static Answer enlarge(Tenant tenant) {
        return tenant.api().patch(tenant.accountPath() + "/streams/S", Map.of("max_bytes", 16 * MIB), "If-Match", "*");
    }
}
