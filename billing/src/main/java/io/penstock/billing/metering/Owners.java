package io.penstock.billing.metering;

import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.customer.CustomerChanged;
import io.penstock.billing.customer.CustomerCreated;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Keeps the history of each public key's account and project, so that usage goes to the project it was made in. */
@ApplicationScoped
class Owners {
    private final Sql sql;
    private final BillingClock clock;

    record Owner(String publicKey, Instant validFrom, String orgId, String accountId, String projectId) {}

    Owners(Sql sql, BillingClock clock) {
        this.sql = sql;
        this.clock = clock;
    }

    void created(@Observes CustomerCreated event) {
        record(event.customer().orgId);
    }

    void changed(@Observes CustomerChanged event) {
        if (event.change() == CustomerChanged.Change.DIRECTORY) {
            record(event.customer().orgId);
        }
    }

    private void record(String orgId) {
        sql.update("""
                insert into usage_owner (public_key, valid_from, org_id, account_id, project_id)
                select public_key, ?, org_id, account_id, project_id from account a
                where org_id = ? and public_key is not null
                  and project_id is distinct from (select project_id from usage_owner o
                                                   where o.public_key = a.public_key order by valid_from desc limit 1)
                on conflict (public_key, valid_from) do update set project_id = excluded.project_id
                """, clock.now(), orgId);
    }

    /** The histories of the keys that are known, each oldest first. */
    Map<String, List<Owner>> of(Collection<String> publicKeys) {
        Object keys = publicKeys.toArray(String[]::new);
        return sql
                .list(
                        "select * from usage_owner where public_key = any (?::text[]) order by valid_from",
                        row -> new Owner(
                                row.getString("public_key"),
                                Sql.instant(row, "valid_from"),
                                row.getString("org_id"),
                                row.getString("account_id"),
                                row.getString("project_id")),
                        keys)
                .stream()
                .collect(Collectors.groupingBy(Owner::publicKey));
    }
}
