package io.penstock.controlplane.provisioning.accountapi;

import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.Duration;
import java.util.Set;

/**
 * Finds the accounts that a client can connect to, or that have streams. It reads only the database, in its caller's transaction,
 * because an upgrade must not wait for the broker.
 */
@ApplicationScoped
class UsedAccounts {
    /** History has recorded a new stream long before this time is over. */
    private static final Duration UNTIL_SAMPLED = Duration.ofDays(1);

    private final Sql sql;
    private final Clock clock;

    UsedAccounts(Sql sql, Clock clock) {
        this.sql = sql;
        this.clock = clock;
    }

    Set<String> of(Scope scope) {
        return Set.copyOf(sql.list(
                """
                select id from account a where org_id = ?1 and (
                  a.stream_opened_at > ?3
                  or exists (select from issuance i where i.org_id = ?1 and i.account_id = a.id and i.state = 'issued'
                          and (i.expires_at is null or i.expires_at > ?2))
                  or exists (select from signing_key_group g where g.org_id = ?1 and g.account_id = a.id and g.tenant_held)
                  or exists (select from auth_callout c where c.org_id = ?1 and c.service_user_id is not null
                             and a.id = any (c.target_account_ids))
                  or exists (select from stream_record r where r.account_id = a.id and r.deleted_at is null)
                  or exists (select from history_series s where s.account_id = a.id and s.stream <> ''))
                """, Sql.TEXT, scope.orgId(), clock.instant(), clock.instant().minus(UNTIL_SAMPLED)));
    }
}
