package io.penstock.billing.usage;

import static java.time.temporal.ChronoUnit.HOURS;

import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.money.BillingPeriod;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads an organisation's usage, in the caller's transaction. Ranges include their start and exclude their end. An
 * hour that a range covers in part is divided at its {@link Divisions}, and elsewhere by time, so adjacent ranges add
 * up exactly.
 */
@ApplicationScoped
public class UsageTotals {
    /** The cut-off that includes all usage. */
    public static final Instant EVERYTHING = Instant.parse("9999-01-01T00:00:00Z");

    private static final Duration HOUR = Duration.ofHours(1);
    private static final int PERCENTILE = 95;
    private static final Pattern CURSOR = Pattern.compile("(\\d{1,11}):([\\w-]{1,128})");
    private static final String ROWS =
            " from usage_hour where org_id = ? and hour >= ? and hour < ? and after_cut_off < ? ";

    private final Sql sql;
    private final BillingClock clock;

    /**
     * How far an organisation's usage has come. The numbers only rise.
     *
     * @param updatedAt null before its first usage
     */
    public record Mark(long revision, BigInteger trafficBytes, Instant updatedAt) {}

    UsageTotals(Sql sql, BillingClock clock) {
        this.sql = sql;
        this.clock = clock;
    }

    /**
     * Separates the usage ingested so far from all later usage. Store the result: reading with it always gives the
     * same quantities. Intake for the organisation waits until the current transaction ends.
     */
    public Instant cutOff(String orgId) {
        return sql.first("""
                        insert into usage_org as o (org_id, cut_off) values (?, ?)
                        on conflict (org_id) do update
                        set cut_off = greatest(excluded.cut_off, o.cut_off + interval '1 millisecond')
                        returning cut_off
                        """, row -> Sql.instant(row, "cut_off"), orgId, clock.now())
                .orElseThrow();
    }

    /**
     * The sums, and the 95th percentile of the hourly connections over the month in which the range starts. Hours
     * outside the range count as idle.
     *
     * @param cutOff a result of {@link #cutOff}, or {@link #EVERYTHING}
     */
    public Usage between(String orgId, Instant from, Instant to, Instant cutOff) {
        if (!from.isBefore(to)) {
            return Usage.NONE;
        }
        Instant firstWhole = ceiling(from);
        Instant lastPart = to.truncatedTo(HOURS);
        Usage total = Usage.NONE;
        if (firstWhole.isBefore(lastPart)) {
            total = sql.first(
                            "select max(connections_max) connections_max, " + UsageColumns.SUMS + ROWS,
                            UsageColumns::read,
                            orgId,
                            firstWhole,
                            lastPart,
                            cutOff)
                    .orElseThrow();
        }
        for (Instant hour : partialHours(from, to)) {
            total = partOfHour(orgId, hour, "account_id", from, to, cutOff).values().stream()
                    .reduce(total, Usage::plus);
        }
        return total.connections() == 0 ? total : total.withConnections(percentile(orgId, from, to, cutOff));
    }

    private Map<String, Usage> partOfHour(
            String orgId, Instant hour, String keyColumn, Instant from, Instant to, Instant cutOff) {
        // The parts are read first, so that a concurrent report cannot make them exceed the hour.
        DividedHour divided = DividedHour.read(sql, orgId, hour, keyColumn, cutOff);
        Map<String, Usage> parts = new TreeMap<>();
        sql.list(
                        "select " + keyColumn + ", max(connections_max) connections_max, " + UsageColumns.SUMS + ROWS
                                + "group by 1",
                        row -> Map.entry(row.getString(1), UsageColumns.read(row)),
                        orgId,
                        hour,
                        hour.plus(HOUR),
                        cutOff)
                .forEach(
                        whole -> parts.put(whole.getKey(), divided.within(whole.getKey(), whole.getValue(), from, to)));
        return parts;
    }

    /** By nearest rank. An hour's value is the sum of the accounts' maxima, and zero without usage. */
    private long percentile(String orgId, Instant from, Instant to, Instant cutOff) {
        Instant first = from.truncatedTo(HOURS);
        long hours = BillingPeriod.of(from).seconds() / HOUR.toSeconds();
        long above = hours - Math.ceilDiv(hours * PERCENTILE, 100);
        return sql.first(
                        "select sum(peak) from (select hour, max(connections_max) peak" + ROWS
                                + "group by hour, account_id) a group by hour order by 1 desc offset ? limit 1",
                        row -> row.getLong(1),
                        orgId,
                        first,
                        to,
                        cutOff,
                        above)
                .orElse(0L);
    }

    /** The starts of the months that got usage after the cut-off for hours before it, oldest first. */
    public List<Instant> monthsWithUsageAfter(String orgId, Instant cutOff) {
        return sql.list(
                "select distinct month from usage_late where org_id = ? and after_cut_off >= ? order by month",
                row -> Sql.instant(row, "month"),
                orgId,
                cutOff);
    }

    /**
     * The accounts' hours with usage of a meter, oldest first. For an additive meter they add up to {@link #between}.
     *
     * @param cursor {@link UsageHour#cursor} of the last row read, or null
     */
    public List<UsageHour> hours(
            String orgId, String meterKey, Instant from, Instant to, Instant cutOff, String cursor, int limit) {
        Meter meter = Meter.of(meterKey);
        Instant afterHour = from.truncatedTo(HOURS);
        String afterAccount = "";
        if (cursor != null) {
            Matcher parts = CURSOR.matcher(cursor);
            if (!parts.matches()) {
                throw ProblemException.invalid("cursor", "it is not a cursor of this list");
            }
            afterHour = Instant.ofEpochSecond(Long.parseLong(parts.group(1)));
            afterAccount = parts.group(2);
        }
        Map<Instant, DividedHour> edges = new HashMap<>();
        partialHours(from, to)
                .forEach(hour -> edges.put(hour, DividedHour.read(sql, orgId, hour, "account_id", cutOff)));
        return sql.list(
                """
                select h.*, (select name from account a where a.account_id = h.account_id collate "default") as name
                from (select hour, account_id, max(connections_max) connections_max, %s %s
                      and (hour, account_id) > (?, ?) and %s > 0
                      group by hour, account_id order by hour, account_id limit ?) h
                order by hour, account_id
                """.formatted(UsageColumns.SUMS, ROWS, meter.key()),
                row -> {
                    Instant hour = Sql.instant(row, "hour");
                    String accountId = row.getString("account_id");
                    Usage whole = UsageColumns.read(row);
                    Usage usage = edges.containsKey(hour) ? edges.get(hour).within(accountId, whole, from, to) : whole;
                    return new UsageHour(hour, accountId, row.getString("name"), usage.of(meter), usage.estimated());
                },
                orgId,
                from.truncatedTo(HOURS),
                to,
                cutOff,
                afterHour,
                afterAccount,
                limit);
    }

    /** Usage by project id. Connections are summed over the whole hours here. */
    public Map<String, Usage> byProject(String orgId, Instant from, Instant to) {
        Map<String, Usage> projects = new TreeMap<>();
        sql.list(
                        "select project_id, sum(connections_max) connections_max, " + UsageColumns.SUMS + ROWS
                                + "group by project_id",
                        row -> Map.entry(row.getString("project_id"), UsageColumns.read(row)),
                        orgId,
                        ceiling(from),
                        to.truncatedTo(HOURS),
                        EVERYTHING)
                .forEach(project -> projects.put(project.getKey(), project.getValue()));
        for (Instant hour : partialHours(from, to)) {
            partOfHour(orgId, hour, "project_id", from, to, EVERYTHING)
                    .forEach((id, part) -> projects.merge(id, part.withConnections(0), Usage::plus));
        }
        return projects;
    }

    /** The organisation's usage in each hour that starts in the range and has any. */
    public Map<Instant, Usage> byHour(String orgId, Instant from, Instant to) {
        Map<Instant, Usage> hours = new TreeMap<>();
        sql.list(
                        "select hour, sum(connections_max) connections_max, " + UsageColumns.SUMS + ROWS
                                + "group by hour",
                        row -> Map.entry(Sql.instant(row, "hour"), UsageColumns.read(row)),
                        orgId,
                        from,
                        to,
                        EVERYTHING)
                .forEach(hour -> hours.put(hour.getKey(), hour.getValue()));
        return hours;
    }

    /** The oldest hour with usage that is still stored. */
    public Optional<Instant> firstHour(String orgId) {
        return sql.first(
                "select hour from usage_hour where org_id = ? order by hour limit 1",
                row -> Sql.instant(row, "hour"),
                orgId);
    }

    public Mark mark(String orgId) {
        return sql.first(
                        "select revision, egress_bytes, updated_at from usage_org where org_id = ?",
                        row -> new Mark(
                                row.getLong("revision"),
                                UsageColumns.number(row, "egress_bytes"),
                                Sql.instant(row, "updated_at")),
                        orgId)
                .orElse(new Mark(0, BigInteger.ZERO, null));
    }

    /** The hours that a range covers only in part. */
    private static List<Instant> partialHours(Instant from, Instant to) {
        return Stream.of(from, to)
                .filter(edge -> !edge.equals(ceiling(edge)))
                .map(edge -> edge.truncatedTo(HOURS))
                .distinct()
                .toList();
    }

    private static Instant ceiling(Instant time) {
        Instant hour = time.truncatedTo(HOURS);
        return hour.equals(time) ? hour : hour.plus(HOUR);
    }
}
