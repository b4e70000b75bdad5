package io.penstock.controlplane.tenants.plan;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.PlanTest;
import io.penstock.controlplane.clients.accountservice.AccountService;
import io.penstock.controlplane.recovery.SnapshotSchedulesTest;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.Contract;
import io.penstock.controlplane.testing.PostgresResource;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.ResourceSeeds;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TestingAccountService;
import io.penstock.controlplane.testing.TestingBilling;
import io.penstock.controlplane.testing.TestingBroker;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a restriction does to the claims and to the API. */
@QuarkusTest
@TestProfile(QuickProfile.class)
public class StandingTest extends PlanTest {
    /** With every read and all of billing, this is what a suspended organisation may do. */
    private static final Pattern WHILE_SUSPENDED = Pattern.compile("(?!deleteRevocation)(delete|revoke|remove|purge).*"
            + "|closeOrganization|createRevocation|declineOffer|dismissOnboarding"
            + "|cancelSchedule|cancelRedrive|discard(Mqtt)?DeadLetters|declineStreamOffer"
            + "|check(Advisor|ScopeTemplate)|(dismiss|restore)Finding|kickConnection|stop(CollectingEdgeStream|MirroringAccount)"
            + "|lookUpSchema|check(Schema|Version)Compatibility|resetRegistry.*"
            + "|put(Sso|SignInPolicy)|(start|confirm|verify)SecondFactor");

    private static final Pattern ALSO_WHILE_RESTRICTED = Pattern.compile(
            "registerSchema|setRegistry.*|putSchemaBindings|putAuthCallout|"
                    + "(update|rotate).*|(pause|resume|reset|unpin)Consumer|(pause|resume|reset)Connector|deleteRevocation|redriveDeadLetters|promoteMirror|switchAccount");

    private static final Set<String> OF_NO_ORGANISATION = Set.of(
            "logout",
            "deleteMe",
            "changeName",
            "changePassword",
            "changeEmail",
            "confirmEmail",
            "createOrganization",
            "acceptInvitation",
            "previewInvitation");

    private final TestingAccountService accountService = bean(TestingAccountService.class);

    @AfterEach
    void bringBack() {
        accountService.down(false);
    }

    @Test
    void everyOperationOfTheDocumentIsRefusedUnlessItIsListed() {
        Tenant tenant = Tenant.signedUp(base, "standing");
        allow(tenant, "accounts", -1);
        Map<String, String> ids = seeded(tenant);

        restrict(tenant, "past_due", "none", "payment_overdue");
        assertRefused(tenant, ids, "payment_required", id -> false);
        restrict(tenant, "restricted", "block_growth", "payment_overdue");
        assertRefused(
                tenant,
                ids,
                "payment_required",
                id -> !WHILE_SUSPENDED.matcher(id).matches()
                        && !ALSO_WHILE_RESTRICTED.matcher(id).matches());
        Predicate<String> whileSuspended = id -> !WHILE_SUSPENDED.matcher(id).matches();
        restrict(tenant, "pending_deletion", "stop_all", "payment_overdue");
        assertRefused(tenant, ids, "payment_required", whileSuspended);
        restrict(tenant, "suspended", "stop_all", "abuse");
        assertRefused(tenant, ids, "account_suspended", whileSuspended);
    }

    /** The calls carry an unknown field and a stale ETag, so those that pass change nothing. */
    private static void assertRefused(Tenant tenant, Map<String, String> ids, String code, Predicate<String> refused) {
        List<Contract.Operation> operations = new Contract()
                .operations().stream()
                        .filter(one ->
                                one.changes() && !one.isPublic() && !one.path().startsWith("/v1/staff/"))
                        .filter(one -> !OF_NO_ORGANISATION.contains(one.id()))
                        .toList();
        assertThat(operations).hasSizeGreaterThan(70).allSatisfy(operation -> {
            String path = operation.path().replace("/me/tokens/{token}", "/me/tokens/{personal}");
            Matcher first = Pattern.compile("\\{(\\w+)}").matcher(path);
            path = first.replaceFirst(found -> ids.get(found.group(1))).replaceAll("\\{\\w+}", "1");
            Answer answer = tenant.api()
                    .unchecked(
                            operation.method(),
                            path,
                            "DELETE".equals(operation.method())
                                    ? null
                                    : Map.of("organization_id", tenant.org(), "x", 1),
                            Map.of("If-Match", "\"stale\""));
            boolean expected = !operation.permission().startsWith("billing:") && refused.test(operation.id());
            assertThat(code.equals(answer.code()))
                    .as(operation.id() + " " + answer.body())
                    .isEqualTo(expected);
        });
    }

    public static Map<String, String> seeded(Tenant tenant) {
        ApiClient api = tenant.api();
        String org = "/v1/orgs/" + tenant.org();
        Map<String, String> ids = new HashMap<>(Map.of(
                "org",
                tenant.org(),
                "project",
                tenant.project(),
                "account",
                tenant.account(),
                "group",
                tenant.group()));
        ids.put(
                "user",
                api.post(tenant.accountPath() + "/users", Map.of("name", "u")).text("id"));
        ResourceSeeds.add(tenant, bean(TestingBroker.class), ids);
        Map<String, String> named = Map.of("name", "n");
        ids.put("site", api.post(tenant.accountPath() + "/edge-sites", named).text("id"));
        Map<String, Object> device = Map.of("name", "d", "publish", List.of("a/#"));
        ids.put(
                "device",
                api.post(tenant.accountPath() + "/mqtt/devices", device, "Idempotency-Key", "device")
                        .text("device.id"));
        ids.put("rule", api.post(tenant.accountPath() + "/alert-rules", named).text("id"));
        tenant.token("viewer", "*");
        ids.put("service_account", api.get(org + "/service-accounts").text("data.0.id"));
        ids.put("token", api.get(org + "/tokens").text("data.0.id"));
        ids.put("assignment", api.get(org + "/role-assignments").text("data.0.id"));
        ids.put(
                "invitation",
                api.post(org + "/invitations", Map.of("email", "g@standing.test", "role", "viewer"))
                        .text("id"));
        Map<String, Object> token = Map.of("name", "p", "scopes", List.of("*"), "organization_id", tenant.org());
        ids.put(
                "personal",
                api.post("/v1/me/tokens", token, "Idempotency-Key", "k").text("token.id"));
        return ids;
    }

    @Test
    void restrictedOrganisationLowersButDoesNotRaise() {
        Tenant tenant = Tenant.signedUp(base, "restricted");
        restrict(tenant, "restricted", "block_growth", "payment_overdue");
        assertThat(setLimits(tenant, tenant.account(), storage(11 * GIB)).status())
                .isEqualTo(402);
        succeeded(setLimits(tenant, tenant.account(), storage(GIB)));
    }

    @Test
    void suspendedOrganisationReadsAndDeletesWhatIsProtectedButAdmitsNobody() {
        Tenant tenant = Tenant.signedUp(base, "suspended");
        String guest = UUID.randomUUID() + "@standing.test";
        tenant.api().post("/v1/orgs/" + tenant.org() + "/invitations", Map.of("email", guest, "role", "viewer"));
        succeeded(tenant.api().patch(tenant.accountPath(), Map.of("deletion_protection", true)));
        restrict(tenant, "suspended", "stop_all", "legal");

        succeeded(tenant.api().get(tenant.accountPath()));
        Map<String, String> join = Map.of("token", Tenant.invitationToken(guest), "password", "correct horse battery");
        assertThat(new ApiClient(base).post("/v1/signup/by-invitation", join).code())
                .isEqualTo("state_conflict");
        assertThat(tenant.api()
                        .patch(tenant.accountPath(), Map.of("deletion_protection", false, "name", "other"))
                        .status())
                .isEqualTo(403);
        succeeded(tenant.api().patch(tenant.accountPath(), Map.of("deletion_protection", false)));
        succeeded(tenant.api().delete(tenant.accountPath(), "If-Match", "*"));
    }

    @Test
    void budgetOfAProjectRestrictsItsAccountsOnlyNewOnesToo() {
        Tenant tenant = Tenant.signedUp(base, "budget");
        String project = tenant.api()
                .post("/v1/orgs/" + tenant.org() + "/projects", Map.of("name", "capped"))
                .text("id");
        plans.change(
                tenant.org(),
                entitlement -> entitlement
                        .putArray("project_restrictions")
                        .addObject()
                        .put("project_id", project)
                        .put("restriction", "stop_publish")
                        .put("reason", "budget_exceeded"));
        restrict(tenant, "active", "block_growth", "allowance_used");
        String account = succeeded(tenant.api().post("/v1/projects/" + project + "/accounts", Map.of("name", "new")))
                .text("id");

        awaitEnforced(tenant);
        assertThat(accountService.account(account).tags())
                .contains("penstock-restriction:stop_publish:budget_exceeded");
        assertThat(sent(tenant).tags()).contains("penstock-restriction:block_growth:allowance_used");
        assertThat(sent(tenant).limits().path("connections").asLong()).isEqualTo(100);
        assertThat(limits(tenant).at("/project_restrictions/0/project_id").asText())
                .isEqualTo(project);
    }

    @Test
    void case19SuspensionThatIsStoredButNotPushedShowsEnforcingAndIsFinished() {
        Tenant tenant = Tenant.signedUp(base, "case19");
        AccountService.AccountSpec before = sent(tenant);
        accountService.down(true);
        restrict(tenant, "suspended", "stop_all", "payment_overdue");
        assertThat(limits(tenant).path("enforcing").asBoolean()).isTrue();
        billing.down(true);
        accountService.down(false);

        awaitEnforced(tenant);
        AccountService.AccountSpec after = sent(tenant);
        assertThat(after.generation()).isGreaterThan(before.generation());
        assertThat(after.tags()).contains("penstock-restriction:stop_all:payment_overdue");
        assertThat(after.state()).isEqualTo("active");
        assertThat(after.limits().path("connections").asLong()).isZero();
        assertThat(after.limits().path("leaf_nodes").asLong()).isZero();
        assertThat(after.limits().path("jetstream")).isEqualTo(before.limits().path("jetstream"));
        assertThat(tenant.api().get(tenant.accountPath()).text("limits.connections"))
                .isEqualTo("100");
    }

    @Test
    void case20PaymentDuringASuspensionEndsActive() {
        Tenant tenant = Tenant.signedUp(base, "case20");
        AccountService.AccountSpec before = sent(tenant);
        JsonNode suspended = plans.standing(tenant.org(), "suspended", "stop_all", "payment_overdue");
        feed.round();

        // The payment is applied while an answer that still says suspended is on its way.
        billing.on("GET", "/orgs/\\w+/entitlement", call -> {
            plans.standing(tenant.org(), "active", "none", null);
            feed.round();
            return TestingBilling.json(200, suspended);
        });
        feed.refresh(tenant.org());

        awaitEnforced(tenant);
        assertThat(limits(tenant).at("/standing/state").asText()).isEqualTo("active");
        assertThat(sent(tenant).generation()).isEqualTo(before.generation() + 2);
        assertThat(sent(tenant).tags()).isEqualTo(before.tags());
        assertThat(sent(tenant).limits()).isEqualTo(before.limits());
    }

    @Test
    void ownerOfARestrictedOrganisationStartsNoOtherUntilItIsPaid() {
        Tenant tenant = Tenant.signedUp(base, "debtor");
        ApiClient developer = tenant.join(base, "developer", null);
        tenant.join(base, "owner", null);
        restrict(tenant, "restricted", "block_growth", "payment_overdue");
        Map<String, String> another = Map.of("name", "Fresh start");

        assertThat(tenant.api().post("/v1/orgs", another).status()).isEqualTo(402);
        String self = tenant.api().get("/v1/me").text("user.id");
        succeeded(tenant.api().delete("/v1/orgs/" + tenant.org() + "/members/" + self));
        assertThat(tenant.api().post("/v1/orgs", another).status()).isEqualTo(402);
        ApiClient alias = new ApiClient(base)
                .signIn(UUID.randomUUID().toString(), tenant.email().replace("@", "+2@"));
        assertThat(alias.get("/v1/me").body().at("/onboarding/bootstrap/steps")).isEmpty();
        assertThat(alias.post("/v1/orgs", another).status()).isEqualTo(402);
        succeeded(developer.post("/v1/orgs", another));

        restrict(tenant, "active", "none", null);
        succeeded(tenant.api().post("/v1/orgs", another));
    }

    private AccountService.AccountSpec sent(Tenant tenant) {
        return accountService.account(tenant.account());
    }

    private static void awaitEnforced(Tenant tenant) {
        await(() -> !limits(tenant).path("enforcing").asBoolean());
    }

    @Test
    void scheduledSnapshotsFailWhileTheOrganisationIsRestricted() throws SQLException {
        Tenant tenant = withASnapshotSchedule();
        for (String state : List.of("restricted", "suspended")) {
            restrict(tenant, state, "restricted".equals(state) ? "block_growth" : "stop_all", "payment_overdue");
            assertScheduledRunFails(tenant);
        }
        restrict(tenant, "past_due", "none", "payment_overdue");
        assertThat(SnapshotSchedulesTest.run(tenant).path("state").asText()).isEqualTo("ready");
        assertThat(tenant.api().get(tenant.accountPath() + "/snapshots").body().path("data"))
                .hasSize(1);
    }

    @Test
    void suspendedAccountIsReadButTakesNeitherChangesNorScheduledSnapshots() throws SQLException {
        Tenant tenant = withASnapshotSchedule();
        // No operation suspends a single account.
        PostgresResource.force("update account set state = 'suspended' where id = '" + tenant.account() + "'");

        succeeded(tenant.api().get(tenant.accountPath() + "/kv/B"));
        assertThat(tenant.api()
                        .post(tenant.accountPath() + "/kv", Map.of("name", "C"))
                        .code())
                .isEqualTo("account_suspended");
        assertScheduledRunFails(tenant);
    }

    private Tenant withASnapshotSchedule() {
        Tenant tenant = Tenant.signedUp(base, "snapshots");
        succeeded(tenant.api().post(tenant.accountPath() + "/kv", Map.of("name", "B")));
        succeeded(tenant.api()
                .post(
                        tenant.accountPath() + "/snapshot-schedules",
                        Map.of("stream", "KV_B", "every", "24h", "keep", 1)));
        return tenant;
    }

    private static void assertScheduledRunFails(Tenant tenant) throws SQLException {
        JsonNode run = SnapshotSchedulesTest.run(tenant);
        assertThat(run.path("state").asText()).isEqualTo("failed");
        assertThat(run.path("error").asText()).contains("suspended or restricted");
    }
}
