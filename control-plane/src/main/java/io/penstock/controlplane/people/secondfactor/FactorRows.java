package io.penstock.controlplane.people.secondfactor;

import io.penstock.support.sql.Sql;
import jakarta.inject.Singleton;
import jakarta.persistence.EntityManager;
import jakarta.persistence.LockModeType;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** The second factor's tables. Every method needs a transaction of the person. */
@Singleton
class FactorRows {
    private static final Pattern SPACE = Pattern.compile(" ");

    private final EntityManager database;
    private final Sql sql;

    record Factor(String salt, boolean confirmed, long lastStep, List<String> recoveryHashes) {}

    record Failures(int count, Instant lockedUntil) {}

    FactorRows(EntityManager database, Sql sql) {
        this.database = database;
        this.sql = sql;
    }

    /** Locks the row, so that a person's tries are counted one at a time. */
    Optional<Factor> lock(String user) {
        return Optional.ofNullable(database.find(FactorEntity.class, user, LockModeType.PESSIMISTIC_WRITE))
                .map(row -> new Factor(row.salt, row.confirmed, row.lastStep, split(row.recoveryCodes)));
    }

    /** Whether the session gave a code; empty if the person has no confirmed app. */
    Optional<Boolean> verified(String user, String sid, Instant now) {
        return sql.first(
                "select exists (select from second_factor_session s where s.user_id = f.user_id"
                        + " and s.sid = ?2 and s.expires_at > ?3) from second_factor f where f.user_id = ?1 and f.confirmed",
                row -> row.getBoolean(1),
                user,
                sid,
                now);
    }

    int recoveryCodesLeft(String user) {
        FactorEntity row = database.find(FactorEntity.class, user);
        return row == null ? 0 : split(row.recoveryCodes).size();
    }

    /** Changes nothing and returns false if the person has a confirmed app. */
    boolean start(String user, String salt) {
        return sql.update(
                        "insert into second_factor values (?1, ?2, false, 0, '') on conflict (user_id)"
                                + " do update set salt = excluded.salt where not second_factor.confirmed",
                        user,
                        salt)
                > 0;
    }

    void save(String user, long lastStep, List<String> recoveryHashes) {
        FactorEntity row = database.find(FactorEntity.class, user);
        row.confirmed = true;
        row.lastStep = lastStep;
        row.recoveryCodes = String.join(" ", recoveryHashes);
    }

    void delete(String user) {
        sql.update("delete from second_factor where user_id = ?1", user);
    }

    /** Each row takes a new code and expires with its session, which bounds their number. */
    void markVerified(String user, String sid, Instant now, Instant until) {
        sql.update(
                "delete from second_factor_session where user_id = ?1 and (sid = ?2 or expires_at <= ?3)",
                user,
                sid,
                now);
        sql.update("insert into second_factor_session values (?1, ?2, ?3)", user, sid, until);
    }

    Failures failures(String user, String provider) {
        return sql.first(
                        "select failures, locked_until from second_factor_failure where user_id = ?1 and provider = ?2",
                        row -> new Failures(row.getInt(1), Sql.instant(row, 2)),
                        user,
                        provider)
                .orElse(new Failures(0, Instant.EPOCH));
    }

    void saveFailures(String user, String provider, Failures failures) {
        sql.update(
                "insert into second_factor_failure values (?1, ?2, ?3, ?4) on conflict (user_id, provider)"
                        + " do update set failures = excluded.failures, locked_until = excluded.locked_until",
                user,
                provider,
                failures.count(),
                failures.lockedUntil());
    }

    private static List<String> split(String hashes) {
        return SPACE.splitAsStream(hashes).filter(hash -> !hash.isEmpty()).toList();
    }
}
