package io.penstock.controlplane.people;

import static org.assertj.core.api.Assertions.assertThat;

import com.eatthepath.otp.TimeBasedOneTimePasswordGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.io.BaseEncoding;
import com.sun.net.httpserver.HttpServer;
import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.Contract;
import io.penstock.controlplane.testing.PostgresResource;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TestingIdentityBroker;
import io.penstock.controlplane.testing.TestingReceiver;
import io.penstock.controlplane.testing.TestingUserDirectory;
import io.penstock.support.mail.MailText;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import io.quarkus.mailer.MockMailbox;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.InvalidKeyException;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The second factor, an organisation's provider and its policy. The browser tests cover Keycloak's part. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class SignInTest extends ApiTest {
    private static final String FACTOR = "/v1/me/second-factor/actions/";
    private static final String WELL_KNOWN = "/.well-known/openid-configuration";

    private final Map<String, String> documents = new ConcurrentHashMap<>();
    private HttpServer provider;
    private Tenant tenant;
    private ApiClient owner;
    private String org;

    @BeforeEach
    void prepare() throws IOException {
        tenant = Tenant.signedUp(base, "sign-in");
        owner = tenant.api();
        org = "/v1/orgs/" + tenant.org();
        provider = HttpServer.create(new InetSocketAddress(TestingReceiver.ALLOWED, 0), 0);
        provider.createContext("/", exchange -> {
            try (exchange) {
                String document = documents.get(exchange.getRequestURI().getPath());
                exchange.sendResponseHeaders(document == null ? 404 : 200, 0);
                exchange.getResponseBody().write(String.valueOf(document).getBytes(StandardCharsets.UTF_8));
            }
        });
        provider.start();
    }

    @AfterEach
    void stop() {
        provider.stop(0);
    }

    @Test
    void aNewSessionCanDoNothingBeforeItsCode() throws InvalidKeyException {
        String secret = owner.post(FACTOR + "start", null).text("secret");
        assertThat(owner.anotherSession(null).get(org).status()).isEqualTo(200);
        assertThat(give(owner, "confirm", "12345").code()).isEqualTo("validation_failed");
        String first = code(secret, Instant.now());
        assertThat(give(owner, "confirm", first).body().path("recovery_codes")).hasSize(10);
        assertThat(owner.get(org).status()).isEqualTo(200);
        assertThat(owner.post(FACTOR + "start", null).code()).isEqualTo("already_exists");

        ApiClient next = owner.anotherSession(null);
        assertThat(next.get("/v1/me").text("sign_in.second_factor")).isEqualTo("pending");
        assertThat(next.get("/v1/me").body().path("organizations")).isEmpty();
        List<String> open = List.of("GET /v1/me", "POST " + FACTOR + "verify", "POST /auth/logout");
        assertThat(new Contract()
                        .operations().stream()
                                .filter(one -> !one.isPublic() && !open.contains(one.method() + " " + one.path())))
                .allSatisfy(one -> assertThat(
                                next.unchecked(one.method(), one.path().replaceAll("\\{[^}]*}", "1"), null, Map.of())
                                        .code())
                        .as(one.id())
                        .isIn("second_factor_required", "unsupported_media_type"));
        assertThat(next.get(org).code()).isEqualTo("second_factor_required");
        assertThat(give(next, "verify", first).code()).isEqualTo("validation_failed");
        assertThat(give(next, "verify", code(secret, Instant.now().plusSeconds(30)))
                        .status())
                .isEqualTo(204);
        assertThat(next.get(org).status()).isEqualTo(200);
    }

    @Test
    void aRecoveryCodeWorksOnceAndOnlyForItsPerson() throws InvalidKeyException {
        List<String> codes = enrol(owner);
        ApiClient member = tenant.join(base, "viewer", null);
        enrol(member);
        assertThat(give(member.anotherSession(null), "verify", codes.getFirst()).status())
                .isEqualTo(422);
        ApiClient next = owner.anotherSession(null);
        assertThat(give(next, "verify", " " + codes.getFirst().toLowerCase(Locale.ROOT) + "\r\n")
                        .status())
                .isEqualTo(204);
        assertThat(next.get("/v1/me").text("sign_in.recovery_codes_left")).isEqualTo("9");
        assertThat(give(next, "remove", codes.getFirst()).status()).isEqualTo(422);
        assertThat(give(next, "remove", codes.getLast()).status()).isEqualTo(204);
        assertThat(owner.anotherSession(null).get(org + "/audit-events").raw().body())
                .contains("member.second_factor_enabled", "member.second_factor_removed");
        assertThat(mailAbout(tenant.email(), "turned on").getText()).contains("now needs a code");
        assertThat(mailAbout(tenant.email(), "recovery code").getText()).contains("Codes left: 9");
        assertThat(mailAbout(tenant.email(), "turned off").getText()).contains("no longer");
    }

    @Test
    void wrongCodesHoldBackOnlyTheirWayOfSigningIn() throws InvalidKeyException {
        List<String> codes = enrol(owner);
        putSso(owner, issuer("/a"));
        ApiClient bySso = owner.anotherSession(tenant.org());
        for (int i = 0; i < 5; i++) {
            assertThat(give(bySso, "verify", "wrong").status()).isEqualTo(422);
        }
        Answer locked = give(owner.anotherSession(tenant.org()), "verify", codes.getFirst());
        assertThat(locked.code()).isEqualTo("rate_limited");
        assertThat(Integer.parseInt(locked.header("Retry-After"))).isBetween(1, 61);
        assertThat(give(owner.anotherSession(null), "verify", codes.getFirst()).status())
                .isEqualTo(204);
    }

    @Test
    void anOrganisationRequiresASecondFactor() throws InvalidKeyException {
        ApiClient member = tenant.join(base, "developer", null);
        ApiClient machine = ApiClient.withToken(base, tenant.token("viewer", "*:read"));
        assertThat(policy(owner, false, true).text("invalid_parameters.0.field"))
                .isEqualTo("require_second_factor");
        enrol(owner);
        assertThat(policy(member, false, false).code()).isEqualTo("permission_denied");
        assertThat(policy(owner, false, true).status()).isEqualTo(200);

        Answer refused = member.get(tenant.accountPath());
        assertThat(refused.code()).isEqualTo("second_factor_required");
        assertThat(refused.text("params.organization_id")).isEqualTo(tenant.org());
        assertThat(membership(member).path("needs").asText()).isEqualTo("second_factor");
        for (String list : List.of("/v1/orgs", "/v1/principal", "/v1/me/tokens")) {
            assertThat(member.get(list).status()).isEqualTo(200);
            assertThat(member.get(list).raw().body()).doesNotContain(tenant.org());
        }
        Map<String, Object> token = Map.of("name", "t", "scopes", List.of("*"), "organization_id", tenant.org());
        assertThat(member.post("/v1/me/tokens", token, "Idempotency-Key", "before-the-second-factor")
                        .code())
                .isEqualTo("second_factor_required");
        assertThat(machine.get(tenant.accountPath()).status()).isEqualTo(200);
        enrol(member);
        assertThat(member.get(tenant.accountPath()).status()).isEqualTo(200);
    }

    @Test
    void anOrganisationRequiresItsProviderExceptOfAnOwnerWithASecondFactor() throws InvalidKeyException {
        ApiClient member = tenant.join(base, "admin", null);
        enrol(member);
        assertThat(policy(owner, true, false).text("invalid_parameters.0.reason"))
                .contains("provider first");
        putSso(owner, issuer("/a"));
        assertThat(policy(owner, true, false).text("invalid_parameters.0.reason"))
                .contains("locked out");
        ApiClient bySso = owner.anotherSession(tenant.org());
        assertThat(policy(bySso, true, false).status()).isEqualTo(200);

        assertThat(member.get(org).code()).isEqualTo("sso_required");
        assertThat(owner.get(org).code()).isEqualTo("sso_required");
        assertThat(bySso.delete(org + "/sso").code()).isEqualTo("has_dependents");
        assertThat(putSso(bySso, issuer("/b")).code()).isEqualTo("has_dependents");
        enrol(owner);
        assertThat(policy(owner, false, false).status()).isEqualTo(200);
        assertThat(member.get(org).status()).isEqualTo(200);
    }

    @Test
    void aSessionByAProviderReachesNothingOutsideItsOrganisation() {
        String second = owner.post("/v1/orgs", Map.of("name", "Second")).text("id");
        putSso(owner, issuer("/a"));
        owner.becomeStaff();
        ApiClient bySso = owner.anotherSession(tenant.org());
        assertThat(bySso.get(tenant.accountPath()).status()).isEqualTo(200);
        assertThat(bySso.get("/v1/orgs/" + second).status()).isEqualTo(404);
        for (String list : List.of("/v1/me", "/v1/orgs", "/v1/principal")) {
            assertThat(bySso.get(list).raw().body()).contains(tenant.org()).doesNotContain(second);
        }
        assertThat(owner.get("/v1/me").text("staff")).isEqualTo("true");
        assertThat(bySso.get("/v1/me").text("staff")).isEqualTo("false");
        for (String path : List.of(
                "/v1/me/actions/change-password",
                "/v1/me/actions/change-email",
                "/v1/me/actions/confirm-email",
                "/v1/orgs",
                "/v1/me/actions/delete",
                "/v1/invitations/accept",
                FACTOR + "start",
                FACTOR + "remove")) {
            assertThat(bySso.post(path, Map.of()).code()).as(path).isEqualTo("permission_denied");
        }
        assertThat(owner.anotherSession(second).get(org).status()).isEqualTo(404);
    }

    @Test
    void sessionsOfAFormerProviderAreRefused() {
        ApiClient earlier = owner.anotherSession(tenant.org(), Instant.now().minusSeconds(5));
        putSso(owner, issuer("/a"));
        assertThat(earlier.get(org).code()).isEqualTo("sso_required");
        ApiClient bySso = owner.anotherSession(tenant.org());
        Map<String, String> withoutSecret = Map.of("issuer", issuer("/a"), "client_id", "penstock");
        assertThat(bySso.call("PUT", org + "/sso", withoutSecret, Map.of()).status())
                .isEqualTo(200);
        assertThat(bySso.get(org).status()).isEqualTo(200);
        assertThat(owner.delete(org + "/sso").status()).isEqualTo(204);
        assertThat(bySso.get(org).code()).isEqualTo("sso_required");
        assertThat(bean(TestingIdentityBroker.class).provider(tenant.org())).isNull();
    }

    @Test
    void theIssuerIsReadAsPastedOrRefusedWithTheCause() {
        String issuer = issuer("/a");
        for (String typed : List.of(" " + issuer + "/\r\n", "\uFEFF" + issuer + WELL_KNOWN)) {
            assertThat(putSso(owner, typed).text("issuer")).isEqualTo(issuer);
        }
        assertThat(owner.get(org + "/sso").raw().body()
                        + owner.get(org + "/audit-events").raw().body())
                .contains("sso.updated")
                .doesNotContain("the-secret");
        String good = documents.get("/a" + WELL_KNOWN);
        Map<String, String> causes = Map.of(
                "<html>",
                "not JSON",
                "[]",
                "another issuer",
                " ".repeat(70_000),
                "longer than",
                good.replace(issuer + "/token", "https://127.0.0.3/token"),
                "token_endpoint");
        causes.forEach((document, cause) -> {
            documents.put("/a" + WELL_KNOWN, document);
            assertThat(putSso(owner, issuer).text("invalid_parameters.0.reason"))
                    .contains(cause);
        });
        assertThat(putSso(owner, issuer + "/none").text("invalid_parameters.0.reason"))
                .contains("404");
        assertThat(putSso(owner, "login.test").text("invalid_parameters.0.reason"))
                .contains("https://");
        for (Map<String, String> body : List.of(
                Map.of("issuer", issuer("/b"), "client_id", "c"),
                Map.of("issuer", issuer("/b"), "client_id", "c", "client_secret", "${vault.smtp}"))) {
            assertThat(owner.call("PUT", org + "/sso", body, Map.of()).text("invalid_parameters.0.field"))
                    .isEqualTo("client_secret");
        }
        assertThat(bean(TestingIdentityBroker.class).provider(tenant.org()).tokenUrl())
                .isEqualTo(issuer + "/token");
    }

    @Test
    void noOtherChangeGetsInWhileTheProviderIsChanged() {
        TestingIdentityBroker keycloak = bean(TestingIdentityBroker.class);
        putSso(owner, issuer("/a"));
        List<Answer> meanwhile = new CopyOnWriteArrayList<>();
        keycloak.duringNextPut(
                tenant.org(),
                () -> meanwhile.addAll(
                        List.of(putSso(owner, issuer("/c")), owner.delete(org + "/sso"), policy(owner, true, false))));
        assertThat(putSso(owner.anotherSession(tenant.org()), issuer("/b")).text("issuer"))
                .isEqualTo(issuer("/b"));
        assertThat(meanwhile).extracting(Answer::code).containsOnly("operation_in_progress");
        assertThat(keycloak.provider(tenant.org()).issuer()).isEqualTo(issuer("/b"));
    }

    @Test
    void aFailedChangeOfIssuerAdmitsNobodyAndCanBeRepeated() {
        String etag = putSso(owner, issuer("/a")).text("etag");
        bean(TestingIdentityBroker.class).beAwayOnce(tenant.org());
        assertThat(putSso(owner, issuer("/b")).status()).isEqualTo(503);
        assertThat(owner.get(org + "/sso").text("issuer")).isEqualTo(issuer("/a"));
        bean(TestingIdentityBroker.class).duringNextPut(tenant.org(), () -> {
            throw ProblemException.of(ErrorCode.UNAVAILABLE, "The answer was lost.");
        });
        assertThat(putSso(owner, issuer("/b")).status()).isEqualTo(503);
        assertThat(owner.anotherSession(tenant.org()).get(org).code()).isEqualTo("sso_required");
        assertThat(owner.get(org + "/sso").text("etag")).isEqualTo(etag);
        assertThat(putSso(owner, issuer("/b")).status()).isEqualTo(200);
    }

    @Test
    void aRequiredDomainStaysUntilItIsLifted() {
        putSso(owner, issuer("/a"));
        assertThat(putDomain(owner, " @Example.COM ").text("required_domain")).isEqualTo("example.com");
        assertThat(putSso(owner, issuer("/a")).text("required_domain")).isEqualTo("example.com");
        assertThat(List.of(".*", "a.com, b.com", "ada@a.com", "@"))
                .allMatch(typed -> putDomain(owner, typed).status() == 422);
        ApiClient bySso = owner.anotherSession(tenant.org());
        policy(bySso, true, false);
        assertThat(putDomain(bySso, "other.com").code()).isEqualTo("has_dependents");
        assertThat(putDomain(bySso, "").body().path("required_domain").isNull()).isTrue();
    }

    @Test
    void aStoredPublicIssuerSignsNobodyInUntilAnOwnerChangesIt() throws SQLException {
        String google = "https://accounts.google.com";
        assertThat(putSso(owner, google).text("invalid_parameters.0.field")).isEqualTo("required_domain");
        putSso(owner, issuer("/a"));
        ApiClient bySso = owner.anotherSession(tenant.org());
        PostgresResource.force(
                "update organization set sso_issuer = '" + google + "' where id = '" + tenant.org() + "'");
        PostgresResource.force("insert into due_task select 'sso.check', id, id, '', 0, now() from organization"
                + " where id = '" + tenant.org() + "'");

        assertThat(bySso.get(org).code()).isEqualTo("sso_required");
        assertThat(owner.get(org + "/sso").text("suspended_reason")).contains("Workspace domain");
        assertThat(mailAbout(tenant.email(), "is suspended").getText()).contains("Workspace domain");

        PostgresResource.force("update organization set sso_domain = 'acme.test' where id = '" + tenant.org() + "'");
        assertThat(bySso.get(org).status()).isEqualTo(200);
        Map<String, String> lift = Map.of("issuer", google, "client_id", "penstock", "required_domain", "");
        assertThat(owner.call("PUT", org + "/sso", lift, Map.of()).text("invalid_parameters.0.field"))
                .isEqualTo("required_domain");
    }

    @Test
    void ownersHearOfTheProviderAndMembersOfRequirements() {
        String member = tenant.join(base, "viewer", null).get("/v1/me").text("user.email");
        putSso(owner, issuer("/a"));
        assertThat(mailAbout(tenant.email(), "single sign-on was changed").getText())
                .contains(MailText.unlinked(issuer("/a")))
                .doesNotContain("the-secret");
        ApiClient bySso = owner.anotherSession(tenant.org());
        policy(bySso, true, false);
        assertThat(mailAbout(member, "requirements").getText())
                .contains("Single sign-on: required", "/sso/" + tenant.org());
        policy(bySso, false, false);
        owner.delete(org + "/sso");
        assertThat(mailAbout(tenant.email(), "was removed").getText()).contains(MailText.unlinked(issuer("/a")));
        assertThat(bean(MockMailbox.class).getMailsSentTo(member))
                .noneMatch(mail -> mail.getText().contains("Issuer"));
    }

    @Test
    void onlyAMembersMailNamesTheSignInUrl() {
        putSso(owner, issuer("/a"));
        Tenant stranger = Tenant.signedUp(base, "no-sso");
        for (Tenant one : List.of(tenant, stranger)) {
            String sub = bean(Tenancy.class)
                    .runAs(one.org(), _ -> bean(Sql.class).one("select sub from app_user", Sql.TEXT));
            bean(TestingUserDirectory.class).add(sub, one.email(), "the first password");
        }
        for (String email : List.of(tenant.email().toUpperCase(Locale.ROOT), stranger.email(), "nobody@persons.test")) {
            assertThat(new ApiClient(base)
                            .post("/v1/sso-links", Map.of("email", email))
                            .status())
                    .isEqualTo(204);
        }
        assertThat(mailAbout(tenant.email(), "Single sign-on to").getHtml())
                .contains("href=\"http://penstock.test/sso/" + tenant.org());
        assertThat(mailAbout(stranger.email(), "Single sign-on to").getText()).doesNotContain("/sso/");
    }

    @Test
    void aTestFindsAWrongSecretOrSaysThatItCannot() {
        for (String grant : List.of("authorization_code", "client_credentials")) {
            String issuer = checkingSecretsFor(grant);
            assertThat(testSso(issuer, "right").text("result")).isEqualTo("accepted");
            Answer wrong = testSso(issuer, "wrong");
            assertThat(wrong.text("result")).isEqualTo("refused");
            assertThat(wrong.text("answer")).isEqualTo("HTTP 400: invalid_client: No.");
        }
        assertThat(testSso(checkingSecretsFor("nothing"), "wrong").text("result"))
                .isEqualTo("unknown");
        documents.put("/a/token", "{\"access_token\": \"private\"}");
        assertThat(testSso(issuer("/a"), "right").text("answer")).isEqualTo("HTTP 200");
        assertThat(testSso(issuer("/a"), " ").text("invalid_parameters.0.field"))
                .isEqualTo("client_secret");
        assertThat(owner.get(org + "/sso").text("configured")).isEqualTo("false");
    }

    @Test
    void aTestSendsNothingToAnAddressThatIsNotAllowed() throws IOException {
        try (TestingReceiver inside = new TestingReceiver("127.0.0.3")) {
            String issuer = issuer("/a");
            documents.compute("/a" + WELL_KNOWN, (_, document) -> document.replace(issuer + "/token", inside.url()));
            assertThat(testSso(issuer, "right").text("invalid_parameters.0.reason"))
                    .contains("not public");
            assertThat(inside.requests()).isEmpty();
        }
    }

    /** An issuer whose token endpoint looks at the secret only for this grant. */
    private String checkingSecretsFor(String grant) {
        String right = "Basic " + BaseEncoding.base64().encode("penstock:right".getBytes(StandardCharsets.UTF_8));
        provider.createContext("/" + grant + "/token", exchange -> {
            try (exchange) {
                String form = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
                boolean refused = form.startsWith("grant_type=" + grant)
                        && !right.equals(exchange.getRequestHeaders().getFirst("Authorization"));
                String body = "{\"error\": \"%s\", \"error_description\": \"No.\"}"
                        .formatted(refused ? "invalid_client" : "invalid_grant");
                exchange.sendResponseHeaders(400, 0);
                exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
            }
        });
        return issuer("/" + grant);
    }

    private Answer testSso(String issuer, String secret) {
        return owner.post(
                org + "/sso/actions/test", Map.of("issuer", issuer, "client_id", "penstock", "client_secret", secret));
    }

    private Answer putDomain(ApiClient api, String domain) {
        Map<String, String> body = Map.of("issuer", issuer("/a"), "client_id", "penstock", "required_domain", domain);
        return api.call("PUT", org + "/sso", body, Map.of());
    }

    private String issuer(String path) {
        String issuer = "http://" + TestingReceiver.ALLOWED + ":"
                + provider.getAddress().getPort() + path;
        documents.put(path + WELL_KNOWN, """
                {"issuer": "@", "authorization_endpoint": "@/auth", "token_endpoint": "@/token", "jwks_uri": "@/keys"}\
                """.replace("@", issuer));
        return issuer;
    }

    private Answer putSso(ApiClient api, String issuer) {
        Map<String, String> body = Map.of("issuer", issuer, "client_id", "penstock", "client_secret", "the-secret");
        return api.call("PUT", org + "/sso", body, Map.of());
    }

    private Answer policy(ApiClient api, boolean sso, boolean secondFactor) {
        Map<String, Boolean> body = Map.of("require_sso", sso, "require_second_factor", secondFactor);
        return api.call("PUT", org + "/sign-in-policy", body, Map.of());
    }

    private JsonNode membership(ApiClient api) {
        return api.get("/v1/me")
                .body()
                .path("organizations")
                .valueStream()
                .filter(one -> tenant.org().equals(one.path("id").asText()))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the recovery codes. */
    private static List<String> enrol(ApiClient api) throws InvalidKeyException {
        String secret = api.post(FACTOR + "start", null).text("secret");
        return give(api, "confirm", code(secret, Instant.now()))
                .body()
                .path("recovery_codes")
                .valueStream()
                .map(JsonNode::asText)
                .toList();
    }

    private static Answer give(ApiClient api, String action, String code) {
        return api.post(FACTOR + action, Map.of("code", code));
    }

    private static String code(String secret, Instant at) throws InvalidKeyException {
        return new TimeBasedOneTimePasswordGenerator()
                .generateOneTimePasswordString(
                        new SecretKeySpec(BaseEncoding.base32().decode(secret), "HmacSHA1"), at);
    }
}
