package io.penstock.controlplane.people;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.PlanTest;
import io.penstock.controlplane.clients.billing.Billing;
import io.penstock.controlplane.tenants.plan.DirectoryFeed;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.Await;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.TestingBilling;
import io.penstock.controlplane.testing.TestingUserDirectory;
import io.penstock.support.mail.MailText;
import io.quarkus.mailer.MockMailbox;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Changes of one's name, address and password. The sessions here keep their first claims, like an ID token before its renewal. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class ProfileTest extends PlanTest {
    private static final String ACTIONS = "/v1/me/actions/";
    private static final String PASSWORD = "the first password";

    private final TestingUserDirectory directory = bean(TestingUserDirectory.class);
    private final String sub = UUID.randomUUID().toString();
    private final String former = "former-" + sub + "@persons.test";
    private final String next = "next-" + sub + "@persons.test";
    private ApiClient api;
    private String org;

    @BeforeEach
    void signIn() {
        billing.on("POST", "/owner-moves", _ -> TestingBilling.noContent());
        directory.add(sub, former, PASSWORD);
        api = new ApiClient(base).signIn(sub, former);
        await(() -> "ready".equals(api.get("/v1/me").text("onboarding.bootstrap.state")));
        org = api.get("/v1/me").text("onboarding.bootstrap.organization_id");
    }

    @Test
    void anAddressChangesOnlyOnceBillingHasConfirmed() {
        String code = code();
        for (String body : List.of("", "<h1>Not Found</h1>", "{}")) {
            billing.on(
                    "POST",
                    "/owner-moves",
                    _ -> new Billing.Answer(404, Map.of(), body.getBytes(StandardCharsets.UTF_8)));
            assertThat(confirm(api, next, code).status()).isEqualTo(503);
        }
        billing.on("POST", "/owner-moves", _ -> new Billing.Answer(204, Map.of(), new byte[0]));
        succeeded(confirm(api, next, code));
    }

    @Test
    void aNameIsTidiedAndShownAtOnce() {
        succeeded(api.post(ACTIONS + "change-name", Map.of("name", " Inès\u00a0 Müller\r\n")));
        assertThat(api.get("/v1/me").text("user.name")).isEqualTo("Inès Müller");
        assertThat(List.of(" ", "a\0b", "x".repeat(101)))
                .allMatch(name ->
                        api.post(ACTIONS + "change-name", Map.of("name", name)).status() >= 400);
    }

    @Test
    void aPasswordChangesOnlyTogetherWithTheEndOfAllSessions() {
        assertThat(changePassword("wrong").text("invalid_parameters.0.field")).isEqualTo("current_password");
        directory.failToEndSessionsOnce(sub);
        assertThat(changePassword(PASSWORD).status()).isEqualTo(503);
        succeeded(changePassword(PASSWORD));
        assertThat(directory.isPassword(sub, "the second password")).isTrue();
        assertThat(directory.sessionsEnded(sub)).isTrue();
        mailed(former, "password .* was (changed)");
    }

    @Test
    void anAddressMovesWithItsAlertsAndTheFormerOneLosesItsResetLink() {
        String channels = "/v1/orgs/" + org + "/notification-channels";
        succeeded(api.post(channels, Map.of("name", "me", "type", "email", "email", former)));
        api.post("/v1/password-reset", Map.of("email", former));
        String reset = mailed(former, "token=([\\w-]+)");
        directory.createUnverified(next);
        String code = code();
        assertThat(api.get("/v1/me").text("user.email")).isEqualTo(former);
        succeeded(confirm(api, next, code));

        assertThat(api.get("/v1/me").text("user.email")).isEqualTo(next);
        assertThat(directory.findByEmail(next).orElseThrow().id()).isEqualTo(sub);
        assertThat(mailed(former, "has the address (\\S+)\\.")).isEqualTo(MailText.unlinked(next));
        assertThat(api.get(channels).raw().body()).contains(next).doesNotContain(former);
        assertThat(api.post("/v1/password-reset/confirm", Map.of("token", reset, "password", PASSWORD))
                        .status())
                .isEqualTo(409);
        assertThat(confirm(api, next, code).status()).isEqualTo(409);
    }

    @Test
    void aCodeHoldsForOnePersonOneAddressAndFiveTries() {
        String code = code();
        directory.add("other-" + sub, "other-" + former, PASSWORD);
        ApiClient other = new ApiClient(base).signIn("other-" + sub, "other-" + former);
        assertThat(confirm(other, next, code).status()).isEqualTo(409);
        for (int i = 0; i < 5; i++) {
            assertThat(confirm(api, "another-" + next, code).status()).isEqualTo(422);
        }
        assertThat(confirm(api, next, code).status()).isEqualTo(409);
    }

    @Test
    void aTakenAddressGetsTheSameAnswerAndAtMostFiveMails() {
        directory.add("other-" + sub, next, PASSWORD);
        assertThat(request("wrong").status()).isEqualTo(422);
        for (int i = 0; i < 5; i++) {
            succeeded(request(PASSWORD));
        }
        assertThat(request(PASSWORD).code()).isEqualTo("rate_limited");
        mailed(next, "(nothing changes)");
    }

    @Test
    void debtsFollowAnOwnerToTheNewAddress() {
        plans.standing(org, "restricted", "block_growth", "payment_overdue");
        feed.refresh(org);
        bean(DirectoryFeed.class).flush(org);
        String code = code();
        billing.down(true);
        assertThat(confirm(api, next, code).status()).isEqualTo(503);
        assertThat(directory.findByEmail(next)).isEmpty();
        billing.down(false);
        succeeded(confirm(api, next, code));

        assertThat(api.post("/v1/orgs", Map.of("name", "Again")).code()).isEqualTo("payment_required");
        bean(DirectoryFeed.class).flush(org);
        assertThat(plans.entry(org).at("/owner_emails/0").asText()).isEqualTo(next);
    }

    private Answer changePassword(String current) {
        return api.post(
                ACTIONS + "change-password", Map.of("current_password", current, "password", "the second password"));
    }

    private Answer request(String password) {
        return api.post(
                ACTIONS + "change-email", Map.of("email", next.toUpperCase(Locale.ROOT), "current_password", password));
    }

    private String code() {
        succeeded(request(PASSWORD));
        return mailed(next, "(\\d{6})");
    }

    private static Answer confirm(ApiClient who, String email, String code) {
        return who.post(ACTIONS + "confirm-email", Map.of("email", email, "current_password", PASSWORD, "code", code));
    }

    /** Waits for a mail that matches, and returns the first group. */
    private static String mailed(String to, String regex) {
        return Await.until(
                Duration.ofSeconds(60),
                () -> List.copyOf(bean(MockMailbox.class).getMailsSentTo(to)).stream()
                        .flatMap(mail ->
                                Pattern.compile(regex).matcher(mail.getText()).results())
                        .map(found -> found.group(1))
                        .findFirst()
                        .orElse(null));
    }
}
