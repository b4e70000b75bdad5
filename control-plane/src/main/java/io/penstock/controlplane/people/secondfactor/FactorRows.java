package io.penstock.controlplane.people.secondfactor;

import jakarta.inject.Singleton;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Query;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** The second factor's tables. Every method needs a transaction of the person. */
@Singleton
class FactorRows {
    private static final Pattern SPACE = Pattern.compile(" ");

    private final EntityManager database;

    record Factor(String salt, boolean confirmed, long lastStep, List<String> recoveryHashes) {}

    record Failures(int count, Instant lockedUntil) {}

    FactorRows(EntityManager database) {
        this.database = database;
    }

    /** Locks the row, so that a person's tries are counted one at a time. */
    Optional<Factor> lock(String user) {
        return one(
                        "select salt, confirmed, last_step, recovery_codes from second_factor where user_id = ?1 for update",
                        user)
                .map(row -> new Factor((String) row[0], (Boolean) row[1], (Long) row[2], split((String) row[3])));
    }

    /** Whether the session gave a code; empty if the person has no confirmed app. */
    Optional<Boolean> verified(String user, String sid, Instant now) {
        return one(
                        "select f.user_id, exists (select from second_factor_session s where s.user_id = f.user_id"
                                + " and s.sid = ?2 and s.expires_at > ?3) from second_factor f where f.user_id = ?1 and f.confirmed",
                        user,
                        sid,
                        now)
                .map(row -> (Boolean) row[1]);
    }

    int recoveryCodesLeft(String user) {
        return one("select user_id, recovery_codes from second_factor where user_id = ?1", user)
                .map(row -> split((String) row[1]).size())
                .orElse(0);
    }

    /** Changes nothing and returns false if the person has a confirmed app. */
    boolean start(String user, String salt) {
        return query(
                                "insert into second_factor values (?1, ?2, false, 0, '') on conflict (user_id)"
                                        + " do update set salt = excluded.salt where not second_factor.confirmed",
                                user,
                                salt)
                        .executeUpdate()
                > 0;
    }

    void save(String user, long lastStep, List<String> recoveryHashes) {
        query(
                        "update second_factor set confirmed = true, last_step = ?2, recovery_codes = ?3 where user_id = ?1",
                        user,
                        lastStep,
                        String.join(" ", recoveryHashes))
                .executeUpdate();
    }

    void delete(String user) {
        query("delete from second_factor where user_id = ?1", user).executeUpdate();
    }

    /** Each row takes a new code and expires with its session, which bounds their number. */
    void markVerified(String user, String sid, Instant now, Instant until) {
        query("delete from second_factor_session where user_id = ?1 and (sid = ?2 or expires_at <= ?3)", user, sid, now)
                .executeUpdate();
        query("insert into second_factor_session values (?1, ?2, ?3)", user, sid, until)
                .executeUpdate();
    }

    Failures failures(String user, String provider) {
        return one(
                        "select failures, locked_until from second_factor_failure where user_id = ?1 and provider = ?2",
                        user,
                        provider)
                .map(row -> new Failures((Integer) row[0], (Instant) row[1]))
                .orElse(new Failures(0, Instant.EPOCH));
    }

    void saveFailures(String user, String provider, Failures failures) {
        query(
                        "insert into second_factor_failure values (?1, ?2, ?3, ?4) on conflict (user_id, provider)"
                                + " do update set failures = excluded.failures, locked_until = excluded.locked_until",
                        user,
                        provider,
                        failures.count(),
                        failures.lockedUntil())
                .executeUpdate();
    }

    private static List<String> split(String hashes) {
        return SPACE.splitAsStream(hashes).filter(hash -> !hash.isEmpty()).toList();
    }

    private Optional<Object[]> one(String sql, Object... values) {
        List<?> rows = query(sql, values).getResultList();
        return rows.stream().findFirst().map(Object[].class::cast);
    }

    private Query query(String sql, Object... values) {
        Query query = database.createNativeQuery(sql);
        for (int i = 0; i < values.length; i++) {
            query.setParameter(i + 1, values[i]);
        }
        return query;
    }
}
