package io.penstock.controlplane.openapi;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.PlanTest;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.PostgresResource;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.io.ByteArrayInputStream;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Every refusal is problem+json and names its cause or bound. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class RefusalsTest extends ApiTest {
    @Test
    void aTakenNameIsRefusedAtItsField() {
        Tenant tenant = Tenant.signedUp(base, "taken");
        for (String list : List.of("/streams", "/kv", "/streams/a/consumers", "/alert-rules", "/users")) {
            tenant.api().post(tenant.accountPath() + list, Map.of("name", "a"));
            Answer again = tenant.api().post(tenant.accountPath() + list, Map.of("name", "a"));
            assertThat(again.code()).as(list).isEqualTo("already_exists");
            assertThat(again.text("invalid_parameters.0.field")).as(list).isEqualTo("name");
        }
    }

    @Test
    void anOverlapIsRefusedAtTheSubjects() {
        Tenant tenant = Tenant.signedUp(base, "overlap");
        String streams = tenant.accountPath() + "/streams";
        tenant.api().post(streams, Map.of("name", "A", "subjects", List.of("a")));
        for (String query : List.of("?dry_run=true", "")) {
            Answer refused = tenant.api().post(streams + query, Map.of("name", "B", "subjects", List.of("a")));
            assertThat(refused.text("invalid_parameters.0.field")).as(query).isEqualTo("subjects");
        }
    }

    @Test
    void anAlertRulesNameIsOneLineOfText() {
        Tenant tenant = Tenant.signedUp(base, "names");
        String rules = tenant.accountPath() + "/alert-rules";
        assertThat(tenant.api().post(rules, Map.of("name", " Storage full ")).text("name"))
                .isEqualTo("Storage full");
        for (String name : List.of(" ", "two\r\nlines", "x".repeat(101))) {
            assertThat(tenant.api().post(rules, Map.of("name", name)).text("invalid_parameters.0.field"))
                    .isEqualTo("name");
        }
    }

    @Test
    void anAddressMayComeWithAName() {
        Tenant tenant = Tenant.signedUp(base, "addresses");
        String org = "/v1/orgs/" + tenant.org();
        String typed = "Ada <ada@tenants.test>";
        Map<String, String> channel = Map.of("name", "On call", "type", "email", "email", typed);
        assertThat(List.of(
                        tenant.api().post(org + "/notification-channels", channel, "Idempotency-Key", "named"),
                        tenant.api().post(org + "/invitations", Map.of("email", typed, "role", "viewer")),
                        tenant.api().post("/v1/password-reset", Map.of("email", typed))))
                .allSatisfy(answer -> assertThat(answer.text("email")).isEqualTo("ada@tenants.test"));
        Map<String, String> role = Map.of("email", "Me <" + tenant.email() + ">", "role", "billing");
        assertThat(tenant.api().post(org + "/role-assignments", role).status()).isEqualTo(201);
    }

    @Test
    void nulIsNamed() {
        Tenant tenant = Tenant.signedUp(base, "nul");
        String org = "/v1/orgs/" + tenant.org();
        assertThat(List.of(
                        tenant.api().post(org + "/projects", Map.of("name", "p", "description", "a\0")),
                        tenant.api().get(org + "/audit-events?filter[action]=\0"),
                        tenant.api().get(org + "/projects?filter[name]=\0")))
                .allSatisfy(answer -> {
                    assertThat(answer.status()).isEqualTo(422);
                    assertThat(answer.text("detail")).contains("NUL");
                });
    }

    @Test
    void oversizeRequestsNameTheirBound() {
        Tenant tenant = Tenant.signedUp(base, "bounds");
        String projects = "/v1/orgs/" + tenant.org() + "/projects";

        Answer body = tenant.api().post(projects, Map.of("description", "x".repeat(1_500_000)));
        Answer address = tenant.api().get(projects + "?filter[name]=" + "x".repeat(9000));
        Answer headers = tenant.api().call("GET", projects, null, Map.of("X-Large", "x".repeat(20_000)));

        assertThat(body.code()).isEqualTo("payload_too_large");
        assertThat(body.text("params.max_bytes")).isEqualTo("1048576");
        assertThat(address.code()).isEqualTo("uri_too_long");
        assertThat(address.text("detail")).contains("8,192");
        assertThat(headers.code()).isEqualTo("headers_too_large");
        assertThat(headers.text("request_id")).isEqualTo(headers.header("X-Request-Id"));
    }

    @Test
    void chunkedBodyHasTheSameBound() throws Exception {
        assertThat(chunkedReset("{\"email\":\"chunked@tenants.test\"}").statusCode())
                .isEqualTo(202);
        HttpResponse<String> refused = chunkedReset(" ".repeat(1024 * 1024 + 1));
        assertThat(refused.statusCode()).isEqualTo(413);
        assertThat(refused.body()).contains("payload_too_large");
    }

    @Test
    void validJsonBeyondABoundNamesIt() {
        Tenant tenant = Tenant.signedUp(base, "json");
        String streams = tenant.accountPath() + "/streams";
        for (String body : List.of(
                "{\"metadata\":" + "[".repeat(900) + "]".repeat(900) + "}",
                "{\"max_bytes\":" + "9".repeat(5000) + "}")) {
            Answer answer = tenant.api().post(streams, body);
            assertThat(answer.code()).isEqualTo("invalid_request");
            assertThat(answer.text("detail")).contains("32 levels").contains("1000 digits");
        }
    }

    @Test
    void lockTimeoutMayBeRetried() throws Exception {
        Tenant tenant = Tenant.signedUp(base, "locked");
        String projects = "/v1/orgs/" + tenant.org() + "/projects";
        try (Connection other = PostgresResource.connect(PostgresResource.APP);
                Statement lock = other.createStatement()) {
            lock.execute("select pg_advisory_lock(hashtextextended('audit:" + tenant.org() + "', 0))");

            Answer answer = tenant.api().post(projects, Map.of("name", "p"));

            assertThat(answer.code()).isEqualTo("unavailable");
            assertThat(answer.text("retryable")).isEqualTo("true");
        }
        assertThat(tenant.api().post(projects, Map.of("name", "p")).status()).isEqualTo(201);
    }

    @Test
    void emptyAddressIsRefusedAndOuterSpacesAreDropped() {
        ApiClient nobody = new ApiClient(base);
        for (String path : List.of("/v1/password-reset", "/v1/signup")) {
            assertThat(nobody.post(path, Map.of("email", "")).code()).isEqualTo("validation_failed");
            assertThat(nobody.post(path, Map.of("email", " ")).code()).isEqualTo("validation_failed");
            assertThat(nobody.post(path, Map.of("email", " spaced@tenants.test "))
                            .text("email"))
                    .isEqualTo("spaced@tenants.test");
        }
    }

    private HttpResponse<String> chunkedReset(String body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(base.resolve("/v1/password-reset"))
                .header("Origin", ApiClient.ORIGIN)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofInputStream(
                        () -> new ByteArrayInputStream(body.getBytes(StandardCharsets.UTF_8))))
                .build();
        try (HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            return http.send(request, HttpResponse.BodyHandlers.ofString());
        }
    }

    @Test
    void aRequestNeedsBothRightsToMessagesAndWaitsThirtySecondsAtMost() {
        Tenant tenant = Tenant.signedUp(base, "requests");
        String request = tenant.accountPath() + "/messages/actions/request";
        Map<String, String> message = Map.of("subject", "help");
        Map.of("messages:read", "messages:write", "messages:write", "messages:read")
                .forEach((held, missing) -> {
                    ApiClient program = ApiClient.withToken(base, tenant.token("developer", held));
                    assertThat(program.post(request, message).text("params.permission"))
                            .isEqualTo(missing);
                });
        assertThat(tenant.api().post(request + "?timeout=30s", message).text("outcome"))
                .isEqualTo("no_responders");
        for (String timeout : List.of("0s", "31s", "soon")) {
            assertThat(tenant.api()
                            .post(request + "?timeout=" + timeout, message)
                            .text("invalid_parameters.0.field"))
                    .as(timeout)
                    .isEqualTo("timeout");
        }
    }

    @Test
    void aShareIsAcceptedOnlyWithTheRightInItsTargetsProject() {
        Tenant tenant = Tenant.signedUp(base, "targets");
        String project = tenant.api()
                .post("/v1/orgs/" + tenant.org() + "/projects", Map.of("name", "other"))
                .text("id");
        String account = tenant.api()
                .post("/v1/projects/" + project + "/accounts", Map.of("name", "other"))
                .text("id");
        PlanTest.await(() ->
                "synced".equals(tenant.api().get("/v1/accounts/" + account).text("sync.state")));
        String export = tenant.api()
                .post(tenant.accountPath() + "/exports", Map.of("name", "e", "type", "stream", "subject", "e"))
                .text("id");
        String shares = "/v1/exports/" + export + "/shares";
        ApiClient admin = tenant.join(base, "admin", tenant.project());

        assertThat(admin.post(shares, Map.of("target_account_id", tenant.account()))
                        .text("invalid_parameters.0.field"))
                .isEqualTo("target_account_id");
        assertThat(admin.post(shares, Map.of("target_account_id", account, "auto_accept", true))
                        .text("params.permission"))
                .isEqualTo("sharing:write");
        assertThat(admin.post(shares, Map.of("target_account_id", account)).text("state"))
                .isEqualTo("offered");
    }
}
