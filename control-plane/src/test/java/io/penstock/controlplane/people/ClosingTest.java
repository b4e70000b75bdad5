package io.penstock.controlplane.people;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.PlanTest;
import io.penstock.controlplane.tenants.plan.DirectoryFeed;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.BillingSamples;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TestingBroker;
import io.penstock.support.mail.MailText;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** An owner closes an organisation. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class ClosingTest extends PlanTest {
    @Test
    void closingDeletesTheAccountsTellsBillingAndCannotBeUndone() {
        Tenant tenant = Tenant.signedUp(base, "closes");
        String org = "/v1/orgs/" + tenant.org();
        ApiClient machine = ApiClient.withToken(base, tenant.token("viewer", "*:read"));

        succeeded(close(tenant, tenant.api()));
        succeeded(close(tenant, tenant.api()));

        assertThat(tenant.api().get(org).text("state")).isEqualTo("closed");
        Answer gone = tenant.api().get(tenant.accountPath());
        assertThat(gone.code()).isEqualTo("not_found");
        assertThat(gone.text("detail")).doesNotContain("restore");
        assertThat(Instant.parse(gone.text("params.purge_at")))
                .isBefore(Instant.parse(gone.text("params.deleted_at")).plus(Duration.ofHours(2)));
        bean(DirectoryFeed.class).flush(tenant.org());
        assertThat(plans.entry(tenant.org()).path("closed").asBoolean()).isTrue();
        assertThat(machine.get(org).status()).isIn(401, 404);
        assertThat(List.of(
                        createAccount(tenant, "again", Map.of()),
                        tenant.api().post(org + "/projects", Map.of("name", "again")),
                        tenant.api().post(tenant.accountPath() + "/actions/restore", Map.of())))
                .allSatisfy(answer -> assertThat(answer.text("params.state")).isEqualTo("closed"));
    }

    @Test
    void closingNeedsAnOwnerTheNameAndUnprotectedAccounts() {
        Tenant tenant = Tenant.signedUp(base, "stays");
        assertThat(close(tenant, tenant.join(base, "admin", null)).status()).isEqualTo(403);
        assertThat(close(tenant, Tenant.signedUp(base, "stranger").api()).status())
                .isEqualTo(404);
        assertThat(tenant.api()
                        .post("/v1/orgs/" + tenant.org() + "/actions/close", Map.of("name", "another"))
                        .code())
                .isEqualTo("validation_failed");
        succeeded(tenant.api().patch(tenant.accountPath(), Map.of("deletion_protection", true)));
        assertThat(close(tenant, tenant.api()).code()).isEqualTo("deletion_protected");
        restrict(tenant, "suspended", "stop_all", "legal");
        assertThat(close(tenant, tenant.api()).code()).isEqualTo("account_suspended");
        succeeded(tenant.api().get(tenant.accountPath()));
    }

    @Test
    void aProtectedStreamOrBucketStopsTheClosingAndADeletedOneDoesNot() {
        Tenant tenant = Tenant.signedUp(base, "guards");
        String account = tenant.accountPath();
        succeeded(tenant.api().post(account + "/streams", Map.of("name", "S", "deletion_protection", true)));
        succeeded(tenant.api().post(account + "/kv", Map.of("name", "b", "deletion_protection", true)));

        Answer refused = close(tenant, tenant.api());
        assertThat(refused.code()).isEqualTo("deletion_protected");
        assertThat(refused.text("detail")).contains("KV_b, S.");

        for (String path : List.of("/streams/S", "/kv/b")) {
            succeeded(tenant.api().patch(account + path, Map.of("deletion_protection", false), "If-Match", "*"));
        }
        bean(TestingBroker.class).publish(tenant.account(), "S", "x");
        succeeded(tenant.api().delete(account + "/streams/S", "If-Match", "*"));
        succeeded(close(tenant, tenant.api()));
    }

    @Test
    void aStreamThatDoesNotAnswerStopsTheClosing() {
        Tenant tenant = Tenant.signedUp(base, "silent");
        bean(TestingBroker.class).answers(tenant.account()).on("STREAM.LIST", "total:1,missing:['S']");
        assertThat(close(tenant, tenant.api()).text("detail")).contains("S of the account", "may be protected");
    }

    @Test
    void everyMemberIsMailed() {
        Tenant tenant = Tenant.signedUp(base, "tells");
        String member = tenant.join(base, "viewer", null).get("/v1/me").text("user.email");
        succeeded(tenant.api().patch("/v1/orgs/" + tenant.org(), Map.of("name", " A <b> ")));
        succeeded(close(tenant, tenant.api()));
        for (String address : List.of(tenant.email(), member)) {
            assertThat(mailAbout(address, "was closed").getHtml())
                    .contains("Organisation: A &lt;b&gt;<br>", MailText.unlinked(tenant.email()), "deleted");
        }
    }

    @Test
    void closingShedsNoDebt() {
        Tenant tenant = Tenant.signedUp(base, "owes");
        succeeded(close(tenant, tenant.api()));
        restrict(tenant, "suspended", "stop_all", "payment_overdue");

        assertThat(tenant.api().post("/v1/orgs", Map.of("name", "fresh")).code())
                .isEqualTo("payment_required");
        BillingSamples.install(billing);
        succeeded(tenant.api().get("/v1/orgs/" + tenant.org() + "/invoices"));
    }

    @Test
    void lastOwnerOfAClosedOrganisationMayDeleteTheLogin() {
        Tenant tenant = Tenant.signedUp(base, "leaves");
        tenant.join(base, "viewer", null);
        succeeded(close(tenant, tenant.api()));
        succeeded(tenant.api().post("/v1/me/actions/delete", Map.of("email", tenant.email())));
    }

    private static Answer close(Tenant tenant, ApiClient caller) {
        String org = "/v1/orgs/" + tenant.org();
        return caller.post(
                org + "/actions/close", Map.of("name", tenant.api().get(org).text("name") + " "));
    }
}
