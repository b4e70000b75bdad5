package io.penstock.controlplane.people.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TestingIdentity;
import io.penstock.controlplane.testing.TestingUserDirectory;
import io.vertx.core.json.JsonObject;
import jakarta.enterprise.inject.spi.CDI;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** An admin of {@code tenant} who holds one of everything there, and who owns the organisation of {@code own}. */
final class Holdings implements AutoCloseable {
    static final String PASSWORD = "the first password";

    final URI base;
    final Tenant tenant;
    final Tenant own;
    final String id;
    final String sub;
    final ApiClient session;
    final ApiClient token;
    final String received;
    final String sent;
    final OpenCall sessionTail;
    final OpenCall tokenTail;
    final OpenCall upload;

    Holdings(URI base) throws IOException {
        this.base = base;
        tenant = Tenant.signedUp(base, "host");
        own = Tenant.signedUp(base, "holder");
        id = own.api().get("/v1/me").text("user.id");
        sub = own.api().subject();
        CDI.current().select(TestingUserDirectory.class).get().add(sub, own.email(), PASSWORD);
        // An organisation's only owner cannot be deleted.
        own.join(base, "owner", null);

        received = invite(tenant.api(), own.email(), "developer", tenant.project());
        join("admin");
        session = newSession();
        sent = invite(session, "guest-" + own.email(), "viewer", null);
        Map<String, Object> form = Map.of("name", "t", "scopes", List.of("*"), "organization_id", tenant.org());
        token = ApiClient.withToken(
                base,
                session.post("/v1/me/tokens", form, "Idempotency-Key", "k").text("secret"));

        String account = tenant.accountPath();
        assertThat(session.post(account + "/objects", Map.of("name", "B")).status())
                .isEqualTo(201);
        upload = OpenCall.upload(base, session, account + "/objects/B/contents/a");
        sessionTail = OpenCall.tail(base, session, account + "/messages/tail?subject=a");
        tokenTail = OpenCall.tail(base, token, account + "/messages/tail?subject=a");
    }

    void join(String role) {
        String link = invite(tenant.api(), own.email(), role, null);
        assertThat(own.api()
                        .post("/v1/invitations/accept", Map.of("token", link))
                        .status())
                .isEqualTo(200);
    }

    /** A session with a record, as a sign-in leaves it. */
    ApiClient newSession() {
        String claims = JsonObject.of("sub", sub, "auth_time", Instant.now().getEpochSecond())
                .encode();
        String idToken = "e30."
                + Base64.getUrlEncoder().withoutPadding().encodeToString(claims.getBytes(StandardCharsets.UTF_8))
                + ".c2ln";
        String record = CDI.current()
                .select(Sessions.class)
                .get()
                .open(new Sessions.Tokens(idToken, "access", null, 300L, "openid", true));
        return own.api().anotherSession(null).with(TestingIdentity.RECORD, record);
    }

    ApiClient.Answer tryToInvite() {
        String email = UUID.randomUUID() + "@invited.test";
        // The person can sign in again after most events, so this is not the session under test.
        return own.api().post("/v1/orgs/" + tenant.org() + "/invitations", Map.of("email", email, "role", "viewer"));
    }

    /** Returns the token of the mail's link. */
    private String invite(ApiClient sender, String email, String role, String project) {
        Map<String, Object> form = new HashMap<>(Map.of("email", email, "role", role));
        form.put("project_id", project);
        return Tenant.linkMailedBy(
                email,
                "/invitation#token=",
                () -> assertThat(sender.post("/v1/orgs/" + tenant.org() + "/invitations", form)
                                .status())
                        .isEqualTo(201));
    }

    @Override
    public void close() throws IOException {
        for (OpenCall call : List.of(upload, sessionTail, tokenTail)) {
            call.close();
        }
    }
}
