package io.penstock.controlplane.tenants;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.PlanTest;
import io.penstock.controlplane.tenants.transfer.TransferMeter;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.RealBrokerProfile;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TestingBilling;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Uploads and downloads against a real node: what is counted, and what slows or stops them. */
@Tag("e2e")
@QuarkusTest
@TestProfile(RealBrokerProfile.class)
class TransfersTest extends PlanTest {
    private static final String CONTENT = "x".repeat(2_000_000);

    private Tenant tenant;
    private String object;

    @BeforeEach
    void storeAnObject() {
        billing.on("POST", "/usage-reports", _ -> TestingBilling.noContent());
        tenant = Tenant.signedUp(base, "transfers");
        succeeded(tenant.api().post(tenant.accountPath() + "/objects", Map.of("name", "B")));
        object = tenant.accountPath() + "/objects/B/contents/a";
        succeeded(tenant.api().call("PUT", object, CONTENT, Map.of()));
    }

    private long reported(Tenant of) {
        String key = of.api().get(of.accountPath()).text("public_key");
        bean(TransferMeter.class).report();
        return billing.reported(key, "rest_bytes");
    }

    private Answer download() {
        return tenant.api().unchecked("GET", object, null, Map.of());
    }

    @Test
    void bothDirectionsAreCountedExactlyAndSurviveAnOutageOfBilling() {
        await(() -> reported(tenant) > CONTENT.length());
        long uploaded = reported(tenant);
        assertThat(uploaded).isLessThan(CONTENT.length() + 1_000);

        billing.down(true);
        succeeded(download());
        succeeded(download());
        bean(TransferMeter.class).report();
        billing.down(false);

        await(() -> reported(tenant) == uploaded + 2L * CONTENT.length());
    }

    @Test
    void aStrangersCallsCountForNobody() {
        await(() -> reported(tenant) > CONTENT.length());
        long before = reported(tenant);
        Tenant stranger = Tenant.signedUp(base, "stranger");

        assertThat(stranger.api().unchecked("GET", object, null, Map.of()).status())
                .isEqualTo(404);

        assertThat(List.of(reported(tenant), reported(stranger))).containsExactly(before, 0L);
    }

    @Test
    void aThrottleHoldsADownloadBackUntilItIsLifted() {
        await(() -> reported(tenant) > CONTENT.length());
        long before = reported(tenant);
        allow(tenant, "bytes_per_second", 100);
        CompletableFuture<Answer> slowed = CompletableFuture.supplyAsync(this::download);
        await(() -> reported(tenant) > before);

        Answer next = download();
        assertThat(next.code()).isEqualTo("rate_limited");
        assertThat(next.header("Retry-After")).isNotNull();
        assertThat(slowed).isNotDone();

        allow(tenant, "bytes_per_second", -1);
        assertThat(slowed.join().raw().body()).hasSameSizeAs(CONTENT);
    }

    @Test
    void aSuspensionByStaffCutsARunningDownload() {
        await(() -> reported(tenant) > CONTENT.length());
        long before = reported(tenant);
        allow(tenant, "bytes_per_second", 100);
        CompletableFuture<Answer> slowed = CompletableFuture.supplyAsync(this::download);
        await(() -> reported(tenant) > before);

        restrict(tenant, "suspended", "stop_all", "abuse");

        await(slowed::isCompletedExceptionally);
        assertThat(download().code()).isEqualTo("account_suspended");
    }

    @Test
    void aTenantThatHasNotPaidCanStillRead() {
        restrict(tenant, "suspended", "stop_all", "payment_overdue");
        succeeded(tenant.api().get(tenant.accountPath() + "/streams/OBJ_B/messages?limit=1&subject=$O.B.M.>"));
    }
}
