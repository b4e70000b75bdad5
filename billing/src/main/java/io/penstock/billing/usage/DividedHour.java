package io.penstock.billing.usage;

import static java.time.temporal.ChronoUnit.HOURS;

import io.penstock.support.sql.Sql;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** One hour of an organisation, with the usage that follows each of its {@link Divisions}. */
final class DividedHour {
    private final Instant hour;

    /** By division, then by the key that the hour was read with. */
    private final NavigableMap<Instant, Map<String, Usage>> parts = new TreeMap<>();

    private record Row(Instant start, String key, Usage usage) {}

    private DividedHour(Instant hour) {
        this.hour = hour;
    }

    /** {@code keyColumn} is {@code account_id} or {@code project_id}. */
    static DividedHour read(Sql sql, String orgId, Instant hour, String keyColumn, Instant cutOff) {
        DividedHour divided = new DividedHour(hour);
        sql.list(
                        """
                        select d.starts_at, coalesce(%s, '') as key, 0 connections_max, %s from usage_division d
                        left join usage_part p on p.org_id = ?1 and p.starts_at = d.starts_at and after_cut_off < ?4
                        where d.org_id = ?1 and d.starts_at > ?2 and d.starts_at < ?3 group by 1, 2
                        """.formatted(keyColumn, UsageColumns.SUMS),
                        row -> new Row(Sql.instant(row, "starts_at"), row.getString("key"), UsageColumns.read(row)),
                        orgId,
                        hour,
                        hour.plus(1, HOURS),
                        cutOff)
                .forEach(row -> divided.parts
                        .computeIfAbsent(row.start(), _ -> new HashMap<>())
                        .put(row.key(), row.usage()));
        return divided;
    }

    /** How much of the key's usage in the whole hour falls in a range. A part that it covers partly is divided by time. */
    Usage within(String key, Usage whole, Instant from, Instant to) {
        Usage before = whole;
        Usage covered = Usage.NONE;
        Instant end = hour.plus(1, HOURS);
        for (Map.Entry<Instant, Map<String, Usage>> part : parts.reversed().entrySet()) {
            Usage used = part.getValue().getOrDefault(key, Usage.NONE);
            covered = covered.plus(share(used, part.getKey(), end, from, to));
            before = before.minus(used);
            end = part.getKey();
        }
        return covered.plus(share(before, hour, end, from, to));
    }

    private static Usage share(Usage usage, Instant start, Instant end, Instant from, Instant to) {
        long length = Duration.between(start, end).toMillis();
        return usage.share(
                Math.clamp(Duration.between(start, from).toMillis(), 0, length),
                Math.clamp(Duration.between(start, to).toMillis(), 0, length),
                length);
    }
}
