package io.penstock.controlplane.commerce;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.clients.accountservice.AccountService;
import io.penstock.controlplane.clients.billing.Billing;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.BillingSamples;
import io.penstock.controlplane.testing.Contract;
import io.penstock.controlplane.testing.Contract.Operation;
import io.penstock.controlplane.testing.OddInputs;
import io.penstock.controlplane.testing.PostgresResource;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TestingAccountService;
import io.penstock.controlplane.testing.TestingBilling;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Who reaches the staff routes, what staff do not reach, and what is recorded. */
@QuarkusTest
@TestProfile(QuickProfile.class)
@Tag("generated")
class StaffTest extends ApiTest {
    private final List<Operation> operations =
            new Contract().operations().stream().filter(Operation::isStaff).toList();

    private TestingBilling billing;
    private Tenant tenant;
    private ApiClient staff;
    private String tenantPath;

    @BeforeEach
    void prepare() {
        tenant = Tenant.signedUp(base, "customer");
        tenantPath = "/v1/staff/tenants/" + tenant.org();
        staff = new ApiClient(base).signInAsStaff(UUID.randomUUID().toString(), "support@staff.test");
        billing = bean(TestingBilling.class);
        BillingSamples.install(billing);
    }

    @AfterEach
    void reset() {
        billing.reset();
    }

    @Test
    void ownersAndTokensReachNoStaffRouteNotEvenATokenOfStaff() {
        ApiClient staffOwner = tenant.join(base, "owner", null);
        staffOwner.becomeStaff();
        Map<String, Object> personal = Map.of("name", "t", "scopes", List.of("*"), "organization_id", tenant.org());
        String staffToken = staffOwner
                .post("/v1/me/tokens", personal, "Idempotency-Key", "k")
                .text("secret");
        List<ApiClient> callers = List.of(
                tenant.api(),
                ApiClient.withToken(base, tenant.token("owner", "*")),
                ApiClient.withToken(base, staffToken));

        assertThat(staffOwner.get("/v1/staff/tenants").status()).isEqualTo(200);
        assertThat(operations).hasSizeGreaterThan(15).allSatisfy(operation -> {
            for (ApiClient caller : callers) {
                assertThat(call(caller, operation, Map.of()).code()).isEqualTo("permission_denied");
            }
            assertThat(call(new ApiClient(base), operation, Map.of()).status()).isEqualTo(401);
        });
        assertThat(billing.calls())
                .filteredOn(call -> call.path().startsWith("/staff"))
                .hasSize(1);
        assertThat(tenant.api().get("/v1/me").text("staff")).isEqualTo("false");
    }

    @Test
    void staffGetNoOrganisationBySigningIn() {
        assertThat(staff.unchecked("GET", "/auth/login", null, Map.of()).status())
                .isEqualTo(303);
        Answer me = staff.get("/v1/me");
        assertThat(me.text("staff")).isEqualTo("true");
        assertThat(me.body().path("organizations")).isEmpty();
        assertThat(me.body().at("/onboarding/bootstrap/steps")).isEmpty();
    }

    @Test
    void everyChangeStandsInBothLogsAndNotesInTheStaffLogOnly() {

        List<Operation> others =
                operations.stream().filter(one -> !BillingSamples.isDesk(one)).toList();
        List<Operation> changes = others.stream()
                .filter(operation -> operation.changes() && operation.path().contains("{org}"))
                .toList();
        for (Operation operation : others) {
            assertThat(call(staff, operation, Map.of()).status())
                    .as(operation.id())
                    .isBetween(200, 204);
        }
        Map<String, Object> suspension = Map.of("reason", "abuse", "note", "ticket 4711");
        staff.post(tenantPath + "/actions/suspend", suspension, "Idempotency-Key", "k");
        staff.post(tenantPath + "/actions/suspend", suspension, "Idempotency-Key", "k");

        JsonNode staffLog = staffLog();
        assertThat(staffLog).hasSize(changes.size() + 1);
        assertThat(staffLog.findValuesAsText("result")).containsOnly("success");
        assertThat(staffLog.at("/0/actor").asText()).isEqualTo("support@staff.test");
        assertThat(staffLog.at("/0/details/note").asText()).isEqualTo("ticket 4711");
        List<JsonNode> tenantLog = tenantLog();
        assertThat(tenantLog.stream().map(event -> event.path("action").asText()))
                .containsExactlyInAnyOrderElementsOf(staffLog.findValuesAsText("action"));
        assertThat(tenantLog.toString()).contains("abuse").doesNotContain("ticket", "support@staff.test", "127.0.0.1");
    }

    @Test
    void refusedUnansweredAndUnapprovedChangesStandInTheStaffLogOnly() {
        billing.on("POST", ".*/actions/void", call -> TestingBilling.problem(409, "state_conflict", "It is paid."));
        billing.on("POST", ".*/actions/restore", call -> {
            throw Billing.away();
        });
        JsonNode pending = BillingSamples.sample("Credit").put("state", "pending_approval");
        billing.on("POST", ".*/credits", call -> TestingBilling.json(201, pending));

        staff.post(tenantPath + "/invoices/inv_1/actions/void", Map.of("note", "n"));
        staff.post(tenantPath + "/actions/restore", Map.of("note", "n"));
        staff.post(tenantPath + "/credits", Map.of("amount", 900_000, "reason", "r"));

        assertThat(staffLog().findValuesAsText("result")).containsExactly("success", "unknown", "failure");
        assertThat(tenantLog()).isEmpty();
        String first = "/v1/staff/audit?page[size]=2&org_id=" + tenant.org();
        Answer rest = staff.get(first + "&page[after]=" + staff.get(first).text("page.next"));
        assertThat(rest.body().path("data").findValuesAsText("action")).containsExactly("invoice.voided");
    }

    @Test
    void theWayOfACreditsRefundReachesBillingOnlyIfItIsNamed() {
        billing.on("POST", ".*/actions/refund", call -> TestingBilling.json(200, BillingSamples.sample("Credit")));
        String path = tenantPath + "/credits/cred_1/actions/refund";

        staff.post(path, Map.of("amount", 5, "note", "n"));
        staff.post(path, Map.of("amount", 5, "note", "n", "to_card", true));

        assertThat(billing.calls())
                .filteredOn(call -> call.path().contains(tenant.org() + "/credits/"))
                .extracting(call -> new String(call.body(), UTF_8))
                .containsExactly("{\"amount\":5,\"note\":\"n\"}", "{\"amount\":5,\"note\":\"n\",\"to_card\":true}");
    }

    @Test
    void aRejectedCreditStandsInTheStaffLogOnly() {
        JsonNode rejected = BillingSamples.sample("Credit").put("state", "rejected");
        billing.on("POST", ".*/actions/reverse", call -> TestingBilling.json(200, rejected));

        staff.post(tenantPath + "/credits/cred_1/actions/reverse", Map.of("note", "n"));

        assertThat(staffLog().findValuesAsText("result")).containsExactly("success");
        assertThat(tenantLog()).isEmpty();
    }

    @Test
    void changesNeedTheFormTokenAKnownTenantAndKnownFields() {
        assertThat(operations.stream().filter(Operation::changes)).allSatisfy(operation -> {
            assertThat(call(staff.without("X-CSRF-Token"), operation, Map.of()).code())
                    .isEqualTo("csrf_failed");
            assertThat(call(staff, operation, Map.of("Origin", "http://evil.test"))
                            .code())
                    .isEqualTo("csrf_failed");
            if (operation.path().contains("{org}")) {
                String unknownTenant = BillingSamples.path(operation, "org_unknown");
                assertThat(staff.call(operation.method(), unknownTenant, BillingSamples.body(operation), Map.of())
                                .status())
                        .isEqualTo(404);
            }
            if (!"DELETE".equals(operation.method())) {
                String path = BillingSamples.path(operation, tenant.org());
                assertThat(staff.call(operation.method(), path, Map.of("org_id", "x"), Map.of())
                                .code())
                        .isEqualTo("unknown_field");
            }
        });
        assertThat(staffLog()).isEmpty();
    }

    @Test
    void noOddValueGivesAServerError() {
        for (Operation operation : operations) {
            String path = BillingSamples.path(operation, tenant.org());
            assertThat(OddInputs.of(operation, path, () -> BillingSamples.body(operation)))
                    .allSatisfy(odd -> assertThat(staff.unchecked(operation.method(), odd.path(), odd.body(), Map.of())
                                    .status())
                            .as(operation.id() + " " + odd.what())
                            .isLessThan(500));
        }
    }

    @Test
    void changesOfAClusterReachItsBalancerAndTheStaffLog() {
        Map<String, Object> drain = Map.of("node", "node-a", "note", "new disk");
        assertThat(staff.post("/v1/staff/clusters/default/actions/drain", drain).status())
                .isEqualTo(200);
        assertThat(bean(TestingAccountService.class).clusterCommand())
                .isEqualTo(new AccountService.ClusterCommand("default", "drain", "node-a"));
        assertThat(staff.post("/v1/staff/clusters/mars/actions/cancel-drain", drain)
                        .code())
                .isEqualTo("validation_failed");
        JsonNode log = staff.get("/v1/staff/audit").body().path("data");
        assertThat(log.findValuesAsText("action")).startsWith("node.drain_cancelled", "node.drain_started");
        assertThat(log.findValuesAsText("result")).startsWith("failure", "success");
        assertThat(log.at("/1/details/node").asText()).isEqualTo("node-a");
    }

    @Test
    void keptItemsNameOtherTenantsStreamsSoOnlyStaffReadThem() {
        String path = "/v1/staff/clusters/kept-items";
        assertThat(staff.get(path).body())
                .isEqualTo(bean(TestingAccountService.class).keptItems(null));
        assertThat(tenant.api().get(path).code()).isEqualTo("permission_denied");
    }

    @Test
    void capacityJoinsTheNodesAndWhatIsHandedOut() {
        Answer capacity = staff.get("/v1/staff/capacity");
        assertThat(capacity.text("nodes.0.zone")).isEqualTo("a");
        assertThat(capacity.text("nodes.0.storage_reserved_bytes")).isEqualTo("400");
        assertThat(capacity.body().at("/nodes/0/storage_by_plan"))
                .hasToString(bean(TestingAccountService.class)
                        .nodes(null)
                        .getFirst()
                        .get("storage_by_plan")
                        .toString());
        assertThat(capacity.body().at("/nodes/0/memory_by_plan").isObject()).isFalse();
        assertThat(capacity.text("allocated.connections")).isEqualTo("150");
        assertThat(capacity.text("unlimited_tenants")).isEqualTo("2");
    }

    @Test
    void staffLogIsHiddenFromOtherTransactionsAndCannotBeRewritten() throws SQLException {
        staff.post(tenantPath + "/actions/restore", Map.of("note", "n"));
        try (Connection app = PostgresResource.connect(PostgresResource.APP);
                Statement sql = app.createStatement()) {
            assertThat(sql.executeQuery("select from staff_audit_event").next()).isFalse();
            sql.execute("select set_config('app.staff', 'on', false)");
            assertThat(sql.executeUpdate("update staff_audit_event set result = 'failure' where result = 'success'"))
                    .isZero();
            for (String change : List.of("delete from staff_audit_event", "update staff_audit_event set actor = ''")) {
                assertThatThrownBy(() -> sql.execute(change)).hasMessageContaining("permission denied");
            }
        }
    }

    private Answer call(ApiClient caller, Operation operation, Map<String, String> headers) {
        return caller.call(
                operation.method(),
                BillingSamples.path(operation, tenant.org()),
                BillingSamples.body(operation),
                headers);
    }

    private JsonNode staffLog() {
        return staff.get("/v1/staff/audit?org_id=" + tenant.org()).body().path("data");
    }

    private List<JsonNode> tenantLog() {
        return tenant.api()
                .get("/v1/orgs/" + tenant.org() + "/audit-events")
                .body()
                .path("data")
                .valueStream()
                .filter(event -> "staff".equals(event.at("/actor/id").asText()))
                .toList();
    }
}
