package io.penstock.controlplane.platform;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.Await;
import io.penstock.controlplane.testing.PostgresResource;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TestingBilling;
import io.penstock.controlplane.testing.TestingReceiver;
import io.quarkus.mailer.Mail;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The bounds of mail to strangers, its links and its meter. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class MailLimitsTest extends ApiTest {
    /** The profile multiplies every limit by this. */
    private static final int FACTOR = 1000;

    private final String name = "stranger-" + UUID.randomUUID();
    private final String stranger = name + "@outside.test";
    private Tenant tenant;

    @BeforeEach
    void prepare() {
        tenant = Tenant.signedUp(base, "inviter");
    }

    @AfterEach
    void forgetCounts() throws SQLException {
        PostgresResource.force("delete from mail_count");
        bean(TestingBilling.class).reset();
    }

    @Test
    void invitingAndWithdrawingEndsAtTheOrganisationsLimitAlsoInParallel() throws SQLException {
        Answer first = invite(tenant.api(), tenant, stranger);
        tenant.api().delete("/v1/invitations/" + first.text("id"));
        leave("invitation:organization", 100, 2);

        List<Answer> answers = IntStream.range(0, 6)
                .mapToObj(i -> CompletableFuture.supplyAsync(
                        () -> invite(tenant.api(), tenant, i + stranger), Thread::startVirtualThread))
                .toList()
                .stream()
                .map(CompletableFuture::join)
                .toList();

        assertThat(answers).extracting(Answer::status).containsExactlyInAnyOrder(201, 201, 429, 429, 429, 429);
        assertRefused(invite(tenant.api(), tenant, stranger), "organization");
        assertThat(outbound(tenant)).containsEntry("invitation", 3L);
        assertThat(invite(stranger).status()).isEqualTo(201);

        PostgresResource.force("update mail_count set ends_at = now()");
        assertThat(invite(tenant.api(), tenant, stranger).status()).isEqualTo(201);
    }

    @Test
    void aPersonsLimitCoversResendsAndTheirServiceAccounts() throws SQLException {
        String id = invite(tenant.api(), tenant, stranger).text("id");
        leave("invitation:person", 150, 0);
        PostgresResource.force(
                "update invitation set last_sent_at = now() - interval '2 minutes' where id = '" + id + "'");

        assertRefused(tenant.api().post("/v1/invitations/" + id + "/actions/resend", null), "person");
        assertRefused(invite(ApiClient.withToken(base, tenant.token("admin", "*")), tenant, "b" + stranger), "person");
    }

    @Test
    void spellingsOfAMailboxCountAsOneAndOnePersonCannotUseItUp() throws SQLException {
        invite(tenant.api(), tenant, stranger);
        leave("invitation:person_and_recipient", 10, 0);
        assertRefused(invite(tenant.api(), tenant, name + "+2@Outside.Test"), "person_and_recipient");
        assertThat(invite(stranger).status()).isEqualTo(201);

        leave("invitation:recipient", 30, 0);
        assertRefused(invite(name + "+3@outside.test"), "recipient");
        assertThat(new ApiClient(base)
                        .post("/v1/signup", Map.of("email", stranger))
                        .status())
                .isEqualTo(202);
        mailAbout(stranger, "is your Penstock code");
    }

    @Test
    void codesAndSignUpMailsAreBoundedForTheRecipient() throws SQLException {
        assertThat(channel(tenant, stranger).status()).isEqualTo(201);
        leave("channel_code:recipient", 30, 0);
        assertRefused(channel(Tenant.signedUp(base, "other"), name + "+x@outside.test"), "recipient");

        new ApiClient(base).post("/v1/signup", Map.of("email", stranger));
        leave("sign_up:recipient", 30, 0);
        assertRefused(new ApiClient(base).post("/v1/signup", Map.of("email", stranger)), "recipient");
    }

    @Test
    void aStoredNameGivesNoLinkNotEvenToTheConsole() throws SQLException {
        PostgresResource.force("update organization set name = 'Pay at https://pay.example or ｐａｙ。example"
                + " http://penstock.test/sso/x' where id = '" + tenant.org() + "'");
        invite(tenant.api(), tenant, stranger);

        Mail mail = mail(stranger, 1);
        assertThat(List.of(mail.getSubject(), mail.getText(), mail.getHtml()))
                .allSatisfy(part -> assertThat(part)
                        .contains("Pay at https[:]//pay[.]example or pay[.]example http[:]//penstock[.]test/sso/x")
                        .doesNotContain("tenants.test"));
        assertThat(mail.getText()).contains("\nhttp://penstock.test/invitation#token=");
        assertThat(mail.getHtml()).containsOnlyOnce("href=").contains("href=\"http://penstock.test/invitation#token=");
    }

    @Test
    void fullWidthMarkupInANameStaysText() throws SQLException {
        PostgresResource.force("update organization set name = '＜a/href=＂x＆＃46;y＂＞pay.now＜/a＞ R&D &lt; <b>'"
                + " where id = '" + tenant.org() + "'");
        invite(tenant.api(), tenant, stranger);

        assertThat(mail(stranger, 1).getHtml())
                .containsOnlyOnce("<a")
                .contains("&lt;a/href=&quot;x&amp;#46;y&quot;&gt;pay[.]now&lt;/a&gt; R&amp;D &amp;lt; &lt;b&gt;");
    }

    @Test
    void staffSeeOneTenantsCountsWithOrWithoutBilling() {
        channel(tenant, stranger);
        assertThat(outbound(tenant)).containsEntry("channel_code", 1L).doesNotContainKey("billing_mail");
        assertThat(outbound(Tenant.signedUp(base, "quiet")).values()).containsOnly(0L);

        TestingBilling billing = bean(TestingBilling.class);
        billing.configured(true);
        billing.on(
                "GET",
                "/staff/tenants/" + tenant.org() + "/mails",
                _ -> TestingBilling.json(200, Map.of("today", 4, "month", 9)));
        assertThat(outbound(tenant)).containsEntry("billing_mail", 9L);
    }

    @Test
    void aSuspensionByStaffStopsInvitationsCodesAndQueuedNotices() throws IOException, SQLException {
        String channels = "/v1/orgs/" + tenant.org() + "/notification-channels";
        String ofTenant = " where org_id = '" + tenant.org() + "'";
        try (TestingReceiver receiver = new TestingReceiver(TestingReceiver.ALLOWED)) {
            Map<String, String> hook = Map.of("name", "hook", "type", "webhook", "url", receiver.url());
            List<String> paths = List.of(
                    channels + "/"
                            + tenant.api()
                                    .post(channels, hook, "Idempotency-Key", "k")
                                    .text("id"),
                    channels + "/" + channel(tenant, tenant.email()).text("id"));
            paths.forEach(path -> tenant.api().post(path + "/actions/test", null));
            paths.forEach(
                    path -> assertThat(finished(path).text("data.0.state")).isEqualTo("delivered"));

            PostgresResource.force("""
                    update entitlement set document = jsonb_set(cast(document as jsonb), '{standing}',
                      '{"state": "suspended", "restriction": "stop_all", "reason": "abuse"}')""" + ofTenant);
            PostgresResource.force("update alert_delivery set state = 'PENDING', due_at = now()" + ofTenant);

            paths.forEach(
                    path -> assertThat(finished(path).text("data.0.error")).contains("suspended"));
            assertThat(receiver.requests()).hasSize(1);
        }
        assertThat(List.of(invite(tenant.api(), tenant, stranger), channel(tenant, stranger)))
                .extracting(Answer::code)
                .containsOnly("account_suspended");
        assertThat(outbound(tenant)).containsEntry("webhook", 1L).containsEntry("alert_mail", 1L);
    }

    private Answer finished(String channel) {
        return Await.until(Duration.ofSeconds(60), () -> {
            Answer log = tenant.api().get(channel + "/deliveries");
            return "pending".equals(log.text("data.0.state")) ? null : log;
        });
    }

    /** The 30 days' counts by kind, as staff read them. */
    private Map<String, Long> outbound(Tenant of) {
        JsonNode counts = new ApiClient(base)
                .signInAsStaff(UUID.randomUUID().toString(), "mail@staff.test")
                .get("/v1/staff/tenants/" + of.org() + "/outbound")
                .body()
                .path("counts");
        return counts.valueStream()
                .collect(Collectors.toMap(
                        row -> row.path("kind").asText(),
                        row -> row.path("month").asLong()));
    }

    /** Raises the counts that exist until {@code room} mails are left. */
    private static void leave(String counts, int limit, int room) throws SQLException {
        PostgresResource.force(
                "update mail_count set count = " + (limit * FACTOR - room) + " where key like '" + counts + ":%'");
    }

    private static void assertRefused(Answer answer, String limit) {
        assertThat(answer.code()).isEqualTo("rate_limited");
        assertThat(answer.text("params.limit")).isEqualTo(limit);
        assertThat(answer.text("detail")).contains("Try again in 24 h");
        assertThat(Long.parseLong(answer.header("Retry-After"))).isBetween(80_000L, 86_400L);
    }

    /** From a new organisation. */
    private Answer invite(String address) {
        Tenant other = Tenant.signedUp(base, "other");
        return invite(other.api(), other, address);
    }

    private static Answer invite(ApiClient who, Tenant to, String address) {
        return who.post("/v1/orgs/" + to.org() + "/invitations", Map.of("email", address, "role", "viewer"));
    }

    private static Answer channel(Tenant of, String address) {
        return of.api()
                .post(
                        "/v1/orgs/" + of.org() + "/notification-channels",
                        Map.of("name", "pager", "type", "email", "email", address));
    }
}
