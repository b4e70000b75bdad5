package io.penstock.billing.clock;

import io.penstock.billing.store.Transactions;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import io.quarkus.runtime.StartupEvent;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/**
 * Billing's time, in milliseconds. It is real time unless {@code penstock.clock.movable} lets tests move it forward.
 * Moves are stored and read at start, so only a single process can use them.
 */
@ApplicationScoped
public class BillingClock {
    private final NavigableMap<Instant, Duration> offsets = new ConcurrentSkipListMap<>();
    private final Transactions transactions;
    private final Sql sql;
    private final boolean movable;

    BillingClock(Transactions transactions, Sql sql, @ConfigProperty(name = "penstock.clock.movable") boolean movable) {
        this.transactions = transactions;
        this.sql = sql;
        this.movable = movable;
    }

    /** Runs before the scheduler (priority 0) and other start-up work, which may read the time. */
    void load(@Observes @Priority(-2) StartupEvent start) {
        transactions
                .worker(() -> sql.list(
                        "select real_time, offset_millis from clock_move",
                        row -> Map.entry(Sql.instant(row, "real_time"), row.getLong("offset_millis"))))
                .forEach(move -> offsets.put(move.getKey(), Duration.ofMillis(move.getValue())));
    }

    public Instant now() {
        return at(realNow());
    }

    /** Billing's time at a moment of real time, such as one in a usage report. */
    public Instant at(Instant real) {
        Map.Entry<Instant, Duration> offset = offsets.floorEntry(real);
        return offset == null ? real : real.plus(offset.getValue());
    }

    public boolean isMovable() {
        return movable;
    }

    public synchronized void moveTo(Instant target) {
        if (!movable) {
            throw ProblemException.conflict("The clock is not movable: penstock.clock.movable is false.");
        }
        Instant real = realNow();
        if (target.isBefore(at(real))) {
            throw ProblemException.invalid("to", "the clock only moves forward, and it is " + at(real));
        }
        long millis = Duration.between(real, target).toMillis();
        transactions.worker(() -> sql.update(
                "insert into clock_move values (?, ?) on conflict (real_time) do update set offset_millis = ?",
                real,
                millis,
                millis));
        offsets.put(real, Duration.ofMillis(millis));
    }

    public synchronized void advance(Duration step) {
        moveTo(now().plus(step));
    }

    private static Instant realNow() {
        return Instant.now().truncatedTo(ChronoUnit.MILLIS);
    }
}
