package io.penstock.controlplane.people;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.controlplane.PlanTest;
import io.penstock.controlplane.activity.connection.NodeQuestions;
import io.penstock.controlplane.clients.accountservice.AccountService.LedgerEntry;
import io.penstock.controlplane.people.desk.ExpiryPolicy;
import io.penstock.controlplane.people.desk.IdleExpiry;
import io.penstock.controlplane.testing.PostgresResource;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TestingAccountService;
import io.penstock.controlplane.testing.TestingBilling;
import io.penstock.controlplane.testing.TestingNodeQuestions;
import io.quarkus.mailer.MockMailbox;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.sql.SQLException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Idle Free organisations expire after two warnings, and only on evidence. Days count from the sign-up. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class IdleExpiryTest extends PlanTest {
    private static final ExpiryPolicy AFTER_90_DAYS = ExpiryPolicy.of(Optional.of("90d"));
    private static final ExpiryPolicy UNSET = ExpiryPolicy.of(Optional.empty());
    private static final ExpiryPolicy NEVER = ExpiryPolicy.of(Optional.of("never"));

    private final IdleExpiry expiry = bean(IdleExpiry.class);
    private final Instant start = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    private final Map<String, Object> report = Collections.synchronizedMap(new HashMap<>());
    private Tenant tenant;

    @BeforeEach
    void prepare() {
        tenant = Tenant.signedUp(base, "idle");
        report.putAll(Map.of("may_expire", true, "usage_complete", true));
        report.put("active_until", null);
        billing.on("GET", "/staff/tenants/" + tenant.org() + "/idleness", _ -> TestingBilling.json(200, report));
    }

    @Test
    void itIsDeletedThirtyDaysAfterTheFirstWarningAndSevenAfterTheSecond() {
        checkOn(89);
        assertThat(warnings()).isZero();
        checkOn(91, 92, 113);
        assertThat(warnings()).isOne();
        checkOn(114, 120);
        assertThat(warnings()).isEqualTo(2);
        assertThat(isClosed()).isFalse();

        expiry.round(AFTER_90_DAYS, Clock.fixed(day(121), ZoneOffset.UTC));

        assertThat(isClosed()).isTrue();
        assertThat(tenant.api().get(tenant.accountPath()).status()).isEqualTo(404);
    }

    @Test
    void anOrganisationThatNeverPaidIsDeletedAfterBothWarningsWithoutAnySettingAndDespiteSignIns() throws SQLException {
        report.putAll(Map.of("may_expire", false, "unpaid_since", start.toString()));
        restrict(tenant, "pending_deletion", "stop_all", "payment_overdue");

        roundsByDefaultOn(1, 23);
        assertThat(bean(MockMailbox.class).getMailsSentTo(tenant.email()))
                .filteredOn(mail -> mail.getSubject().contains("will be deleted"))
                .singleElement()
                .matches(mail -> mail.getText().contains("To keep it, pay them"));
        PostgresResource.force(
                "update app_user set last_login_at = '" + day(23) + "' where email = '" + tenant.email() + "'");
        roundsByDefaultOn(24, 30);
        assertThat(warnings()).isEqualTo(2);
        assertThat(isClosed()).isFalse();

        roundsByDefaultOn(31);

        assertThat(isClosed()).isTrue();
    }

    @Test
    void aPaymentEndsTheCountdownAndIdlenessStartsNoneUnlessItIsTurnedOn() {
        report.put("unpaid_since", start.toString());
        expiry.check(tenant.org(), UNSET, day(1));
        expiry.check(tenant.org(), UNSET, day(24));
        report.remove("unpaid_since");

        expiry.check(tenant.org(), UNSET, day(31));
        expiry.check(tenant.org(), UNSET, day(400));

        assertThat(isClosed()).isFalse();
        assertThat(warnings()).isEqualTo(2);
    }

    @Test
    void aHoldKeepsAnOrganisationThatNeverPaid() throws SQLException {
        report.put("unpaid_since", start.toString());
        expiry.check(tenant.org(), UNSET, day(1));
        expiry.check(tenant.org(), UNSET, day(24));
        PostgresResource.force("update organization set held_since = now() where id = '" + tenant.org() + "'");

        expiry.check(tenant.org(), UNSET, day(31));

        assertThat(warnings()).isEqualTo(2);
        assertThat(isClosed()).isFalse();
    }

    @Test
    void neverEndsTheCountdownOfAnOrganisationThatNeverPaidAndStartsNone() {
        report.put("unpaid_since", start.toString());
        expiry.check(tenant.org(), UNSET, day(1));
        expiry.check(tenant.org(), UNSET, day(24));

        for (int number : List.of(31, 40, 63, 70)) {
            expiry.round(NEVER, Clock.fixed(day(number), ZoneOffset.UTC));
        }

        assertThat(isClosed()).isFalse();
        assertThat(warnings()).isEqualTo(2);
        assertThat(tenant.api()
                        .get("/v1/orgs/" + tenant.org() + "/audit-events")
                        .body()
                        .toString())
                .contains("organization.expiry_cancelled");
    }

    @ParameterizedTest
    @ValueSource(strings = {"90", "6d", "off"})
    void aShortOrUnreadableIdleTimeIsRefusedByName(String setting) {
        assertThatThrownBy(() -> ExpiryPolicy.of(Optional.of(setting)))
                .hasMessageStartingWith("penstock.idle-expiry.after must be at least 7d, never, or unset");
    }

    @Test
    void aShareKeepsAnIdleOrganisationButNotOneThatNeverPaid() {
        Tenant reader = Tenant.signedUp(base, "reader");
        String export = tenant.api()
                .post(
                        tenant.accountPath() + "/exports",
                        Map.of("name", "orders", "subject", "orders.>", "type", "stream"))
                .text("id");
        String key = reader.api().get(reader.accountPath()).text("public_key");
        String share = tenant.api()
                .post("/v1/exports/" + export + "/shares", Map.of("target_public_key", key))
                .text("id");
        assertThat(reader.api()
                        .post(
                                reader.accountPath() + "/imports",
                                Map.of("name", "orders", "type", "stream", "share_id", share))
                        .status())
                .isEqualTo(201);
        checkOn(91, 114, 121);
        assertThat(warnings()).isZero();

        report.put("unpaid_since", day(121).toString());
        checkOn(122, 145, 152);

        assertThat(isClosed()).isTrue();
    }

    private void roundsByDefaultOn(int... days) {
        for (int number : days) {
            expiry.round(UNSET, Clock.fixed(day(number), ZoneOffset.UTC));
        }
    }

    @Test
    void theWarningNamesTheOrganisationAsText() throws SQLException {
        PostgresResource.force("update organization set name = '<i>Shop</i>' where id = '" + tenant.org() + "'");

        checkOn(91);

        assertThat(bean(MockMailbox.class).getMailsSentTo(tenant.email()))
                .filteredOn(mail -> mail.getSubject().contains("will be deleted"))
                .singleElement()
                .satisfies(mail -> {
                    assertThat(mail.getText()).startsWith("Organisation: <i>Shop</i>");
                    assertThat(mail.getHtml()).contains("&lt;i&gt;Shop");
                });
    }

    @Test
    void aClientOrASignInEndsTheCountdown() throws SQLException {
        checkOn(91, 114);
        report.put("active_until", day(115).toString());
        checkOn(121, 122, 204);
        assertThat(warnings()).isEqualTo(2);

        checkOn(206, 229);
        PostgresResource.force(
                "update app_user set last_login_at = '" + day(230) + "' where email = '" + tenant.email() + "'");
        checkOn(236, 237);
        assertThat(warnings()).isEqualTo(4);
        assertThat(isClosed()).isFalse();
    }

    @Test
    void missingUsageStopsItAndALongStopStartsItAgain() {
        checkOn(91, 114);
        billing.down(true);
        checkOn(121);
        billing.down(false);
        report.put("usage_complete", false);
        checkOn(122);
        report.put("usage_complete", true);
        checkOn(129, 130);

        assertThat(isClosed()).isFalse();
        assertThat(warnings()).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"connections", "leaf_links"})
    void aClientOnANodeThatReportsNoUsageEndsTheCountdown(String kind) {
        checkOn(91, 114);
        bean(TestingNodeQuestions.class)
                .answer(
                        tenant.account(),
                        NodeQuestions.Operation.TRAFFIC,
                        "\"%s\":1,\"since\":\"%s\"".formatted(kind, start));
        checkOn(121, 122);

        assertThat(isClosed()).isFalse();
        assertThat(warnings()).isEqualTo(2);
    }

    @Test
    void aClientThatBillingMissedAndThatHasLeftPreventsTheWarning() {
        String issuance = tenant.api()
                .post(tenant.accountPath() + "/credentials", Map.of("name", "job"), "Idempotency-Key", "k")
                .text("issuance.id");
        bean(TestingAccountService.class)
                .connected(tenant.account(), new LedgerEntry(issuance, day(1), day(80), "go", "1.55.0", "203.0.113.7"));

        checkOn(91);

        assertThat(warnings()).isZero();
    }

    @Test
    void aNodeThatDoesNotAnswerStopsIt() {
        checkOn(91, 114);
        bean(TestingNodeQuestions.class).loseNode(tenant.account());
        checkOn(121);

        assertThat(isClosed()).isFalse();
    }

    @Test
    void aDebtEndsTheCountdown() {
        checkOn(91, 114);
        report.put("may_expire", false);
        checkOn(121);
        report.put("may_expire", true);
        checkOn(122);

        assertThat(isClosed()).isFalse();
        assertThat(warnings()).isEqualTo(3);
    }

    @Test
    void aHoldEndsTheCountdown() throws SQLException {
        checkOn(91, 114);
        PostgresResource.force("update organization set held_since = now() where id = '" + tenant.org() + "'");
        checkOn(121);
        PostgresResource.force("update organization set held_since = null where id = '" + tenant.org() + "'");
        checkOn(122);

        assertThat(isClosed()).isFalse();
    }

    @Test
    void aBlockedOwnerCannotAnswerSoNothingExpires() throws SQLException {
        PostgresResource.force("update app_user set blocked_since = now() where email = '" + tenant.email() + "'");
        checkOn(91, 114, 121, 128);

        assertThat(isClosed()).isFalse();
        assertThat(warnings()).isZero();
    }

    @Test
    void aWarningThatOneOwnerDoesNotGetStopsItAndIsNotRepeatedToTheOthers() throws SQLException {
        String other = tenant.join(base, "owner", null).get("/v1/me").text("user.id");
        PostgresResource.force("update app_user set email = 'no address' where id = '" + other + "'");

        checkOn(91, 114, 121, 128);

        assertThat(isClosed()).isFalse();
        assertThat(warnings()).isOne();
    }

    private Instant day(int number) {
        return start.plus(Duration.ofDays(number));
    }

    private void checkOn(int... days) {
        for (int number : days) {
            expiry.check(tenant.org(), AFTER_90_DAYS, day(number));
        }
    }

    private long warnings() {
        return List.copyOf(bean(MockMailbox.class).getMailsSentTo(tenant.email())).stream()
                .filter(mail -> mail.getSubject().contains("will be deleted"))
                .count();
    }

    private boolean isClosed() {
        return "closed".equals(tenant.api().get("/v1/orgs/" + tenant.org()).text("state"));
    }
}
