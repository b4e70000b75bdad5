package io.penstock.controlplane.openapi;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.PlanTest;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.tenants.plan.StandingTest;
import io.penstock.controlplane.tenants.transfer.TransferGate;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.Contract;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Walks the manual's table of bounds, meters and brakes with every operation of the API. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class CostTableTest extends PlanTest {
    /** A suspended tenant must still sign in, read and pay. */
    private static final List<String> NOT_STOPPED = List.of("requests", "mails about logins and bills");

    private final List<Contract.Operation> operations = new Contract().operations();
    private final Map<String, List<String>> byResource = new LinkedHashMap<>();

    @BeforeEach
    void readRoutes() throws IOException {
        List<String> section = new ArrayList<>();
        for (String line : Files.readAllLines(Path.of("src/test/resources/route-costs.txt"))) {
            if (line.startsWith("[")) {
                section = byResource.computeIfAbsent(line.substring(1, line.length() - 1), _ -> new ArrayList<>());
            } else if (!line.isBlank() && !line.startsWith("#")) {
                section.addAll(Arrays.asList(line.split(" ", -1)));
            }
        }
    }

    private List<Contract.Operation> of(String resource) {
        return operations.stream()
                .filter(operation -> byResource.get(resource).contains(operation.id()))
                .toList();
    }

    @Test
    void everyOperationIsListed() {
        assertThat(byResource.values().stream().flatMap(List::stream).distinct())
                .as("the operations in route-costs.txt")
                .containsExactlyInAnyOrderElementsOf(
                        operations.stream().map(Contract.Operation::id).toList());
    }

    @Test
    void everyResourceHasABoundAMeterAndABrake() throws IOException {
        List<List<String>> rows = Files.readAllLines(Path.of("../docs/operations/costs.md")).stream()
                .filter(line -> line.startsWith("| ") && !line.startsWith("| Resource"))
                .map(line -> Arrays.stream(line.substring(1, line.length() - 1).split("\\|", -1))
                        .map(String::strip)
                        .toList())
                .toList();
        assertThat(rows).allSatisfy(row -> assertThat(row).hasSize(5).doesNotContain("", "none"));
        assertThat(rows.stream().filter(row -> row.get(1).contains("REST")).map(List::getFirst))
                .containsExactlyInAnyOrderElementsOf(byResource.keySet());
    }

    @Test
    void theTransfersAreWhatTheGateMetersAndTheirAllowanceStopsThemAll() {
        assertThat(operations)
                .filteredOn(operation -> TransferGate.covers(
                        operation.method(),
                        Permission.of(operation.permission()).orElse(null)))
                .containsExactlyElementsOf(of("transfers"));
        Tenant tenant = Tenant.signedUp(base, "used-up");
        plans.change(tenant.org(), entitlement -> entitlement.put("transfers_stopped", true));
        feed.refresh(tenant.org());

        for (Contract.Operation operation : of("transfers")) {
            if (!operation.id().contains("AccountData")) {
                assertExceeds(call(tenant, operation, Map.of("account", tenant.account())), "rest_bytes");
            }
        }

        Contract.Operation any = of("transfers").stream()
                .filter(one -> one.id().equals("getMessage"))
                .findFirst()
                .orElseThrow();
        plans.change(tenant.org(), entitlement -> entitlement.put("free_plan", false));
        restrict(tenant, "active", "none", "first_payment_due");
        assertThat(call(tenant, any, Map.of("account", tenant.account())).text("detail"))
                .contains("before a first payment", "Pay under Billing");

        // An account's export and import go on as the traffic of its clients, and end with that.
        restrict(tenant, "active", "stop_all", "allowance_used");
        for (Contract.Operation operation : of("transfers")) {
            assertExceeds(call(tenant, operation, Map.of("account", tenant.account())), "rest_bytes");
        }
    }

    @Test
    void whatStopsPublishingStopsItThroughRestToo() {
        Tenant tenant = Tenant.signedUp(base, "capped");
        restrict(tenant, "active", "stop_publish", "allowance_used");

        assertThat(of("transfers")).allSatisfy(operation -> {
            Answer answer = call(tenant, operation, Map.of("account", tenant.account()));
            assertThat(String.valueOf(answer.body()).contains("stop_publish is in force: allowance_used"))
                    .as(operation.id())
                    .isEqualTo(operation.changes());
        });
    }

    @Test
    void aSuspensionByStaffRefusesEveryOperationThatSpends() {
        Tenant tenant = Tenant.signedUp(base, "braked");
        allow(tenant, "accounts", -1);
        Map<String, String> ids = StandingTest.seeded(tenant);
        restrict(tenant, "suspended", "stop_all", "abuse");

        byResource.keySet().stream()
                .filter(resource -> !NOT_STOPPED.contains(resource))
                .flatMap(resource -> of(resource).stream())
                .forEach(operation -> assertThat(call(tenant, operation, ids).code())
                        .as(operation.id())
                        .isEqualTo("account_suspended"));
    }

    private static Answer call(Tenant tenant, Contract.Operation operation, Map<String, String> ids) {
        String path = Pattern.compile("\\{(\\w+)}")
                .matcher(operation.path())
                .replaceFirst(found -> ids.get(found.group(1)))
                .replaceAll("\\{\\w+}", "1");
        String query = operation.id().startsWith("tail") ? "?duration=0s" : "";
        return tenant.api()
                .unchecked(operation.method(), path + query, operation.changes() ? Map.of("x", 1) : null, Map.of());
    }
}
