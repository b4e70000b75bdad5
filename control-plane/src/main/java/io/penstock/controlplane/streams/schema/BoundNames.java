package io.penstock.controlplane.streams.schema;

import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.tenants.account.SyncQueue;
import io.penstock.protocol.text.BoundStreams;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.List;
import java.util.stream.Collectors;

/** Keeps the {@link BoundStreams} of an account's claims, so that a stream which a client makes again waits for its bindings. */
@ApplicationScoped
class BoundNames {
    /** These take half of the tags that claims may have. Only restored streams bring an account beyond 500. */
    private static final int MAX_NAMES = 768;

    private final Tenancy tenancy;
    private final Sql sql;
    private final SyncQueue queue;

    BoundNames(Tenancy tenancy, Sql sql, SyncQueue queue) {
        this.tenancy = tenancy;
        this.sql = sql;
        this.queue = queue;
    }

    private record Name(String hash, boolean sent) {}

    /** Call outside a transaction. A stream whose first bindings are not sent yet is in use, and must not stop. */
    void update(String orgId, String account) {
        tenancy.runAs(orgId, _ -> {
            sql.lock("bound names:" + account);
            sql.first(
                            "select bound_tags from account where id = ?1 and state <> 'deleting'",
                            row -> row.getString(1),
                            account)
                    .ifPresent(before -> {
                        String tags = tags(account, BoundStreams.of(List.of(before.split(","))));
                        if (!tags.equals(before)) {
                            sql.update("update account set bound_tags = ?2 where id = ?1", account, tags);
                            queue.touch(orgId, account);
                        }
                    });
            return null;
        });
    }

    private String tags(String account, BoundStreams before) {
        List<Name> rejecting = sql.list(
                "select stream, state from schema_binding where account_id = ?1"
                        + " and strpos(bindings, '\"mode\":\"reject\"') > 0 order by standby, stream",
                row -> new Name(
                        BoundStreams.hash(row.getString(1)),
                        !BindingState.valueOf(row.getString(2)).isUnsent()),
                account);
        BoundStreams bound = new BoundStreams(rejecting.stream()
                .filter(name -> name.sent() || before.hashes().contains(name.hash()))
                .map(Name::hash)
                .limit(MAX_NAMES)
                .collect(Collectors.toSet()));
        return String.join(",", bound.tags());
    }
}
