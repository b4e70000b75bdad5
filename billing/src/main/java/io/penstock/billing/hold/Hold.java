package io.penstock.billing.hold;

import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jboss.logging.Logger;

/**
 * Holds billing after a restore, until staff release it. Billing notices a restore by itself: the database is not the one
 * on which it last ran. Methods run in the caller's transaction.
 */
@ApplicationScoped
public class Hold {
    private static final Logger LOG = Logger.getLogger(Hold.class);

    /** A failover changes the timeline too, but billing has written to that database until shortly before. */
    private static final String RESTORED = """
            (identity <> database_identity() or (timeline <> database_timeline() and seen_at < now() - interval '5 minutes'))
            """;

    private static final String STATE = "case when " + RESTORED + " then 'HELD' else state end";

    private final Sql sql;

    Hold(Sql sql) {
        this.sql = sql;
    }

    /** Whether billing acts. */
    public enum State {
        /** It issues, charges and duns. */
        RUNNING,
        /** It was restored and waits for staff. */
        HELD,
        /** Staff have released it, and it is reading the card provider's charges. */
        RELEASING
    }

    /**
     * The hold as the API shows it.
     *
     * @param problem why the release has not ended yet, or null
     * @param unplacedCharges the card charges that the last release found for organisations that billing does not have
     */
    public record View(State state, Instant heldAt, Instant releasedAt, String problem, List<String> unplacedCharges) {}

    public View view() {
        return sql.one(
                "select " + STATE + " present, * from billing_hold",
                row -> new View(
                        State.valueOf(row.getString("present")),
                        Sql.instant(row, "held_at"),
                        Sql.instant(row, "released_at"),
                        row.getString("problem"),
                        List.of((String[]) row.getArray("unplaced").getArray())));
    }

    public boolean isHeld() {
        return view().state() != State.RUNNING;
    }

    /** Cards stay held after a release without the provider's keys, until its charges have been compared. */
    public boolean holdsCards() {
        return isHeld() || chargesSince().isPresent();
    }

    public void requireCards() {
        if (holdsCards()) {
            throw refusal();
        }
    }

    /** What stands between a document's prefix and its number. Fails while billing is held. */
    public String series() {
        if (isHeld()) {
            throw refusal();
        }
        return sql.one("select coalesce(series || '-', '') from billing_hold", Sql.TEXT);
    }

    private static ProblemException refusal() {
        return ProblemException.conflict(
                "Billing is on hold after a restore from a backup. It issues and charges nothing until staff release it.");
    }

    /** Stores a restore that has been noticed, and that billing has run on this database. Needs a worker's transaction. */
    public void notice() {
        // No charge that the backup lacks is older than its newest one. The day covers charges that were under way.
        int restored = sql.update("""
                update billing_hold set state = 'HELD', held_at = now(), problem = null, unplaced = '{}',
                  identity = database_identity(), timeline = database_timeline(),
                  charges_since = least(charges_since, greatest('epoch', least(seen_at, coalesce(
                    (select max(created_at) from payment where kind <> 'BANK_TRANSFER'), 'epoch')) - interval '1 day'))
                where
                """ + RESTORED);
        if (restored > 0) {
            LOG.error("The database was restored. Billing issues, charges and duns nothing until staff release it.");
        }
        sql.update("update billing_hold set timeline = database_timeline(), seen_at = now()");
    }

    /** Empty if the payments have all of the provider's charges. */
    public Optional<Instant> chargesSince() {
        return sql.first("select charges_since from billing_hold", row -> Sql.instant(row, 1));
    }

    /** Asking again changes nothing. This and the following methods need a worker's transaction. */
    public void beginRelease() {
        notice();
        sql.update("update billing_hold set state = 'RELEASING' where state = 'HELD'");
    }

    public void releaseFailed(String problem) {
        sql.update("update billing_hold set problem = ?", problem);
    }

    public void chargesCompared(List<String> unplaced) {
        sql.update(
                "update billing_hold set charges_since = null, problem = null, unplaced = ?::text[] where charges_since is not null",
                unplaced);
    }

    /** Nobody knows which numbers were given out after the backup, so the time of the release starts a new series. */
    public void endRelease() {
        sql.update("""
                update billing_hold set state = 'RUNNING', released_at = now(), problem = null,
                  series = to_char(now() at time zone 'UTC', 'YYMMDDHH24MI')
                where state = 'RELEASING'
                """);
    }
}
