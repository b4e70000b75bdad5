package io.penstock.billing.usage;

import static java.time.temporal.ChronoUnit.HOURS;

import io.penstock.billing.roll.PreviousRelease;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The instants at which an organisation's hours are divided, so that usage stays on its side of a change of plan or
 * standing. Methods run in the caller's transaction.
 */
@ApplicationScoped
public class Divisions {
    private final Sql sql;
    private final PreviousRelease previous;

    Divisions(Sql sql, PreviousRelease previous) {
        this.sql = sql;
        this.previous = previous;
    }

    /**
     * Whatever is already stored for the hour counts as before {@code at}, so add a planned change ahead of time. The previous
     * release stores no parts, so while it runs the hour stays divided by time.
     */
    public void add(String orgId, Instant at) {
        if (!at.equals(at.truncatedTo(HOURS)) && !previous.runs()) {
            sql.update("insert into usage_division values (?, ?) on conflict do nothing", orgId, at);
        }
    }

    /** The divisions from {@code since} on, by organisation and oldest first. */
    public Map<String, List<Instant>> of(Collection<String> orgIds, Instant since) {
        return sql
                .list(
                        "select * from usage_division where org_id = any (?::text[]) and starts_at >= ? order by starts_at",
                        row -> Map.entry(row.getString("org_id"), Sql.instant(row, "starts_at")),
                        orgIds.toArray(String[]::new),
                        since)
                .stream()
                .collect(Collectors.groupingBy(
                        Map.Entry::getKey, Collectors.mapping(Map.Entry::getValue, Collectors.toList())));
    }

    /** The last of the ascending divisions that is in the hour of {@code time} and not after it; otherwise that hour. */
    public static Instant startOfPart(List<Instant> divisions, Instant time) {
        Instant start = time.truncatedTo(HOURS);
        for (Instant division : divisions) {
            if (division.isAfter(start) && !division.isAfter(time)) {
                start = division;
            }
        }
        return start;
    }
}
