package io.penstock.controlplane.tenants.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.people.identity.PersonActions;
import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.Await;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TestingAccountService;
import io.penstock.controlplane.testing.TestingReceiver;
import io.quarkus.mailer.Mail;
import io.quarkus.mailer.MockMailbox;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each way to remove a person must say whether to revoke or keep the secrets that they were shown. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class SecretsAtRemovalTest extends ApiTest {
    enum Removal {
        BY_OWNER,
        LAST_ROLE,
        DEMOTION,
        LEAVING,
        OWN_DELETION
    }

    private Tenant tenant;
    private ApiClient owner;
    private String org;
    private ApiClient person;
    private String personId;
    private JsonNode credential;
    private ApiClient pipeline;

    @BeforeEach
    void anAdminWasShownThreeSecrets() {
        tenant = Tenant.signedUp(base, "removal");
        owner = tenant.api();
        org = "/v1/orgs/" + tenant.org();
        person = tenant.join(base, "admin", null);
        personId = person.get("/v1/me").text("user.id");
        credential = issue(person, Map.of("name", "file"));
        issue(person, Map.of("name", "word", "format", "password"));
        String account =
                post(owner, org + "/service-accounts", Map.of("name", "ci")).text("id");
        Map<String, Object> token = Map.of("name", "deploy", "scopes", List.of("*:read"));
        pipeline = ApiClient.withToken(
                base,
                post(person, "/v1/service-accounts/" + account + "/tokens", token)
                        .text("secret"));
    }

    @ParameterizedTest
    @EnumSource
    void isRefusedWithoutAChoiceAndKeepsThemOnRequest(Removal removal) {
        Answer refused = remove(removal, null);

        assertThat(refused.status()).isEqualTo(409);
        assertThat(refused.code()).isEqualTo("secrets_undecided");
        assertThat(refused.text("detail")).contains("3 secrets", "`revoke`", "`keep`");
        assertThat(refused.body().at("/params/names"))
                .map(JsonNode::asText)
                .containsExactlyInAnyOrder("file", "word", "deploy");
        assertThat(owner.get(member()).text("role")).isEqualTo("admin");

        assertThat(remove(removal, "keep").status()).isIn(200, 204);
        assertThat(names(member())).hasSize(3);
        assertThat(owner.get(issuance(credential)).body().path("revoke_at").isTextual())
                .isFalse();
        assertThat(pipeline.get("/v1/principal").status()).isEqualTo(200);
        assertThat(audited()).contains("member.secrets_kept");
    }

    @ParameterizedTest
    @EnumSource
    void revokesOnlyThePersonsSecrets(Removal removal) {
        JsonNode owners = issue(owner, Map.of("name", "owners"));

        assertThat(remove(removal, "revoke").status()).isIn(200, 204);

        assertThat(pipeline.get("/v1/principal").status()).isEqualTo(401);
        awaitAllRevoked();
        assertThat(bean(TestingAccountService.class).revoked())
                .contains(key(credential))
                .doesNotContain(key(owners));
        assertThat(audited()).contains("member.secrets_revoked");
    }

    @ParameterizedTest
    @EnumSource
    void countsListsAndRevokesWhatWasMadeThroughAChainOfTokens(Removal removal) {
        String tokens = robotsTokens();
        Answer first = post(person, tokens, Map.of("name", "first", "scopes", List.of("*")));
        Answer second = post(holder(first), tokens, Map.of("name", "second", "scopes", List.of("*")));
        Answer third = post(holder(second), tokens, Map.of("name", "third", "scopes", List.of("*")));
        JsonNode hidden = issue(holder(third), Map.of("name", "hidden"));
        owner.delete("/v1/tokens/" + second.text("token.id"));
        Answer owners = post(owner, tokens, Map.of("name", "owners", "scopes", List.of("*")));
        JsonNode unrelated = issue(holder(owners), Map.of("name", "unrelated"));

        assertThat(remove(removal, null).text("detail")).contains("6 secrets", "2 of them made with a token");
        assertThat(owner.get(member() + "/secrets").body().path("data"))
                .filteredOn(secret -> secret.path("derived").asBoolean())
                .map(secret -> secret.path("name").asText())
                .containsExactlyInAnyOrder("third", "hidden");

        assertThat(remove(removal, "revoke").status()).isIn(200, 204);

        assertThat(holder(third).get("/v1/principal").status()).isEqualTo(401);
        assertThat(holder(owners).get("/v1/principal").status()).isEqualTo(200);
        awaitAllRevoked();
        assertThat(bean(TestingAccountService.class).revoked())
                .contains(key(hidden))
                .doesNotContain(key(unrelated));
    }

    @Test
    void aTokenConcernsOnlyWhatItMadeWhileThePersonHadIt() {
        String tokens = robotsTokens();
        Answer shared = post(owner, tokens, Map.of("name", "shared", "scopes", List.of("*")));
        issue(holder(shared), Map.of("name", "before"));
        post(holder(shared), tokens, Map.of("name", "earlier", "scopes", List.of("*")));
        issue(holder(rotate(person, shared)), Map.of("name", "during", "format", "password"));
        issue(holder(rotate(owner, shared)), Map.of("name", "after"));

        assertThat(names(member())).containsExactlyInAnyOrder("file", "word", "deploy", "during");
    }

    @ParameterizedTest
    @EnumSource
    void endsTheInvitationsThatThePersonsTokensSent(Removal removal) {
        String tokens = robotsTokens();
        Answer first = post(person, tokens, Map.of("name", "first", "scopes", List.of("*")));
        Answer second = post(holder(first), tokens, Map.of("name", "second", "scopes", List.of("*")));
        Answer owners = post(owner, tokens, Map.of("name", "owners", "scopes", List.of("*")));
        String hidden = invite(holder(second));
        String unrelated = invite(holder(owners));
        owner.delete("/v1/tokens/" + second.text("token.id"));
        assertThat(person.get("/v1/me/secrets").body().path("data").findValuesAsText("id"))
                .contains(hidden)
                .doesNotContain(unrelated);

        assertThat(remove(removal, "keep").status()).isIn(200, 204);

        assertThat(owner.get("/v1/invitations/" + hidden).text("state")).isEqualTo("revoked");
        assertThat(owner.get("/v1/invitations/" + unrelated).text("state")).isEqualTo("pending");
    }

    @ParameterizedTest
    @EnumSource
    void namesToTheOwnersTheWebhooksAndMembersThatOnlyTheyCanJudge(Removal removal) throws IOException {
        String tokens = robotsTokens();
        ApiClient theirs = holder(post(person, tokens, Map.of("name", "theirs", "scopes", List.of("*"))));
        ApiClient owners = holder(post(owner, tokens, Map.of("name", "owners", "scopes", List.of("*"))));
        try (TestingReceiver receiver = new TestingReceiver(TestingReceiver.ALLOWED)) {
            webhook(person, "hook-made", receiver);
            webhook(theirs, "hook-derived", receiver);
            webhook(owners, "hook-unrelated", receiver);
            String rotate = webhook(person, "hook-rotated", receiver) + "/actions/rotate";
            assertThat(owner.post(rotate, Map.of(), "Idempotency-Key", "rotate").status())
                    .isEqualTo(200);
        }
        List<String> invited = List.of(joinedBy(person), joinedBy(theirs));
        joinedBy(owners);

        assertThat(remove(removal, "revoke").status()).isIn(200, 204);

        Mail mail = Await.until(
                Duration.ofSeconds(60),
                () -> List.copyOf(bean(MockMailbox.class).getMailsSentTo(tenant.email())).stream()
                        .filter(one -> one.getSubject().contains("left behind"))
                        .findFirst()
                        .orElse(null));
        assertThat(mail.getText().lines().filter(line -> line.startsWith("- ")))
                .map(line -> line.substring(2).replace("[.]", "."))
                .containsExactlyInAnyOrder("hook-made", "hook-derived", invited.getFirst(), invited.getLast());
    }

    private String webhook(ApiClient who, String name, TestingReceiver receiver) {
        String channels = org + "/notification-channels";
        Answer made = post(who, channels, Map.of("name", name, "type", "webhook", "url", receiver.url()));
        return channels + "/" + made.text("id");
    }

    /** The address of a new member. */
    private String joinedBy(ApiClient inviter) {
        String email = owner.get("/v1/invitations/" + invite(inviter)).text("email");
        Answer accepted = new ApiClient(base)
                .signIn(UUID.randomUUID().toString(), email)
                .post("/v1/invitations/accept", Map.of("token", Tenant.invitationToken(email)));
        assertThat(accepted.status()).isEqualTo(200);
        return email;
    }

    private String invite(ApiClient who) {
        return post(who, org + "/invitations", Map.of("email", UUID.randomUUID() + "@example.com", "role", "viewer"))
                .text("id");
    }

    /** The path that makes tokens of a new service account, which is an admin. */
    private String robotsTokens() {
        String robot =
                post(owner, org + "/service-accounts", Map.of("name", "robot")).text("id");
        post(owner, org + "/role-assignments", Map.of("principal_id", robot, "role", "admin"));
        return "/v1/service-accounts/" + robot + "/tokens";
    }

    @Test
    void removesAtOnceAndRevokesLaterWhileAccountServiceIsDown() {
        TestingAccountService accounts = bean(TestingAccountService.class);
        accounts.down(true);
        try {
            assertThat(remove(Removal.BY_OWNER, "revoke").status()).isEqualTo(204);
            assertThat(names(member())).containsExactlyInAnyOrder("file", "word");
        } finally {
            accounts.down(false);
        }
        awaitAllRevoked();
    }

    @Test
    void aRoleConcernsOnlyWhatThePersonCouldNoLongerMake() {
        String admin = role();
        String developer = give("developer", tenant.project());
        assertThat(names(developer)).isEmpty();
        assertThat(names(admin)).containsExactly("deploy");

        give("viewer", null);
        assertThat(owner.delete(admin).text("params.secrets")).isEqualTo("1");
        assertThat(owner.delete(admin + "?secrets=keep").status()).isEqualTo(204);
        String elsewhere = give(
                "developer",
                post(owner, org + "/projects", Map.of("name", "other")).text("id"));
        assertThat(owner.delete(elsewhere).status()).isEqualTo(204);

        assertThat(owner.delete(developer).text("params.secrets")).isEqualTo("2");
        assertThat(owner.delete(developer + "?secrets=revoke").status()).isEqualTo(204);
        Await.until(Duration.ofSeconds(60), () -> names(member()).equals(List.of("deploy")) ? true : null);
    }

    @Test
    void aChangeOfRoleConcernsOnlyWhatItStopsThePersonFromMaking() {
        assertThat(concernedBy("owner")).isEmpty();
        assertThat(concernedBy("developer")).containsExactly("deploy");
        assertThat(concernedBy("viewer")).hasSize(3);

        owner.patch(member() + "?secrets=revoke", Map.of("role", "developer"));
        assertThat(names(member())).containsExactlyInAnyOrder("file", "word");

        remove(Removal.DEMOTION, "keep");
        assertThat(owner.patch(member(), Map.of("role", "billing")).status()).isEqualTo(200);
    }

    @Test
    void anErasureByStaffKeepsThemAndTellsTheOwners() {
        deleteOwnAccount();
        String email = person.get("/v1/me").text("user.email");

        String path = Tenant.linkMailedBy(
                tenant.email(),
                "GET /v1/orgs/",
                () -> bean(PersonActions.class).erase(new Principal(personId, person.subject(), email, email)));

        assertThat(path).startsWith(tenant.org());
        assertThat(names(member())).hasSize(3);
    }

    @Test
    void theOwnListFollowsAChainOfTokensUntilSomebodyElseRotatesOne() {
        String tokens = robotsTokens();
        Answer first = post(person, tokens, Map.of("name", "first", "scopes", List.of("*")));
        Answer second = post(holder(first), tokens, Map.of("name", "second", "scopes", List.of("*")));
        Answer turned = rotate(holder(second), second);
        issue(holder(turned), Map.of("name", "derived"));
        issue(holder(rotate(owner, first)), Map.of("name", "unrelated"));

        JsonNode listed = person.get("/v1/me/secrets").body().path("data");

        assertThat(listed.findValuesAsText("name"))
                .containsExactlyInAnyOrder("file", "word", "deploy", "second", "derived");
        assertThat(listed.findValuesAsText("detail")).contains("ci", "robot, through a token that you made");
    }

    private ApiClient holder(Answer token) {
        return ApiClient.withToken(base, token.text("secret"));
    }

    private static Answer rotate(ApiClient who, Answer token) {
        Answer rotated = who.post(
                "/v1/tokens/" + token.text("token.id") + "/actions/rotate",
                Map.of("overlap", "0s"),
                "Idempotency-Key",
                UUID.randomUUID().toString());
        assertThat(rotated.status()).as("%s", rotated.body()).isBetween(200, 201);
        return rotated;
    }

    private List<String> concernedBy(String role) {
        return owner.get(member() + "/secrets?next_role=" + role)
                .body()
                .path("data")
                .findValuesAsText("name");
    }

    @Test
    void revokesNothingThatTheCallerMayNotRevoke() {
        remove(Removal.DEMOTION, "keep");

        assertThat(person.get(member() + "/secrets").body().path("data")).hasSize(3);
        assertThat(remove(Removal.LEAVING, "revoke").code()).isEqualTo("permission_denied");
        assertThat(remove(Removal.OWN_DELETION, "revoke").code()).isEqualTo("permission_denied");
        assertThat(remove(Removal.BY_OWNER, "Yes").body().toString()).contains("revoke or keep");
        assertThat(owner.get(member()).status()).isEqualTo(200);
        assertThat(pipeline.get("/v1/principal").status()).isEqualTo(200);
    }

    private Answer remove(Removal removal, String secrets) {
        String query = secrets == null ? "" : "?secrets=" + secrets;
        return switch (removal) {
            case BY_OWNER -> owner.unchecked("DELETE", member() + query, null, Map.of());
            case LAST_ROLE -> owner.delete(role() + query);
            case DEMOTION -> owner.patch(member() + query, Map.of("role", "viewer"));
            case LEAVING -> person.delete(member() + query);
            case OWN_DELETION -> {
                deleteOwnAccount();
                Map<String, String> body =
                        new HashMap<>(Map.of("email", person.get("/v1/me").text("user.email")));
                body.put("secrets", secrets);
                yield person.post("/v1/me/actions/delete", body);
            }
        };
    }

    /** The account of a person's first organisation would stop their deletion. */
    private void deleteOwnAccount() {
        Answer me = Await.until(Duration.ofSeconds(60), () -> {
            Answer now = person.get("/v1/me");
            return now.text("onboarding.bootstrap.state").equals("ready") ? now : null;
        });
        person.delete("/v1/accounts/" + me.text("onboarding.bootstrap.account_id"), "If-Match", "*");
    }

    private String member() {
        return org + "/members/" + personId;
    }

    private String role() {
        return "/v1/role-assignments/"
                + owner.get(org + "/role-assignments?filter[principal]=" + personId)
                        .text("data.0.id");
    }

    private String give(String role, String project) {
        Map<String, String> body = new HashMap<>(Map.of("principal_id", personId, "role", role));
        body.put("project_id", project);
        return "/v1/role-assignments/"
                + post(owner, org + "/role-assignments", body).text("id");
    }

    private void awaitAllRevoked() {
        Await.until(Duration.ofSeconds(60), () -> names(member()).isEmpty() ? true : null);
    }

    private List<String> names(String memberOrRole) {
        Answer listed = owner.get(memberOrRole + "/secrets");
        assertThat(listed.status()).isEqualTo(200);
        return listed.body().path("data").findValuesAsText("name");
    }

    private List<String> audited() {
        return owner.get(org + "/audit-events").body().path("data").findValuesAsText("action");
    }

    private JsonNode issue(ApiClient who, Map<String, String> form) {
        return post(who, tenant.accountPath() + "/credentials", form).body().path("issuance");
    }

    private static String issuance(JsonNode issued) {
        return "/v1/issuances/" + issued.get("id").asText();
    }

    private static String key(JsonNode issued) {
        return issued.get("user_public_key").asText();
    }

    private static Answer post(ApiClient who, String path, Object body) {
        Answer answer =
                who.post(path, body, "Idempotency-Key", UUID.randomUUID().toString());
        assertThat(answer.status()).as("%s: %s", path, answer.body()).isEqualTo(201);
        return answer;
    }
}
