package io.penstock.controlplane.monitoring.history;

import io.penstock.controlplane.activity.sample.SeriesKey;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.sql.Array;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** The rows of series. Runs in its caller's transaction; only the holder of an account's lease writes. */
@ApplicationScoped
class Rollups {
    private final Sql sql;

    Rollups(Sql sql) {
        this.sql = sql;
    }

    /** Adds a step to these series, given with their ids. */
    void add(String orgId, Map<SeriesKey, Long> series, Step step) {
        sql.work(connection -> {
            Instant from = step.spans().getFirst().from();
            Map<Resolution, Map<Long, List<Bucket>>> stored = new HashMap<>();
            for (Resolution resolution : Resolution.values()) {
                Instant to = step.snapshot().time();
                stored.put(resolution, select(series.values(), resolution, resolution.floor(from), to));
            }
            try (PreparedStatement upsert = connection.prepareStatement(
                    "insert into history_bucket (series_id, step_seconds, starts_at, org_id, repeats, means, peaks, seconds)"
                            + " values (?, ?, ?, ?, ?, ?, ?, ?) on conflict (series_id, step_seconds, starts_at) do update set"
                            + " repeats = excluded.repeats, means = excluded.means, peaks = excluded.peaks,"
                            + " seconds = excluded.seconds")) {
                for (Map.Entry<SeriesKey, Long> one : series.entrySet()) {
                    for (Bucket bucket : step.buckets(one.getKey())) {
                        Bucket merged = stored.get(bucket.resolution()).getOrDefault(one.getValue(), List.of()).stream()
                                .filter(old -> old.start().equals(bucket.start()))
                                .reduce(bucket, Bucket::plus);
                        bind(upsert, orgId, one.getValue(), merged);
                    }
                }
                return upsert.executeBatch();
            }
        });
    }

    /** The rows that may reach into a range; one that starts later does so through its repeats. */
    List<Bucket> read(long series, Resolution resolution, Instant from, Instant now) {
        return select(List.of(series), resolution, resolution.floor(from), now).getOrDefault(series, List.of());
    }

    void expire(String accountId, Instant now) {
        for (Resolution resolution : Resolution.values()) {
            sql.update(
                    "delete from history_bucket where step_seconds = ?2 and starts_at < ?3"
                            + " and series_id in (select id from history_series where account_id = ?1)",
                    accountId,
                    resolution.seconds(),
                    resolution.oldest(now));
        }
    }

    private Map<Long, List<Bucket>> select(Collection<Long> series, Resolution resolution, Instant from, Instant to) {
        Map<Long, List<Bucket>> found = new HashMap<>();
        sql.list(
                        "select series_id, starts_at, repeats, means, peaks, seconds from history_bucket"
                                + " where series_id = any (?) and step_seconds = ? and starts_at between ? and ?",
                        row -> Map.entry(row.getLong(1), bucket(resolution, row)),
                        series.toArray(Long[]::new),
                        resolution.seconds(),
                        from,
                        to)
                .forEach(row -> found.computeIfAbsent(row.getKey(), _ -> new ArrayList<>())
                        .add(row.getValue()));
        return found;
    }

    private static Bucket bucket(Resolution resolution, ResultSet row) throws SQLException {
        Float[] means = (Float[]) row.getArray("means").getArray();
        Float[] peaks = (Float[]) row.getArray("peaks").getArray();
        Float[] seconds = (Float[]) row.getArray("seconds").getArray();
        List<Bucket.Cell> cells = new ArrayList<>();
        for (int i = 0; i < means.length; i++) {
            cells.add(new Bucket.Cell(means[i], peaks[i], seconds[i]));
        }
        return new Bucket(resolution, Sql.instant(row, "starts_at"), row.getInt("repeats"), cells);
    }

    private static void bind(PreparedStatement upsert, String orgId, long series, Bucket bucket) throws SQLException {
        upsert.setLong(1, series);
        upsert.setInt(2, bucket.resolution().seconds());
        upsert.setObject(3, bucket.start().atOffset(ZoneOffset.UTC));
        upsert.setString(4, orgId);
        upsert.setInt(5, bucket.repeats());
        upsert.setArray(6, reals(upsert, bucket, Bucket.Cell::mean));
        upsert.setArray(7, reals(upsert, bucket, Bucket.Cell::peak));
        upsert.setArray(8, reals(upsert, bucket, Bucket.Cell::seconds));
        upsert.addBatch();
    }

    private static Array reals(PreparedStatement statement, Bucket bucket, ToDoubleFunction<Bucket.Cell> part)
            throws SQLException {
        Float[] values = bucket.cells().stream()
                .map(cell -> (float) part.applyAsDouble(cell))
                .toArray(Float[]::new);
        return statement.getConnection().createArrayOf("float4", values);
    }
}
