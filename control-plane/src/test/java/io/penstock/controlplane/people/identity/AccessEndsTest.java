package io.penstock.controlplane.people.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.tenants.plan.EntitlementFeed;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.Await;
import io.penstock.controlplane.testing.PostgresResource;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TestingBilling;
import io.penstock.controlplane.testing.TestingPlans;
import io.penstock.controlplane.testing.TestingUserDirectory;
import io.quarkus.test.common.http.TestHTTPResource;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import jakarta.enterprise.inject.spi.CDI;
import java.io.IOException;
import java.net.URI;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a person holds, against each event that takes access away. docs/guide/people-and-roles.md has the table for users. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class AccessEndsTest {
    /** A long call checks its caller every two seconds. */
    private static final Duration BETWEEN_CHECKS = Duration.ofMillis(2_100);

    private static final String NEW_PASSWORD = "the second password";

    @TestHTTPResource("/")
    URI base;

    private TestingPlans plans;

    @BeforeEach
    void sellPlans() {
        plans = new TestingPlans(bean(TestingBilling.class));
        plans.defaultPlan().withObject("limits").put("members", 20);
        bean(EntitlementFeed.class).round();
    }

    @AfterEach
    void stopSelling() throws SQLException {
        bean(TestingBilling.class).reset();
        PostgresResource.force("update entitlement_feed set position = 0, default_plan = null, compared_at = null");
    }

    /** What "waits" is refused until the event is undone. What "ends" stays refused then. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            # event                 | session | token | sent  | received | inviting | session's tail | token's tail | upload
            password reset          | ends    | works | works | works    | works    | ends           | works        | ends
            password changed        | ends    | works | works | works    | works    | ends           | works        | ends
            password set in Keycloak| ends    | works | works | works    | works    | ends           | works        | ends
            Keycloak away           | works   | works | works | works    | works    | works          | works        | works
            second factor reset     | ends    | works | works | works    | works    | ends           | works        | ends
            role raised             | works   | works | works | works    | works    | works          | works        | works
            role lowered            | works   | waits | ends  | ends     | waits    | ends           | ends         | ends
            role taken              | works   | waits | ends  | ends     | waits    | ends           | ends         | ends
            removed                 | works   | ends  | ends  | ends     | waits    | ends           | ends         | ends
            left                    | works   | ends  | ends  | ends     | waits    | ends           | ends         | ends
            blocked                 | ends    | waits | waits | waits    | waits    | ends           | ends         | ends
            organisation suspended  | works   | waits | waits | waits    | waits    | ends           | ends         | ends
            own other one suspended | works   | works | waits | works    | waits    | works          | works        | works
            deleted                 | ends    | ends  | ends  | ends     | ends     | ends           | ends         | ends
            """)
    void everyCellOfTheTable(
            String event,
            String session,
            String token,
            String sent,
            String received,
            String inviting,
            String sessionTail,
            String tokenTail,
            String upload)
            throws IOException, SQLException {
        try (Holdings held = new Holdings(base)) {
            assertThat(probe(held)).as("before").containsOnly(true);

            Runnable undo = cause(event, held);
            List<Boolean> during = probe(held);
            awaitTheCheckOfLongCalls();
            List<Boolean> open =
                    List.of(held.sessionTail.tailGoesOn(), held.tokenTail.tailGoesOn(), held.upload.uploadFinishes());
            undo.run();
            List<Boolean> after = probe(held);

            List<String> found = new ArrayList<>();
            for (int i = 0; i < during.size(); i++) {
                found.add(during.get(i) ? (after.get(i) ? "works" : "ends late") : (after.get(i) ? "waits" : "ends"));
            }
            open.forEach(goesOn -> found.add(goesOn ? "works" : "ends"));
            assertThat(found).containsExactly(session, token, sent, received, inviting, sessionTail, tokenTail, upload);
        }
    }

    private static void awaitTheCheckOfLongCalls() {
        Instant checked = Instant.now().plus(BETWEEN_CHECKS);
        Await.until(Duration.ofSeconds(60), () -> Instant.now().isAfter(checked) ? checked : null);
    }

    /** Whether each of the table's first five columns works. None of the calls uses its invitation up. */
    private List<Boolean> probe(Holdings held) {
        String name = "s" + UUID.randomUUID();
        return List.of(
                works(held.session.get("/v1/me")),
                works(held.token.post(held.tenant.accountPath() + "/users", Map.of("name", name))),
                works(preview(held.sent)),
                // Only the person's own session can use this link.
                works(preview(held.received)) && works(held.own.api().get("/v1/me")),
                works(held.tryToInvite()));
    }

    /** Returns what undoes the event, as far as anybody can. */
    private Runnable cause(String event, Holdings held) throws SQLException {
        ApiClient owner = held.tenant.api();
        String org = "/v1/orgs/" + held.tenant.org();
        String member = org + "/members/" + held.id;
        Principal person = new Principal(held.id, held.sub, held.own.email(), held.own.email());
        Runnable adminAgain = () -> done(owner.patch(member, Map.of("role", "admin")));
        switch (event) {
            case "password reset" -> resetPassword(held.own.email());
            case "password changed" ->
                done(held.newSession()
                        .post(
                                "/v1/me/actions/change-password",
                                Map.of("current_password", Holdings.PASSWORD, "password", NEW_PASSWORD)));
            case "password set in Keycloak" ->
                bean(TestingUserDirectory.class)
                        .passwordWasSet(held.sub, Instant.now().plusSeconds(1));
            case "Keycloak away" -> bean(TestingUserDirectory.class).goAwayFor(held.sub);
            case "second factor reset" -> {
                PostgresResource.force("insert into second_factor values ('" + held.id + "', 'salt', true, 0, '')");
                bean(PersonActions.class).resetSecondFactor(person);
            }
            case "role raised" -> done(owner.patch(member, Map.of("role", "owner")));
            case "role lowered" -> {
                done(owner.patch(member, Map.of("role", "viewer")));
                return adminAgain;
            }
            case "role taken" -> {
                done(owner.delete("/v1/role-assignments/" + roleOf(held)));
                return adminAgain;
            }
            case "removed", "left" -> {
                done(("left".equals(event) ? held.session : owner).delete(member));
                return () -> held.join("admin");
            }
            case "blocked" -> {
                bean(PersonActions.class).block(person);
                return () -> bean(PersonActions.class).unblock(person);
            }
            case "organisation suspended" -> {
                return suspend(held.tenant, "abuse");
            }
            case "own other one suspended" -> {
                return suspend(held.own, "abuse");
            }
            case "deleted" -> done(held.newSession().post("/v1/me/actions/delete", Map.of("email", held.own.email())));
            default -> throw new IllegalArgumentException(event);
        }
        return () -> {};
    }

    /** Two columns of the table need a new sign-in, which Keycloak refuses by itself. */
    @Test
    void theTokensAndInvitationsOfAUserWhoIsDisabledInKeycloakWait() throws IOException {
        try (Holdings held = new Holdings(base)) {
            bean(TestingUserDirectory.class).disabledByAdministrator(held.sub);

            awaitRefusal(() -> preview(held.sent));
            assertThat(held.token.get("/v1/principal").status()).isEqualTo(401);
            awaitRefusal(() -> held.session.get("/v1/me"));
            awaitTheCheckOfLongCalls();
            assertThat(held.tokenTail.tailGoesOn()).isFalse();

            bean(TestingUserDirectory.class).enabledByAdministrator(held.sub);

            Await.until(Duration.ofSeconds(10), () -> works(held.token.get("/v1/principal")) ? true : null);
            done(preview(held.sent));
        }
    }

    /** On a busy machine Keycloak's answer can come after the call that asked. */
    private static void awaitRefusal(Supplier<Answer> call) {
        Await.until(Duration.ofSeconds(10), () -> works(call.get()) ? null : true);
    }

    @Test
    void aDisabledUsersTokenStaysRefusedWhileKeycloakIsAway() throws IOException {
        try (Holdings held = new Holdings(base)) {
            bean(TestingUserDirectory.class).disabledByAdministrator(held.sub);
            awaitRefusal(() -> held.token.get("/v1/principal"));

            bean(TestingUserDirectory.class).goAwayFor(held.sub);

            assertThat(held.token.get("/v1/principal").text("detail")).contains("disabled or deleted");
        }
    }

    @Test
    void aLoweredRoleKeepsTheInvitationsThatItCouldStillSend() {
        Tenant tenant = Tenant.signedUp(base, "lowered");
        ApiClient second = tenant.join(base, "owner", null);
        String org = "/v1/orgs/" + tenant.org();
        List<String> sent = List.of("owner", "admin").stream()
                .map(role -> invite(second, tenant, role).text("id"))
                .toList();

        done(tenant.api().patch(org + "/members/" + second.get("/v1/me").text("user.id"), Map.of("role", "admin")));

        assertThat(sent)
                .map(id -> tenant.api().get("/v1/invitations/" + id).text("state"))
                .containsExactly("revoked", "pending");
        assertThat(tenant.api().get(org + "/audit-events").raw().body())
                .contains("the sender lost the right to give this role");
    }

    @Test
    void aRemovalEndsTheInvitationsToAFormerAddress() throws IOException, SQLException {
        try (Holdings held = new Holdings(base)) {
            PostgresResource.force("update app_user set email = 'moved-' || email where id = '" + held.id + "'");

            done(held.tenant.api().delete("/v1/orgs/" + held.tenant.org() + "/members/" + held.id));

            assertThat(held.own
                            .api()
                            .post("/v1/invitations/accept", Map.of("token", held.received))
                            .text("params.state"))
                    .isEqualTo("revoked");
        }
    }

    @Test
    void anOwnerWhomStaffSuspendedMailsNoStrangerByAnotherWay() throws IOException {
        try (Holdings held = new Holdings(base)) {
            ApiClient machine = ApiClient.withToken(base, held.tenant.token("admin", "*"));
            String earlier = held.tryToInvite().text("id");
            suspend(held.own, "payment_overdue");
            done(held.tryToInvite());
            suspend(held.own, "abuse");

            Map<String, Object> channel = Map.of("name", "c", "type", "email", "email", "stranger@invited.test");
            assertThat(List.of(
                            invite(machine, held.tenant, "viewer"),
                            held.session.post("/v1/invitations/" + earlier + "/actions/resend", null),
                            held.session.post("/v1/orgs/" + held.tenant.org() + "/notification-channels", channel)))
                    .map(Answer::code)
                    .containsOnly("account_suspended");
            done(invite(held.tenant.api(), held.tenant, "viewer"));
        }
    }

    @Test
    void theInvitationsOfAServiceAccountWaitWhileItIsDisabledAndEndWithIt() {
        Tenant tenant = Tenant.signedUp(base, "machine");
        ApiClient machine = ApiClient.withToken(base, tenant.token("admin", "*"));
        Answer sent = invite(machine, tenant, "viewer");
        String link = Tenant.invitationToken(sent.text("email"));
        String account = "/v1/service-accounts/" + sent.text("invited_by.id");

        done(tenant.api().patch(account, Map.of("disabled", true)));
        assertThat(works(preview(link))).isFalse();
        done(tenant.api().patch(account, Map.of("disabled", false)));
        done(preview(link));
        done(tenant.api().delete(account));
        assertThat(preview(link).text("params.state")).isEqualTo("revoked");
    }

    @Test
    void aResetLeadsToWhatTheLoginMadeAndNobodyElsesSecrets() throws IOException {
        try (Holdings held = new Holdings(base)) {
            String credentials = held.tenant.accountPath() + "/credentials";
            done(held.session.post(credentials, Map.of("name", "theirs"), "Idempotency-Key", "k1"));
            done(held.tenant.api().post(credentials, Map.of("name", "the-owners"), "Idempotency-Key", "k2"));
            held.own.token("viewer", "*");

            assertThat(resetPassword(held.own.email()).text("login_url")).contains("redirect=/after-reset&");

            assertThat(held.newSession().get("/v1/me/secrets").body().path("data"))
                    .map(one ->
                            one.path("kind").asText() + " " + one.path("name").asText())
                    .containsExactlyInAnyOrder(
                            "credential theirs", "personal_token t", "token t", "invitation guest-" + held.own.email());
            assertThat(held.token.get("/v1/me/secrets").status()).isEqualTo(403);
        }
    }

    @Test
    void aSignInWithASessionOlderThanThePasswordStartsAgain() throws IOException {
        try (Holdings held = new Holdings(base)) {
            bean(TestingUserDirectory.class)
                    .passwordWasSet(held.sub, Instant.now().plusSeconds(1));

            Answer signIn = held.session.unchecked("GET", "/auth/login?redirect=/profile", null, Map.of());

            assertThat(signIn.header("Location")).endsWith("/auth/login?redirect=%2Fprofile");
            assertThat(signIn.header("Set-Cookie")).contains("q_session=;");
        }
    }

    @Test
    void aPasswordFromTheSecondOfTheSignInEndsTheSession() throws IOException {
        try (Holdings held = new Holdings(base)) {
            Instant before = Instant.now().truncatedTo(ChronoUnit.SECONDS);
            ApiClient session = held.newSession();
            done(session.get("/v1/me"));

            bean(TestingUserDirectory.class).passwordWasSet(held.sub, before.plusMillis(999));

            assertThat(session.get("/v1/me").status()).isEqualTo(401);
        }
    }

    private Answer resetPassword(String email) {
        ApiClient nobody = new ApiClient(base);
        String token = Tenant.linkMailedBy(
                email, "/reset-password#token=", () -> done(nobody.post("/v1/password-reset", Map.of("email", email))));
        return done(nobody.post("/v1/password-reset/confirm", Map.of("token", token, "password", NEW_PASSWORD)));
    }

    private Runnable suspend(Tenant tenant, String reason) {
        plans.limit(tenant.org(), "members", 20);
        plans.standing(tenant.org(), "suspended", "stop_all", reason);
        bean(EntitlementFeed.class).round();
        return () -> {
            plans.standing(tenant.org(), "active", "none", null);
            bean(EntitlementFeed.class).round();
        };
    }

    private static String roleOf(Holdings held) {
        return held.tenant
                .api()
                .get("/v1/orgs/" + held.tenant.org() + "/role-assignments")
                .body()
                .path("data")
                .valueStream()
                .filter(one -> one.toString().contains(held.id)
                        && "admin".equals(one.path("role").asText()))
                .findFirst()
                .orElseThrow()
                .path("id")
                .asText();
    }

    private static Answer invite(ApiClient sender, Tenant tenant, String role) {
        return sender.post(
                "/v1/orgs/" + tenant.org() + "/invitations",
                Map.of("email", UUID.randomUUID() + "@invited.test", "role", role));
    }

    private Answer preview(String link) {
        return new ApiClient(base).post("/v1/invitations/preview", Map.of("token", link));
    }

    private static boolean works(Answer answer) {
        assertThat(answer.status()).as("%s", answer.body()).isIn(200, 201, 401, 403, 404, 409);
        return answer.status() < 300;
    }

    private static Answer done(Answer answer) {
        assertThat(answer.status()).as("%s", answer.body()).isBetween(200, 299);
        return answer;
    }

    private static <T> T bean(Class<T> type) {
        return CDI.current().select(type).get();
    }
}
