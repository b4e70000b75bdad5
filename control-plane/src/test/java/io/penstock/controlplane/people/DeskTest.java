package io.penstock.controlplane.people;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.PlanTest;
import io.penstock.controlplane.olddata.UnclaimedHolds;
import io.penstock.controlplane.platform.task.DueTasks;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.BillingSamples;
import io.penstock.controlplane.testing.Contract;
import io.penstock.controlplane.testing.PostgresResource;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TestingAccountService;
import io.penstock.controlplane.testing.TestingBilling;
import io.penstock.controlplane.testing.TestingBroker;
import io.penstock.controlplane.testing.TestingUserDirectory;
import io.penstock.support.sql.Sql;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.sql.SQLException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What staff read of organisations and people, and do to them. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class DeskTest extends PlanTest {
    private static final Map<String, String> NOTE = Map.of("note", "ticket 4711");

    private ApiClient staff;
    private ApiClient second;
    private Tenant tenant;
    private String path;

    @BeforeEach
    void prepare() {
        billing.on("POST", "/staff/tenants/.*", _ -> TestingBilling.json(200, BillingSamples.sample("Tenant")));
        staff = newStaff();
        second = newStaff();
        tenant = Tenant.signedUp(base, "desk");
        path = "/v1/staff/tenants/" + tenant.org();
    }

    @Test
    void findsAnyMemberByAddressOrNameAndLeadsToTheirOrganisations() {
        ApiClient member = tenant.join(base, "viewer", null);
        String id = idOf(member);
        String email = member.get("/v1/me").text("user.email");
        succeeded(member.post("/v1/me/actions/change-name", Map.of("name", "Łucja (100%) " + id.substring(20))));

        for (String query : List.of(
                email.toUpperCase(Locale.ROOT), "Someone <" + email + ">", " łUCJA (100%) " + id.substring(20))) {
            assertThat(staff.get("/v1/staff/people?query=" + query).body().findValuesAsText("id"))
                    .as(query)
                    .containsExactly(id);
        }
        assertThat(staff.get("/v1/staff/people?query=.*").body().path("data")).isEmpty();
        assertThat(staff.get("/v1/staff/people/" + id).text("organizations.0.id"))
                .isEqualTo(tenant.org());
        assertThat(staff.get(path + "/organization").body().findValuesAsText("email"))
                .containsExactly(tenant.email(), email);
    }

    @Test
    void staffSeeWhoDeletedAStreamButNoDetailsAndNoOtherTenant() {
        Tenant other = Tenant.signedUp(base, "neighbour");
        for (Tenant one : List.of(tenant, other)) {
            succeeded(one.api()
                    .post(one.accountPath() + "/streams", Map.of("name", "ORDERS", "description", "secret words")));
            succeeded(one.api().delete(one.accountPath() + "/streams/ORDERS", "If-Match", "*"));
        }

        Answer events = staff.get(path + "/events?query=Stream.Deleted");
        assertThat(events.body().findValuesAsText("actor")).containsExactly(tenant.email());
        assertThat(events.text("data.0.resource")).endsWith("/streams/ORDERS");
        assertThat(staff.get(path + "/events").raw().body())
                .doesNotContain("secret words", "127.0.0.1", other.account());
        String first = path + "/events?page[size]=1&query=ORDERS";
        assertThat(staff.get(first + "&page[after]=" + staff.get(first).text("page.next"))
                        .text("data.0.action"))
                .isEqualTo("stream.created");
    }

    @ParameterizedTest
    @ValueSource(strings = {"A request to delete tenant", "A prepayment", "An overpayment"})
    void theOtherStaffMembersAreMailedWhatWaitsForApproval(String what) {
        String asker = staff.get("/v1/me").text("user.email");
        String other = second.get("/v1/me").text("user.email");
        String former = new ApiClient(base)
                .signInAsStaff(UUID.randomUUID().toString(), UUID.randomUUID() + "@staff.test")
                .get("/v1/me")
                .text("user.email");
        ObjectNode credit = BillingSamples.sample("Credit")
                .put("state", "pending_approval")
                .put("origin", "prepayment")
                .put("reason", "Overpayment of INV-7");
        ObjectNode paid =
                BillingSamples.sample("Invoice").put("number", "INV-7").put("amount_due", 0);
        billing.on("POST", ".*/credits", _ -> TestingBilling.json(201, credit));
        billing.on("POST", ".*/mark-paid", _ -> TestingBilling.json(200, paid));
        billing.on(
                "GET",
                "/staff/pending-credits",
                _ -> TestingBilling.json(
                        200, Map.of("data", List.of(Map.of("org_id", tenant.org(), "credit", credit)))));

        succeeded(
                switch (what) {
                    case "A prepayment" ->
                        staff.post(path + "/credits", Map.of("amount", 900_000, "reason", "r", "prepaid", true));
                    case "An overpayment" ->
                        staff.post(
                                path + "/invoices/inv_1/actions/mark-paid",
                                Map.of("amount", 900_000, "reference", "r"));
                    default -> ask("delete_tenant", tenant.org(), null);
                });

        assertThat(mailAbout(other, "waits for your approval").getText()).contains(what + " waits", "/staff/approvals");
        List<String> mailed =
                bean(Tenancy.class).worker(() -> bean(Sql.class).list("select recipient from queued_mail", Sql.TEXT));
        assertThat(mailed).containsOnlyOnce(other).doesNotContain(asker, former);
    }

    @Test
    void aThrottleTellsTheOwnersWhatItMeans() {
        succeeded(staff.post(
                path + "/actions/throttle",
                Map.of("messages_per_second", 100, "bytes_per_second", 100_000, "note", "ticket")));

        assertThat(mailAbout(tenant.email(), "throttled").getText())
                .contains("100,000 bytes")
                .doesNotContain("ticket", "staff.test");
        assertThat(staffEvents()).contains("tenant.throttled");
    }

    @Test
    void ownersHearOfAnOverrideAndOfItsRemoval() {
        String override = path + "/overrides/streams";
        billing.on("PUT", ".*/overrides/.*", _ -> TestingBilling.json(200, BillingSamples.sample("LimitOverride")));
        billing.on("DELETE", ".*/overrides/.*", _ -> TestingBilling.noContent());

        succeeded(staff.call("PUT", override, Map.of("value", 1200, "note", "ticket"), Map.of()));
        assertThat(mailAbout(tenant.email(), "has changed").getText())
                .contains("streams to 1,200")
                .doesNotContain("ticket");
        succeeded(staff.delete(override));
        assertThat(mailAbout(tenant.email(), "applies again").getText()).contains("streams");
    }

    @Test
    void anOverrideOfTheMessageSizeThatNoNodeCarriesIsRefused() {
        Map<String, ?> tooLarge = Map.of("value", (8 << 20) + 1, "note", "ticket");

        assertThat(staff.call("PUT", path + "/overrides/payload_bytes", tooLarge, Map.of())
                        .text("invalid_parameters.0.reason"))
                .startsWith("at most 8 MiB");
    }

    @Test
    void theTenantsLimitsShowAHold() {
        assertThat(limits(tenant).path("held").asBoolean(true)).isFalse();
        hold();
        assertThat(limits(tenant).path("held").asBoolean()).isTrue();
    }

    @Test
    void aHeldTenantDeletesNothingByAnyRouteAndStaysSuspended() {
        String machine = tenant.api()
                .post("/v1/orgs/" + tenant.org() + "/service-accounts", Map.of("name", "ci"))
                .text("id");
        String token = tenant.api()
                .post(
                        "/v1/service-accounts/" + machine + "/tokens",
                        Map.of("name", "t", "scopes", List.of("*:read")),
                        "Idempotency-Key",
                        "k")
                .text("token.id");
        String request = ask("delete_tenant", tenant.org(), null).text("id");
        hold();

        assertThat(billing.calls()).anyMatch(call -> call.path().endsWith(tenant.org() + "/actions/suspend"));
        assertThat(new Contract().operations())
                .filteredOn(one -> one.path().matches("/v1/(accounts|projects|orgs)/.*")
                        && !one.permission().startsWith("billing"))
                .filteredOn(
                        one -> "DELETE".equals(one.method()) || one.path().matches(".*/actions/(purge|discard|close)"))
                .hasSizeGreaterThan(25)
                .allSatisfy(one -> {
                    String address = one.path()
                            .replace("{account}", tenant.account())
                            .replace("{project}", tenant.project())
                            .replace("{org}", tenant.org())
                            .replaceAll("\\{\\w+}", "1");
                    Answer answer = tenant.api().unchecked(one.method(), address, null, Map.of());
                    assertThat(answer.raw().body()).as(one.id()).contains("is on hold");
                });
        assertThat(List.of(
                        tenant.api().patch(tenant.accountPath(), Map.of("deletion_protection", false)),
                        tenant.api().post("/v1/me/actions/delete", Map.of("email", tenant.email())),
                        decide(second, request, "approve"),
                        decide(second, ask("erase_person", null, tenant.email()).text("id"), "approve")))
                .allSatisfy(answer -> assertThat(answer.text("params.state")).isEqualTo("held"));
        assertThat(staff.post(path + "/actions/restore", NOTE).text("detail")).contains("Release the hold");
        succeeded(tenant.api().delete("/v1/tokens/" + token, "If-Match", "*"));
        assertThat(mailAbout(tenant.email(), "is on hold").getText()).contains("messages cannot be read");

        succeeded(staff.post(path + "/actions/release-hold", NOTE));
        succeeded(tenant.api().delete(tenant.accountPath(), "If-Match", "*"));
        assertThat(staffEvents()).contains("tenant.held", "tenant.hold_released");
    }

    @Test
    void whatAHeldTenantDeletedEarlierIsPurgedOnlyAfterTheRelease() throws SQLException {
        succeeded(tenant.api()
                .post(tenant.accountPath() + "/streams", Map.of("name", "ORDERS", "subjects", List.of("orders"))));
        bean(TestingBroker.class).publish(tenant.account(), "orders", "kept");
        succeeded(tenant.api().delete(tenant.accountPath() + "/streams/ORDERS", "If-Match", "*"));
        succeeded(tenant.api().delete(tenant.accountPath(), "If-Match", "*"));
        hold();
        String own = " where org_id = '" + tenant.org() + "'";
        String purges = own + " and kind like '%.purge'";
        PostgresResource.force("update account set purge_at = now()" + own);
        PostgresResource.force("update stream_record set purge_at = now()" + own);
        PostgresResource.force("update due_task set due_at = now()" + purges);

        // A task that is only being run comes back after five minutes.
        await(() -> count("due_task" + purges + " and due_at > now() + interval '6 minutes'") == 2);
        assertThat(count("stream_record" + own)).isOne();
        assertThat(tenant.api().get(tenant.accountPath()).status()).isEqualTo(410);

        succeeded(staff.post(path + "/actions/release-hold", NOTE));
        PostgresResource.force("update due_task set due_at = now()" + purges);
        await(() -> tenant.api().get(tenant.accountPath()).status() == 404);
    }

    @Test
    void deletingATenantNeedsASecondStaffMemberAndClosesIt() {
        succeeded(tenant.api().patch(tenant.accountPath(), Map.of("deletion_protection", true)));
        restrict(tenant, "pending_deletion", "stop_all", "payment_overdue");
        String request = succeeded(ask("delete_tenant", tenant.org(), null)).text("id");

        assertThat(ask("delete_tenant", tenant.org(), null).code()).isEqualTo("already_exists");
        assertThat(decide(staff, request, "approve").text("detail")).contains("Another staff member");
        assertThat(pending()).contains(request);
        succeeded(tenant.api().get(tenant.accountPath()));

        assertThat(decide(second, request, "approve").text("state")).isEqualTo("approved");
        assertThat(tenant.api().get("/v1/orgs/" + tenant.org()).text("state")).isEqualTo("closed");
        assertThat(tenant.api().get(tenant.accountPath()).status()).isEqualTo(404);
        assertThat(mailAbout(tenant.email(), "was closed").getText())
                .contains("Penstock staff")
                .doesNotContain("staff.test");
        assertThat(staffEvents()).contains("organization.closed", "account.deleted");
        assertThat(staff.get("/v1/staff/audit?org_id=" + tenant.org()).text("data.0.action"))
                .isEqualTo("tenant.deleted");
        assertThat(pending()).doesNotContain(request);
    }

    @Test
    void aWithdrawnExpiredOrRunningRequestCannotBeApproved() throws SQLException {
        String withdrawn = ask("delete_tenant", tenant.org(), null).text("id");
        succeeded(decide(staff, withdrawn, "withdraw"));
        String request = succeeded(ask("delete_tenant", tenant.org(), null)).text("id");
        String row = " where id = '" + request + "'";

        assertThat(decide(second, withdrawn, "approve").text("detail")).contains("withdrawn");
        PostgresResource.force("update staff_request set busy_until = now() + interval '1 hour'" + row);
        assertThat(decide(second, request, "approve").text("detail")).contains("being carried out");
        PostgresResource.force(
                "update staff_request set busy_until = 'epoch', expires_at = now() - interval '1 second'" + row);
        assertThat(decide(second, request, "approve").text("detail")).contains("expired");
        assertThat(pending()).doesNotContain(withdrawn, request);
        succeeded(tenant.api().get(tenant.accountPath()));
    }

    @Test
    void anAppointmentMailsThePresentOwnersBeforeAndAfter() {
        Tenant heir = Tenant.signedUp(base, "heir");
        String request = succeeded(
                        ask("appoint_owner", tenant.org(), " " + heir.email().toUpperCase(Locale.ROOT)))
                .text("id");
        assertThat(mailAbout(tenant.email(), "was proposed").getText()).contains("heir-");
        assertThat(heir.api().get(tenant.accountPath()).status()).isEqualTo(404);

        succeeded(decide(second, request, "approve"));

        assertThat(heir.api()
                        .get("/v1/orgs/" + tenant.org() + "/members/" + idOf(heir.api()))
                        .text("role"))
                .isEqualTo("owner");
        mailAbout(tenant.email(), "has a new owner");
        assertThat(staffEvents()).contains("member.appointed_owner");
        assertThat(ask("appoint_owner", tenant.org(), heir.email()).text("detail"))
                .contains("owner already");
    }

    @Test
    void staffCannotAppointThemselvesOtherStaffOrSomebodyWhoBecameStaff() {
        assertThat(ask("appoint_owner", tenant.org(), idOf(staff)).text("detail"))
                .contains("yourself");
        assertThat(ask("appoint_owner", tenant.org(), idOf(second)).text("detail"))
                .contains("cannot appoint staff");
        assertThat(ask("appoint_owner", tenant.org(), "nobody@tenants.test").text("detail"))
                .contains("sign up first");

        String sub = UUID.randomUUID().toString();
        ApiClient hired = new ApiClient(base).signIn(sub, sub + "@members.test");
        String request =
                succeeded(ask("appoint_owner", tenant.org(), idOf(hired))).text("id");
        bean(TestingUserDirectory.class).makeStaff(sub);
        assertThat(decide(second, request, "approve").text("detail")).contains("cannot appoint staff");
        assertThat(hired.get(tenant.accountPath()).status()).isEqualTo(404);
    }

    @Test
    void aBlockStopsSessionsAndPersonalTokensAtOnceAndNobodyElse() {
        ApiClient member = tenant.join(base, "admin", null);
        String person = "/v1/staff/people/" + idOf(member);
        Map<String, Object> form = Map.of("name", "t", "scopes", List.of("*:read"), "organization_id", tenant.org());
        ApiClient token = ApiClient.withToken(
                base, member.post("/v1/me/tokens", form, "Idempotency-Key", "k").text("secret"));

        succeeded(staff.post(person + "/actions/block", NOTE));

        assertThat(List.of(member.get("/v1/me"), member.get(tenant.accountPath()), token.get(tenant.accountPath())))
                .allSatisfy(answer -> assertThat(answer.text("params.state")).isEqualTo("blocked"));
        Answer signIn = member.unchecked("GET", "/auth/login", null, Map.of());
        assertThat(signIn.header("Location")).endsWith("/signed-out?reason=blocked");
        assertThat(signIn.header("Set-Cookie")).contains("q_session=;");
        assertThat(mailAbout(tenant.email(), "was blocked").getText()).contains("still work until you revoke");
        succeeded(staff.post(person + "/actions/unblock", NOTE));
        succeeded(token.get(tenant.accountPath()));
        assertThat(staffEvents()).contains("member.blocked", "member.unblocked");
        for (ApiClient colleague : List.of(staff, newStaff())) {
            assertThat(staff.post("/v1/staff/people/" + idOf(colleague) + "/actions/block", NOTE)
                            .status())
                    .isEqualTo(409);
        }
    }

    @Test
    void erasingRemovesAMemberButLeavesNoOrganisationWithoutAnOwner() {
        Tenant own = Tenant.signedUp(base, "leaver");
        ApiClient member = own.api();
        String email = own.email();
        succeeded(tenant.api()
                .post("/v1/orgs/" + tenant.org() + "/invitations", Map.of("email", email, "role", "viewer")));
        succeeded(member.post("/v1/invitations/accept", Map.of("token", Tenant.invitationToken(email))));
        String owner = ask("erase_person", null, tenant.email()).text("id");
        assertThat(decide(second, owner, "approve").code()).isEqualTo("last_owner");
        succeeded(decide(second, owner, "withdraw"));

        String request = ask("erase_person", null, email).text("id");
        assertThat(decide(second, request, "approve").text("params.organizations.0"))
                .isEqualTo(own.org());
        succeeded(decide(second, ask("delete_tenant", own.org(), null).text("id"), "approve"));

        Answer erased = succeeded(decide(second, request, "approve"));

        assertThat(erased.raw().body()
                        + staff.get("/v1/staff/audit").body()
                        + staff.get(path + "/organization").body())
                .doesNotContain(email);
        assertThat(member.get("/v1/me").status()).isEqualTo(401);
        assertThat(staff.get("/v1/staff/people?query=" + email).body().path("data"))
                .isEmpty();
        assertThat(staffEvents()).contains("member.removed");
        mailAbout(email, "was erased");
    }

    @Test
    void aLostSecondFactorIsResetByTwoStaffMembers() throws SQLException {
        String id = idOf(tenant.api());
        assertThat(ask("reset_second_factor", null, id).text("detail")).contains("no second factor");
        PostgresResource.force("insert into second_factor values ('" + id + "', 'salt', true, 0, '')");
        String request = succeeded(ask("reset_second_factor", null, id)).text("id");
        assertThat(tenant.api().get(tenant.accountPath()).code()).isEqualTo("second_factor_required");

        succeeded(decide(second, request, "approve"));

        succeeded(tenant.api().anotherSession(null).get(tenant.accountPath()));
        mailAbout(tenant.email(), "second factor was reset");
        assertThat(staffEvents()).contains("member.second_factor_reset");
    }

    private ApiClient newStaff() {
        String sub = UUID.randomUUID().toString();
        bean(TestingUserDirectory.class).makeStaff(sub);
        return new ApiClient(base).signInAsStaff(sub, sub + "@staff.test");
    }

    @Test
    void aHoldIsInTheClaimsUntilItIsReleased() throws Exception {
        TestingAccountService accountService = bean(TestingAccountService.class);
        BooleanSupplier claimed = () -> accountService.account(tenant.account()) != null
                && accountService.account(tenant.account()).tags().contains("penstock.legal_hold");
        hold();
        await(claimed);
        succeeded(staff.post(path + "/actions/release-hold", NOTE));
        await(() -> !claimed.getAsBoolean());

        // This is all that 0.6.0 does.
        PostgresResource.force("update organization set held_since = now() where id = '" + tenant.org() + "'");
        bean(UnclaimedHolds.class).round();
        await(claimed);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "account.failover",
                "failback.run",
                "republish.run",
                "republish.values",
                "connector.cleanup",
                "object.upload"
            })
    void workThatRemovesDataWaitsUnderAHold(String kind) {
        hold();
        bean(Tenancy.class).runAs(tenant.org(), scope -> {
            bean(DueTasks.class).add(scope, kind, tenant.account(), tenant.account(), Instant.now());
            return null;
        });
        String postponed = "due_task where kind = '" + kind + "' and ref = '" + tenant.account()
                + "' and attempts = 0 and due_at > now() + interval '8 minutes'";
        await(() -> count(postponed) == 1);
    }

    private void hold() {
        succeeded(staff.post(path + "/actions/hold", Map.of("reason", "legal", "note", "ticket 4711")));
    }

    private Answer ask(String action, String org, String person) {
        Map<String, String> form = new HashMap<>(Map.of("action", action, "note", "ticket 4711"));
        if (org != null) {
            form.put("tenant_id", org);
        }
        if (person != null) {
            form.put("person", person);
        }
        return staff.post("/v1/staff/requests", form);
    }

    private static Answer decide(ApiClient who, String request, String decision) {
        return who.post("/v1/staff/requests/" + request + "/actions/" + decision, null);
    }

    private List<String> pending() {
        return staff.get("/v1/staff/requests?state=pending").body().findValuesAsText("id");
    }

    private static String idOf(ApiClient person) {
        return person.get("/v1/me").text("user.id");
    }

    private long count(String rows) {
        return bean(Tenancy.class)
                .runAs(tenant.org(), _ -> bean(Sql.class).one("select count(*) from " + rows, Sql.LONG));
    }

    /** The actions by staff in the tenant's own log, which must name neither the staff member nor their note or address. */
    private List<String> staffEvents() {
        List<JsonNode> events = tenant.api()
                .get("/v1/orgs/" + tenant.org() + "/audit-events")
                .body()
                .path("data")
                .valueStream()
                .filter(event -> "staff".equals(event.at("/actor/id").asText()))
                .toList();
        assertThat(events.toString()).doesNotContain("ticket", "staff.test", "127.0.0.1");
        return events.stream().map(event -> event.path("action").asText()).toList();
    }
}
