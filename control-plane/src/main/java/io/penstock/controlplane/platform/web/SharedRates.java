package io.penstock.controlplane.platform.web;

import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.support.sql.Sql;
import io.quarkus.scheduler.Scheduled;
import io.smallrye.common.annotation.RunOnVirtualThread;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import jakarta.inject.Singleton;
import java.time.Clock;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jboss.logging.Logger;

/**
 * Makes {@link RateLimits} hold for all processes. A row of {@code rate_bucket} has the time at which a bucket is full again, by the
 * database's clock. An exchange moves that time by this process's use, and lowers the local buckets to the shared ones.
 */
@Singleton
class SharedRates {
    /** Buckets that one exchange writes, and that it reads. The most used ones come first. */
    static final int BATCH = 5_000;

    /** The longest time for which a caller pays back calls that were admitted above its limit. */
    static final int OVERDRAFT_SECONDS = 60;

    private static final Logger LOG = Logger.getLogger(SharedRates.class);

    /** A use counts from its first call, so the refill since then is not lost. The order prevents deadlocks. */
    private static final String ADD = """
            insert into rate_bucket as b (caller, kind, full_at, added, latest)
            select caller, kind, now() + (seconds - age) * interval '1 second',
              seconds * interval '1 second', now() + most * interval '1 second'
            from jsonb_to_recordset(cast(?1 as jsonb))
              as u(caller text, kind text, age float8, seconds float8, most float8)
            order by caller, kind
            on conflict (caller, kind) do update set added = excluded.added, latest = excluded.latest,
              full_at = least(greatest(b.full_at + excluded.added, excluded.full_at), excluded.latest)
            """;

    private final RateLimits limits;
    private final Tenancy tenancy;
    private final Sql sql;
    private final Clock clock;
    private final AtomicBoolean failing = new AtomicBoolean();

    SharedRates(RateLimits limits, Tenancy tenancy, Sql sql, Clock clock) {
        this.limits = limits;
        this.tenancy = tenancy;
        this.sql = sql;
        this.clock = clock;
    }

    /** The use of a failed exchange is dropped, so nobody pays for an outage afterwards. */
    @Scheduled(
            every = "${penstock.rate-limit.share-every:1s}",
            concurrentExecution = Scheduled.ConcurrentExecution.SKIP)
    @RunOnVirtualThread
    void exchange() {
        List<RateLimits.Use> uses = limits.drain().stream()
                .sorted(Comparator.comparingDouble(RateLimits.Use::seconds).reversed())
                .limit(BATCH)
                .toList();
        try {
            tenancy.worker(() -> {
                        add(uses);
                        removeFull();
                        return secondsUntilFull();
                    })
                    .forEach(limits::lower);
            if (failing.getAndSet(false)) {
                LOG.info("rate limits are shared again");
            }
        } catch (RuntimeException away) {
            if (!failing.getAndSet(true)) {
                LOG.warnf("rate limits count in this process alone until the database answers: %s", away.toString());
            }
        }
    }

    private void add(List<RateLimits.Use> uses) {
        if (!uses.isEmpty()) {
            sql.update(ADD, json(uses));
        }
    }

    private String json(List<RateLimits.Use> uses) {
        long now = clock.millis();
        JsonArray batch = new JsonArray();
        for (RateLimits.Use use : uses) {
            batch.add(new JsonObject()
                    .put("caller", use.key().caller())
                    .put("kind", use.key().kind().name())
                    .put("age", Math.max(0, now - use.sinceMillis()) / 1000.0)
                    .put("seconds", use.seconds())
                    .put("most", use.key().kind().fillSeconds() + OVERDRAFT_SECONDS));
        }
        return batch.encode();
    }

    /** A full bucket's row stays a little, because other processes may still report calls from before it was full. */
    private void removeFull() {
        // A join would be quadratic whenever the statistics say that the table is empty.
        sql.update("delete from rate_bucket where ctid = any(array(select ctid"
                + " from rate_bucket where full_at < now() - interval '10 seconds' for update skip locked))");
    }

    /** Leaves out kinds that only another release knows. */
    private Map<RateLimits.Key, Double> secondsUntilFull() {
        List<Map.Entry<RateLimits.Key, Double>> rows = sql.list(
                "select caller, kind, cast(extract(epoch from full_at - statement_timestamp()) as float8)"
                        + " from rate_bucket where full_at > statement_timestamp() and kind = any (?1)"
                        + " order by full_at desc limit ?2",
                row -> Map.entry(
                        new RateLimits.Key(row.getString(1), RateLimits.Kind.valueOf(row.getString(2))),
                        row.getDouble(3)),
                Arrays.stream(RateLimits.Kind.values()).map(Enum::name).toList(),
                BATCH);
        return rows.stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }
}
