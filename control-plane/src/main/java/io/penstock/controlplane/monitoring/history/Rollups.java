package io.penstock.controlplane.monitoring.history;

import io.penstock.controlplane.activity.sample.SeriesKey;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;
import java.sql.Array;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import org.hibernate.Session;

/** The rows of series. Runs in its caller's transaction; only the holder of an account's lease writes. */
@ApplicationScoped
class Rollups {
    private final EntityManager database;

    Rollups(EntityManager database) {
        this.database = database;
    }

    /** Adds a step to these series, given with their ids. */
    void add(String orgId, Map<SeriesKey, Long> series, Step step) {
        database.unwrap(Session.class).doWork(connection -> {
            Instant from = step.spans().getFirst().from();
            Map<Resolution, Map<Long, List<Bucket>>> stored = new HashMap<>();
            for (Resolution resolution : Resolution.values()) {
                Instant to = step.snapshot().time();
                stored.put(resolution, select(connection, series.values(), resolution, resolution.floor(from), to));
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
                upsert.executeBatch();
            }
        });
    }

    /** The rows that may reach into a range; one that starts later does so through its repeats. */
    List<Bucket> read(long series, Resolution resolution, Instant from, Instant now) {
        return database.unwrap(Session.class)
                .doReturningWork(
                        connection -> select(connection, List.of(series), resolution, resolution.floor(from), now))
                .getOrDefault(series, List.of());
    }

    void expire(String accountId, Instant now) {
        for (Resolution resolution : Resolution.values()) {
            database.createNativeQuery("delete from history_bucket where step_seconds = ?2 and starts_at < ?3"
                            + " and series_id in (select id from history_series where account_id = ?1)")
                    .setParameter(1, accountId)
                    .setParameter(2, resolution.seconds())
                    .setParameter(3, resolution.oldest(now))
                    .executeUpdate();
        }
    }

    private static Map<Long, List<Bucket>> select(
            Connection connection, Collection<Long> series, Resolution resolution, Instant from, Instant to)
            throws SQLException {
        Map<Long, List<Bucket>> found = new HashMap<>();
        try (PreparedStatement select = connection.prepareStatement(
                "select series_id, starts_at, repeats, means, peaks, seconds from history_bucket"
                        + " where series_id = any (?) and step_seconds = ? and starts_at between ? and ?")) {
            select.setArray(1, connection.createArrayOf("int8", series.toArray()));
            select.setInt(2, resolution.seconds());
            select.setObject(3, from.atOffset(ZoneOffset.UTC));
            select.setObject(4, to.atOffset(ZoneOffset.UTC));
            try (ResultSet rows = select.executeQuery()) {
                while (rows.next()) {
                    found.computeIfAbsent(rows.getLong(1), _ -> new ArrayList<>())
                            .add(bucket(resolution, rows));
                }
            }
        }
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
        Instant start = row.getObject("starts_at", OffsetDateTime.class).toInstant();
        return new Bucket(resolution, start, row.getInt("repeats"), cells);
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
