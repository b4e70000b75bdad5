package io.penstock.controlplane.tenants.plan;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.PlanTest;
import io.penstock.controlplane.commerce.billingapi.UseReports;
import io.penstock.controlplane.platform.task.DueTasks;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.BillingSamples;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TestingAccountService;
import io.penstock.controlplane.testing.TestingBilling;
import io.penstock.controlplane.testing.TestingBroker;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Accounts follow their organisation's plan up and down. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class PlanChangeTest extends PlanTest {
    private static final long MIB = 1L << 20;
    private static final String STORAGE = "/jetstream/storage_bytes";
    private static final Map<String, Long> FREE = Map.of();
    private static final Map<String, Long> PRO = Map.of(
            "accounts",
            50L,
            "storage_bytes",
            1024 * GIB,
            "connections",
            10_000L,
            "streams",
            5_000L,
            "payload_bytes",
            8 * MIB,
            "leaf_nodes",
            50L);

    @Test
    void upgradeRaisesWhatThePreviewShowedAndKeepsWhatTheTenantSet() {
        Tenant tenant = Tenant.signedUp(base, "grows");
        issueCredential(tenant, tenant.account());
        succeeded(setLimits(
                tenant, tenant.account(), Map.of("leaf_nodes", 2, "connections", 100, "payload_bytes", 1024)));
        succeeded(setLimits(tenant, tenant.account(), Collections.singletonMap("payload_bytes", null)));
        assertThat(preview(tenant, PRO))
                .isEqualTo(Map.of(
                        "storage_bytes",
                        514 * GIB,
                        "connections",
                        5_025L,
                        "streams",
                        2_525L,
                        "payload_bytes",
                        8 * MIB));

        move(tenant, PRO);

        assertThat(value(tenant, tenant.account(), STORAGE)).isEqualTo(514 * GIB);
        assertThat(value(tenant, tenant.account(), "/connections")).isEqualTo(5_025);
        assertThat(value(tenant, tenant.account(), "/leaf_nodes")).isEqualTo(2);
        await(() -> bean(TestingAccountService.class)
                        .account(tenant.account())
                        .limits()
                        .path("payload_bytes")
                        .asLong()
                == 8 * MIB);
        assertThat(value(tenant, create(tenant, Map.of()), "/payload_bytes")).isEqualTo(8 * MIB);
    }

    @Test
    void anUnusedFirstAccountLeavesALargerPlanToTheNewOnes() {
        Tenant tenant = Tenant.signedUp(base, "unused");
        Map<String, Long> developer = Map.of("accounts", 10L, "connections", 1_000L, "storage_bytes", 100 * GIB);
        assertThat(preview(tenant, developer)).isEmpty();

        move(tenant, developer);

        assertThat(value(tenant, tenant.account(), "/connections")).isEqualTo(100);
        assertThat(value(tenant, tenant.account(), STORAGE)).isEqualTo(10 * GIB);
        String production = create(tenant, Map.of());
        assertThat(value(tenant, production, "/connections")).isEqualTo(100);
        assertThat(value(tenant, production, STORAGE)).isEqualTo(10 * GIB);
        succeeded(setLimits(tenant, production, Map.of("connections", 500)));
        succeeded(setLimits(tenant, tenant.account(), Map.of("connections", 500)));
    }

    @Test
    void anAccountInUseSharesTheGainWithNoUnusedOne() {
        Tenant tenant = Tenant.signedUp(base, "partly");
        String unused = create(tenant, Map.of());
        assertThat(value(tenant, unused, "/connections")).isLessThan(100);
        issueCredential(tenant, tenant.account());

        move(tenant, PRO);

        assertThat(value(tenant, tenant.account(), "/connections")).isEqualTo(5_025);
        assertThat(value(tenant, unused, "/connections")).isEqualTo(100);
        assertThat(value(tenant, unused, STORAGE)).isEqualTo(10 * GIB);
        assertThat(value(tenant, unused, "/payload_bytes")).isEqualTo(8 * MIB);
    }

    @Test
    void aNewStreamMakesAnAccountUsedBeforeHistoryHasSeenIt() {
        Tenant tenant = Tenant.signedUp(base, "new-stream");
        await(() -> "synced".equals(tenant.api().get(tenant.accountPath()).text("sync.state")));
        succeeded(tenant.api()
                .post(tenant.accountPath() + "/streams", Map.of("name", "ORDERS", "deletion_protection", false)));

        move(tenant, PRO);

        assertThat(value(tenant, tenant.account(), "/connections")).isEqualTo(5_025);
    }

    @Test
    void defaultsGrowAndChosenLimitsDoNot() {
        Tenant tenant = Tenant.signedUp(base, "earlier");
        issueCredential(tenant, tenant.account());
        succeeded(setLimits(tenant, tenant.account(), Map.of("connections", 7)));
        String second = create(tenant, Map.of("payload_bytes", MIB));
        issueCredential(tenant, second);

        move(tenant, PRO);

        assertThat(value(tenant, tenant.account(), "/connections")).isEqualTo(7);
        assertThat(value(tenant, tenant.account(), STORAGE)).isEqualTo(262 * GIB);
        assertThat(value(tenant, second, STORAGE)).isEqualTo(254 * GIB);
        assertThat(value(tenant, second, "/payload_bytes")).isEqualTo(MIB);
    }

    @Test
    void anOverrideLowersTheAccountsLimitAndItsEndRaisesItAgain() {
        Tenant tenant = Tenant.signedUp(base, "overridden");
        allow(tenant, "connections", 2);
        await(() -> value(tenant, tenant.account(), "/connections") == 2);
        await(() -> used(tenant, "connections") == 2);

        allow(tenant, "connections", 150);
        assertThat(value(tenant, tenant.account(), "/connections")).isEqualTo(100);
    }

    @Test
    void theEndOfAnOverrideGivesBackWhatTheTenantHadSet() {
        Tenant tenant = Tenant.signedUp(base, "returns");
        succeeded(setLimits(tenant, tenant.account(), Map.of("connections", 20, "leaf_nodes", 3)));
        String tiered = create(tenant, Map.of("connections", 130, "tiers", Map.of("R3", Map.of("storage_bytes", GIB))));
        Map.of("connections", 10L, "leaf_nodes", 2L, "storage_bytes", 100 * MIB)
                .forEach((limit, amount) -> plans.limit(tenant.org(), limit, amount));
        feed.refresh(tenant.org());
        await(() -> value(tenant, tiered, "/connections") + value(tenant, tenant.account(), "/connections") == 10);
        succeeded(setLimits(tenant, tenant.account(), Map.of("leaf_nodes", 1)));

        allow(tenant, "connections", 60);
        await(() -> value(tenant, tiered, "/connections") == 40);
        move(tenant, FREE);

        assertThat(value(tenant, tenant.account(), "/connections")).isEqualTo(20);
        assertThat(value(tenant, tiered, "/connections")).isEqualTo(130);
        assertThat(value(tenant, tenant.account(), STORAGE)).isEqualTo(10 * GIB);
        assertThat(value(tenant, tiered, "/tiers/R3/storage_bytes")).isEqualTo(GIB);
        assertThat(value(tenant, tenant.account(), "/leaf_nodes")).isOne();
    }

    @Test
    void aHigherOverrideReachesTheAccountsAndNewOnes() {
        Tenant tenant = Tenant.signedUp(base, "raised");
        allow(tenant, "streams", -1);
        allow(tenant, "payload_bytes", 4 * MIB);

        assertThat(value(tenant, tenant.account(), "/jetstream/streams")).isEqualTo(-1);
        assertThat(value(tenant, tenant.account(), "/payload_bytes")).isEqualTo(4 * MIB);
        assertThat(value(tenant, create(tenant, Map.of()), "/payload_bytes")).isEqualTo(4 * MIB);
    }

    @Test
    void aLowerOverrideHoldsAlsoIfItComesWithAnotherVersionOfThePlan() {
        Tenant tenant = Tenant.signedUp(base, "version");
        plans.change(tenant.org(), entitlement -> {
            entitlement.withObject("plan").put("version", 3);
            entitlement.withObject("plan_limits").put("members", 6);
            entitlement.withObject("limits").put("members", 6).put("streams", 2);
        });
        feed.refresh(tenant.org());

        await(() -> value(tenant, tenant.account(), "/jetstream/streams") == 2);
        assertThat(setLimits(tenant, tenant.account(), Map.of("jetstream", Map.of("streams", 3)))
                        .text("detail"))
                .startsWith("The service's staff allow 2 streams")
                .contains("contact support");
    }

    @Test
    void anExportThatIsDeletedUnderAnOverrideMakesNoRoomAboveIt() {
        Tenant tenant = Tenant.signedUp(base, "exports");
        String exports = tenant.accountPath() + "/exports";
        Function<String, Answer> export =
                name -> tenant.api().post(exports, Map.of("name", name, "subject", name, "type", "stream"));
        succeeded(export.apply("a"));
        String second = succeeded(export.apply("b")).text("id");
        allow(tenant, "exports", 1);

        succeeded(tenant.api().delete("/v1/exports/" + second, "If-Match", "*"));

        assertThat(export.apply("c").text("detail")).isEqualTo("The account may have 1 exports and has them.");
    }

    @Test
    void theFreePlanAndTheEgressRateAreSignedIntoTheAccount() {
        Tenant tenant = Tenant.signedUp(base, "tagged");
        TestingAccountService accountService = bean(TestingAccountService.class);
        allow(tenant, "egress_bytes_per_second", 4096);
        await(() -> accountService
                .account(tenant.account())
                .tags()
                .containsAll(List.of("penstock.free_plan", "penstock.egress_bytes_per_second:4096")));

        plans.change(tenant.org(), entitlement -> entitlement.remove("free_plan"));
        allow(tenant, "egress_bytes_per_second", -1);
        await(() -> accountService.account(tenant.account()).tags().stream()
                .noneMatch(tag -> tag.contains("free_plan") || tag.contains("egress")));
    }

    @Test
    void downgradeReportsRealUseAndLowersOnlyUnusedRoom() {
        Tenant tenant = Tenant.signedUp(base, "shrinks");
        issueCredential(tenant, tenant.account());
        move(tenant, PRO);
        String tiered = create(tenant, Map.of("tiers", Map.of("R3", Map.of("storage_bytes", 50 * GIB))));
        reserve(tenant, 9 * GIB);
        preview(tenant, FREE);
        assertThat(billing.calls().stream().filter(call -> call.path().endsWith("/in-use")))
                .singleElement()
                .satisfies(call -> assertThat(call.body())
                        .asString(StandardCharsets.UTF_8)
                        .contains("\"storage_bytes\":" + 9 * GIB));

        move(tenant, FREE);

        await(() -> used(tenant, "storage_bytes") <= 15 * GIB);
        assertThat(value(tenant, tenant.account(), STORAGE)).isBetween(12 * GIB - 3, 12 * GIB);
        assertThat(value(tenant, tiered, "/tiers/R3/storage_bytes")).isEqualTo(GIB);
        assertThat(limits(tenant).path("limits"))
                .allSatisfy(line -> assertThat(line.path("used").asLong())
                        .isBetween(0L, line.path("allowed").asLong()));
    }

    @Test
    void useIsReportedAgainWhileADowngradeIsScheduled() {
        Tenant tenant = Tenant.signedUp(base, "reports");
        move(tenant, PRO);
        preview(tenant, FREE);
        reserve(tenant, 20 * GIB);

        UseReports reports = bean(UseReports.class);
        reports.run(new DueTasks.Task(reports.kind(), tenant.org(), tenant.org(), "", 0));

        assertThat(billing.calls().stream()
                        .filter(call -> call.path().endsWith("/in-use"))
                        .toList()
                        .getLast()
                        .body())
                .asString(StandardCharsets.UTF_8)
                .contains(Long.toString(20 * GIB));
    }

    @Test
    void forcedDowngradeKeepsTheStreamsAndHoldsWhatTheyTake() {
        Tenant tenant = Tenant.signedUp(base, "forced");
        issueCredential(tenant, tenant.account());
        move(tenant, PRO);
        String idle = create(tenant, storage(2 * GIB));
        reserve(tenant, 40 * GIB);

        move(tenant, FREE);

        awaitUsed(tenant, "storage_bytes", 42 * GIB);
        assertThat(value(tenant, idle, STORAGE)).isEqualTo(2 * GIB);
        assertThat(value(tenant, tenant.account(), STORAGE)).isEqualTo(13 * GIB);
    }

    @Test
    void accountThatWasDeletedOnTheLargerPlanCanBeRestoredOnTheSmaller() {
        Tenant tenant = Tenant.signedUp(base, "restores");
        issueCredential(tenant, tenant.account());
        move(tenant, PRO);
        succeeded(tenant.api().delete(tenant.accountPath(), "If-Match", "*"));
        awaitUsed(tenant, "storage_bytes", 0);

        move(tenant, FREE);

        await(() -> tenant.api()
                        .post(tenant.accountPath() + "/actions/restore", Map.of())
                        .status()
                == 202);
        assertThat(value(tenant, tenant.account(), STORAGE)).isEqualTo(10 * GIB);
    }

    @Test
    void payloadAboveTheNodesIsNeitherGivenNorAccepted() {
        Tenant tenant = Tenant.signedUp(base, "payload");
        move(tenant, Map.of("payload_bytes", 64 * MIB));
        assertThat(value(tenant, tenant.account(), "/payload_bytes")).isEqualTo(8 * MIB);
        assertThat(value(tenant, create(tenant, Map.of()), "/payload_bytes")).isEqualTo(8 * MIB);

        Map<String, Long> tooLarge = Map.of("payload_bytes", 8 * MIB + 1);
        for (Answer refused :
                List.of(setLimits(tenant, tenant.account(), tooLarge), createAccount(tenant, "large", tooLarge))) {
            assertThat(refused.text("invalid_parameters.0.reason")).startsWith("at most 8 MiB");
        }
    }

    private ObjectNode planLimits(Map<String, Long> beyondFree) {
        ObjectNode limits = plans.defaultPlan().withObject("limits").deepCopy();
        beyondFree.forEach(limits::put);
        return limits;
    }

    private void move(Tenant tenant, Map<String, Long> plan) {
        plans.change(tenant.org(), entitlement -> {
            entitlement.withObject("plan").put("key", plan.isEmpty() ? "free" : "pro");
            entitlement.set("limits", planLimits(plan));
            entitlement.set("plan_limits", planLimits(plan));
        });
        feed.refresh(tenant.org());
    }

    /** The new value of each limit that changes in the tenant's first account. */
    private Map<String, Long> preview(Tenant tenant, Map<String, Long> plan) {
        billing.on(
                "GET",
                ".*/target",
                call -> TestingBilling.json(200, Map.of("limits", planLimits(plan), "plan_limits", planLimits(plan))));
        billing.on("PUT", ".*/in-use", call -> TestingBilling.json(200, Map.of("due_in_seconds", 3_600)));
        billing.on("GET", ".*/preview", call -> TestingBilling.json(200, BillingSamples.sample("SubscriptionPreview")));
        return succeeded(tenant.api().get("/v1/orgs/" + tenant.org() + "/subscription/preview?plan=other"))
                .body()
                .path("account_limits")
                .valueStream()
                .filter(change -> change.path("account_id").asText().equals(tenant.account()))
                .collect(Collectors.toMap(
                        change -> change.path("limit").asText(),
                        change -> change.path("to").asLong()));
    }

    private static String create(Tenant tenant, Map<String, ?> limits) {
        return succeeded(createAccount(tenant, "second", limits)).text("id");
    }

    private static long value(Tenant tenant, String account, String pointer) {
        return tenant.api()
                .get("/v1/accounts/" + account)
                .body()
                .at("/limits" + pointer)
                .asLong();
    }

    private static void reserve(Tenant tenant, long bytes) {
        String config = "{\"name\":\"S\",\"subjects\":[\"s\"],\"max_bytes\":%d,\"num_replicas\":1}".formatted(bytes);
        bean(TestingBroker.class)
                .request(tenant.account(), "$JS.API.STREAM.CREATE.S", config.getBytes(StandardCharsets.UTF_8));
    }
}
