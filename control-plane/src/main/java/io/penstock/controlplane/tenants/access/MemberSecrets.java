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
 * Finds the secrets that were shown to a person, or made with a token that was, and still work without their membership. The
 * audit log says who got each one, also under a former address. Runs in its caller's transaction.
 */
@Singleton
public class MemberSecrets {
    /**
     * The person's own events, those of a token while a secret of it worked that the person had got, and so on. A token that
     * rotates itself ends its secret just before the event is written.
     */
    private static final String SHOWN = """
            with recursive made as materialized (
              select id, actor_id, '/v1/tokens/' || token_id as made_with, action, resource, details, time from audit_event
              where org_id = ?1 and result = 'success'
                and action in ('credential.issued', 'token.created', 'token.rotated')),
            handed as materialized (
              select m.id, m.actor_id, m.made_with, m.resource, m.time, greatest(m.time, (
                  select max(coalesce(s.valid_until, 'infinity')) from api_token_secret s
                  where s.token_id = split_part(m.resource, '/', 4) and s.created_at <= m.time)) as until
              from made m where m.action <> 'credential.issued'),
            held as (
              select id, resource, time, until from handed where actor_id = ?2
              union
              select m.id, m.resource, m.time, m.until from held e join handed m on m.made_with = e.resource
              where m.time >= e.time
                and m.time < e.until + case when m.resource = e.resource then interval '1 minute' else interval '0' end),
            periods as materialized (select resource, range_agg(tstzrange(time, until)) as times from held group by resource),
            shown as materialized (
              select m.action, m.resource, m.details, m.time, m.actor_id is distinct from ?2 as derived
              from made m left join periods p on p.resource = m.made_with
              where m.actor_id = ?2 or p.times @> m.time or m.id in (select id from held))
            """;

    /** A token counts while a secret from before the person's last creation or rotation of it works. */
    private static final String WORKING = """
            select i.id, case i.format when 'password' then 'password' else 'credential' end,
              u.name, a.id, a.name, e.time, i.expires_at, i.last_connected_at, a.project_id, e.derived
            from shown e join issuance i on i.id = cast(e.details as json) ->> 'issuance_id'
              join broker_user u on u.id = i.user_id join account a on a.id = i.account_id
            where e.action = 'credential.issued' and i.state = 'issued' and i.expires_at > ?3
            union all
            select t.id, 'token', t.name, o.id, o.name, max(e.time), t.expires_at, t.last_used_at, o.project_id, bool_and(e.derived)
            from shown e join api_token t on e.resource = '/v1/tokens/' || t.id join service_account o on o.id = t.owner_id
            where t.org_id = ?1 and t.revoked_at is null and t.expires_at > ?3 and exists (
              select from api_token_secret s
              where s.token_id = t.id and s.created_at <= e.time and (s.valid_until is null or s.valid_until > ?3))
            group by t.id, o.id
            """;

    private static final String INVITED = """
            select i.id from audit_event e
              join periods p on p.resource = '/v1/tokens/' || e.token_id and p.times @> e.time
              join invitation i on e.resource = '/v1/invitations/' || i.id
            where e.org_id = ?1 and e.action = 'invitation.created' and e.result = 'success' and i.state = 'pending'
            """;

    /** Somebody who has left and joined again counts by the later invitation. */
    private static final String JOINED = """
            select distinct u.email from invitation i
              join membership m on m.org_id = ?1 and m.user_id = i.accepted_by and m.created_at <= i.accepted_at
              join app_user u on u.id = m.user_id
            where i.org_id = ?1 and u.id <> ?2 and (i.inviter_id = ?2 or '/v1/invitations/' || i.id in (
              select e.resource from audit_event e join periods p on p.resource = '/v1/tokens/' || e.token_id and p.times @> e.time
              where e.org_id = ?1 and e.action = 'invitation.created' and e.result = 'success'))
            order by 1
            """;

    private static final String WEBHOOKS = """
            select c.name from notification_channel c
              join (select distinct on (resource) resource, actor_id, token_id, time from audit_event
                where org_id = ?1 and result = 'success'
                  and action in ('notification_channel.created', 'notification_channel.secret_rotated')
                order by resource, time desc) e on e.resource = '/v1/orgs/' || c.org_id || '/notification-channels/' || c.id
              left join periods p on p.resource = '/v1/tokens/' || e.token_id
            where c.org_id = ?1 and c.type = 'WEBHOOK' and (e.actor_id = ?2 or p.times @> e.time)
            order by 1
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
            @Doc("When it was made or rotated.") Instant shownAt,
            Instant expiresAt,
            @Nullable Instant lastUsedAt,

            @Nullable @Doc(value = "Null for a token whose service account is not confined to a project.", id = "proj")
            String projectId,

            @Doc("Whether it was made with a token that the person had, by them or by an application.")
            boolean derived) {}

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

    /** The ids of the pending invitations that a service account's token made while the person had it. */
    List<String> invitationsByTokens(Scope scope, String userId) {
        boolean any = sql.exists(
                "select 1 from invitation where org_id = ?1 and state = 'pending' and starts_with(inviter_id, 'sa_') limit 1",
                scope.orgId());
        return any && !userId.startsWith("sa_")
                ? sql.list(SHOWN + INVITED, Sql.TEXT, scope.orgId(), userId)
                : List.of();
    }

    /** The addresses of the members whom the person invited, or a token while the person had it. */
    List<String> invitedMembers(Scope scope, String userId) {
        return sql.list(SHOWN + JOINED, Sql.TEXT, scope.orgId(), userId);
    }

    /** The names of the alert webhooks whose present signing secret went to the person, or to a token that they had. */
    List<String> webhooks(Scope scope, String userId) {
        return sql.list(SHOWN + WEBHOOKS, Sql.TEXT, scope.orgId(), userId);
    }

    List<MemberSecret> working(Scope scope, String userId) {
        return sql
                .list(
                        SHOWN + WORKING,
                        row -> new MemberSecret(
                                row.getString(1),
                                row.getString(2),
                                row.getString(3),
                                row.getString(4),
                                row.getString(5),
                                Sql.instant(row, 6),
                                Sql.instant(row, 7),
                                Sql.instant(row, 8),
                                row.getString(9),
                                row.getBoolean(10)),
                        scope.orgId(),
                        userId,
                        clock.instant())
                .stream()
                .sorted(Comparator.comparing(MemberSecret::id))
                .toList();
    }
}
