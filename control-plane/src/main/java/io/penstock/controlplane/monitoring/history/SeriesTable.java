package io.penstock.controlplane.monitoring.history;

import io.penstock.controlplane.activity.sample.SeriesKey;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/** Which streams and consumers of an account have a series. Runs in its caller's transaction. */
@ApplicationScoped
class SeriesTable {
    /** {@code active_at} is written at most this often. */
    private static final Duration ACTIVITY_PRECISION = Duration.ofHours(1);

    private final Sql sql;
    private final HistoryConfig config;

    record Series(long id, Instant activeAt) {}

    SeriesTable(Sql sql, HistoryConfig config) {
        this.sql = sql;
        this.config = config;
    }

    int most(SeriesKey.Kind kind) {
        return switch (kind) {
            case ACCOUNT -> 1;
            case STREAM -> config.maxStreamSeries();
            case CONSUMER -> config.maxConsumerSeries();
        };
    }

    Map<SeriesKey, Series> of(String accountId) {
        Map<SeriesKey, Series> found = new HashMap<>();
        sql.list(
                        "select stream, consumer, id, active_at from history_series where account_id = ?1",
                        row -> Map.entry(
                                new SeriesKey(row.getString(1), row.getString(2)),
                                new Series(row.getLong(3), Sql.instant(row, 4))),
                        accountId)
                .forEach(row -> found.put(row.getKey(), row.getValue()));
        return found;
    }

    /** Gives series to what is new in a step, within the bounds, and returns the ids of all series. */
    Map<SeriesKey, Long> admit(String orgId, String accountId, Step step) {
        Instant now = step.snapshot().time();
        Map<SeriesKey, Series> all = of(accountId);
        for (SeriesKey.Kind kind : SeriesKey.Kind.values()) {
            Map<SeriesKey, Instant> recorded = new HashMap<>();
            Map<SeriesKey, Double> present = new HashMap<>();
            all.forEach((key, series) -> recorded.put(key, series.activeAt()));
            step.latest().forEach((key, values) -> present.put(key, values.activity()));
            recorded.keySet().removeIf(key -> key.kind() != kind);
            present.keySet().removeIf(key -> key.kind() != kind);

            SeriesChoice choice =
                    SeriesChoice.of(recorded, present, step.snapshot().complete(), most(kind), now);
            choice.evicted().forEach(key -> delete(all.remove(key).id()));
            choice.added().forEach(key -> all.put(key, new Series(insert(orgId, accountId, key, now), now)));
        }
        noteActivity(all, step);

        Map<SeriesKey, Long> ids = new HashMap<>();
        all.forEach((key, series) -> ids.put(key, series.id()));
        return ids;
    }

    /** Removes the series whose rows have all expired. */
    void removeEmpty(String accountId) {
        sql.update(
                "delete from history_series s where account_id = ?1"
                        + " and not exists (select from history_bucket b where b.series_id = s.id)",
                accountId);
    }

    private void noteActivity(Map<SeriesKey, Series> all, Step step) {
        Instant now = step.snapshot().time();
        Long[] active = all.entrySet().stream()
                .filter(one ->
                        one.getValue().activeAt().plus(ACTIVITY_PRECISION).isBefore(now))
                .filter(one -> step.latest().containsKey(one.getKey())
                        && step.latest().get(one.getKey()).activity() > 0)
                .map(one -> one.getValue().id())
                .toArray(Long[]::new);
        if (active.length > 0) {
            sql.update("update history_series set active_at = ?2 where id = any (?1)", active, now);
        }
    }

    private long insert(String orgId, String accountId, SeriesKey key, Instant now) {
        return sql.one(
                "insert into history_series (org_id, account_id, stream, consumer, active_at)"
                        + " values (?1, ?2, ?3, ?4, ?5) returning id",
                Sql.LONG,
                orgId,
                accountId,
                key.stream(),
                key.consumer(),
                now);
    }

    private void delete(long id) {
        sql.update("delete from history_series where id = ?1", id);
    }
}
