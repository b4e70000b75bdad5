package io.penstock.billing.metering;

import io.penstock.billing.metering.Owners.Owner;
import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.usage.Divisions;
import io.penstock.billing.usage.Usage;
import io.penstock.billing.usage.UsageColumns;
import io.penstock.billing.usage.UsageWriter;
import io.penstock.billing.usage.UsageWriter.Bucket;
import io.penstock.support.sql.Sql;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Sorts one transaction's usage into the organisations' hours, or holds it back. Times are those of billing's clock. */
final class Attribution {
    /** Usage that arrives later than this after the end of its month is recorded but not billed. */
    static final Duration MAX_LATENESS = Duration.ofDays(35);

    private static final int MAX_BUFFERED_ROWS = 20_000;

    private final Sql sql;
    private final UsageWriter writer;
    private final Map<String, List<Owner>> owners;
    private final Map<String, List<Instant>> divisions;
    private final Instant now;
    private final Instant firstBillable;
    private final Map<Bucket, Usage> billable = new HashMap<>();
    private final Map<Held, Usage> held = new HashMap<>();

    private enum Reason {
        UNKNOWN_KEY,
        TOO_LATE
    }

    private record Held(Reason reason, String publicKey, Instant hour) {}

    Attribution(Sql sql, UsageWriter writer, Divisions divisions, Map<String, List<Owner>> owners, Instant now) {
        this.sql = sql;
        this.writer = writer;
        this.owners = owners;
        this.now = now;
        this.firstBillable =
                BillingPeriod.of(now.minus(MAX_LATENESS).minusMillis(1)).start();
        this.divisions = divisions.of(
                owners.values().stream()
                        .map(history -> history.getFirst().orgId())
                        .distinct()
                        .toList(),
                firstBillable);
    }

    void add(String publicKey, Instant from, Instant to, Usage usage) {
        List<Owner> history = owners.getOrDefault(publicKey, List.of());
        List<Instant> divided = history.isEmpty()
                ? List.of()
                : divisions.getOrDefault(history.getFirst().orgId(), List.of());
        List<Instant> cuts = Stream.concat(history.stream().skip(1).map(Owner::validFrom), divided.stream())
                .sorted()
                .toList();
        HourlySpread.spread(from, to, usage, cuts, (start, part) -> {
            Instant hour = start.truncatedTo(ChronoUnit.HOURS);
            if (history.isEmpty()) {
                held.merge(new Held(Reason.UNKNOWN_KEY, publicKey, hour), part, Usage::plus);
            } else if (!hour.isBefore(firstBillable)) {
                Owner owner = ownerAt(history, start);
                billable.merge(
                        new Bucket(
                                owner.orgId(),
                                owner.accountId(),
                                owner.projectId(),
                                Divisions.startOfPart(divided, start)),
                        part,
                        Usage::plus);
            } else if (!part.withConnections(0).isEmpty()) {
                held.merge(new Held(Reason.TOO_LATE, publicKey, hour), part, Usage::plus);
            }
        });
        if (billable.size() + held.size() >= MAX_BUFFERED_ROWS) {
            flush();
        }
    }

    private static Owner ownerAt(List<Owner> history, Instant time) {
        for (Owner owner : history.reversed()) {
            if (!owner.validFrom().isAfter(time)) {
                return owner;
            }
        }
        return history.getFirst();
    }

    void flush() {
        writer.add(billable);
        billable.clear();
        if (held.isEmpty()) {
            return;
        }
        sql.update(
                """
                insert into usage_held as t (received_at, reason, public_key, hour, estimated, %s)
                select ?, * from unnest(?::text[], ?::text[], ?::timestamptz[], ?::boolean[], %s)
                on conflict (reason, public_key, hour) do update set received_at = excluded.received_at, %s
                """.formatted(UsageColumns.NAMES, UsageColumns.ARRAYS, UsageColumns.ADD),
                new UsageColumns.Arguments<>(List.copyOf(held.entrySet()))
                        .value(now)
                        .column(row -> row.getKey().reason())
                        .column(row -> row.getKey().publicKey())
                        .column(row -> row.getKey().hour())
                        .column(row -> row.getValue().estimated())
                        .usage(Map.Entry::getValue)
                        .toArray());
        held.clear();
    }
}
