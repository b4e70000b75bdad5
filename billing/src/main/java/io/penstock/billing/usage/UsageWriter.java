package io.penstock.billing.usage;

import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.usage.UsageColumns.Arguments;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Adds usage to the hours, in the caller's transaction. */
@ApplicationScoped
public class UsageWriter {
    private final Sql sql;
    private final BillingClock clock;
    private final Divisions divisions;

    /**
     * The account, project and time that usage belongs to.
     *
     * @param start a full hour, or one of the organisation's {@link Divisions}
     */
    public record Bucket(String orgId, String accountId, String projectId, Instant start) {
        private Bucket wholeHour() {
            return new Bucket(orgId, accountId, projectId, start.truncatedTo(ChronoUnit.HOURS));
        }
    }

    UsageWriter(Sql sql, BillingClock clock, Divisions divisions) {
        this.sql = sql;
        this.clock = clock;
        this.divisions = divisions;
    }

    /** Adds usage that happened at {@code time}. */
    public void add(String orgId, String accountId, String projectId, Instant time, Usage usage) {
        List<Instant> divided =
                divisions.of(List.of(orgId), time.truncatedTo(ChronoUnit.HOURS)).getOrDefault(orgId, List.of());
        add(Map.of(new Bucket(orgId, accountId, projectId, Divisions.startOfPart(divided, time)), usage));
    }

    public void add(Map<Bucket, Usage> usage) {
        if (usage.isEmpty()) {
            return;
        }
        Map<Bucket, Usage> hours = new HashMap<>();
        usage.forEach((bucket, used) -> hours.merge(bucket.wholeHour(), used, Usage::plus));
        addToHours(List.copyOf(hours.entrySet()));
        List<Map.Entry<Bucket, Usage>> parts = usage.entrySet().stream()
                .filter(row -> !hours.containsKey(row.getKey()))
                .toList();
        if (!parts.isEmpty()) {
            sql.update("""
                    insert into usage_part as t (org_id, account_id, project_id, starts_at, estimated, %1$s, after_cut_off)
                    select *, (select cut_off from usage_org o where o.org_id = e.org_id)
                    from unnest(?::text[], ?::text[], ?::text[], ?::timestamptz[], ?::boolean[], %2$s) e (org_id)
                    on conflict (org_id, starts_at, account_id, project_id, after_cut_off) do update set %3$s
                    """.formatted(UsageColumns.NAMES, UsageColumns.ARRAYS, UsageColumns.ADD), columns(parts));
        }
    }

    private void addToHours(List<Map.Entry<Bucket, Usage>> rows) {
        // This statement waits for a cut-off in progress, so the next one reads the organisations' current cut-offs.
        sql.update(
                """
                insert into usage_org as o (org_id, revision, egress_bytes, updated_at)
                select org_id, 1, sum(egress_bytes), ? from unnest(?::text[], ?::numeric[]) e (org_id, egress_bytes)
                group by org_id order by org_id
                on conflict (org_id) do update
                set revision = o.revision + 1, egress_bytes = o.egress_bytes + excluded.egress_bytes,
                    updated_at = excluded.updated_at
                """,
                new Arguments<>(rows)
                        .value(clock.now())
                        .column(row -> row.getKey().orgId())
                        .column(row -> row.getValue().trafficBytes())
                        .toArray());
        sql.update("""
                with e as (
                  select *, (select cut_off from usage_org o where o.org_id = e.org_id) after_cut_off
                  from unnest(?::text[], ?::text[], ?::text[], ?::timestamptz[], ?::boolean[], %2$s)
                       e (org_id, account_id, project_id, hour, estimated, %1$s)),
                late as (
                  insert into usage_late (org_id, after_cut_off, month)
                  select distinct org_id, after_cut_off, date_trunc('month', hour, 'UTC') from e
                  where hour < after_cut_off
                  on conflict do nothing)
                insert into usage_hour as t (org_id, account_id, project_id, hour, estimated, %1$s, after_cut_off)
                select * from e
                on conflict (org_id, hour, account_id, project_id, after_cut_off) do update set %3$s
                """.formatted(UsageColumns.NAMES, UsageColumns.ARRAYS, UsageColumns.ADD), columns(rows));
    }

    private static Object[] columns(List<Map.Entry<Bucket, Usage>> rows) {
        return new Arguments<>(rows)
                .column(row -> row.getKey().orgId())
                .column(row -> row.getKey().accountId())
                .column(row -> row.getKey().projectId())
                .column(row -> row.getKey().start())
                .column(row -> row.getValue().estimated())
                .usage(Map.Entry::getValue)
                .toArray();
    }
}
