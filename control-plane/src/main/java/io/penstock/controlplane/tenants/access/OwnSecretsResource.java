package io.penstock.controlplane.tenants.access;

import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.controlplane.platform.web.Self;
import io.penstock.controlplane.tenants.org.Organizations;
import io.penstock.support.sql.Sql;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.annotation.Nullable;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.UriInfo;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** What was made with a person's login and outlives a new password. */
@Path("/v1/me/secrets")
@Tag("session")
@Produces("application/json")
@RunOnVirtualThread
public class OwnSecretsResource {
    private final RequestInfo request;
    private final Tenancy tenancy;
    private final Organizations organizations;
    private final MemberSecrets shown;
    private final Sql sql;
    private final InvitationRepository invitations;
    private final Paging paging;
    private final Clock clock;

    OwnSecretsResource(
            RequestInfo request,
            Tenancy tenancy,
            Organizations organizations,
            MemberSecrets shown,
            Sql sql,
            InvitationRepository invitations,
            Paging paging,
            Clock clock) {
        this.request = request;
        this.tenancy = tenancy;
        this.organizations = organizations;
        this.shown = shown;
        this.sql = sql;
        this.invitations = invitations;
        this.paging = paging;
        this.clock = clock;
    }

    /** A secret's metadata. */
    @Schema
    public record OwnSecret(
            @Doc("Of the issuance, token or invitation, whose own route revokes it.")
            String id,

            @Doc(values = {"personal_token", "token", "credential", "password", "invitation"})
            String kind,

            @Doc("Of the user or the token, or the invited address.")
            String name,

            @Doc(id = "org") String organizationId,

            @Nullable @Doc("The user's account, the token's service account, or the invitation's role.")
            String detail,

            @Doc("When it was made, rotated or sent.") Instant shownAt,
            @Nullable Instant lastUsedAt) {}

    @GET
    @Self(sso = true)
    @Endpoint(
            id = "listOwnSecrets",
            summary = "List the working secrets that your login made",
            description = "Personal tokens, tokens of service accounts, NATS credentials and passwords, and open "
                    + "invitations, in the organisations that admit the session. It includes the tokens, credentials and "
                    + "passwords that were made with those tokens. A new password ends none of them.")
    public Paging.Page<OwnSecret> list(@Context UriInfo uri) {
        Window window = paging.window(uri);
        Principal who = request.principal();
        List<OwnSecret> all = organizations.admitting(who).stream()
                .flatMap(joined -> tenancy.onOrganization(who, joined.id(), this::secrets).stream())
                .sorted(Comparator.comparing(OwnSecret::id))
                .toList();
        return paging.slice(window, all, OwnSecret::id);
    }

    private List<OwnSecret> secrets(Scope scope) {
        String org = scope.orgId();
        String person = scope.principal().userId();
        Instant now = clock.instant();
        List<OwnSecret> found = new ArrayList<>();
        for (MemberSecrets.MemberSecret one : shown.working(scope, person)) {
            String detail = one.parentName() + (one.derived() ? ", through a token that you made" : "");
            found.add(new OwnSecret(one.id(), one.kind(), one.name(), org, detail, one.shownAt(), one.lastUsedAt()));
        }
        found.addAll(sql.list(
                "select t.id, t.name, max(s.created_at), t.last_used_at from api_token t join api_token_secret s on s.token_id = t.id"
                        + " where t.org_id = ?1 and t.owner_id = ?2 and t.revoked_at is null and t.expires_at > ?3 group by t.id",
                row -> new OwnSecret(
                        row.getString(1),
                        "personal_token",
                        row.getString(2),
                        org,
                        null,
                        Sql.instant(row, 3),
                        Sql.instant(row, 4)),
                org,
                person,
                now));
        for (InvitationEntity open : invitations.list(
                "orgId = ?1 and (inviterId = ?2 or id in ?4) and state = 'pending' and expiresAt > ?3",
                org,
                person,
                now,
                shown.invitationsByTokens(scope, person))) {
            found.add(new OwnSecret(open.id, "invitation", open.email, org, open.role, open.lastSentAt, null));
        }
        return found;
    }
}
