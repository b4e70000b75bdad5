package io.penstock.billing.hold;

import io.penstock.billing.store.Transactions;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jboss.logging.Logger;

/**
 * Keeps billing from repeating what its database has forgotten. Methods run in the caller's transaction.
 *
 * <p>A restored dump and a recovery to a point in time show in the database, and hold billing until staff release it. A
 * snapshot of the disk looks like a restart, and a standby that lagged looks like any failover. After every start of the
 * server, numbers therefore begin a new series, and the card provider is asked for charges that billing lacks.
 */
@ApplicationScoped
public class Hold {
    private static final Logger LOG = Logger.getLogger(Hold.class);

    /** A failover changes the timeline too, but a standby was already running when billing last wrote. */
    private static final String RESTORED = """
            (identity <> database_identity() or (timeline <> database_timeline() and seen_at < pg_postmaster_start_time()))
            """;

    private static final String STATE = "case when " + RESTORED + " then 'HELD' else state end";

    private static final String OLDEST_LOST_CHARGE = oldestLostChargeAmong("true");

    private static final String NEW_SERIES = "to_char(clock_timestamp() at time zone 'UTC', 'YYMMDDHH24MISS')";

    private final Transactions transactions;
    private final Sql sql;

    Hold(Transactions transactions, Sql sql) {
        this.transactions = transactions;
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
     * @param unplacedCharges the card charges that billing last found for organisations that billing does not have
     */
    public record View(State state, Instant heldAt, Instant releasedAt, String problem, List<String> unplacedCharges) {}

    /**
     * No charge that a backup lacks is older than the newest one that it has, or than the backup itself. The day covers
     * charges that were under way.
     */
    private static String oldestLostChargeAmong(String payments) {
        return """
                greatest('epoch', least(seen_at, (
                  select coalesce(max(created_at), 'epoch') from payment
                  where kind <> 'BANK_TRANSFER' and reference is not null and %s)) - interval '1 day')
                """.formatted(payments);
    }

    /** From when on the provider may have charges of this organisation that the database lacks. */
    public Instant oldestLostCharge(String orgId) {
        return sql.one(
                "select " + oldestLostChargeAmong("org_id = ?") + " from billing_hold",
                row -> Sql.instant(row, 1),
                orgId);
    }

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
        transactions.acrossTenants(this::noticeStart);
        return sql.one("select coalesce(series || '-', '') from billing_hold", Sql.TEXT);
    }

    private static ProblemException refusal() {
        return ProblemException.conflict(
                "Billing is on hold after a restore from a backup. It issues and charges nothing until staff release it.");
    }

    /** Stores a restore that has been noticed, and that billing has run on this database. Needs a worker's transaction. */
    public void notice() {
        hold(RESTORED, null);
        noticeStart();
        sql.update("update billing_hold set timeline = database_timeline(), seen_at = now()");
    }

    private int noticeStart() {
        return sql.update("update billing_hold set started_at = pg_postmaster_start_time(), series = " + NEW_SERIES
                + ", unchecked_since = least(unchecked_since, " + OLDEST_LOST_CHARGE + ")"
                + " where started_at <> pg_postmaster_start_time()");
    }

    /** Holds billing because the provider has a charge of this time that billing lacks. Needs a worker's transaction. */
    public void chargeIsLost(Instant createdAt) {
        hold("state = 'RUNNING'", createdAt);
    }

    private void hold(String condition, Instant lostCharge) {
        int held = sql.update("""
                update billing_hold set state = 'HELD', held_at = now(), problem = null, unplaced = '{}',
                  identity = database_identity(), timeline = database_timeline(),
                  charges_since = least(charges_since, unchecked_since, ?::timestamptz - interval '1 day',
                """ + OLDEST_LOST_CHARGE + ") where " + condition, lostCharge);
        if (held > 0) {
            LOG.error("The database was restored. Billing issues, charges and duns nothing until staff release it.");
        }
    }

    /** Present if the server was started and nobody has looked for lost charges since. Needs a worker's transaction. */
    public Optional<Instant> uncheckedSince() {
        noticeStart();
        return sql.first("select unchecked_since from billing_hold", row -> Sql.instant(row, 1));
    }

    /** Records that no organisation has lost a charge since then. Needs a worker's transaction. */
    public void checked(Instant since, List<String> unplaced) {
        sql.update("update billing_hold set unchecked_since = null where unchecked_since = ?", since);
        sql.update("""
                update billing_hold set unplaced = array(select distinct unnest(unplaced || ?1::text[])), unplaced_at = now()
                where not unplaced @> ?1::text[]
                """, unplaced);
    }

    /** The view's {@code unplacedCharges}, if they were found after this time. */
    public List<String> unplacedAfter(Instant time) {
        return sql.list("select unnest(unplaced) from billing_hold where unplaced_at > ?", Sql.TEXT, time);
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
        sql.update("""
                update billing_hold set charges_since = null, unchecked_since = null, problem = null, unplaced = ?::text[],
                  unplaced_at = now()
                where charges_since is not null
                """, unplaced);
    }

    /** Nobody knows which numbers were given out after the backup, so the time of the release starts a new series. */
    public void endRelease() {
        sql.update("update billing_hold set state = 'RUNNING', released_at = now(), problem = null, series = "
                + NEW_SERIES + " where state = 'RELEASING'");
    }
}
