package io.penstock.controlplane.tenants.access;

import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import jakarta.annotation.Nullable;
import jakarta.inject.Singleton;
import java.time.Clock;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;

/**
 * Finds the secrets that were shown to a person and still work without their membership. The audit log says who got each
 * one, also under a former address. Runs in its caller's transaction.
 */
@Singleton
public class MemberSecrets {
    private static final String SHOWN = """
            with shown as materialized (
              select action, resource, details, time from audit_event
              where org_id = ?1 and actor_id = ?2 and result = 'success'
                and action in ('credential.issued', 'token.created', 'token.rotated'))
            """;

    /**
     * Adds what was made with a token that the person was shown, while that secret of it worked, and so on. A token that
     * rotates itself ends its secret just before the event is written.
     */
    private static final String SHOWN_OR_DERIVED = """
            with recursive made as materialized (
              select id, actor_id, token_id, action, resource, details, time from audit_event
              where org_id = ?1 and result = 'success'
                and action in ('credential.issued', 'token.created', 'token.rotated')),
            shown as (
              select id, action, resource, details, time from made where actor_id = ?2
              union
              select m.id, m.action, m.resource, m.details, m.time
              from shown e join made m on e.resource = '/v1/tokens/' || m.token_id
              where exists (
                select from api_token_secret s
                where s.token_id = m.token_id and s.created_at <= e.time and (s.valid_until is null
                  or s.valid_until + case when m.resource = e.resource then interval '1 minute' else interval '0' end > m.time)))
            """;

    /** A token counts while a secret from before the person's last creation or rotation of it works. */
    private static final String WORKING = """
            select i.id, case i.format when 'password' then 'password' else 'credential' end,
              u.name, a.id, a.name, e.time, i.expires_at, i.last_connected_at, a.project_id
            from shown e join issuance i on i.id = cast(e.details as json) ->> 'issuance_id'
              join broker_user u on u.id = i.user_id join account a on a.id = i.account_id
            where e.action = 'credential.issued' and i.state = 'issued' and i.expires_at > ?3
            union all
            select t.id, 'token', t.name, o.id, o.name, max(e.time), t.expires_at, t.last_used_at, o.project_id
            from shown e join api_token t on e.resource = '/v1/tokens/' || t.id join service_account o on o.id = t.owner_id
            where t.org_id = ?1 and t.revoked_at is null and t.expires_at > ?3 and exists (
              select from api_token_secret s
              where s.token_id = t.id and s.created_at <= e.time and (s.valid_until is null or s.valid_until > ?3))
            group by t.id, o.id
            """;

    private final Sql sql;
    private final Clock clock;

    MemberSecrets(Sql sql, Clock clock) {
        this.sql = sql;
        this.clock = clock;
    }

    /** A secret's metadata. */
    @Schema
    public record MemberSecret(
            @Doc("An issuance, which `POST /v1/issuances/{issuance}/actions/revoke` ends, or a token, which "
                    + "`DELETE /v1/tokens/{token}` ends.")
            String id,

            @Doc(values = {"credential", "password", "token"})
            String kind,

            @Doc("Of the user or the token.") String name,

            @Doc("The user's account, or the token's service account.")
            String parentId,

            String parentName,
            @Doc("When the person got it.") Instant shownAt,
            Instant expiresAt,
            @Nullable Instant lastUsedAt,

            @Nullable @Doc(value = "Null for a token whose service account is not confined to a project.", id = "proj")
            String projectId) {}

    /** By id. Refuses with 404 somebody who never was a member. */
    List<MemberSecret> of(Scope scope, String userId) {
        boolean known = userId.matches("\\w{1,64}")
                && sql.exists(
                        "select 1 from membership where org_id = ?1 and user_id = ?2 union all select 1 from audit_event"
                                + " where org_id = ?1 and action = 'member.removed' and resource = ?3 limit 1",
                        scope.orgId(),
                        userId,
                        "/v1/orgs/" + scope.orgId() + "/members/" + userId);
        if (!known) {
            throw ProblemException.notFound();
        }
        return working(scope, userId);
    }

    List<MemberSecret> working(Scope scope, String userId) {
        return working(SHOWN, scope, userId);
    }

    /** What somebody with the person's login can have got. It includes what applications made with those tokens. */
    List<MemberSecret> workingOrDerived(Scope scope, String userId) {
        return working(SHOWN_OR_DERIVED, scope, userId);
    }

    private List<MemberSecret> working(String events, Scope scope, String userId) {
        return sql
                .list(
                        events + WORKING,
                        row -> new MemberSecret(
                                row.getString(1),
                                row.getString(2),
                                row.getString(3),
                                row.getString(4),
                                row.getString(5),
                                Sql.instant(row, 6),
                                Sql.instant(row, 7),
                                Sql.instant(row, 8),
                                row.getString(9)),
                        scope.orgId(),
                        userId,
                        clock.instant())
                .stream()
                .sorted(Comparator.comparing(MemberSecret::id))
                .toList();
    }
}
