package io.penstock.controlplane.provisioning.credential;

import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.Duration;
import java.util.List;

/** Shows a group's credentials as ending with their signing key. They need no revocation. In the caller's transaction. */
@ApplicationScoped
class GroupCredentials {
    private final Sql sql;
    private final Clock clock;

    GroupCredentials(Sql sql, Clock clock) {
        this.sql = sql;
        this.clock = clock;
    }

    /** Read them before the rotation, because a later credential may have the new key. */
    List<String> valid(String accountId, String groupId) {
        return sql.list(
                "select id from issuance where account_id = ?1 and group_id = ?2 and state = 'issued' and expires_at > ?3",
                Sql.TEXT,
                accountId,
                groupId,
                clock.instant());
    }

    /** An earlier key keeps its own overlap, unless this rotation has none. */
    void endAfter(List<String> ids, Duration overlap) {
        sql.update(
                "update issuance set expires_at = least(expires_at, ?2), revoke_at = least(revoke_at, ?2)"
                        + " where id = any(string_to_array(?1, ' ')) and state = 'issued' and (revoke_at is null or ?3)",
                String.join(" ", ids),
                clock.instant().plus(overlap),
                overlap.isZero());
    }
}
