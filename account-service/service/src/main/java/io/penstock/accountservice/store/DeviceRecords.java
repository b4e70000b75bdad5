package io.penstock.accountservice.store;

import io.penstock.claims.DeviceRecord;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.List;
import java.util.Optional;

/** The table of {@link DeviceRecord}s. Times are Unix seconds. Call in a transaction. */
@ApplicationScoped
public class DeviceRecords {
    private static final String TABLE = "account_service.device_record";

    private final Sql sql;

    DeviceRecords(Sql sql) {
        this.sql = sql;
    }

    /** @param jwt null if the record has to be signed */
    public record Row(
            String issuanceId,
            String passwordHash,
            String tags,
            long expiresAt,
            String jwt,
            long jwtIat,
            String signedBy) {}

    public record Signed(String key, String jwtHash) {}

    public long count(String accountId) {
        return sql.one("select count(*) from " + TABLE + " where account_id = ?", Sql.LONG, accountId);
    }

    /** Whether the user has a password, revoked or not. */
    public boolean hasPassword(String accountId, String userId) {
        String query =
                "select count(*) from " + TABLE + " where account_id = ? and user_id = ? and password_hash <> ''";
        return sql.one(query, Sql.LONG, accountId, userId) > 0;
    }

    /** Adds a record with the topics of its JWT, unless it exists. */
    public void add(String key, IssuanceEntity issuance, String passwordHash, long dueAt) {
        sql.update(
                "insert into " + TABLE
                        + " (record_key, issuance_id, account_id, user_id, password_hash, tags, expires_at, due_at)"
                        + " values (?, ?, ?, ?, ?, ?, ?, ?) on conflict do nothing",
                key,
                issuance.issuanceId,
                issuance.accountId,
                issuance.userId,
                passwordHash,
                issuance.tags,
                issuance.expiresAt,
                dueAt);
    }

    /** Returns false if there is no such record, or it has this version or a later one. */
    public boolean setTags(String key, String tags, long version, long dueAt) {
        return sql.update(
                        "update " + TABLE + " set tags = ?2, topics_version = ?3, jwt = null, due_at = ?4"
                                + " where record_key = ?1 and topics_version < ?3",
                        key,
                        tags,
                        version,
                        dueAt)
                > 0;
    }

    /** Ends the records of a deleted account, so that the nodes drop them. */
    public void expireAll(String accountId, long now) {
        sql.update(
                "update " + TABLE + " set expires_at = ?2, jwt = null, due_at = ?2"
                        + " where account_id = ?1 and expires_at > ?2",
                accountId,
                now);
    }

    public void removeExpired(long now) {
        sql.update("delete from " + TABLE + " where expires_at < ?", DeviceRecord.keptFrom(now));
    }

    public Optional<Row> lock(String key) {
        return sql.first(
                "select issuance_id, password_hash, tags, expires_at, jwt, jwt_iat, signed_by from " + TABLE
                        + " where record_key = ? for update",
                row -> new Row(
                        row.getString(1),
                        row.getString(2),
                        row.getString(3),
                        row.getLong(4),
                        row.getString(5),
                        row.getLong(6),
                        row.getString(7)),
                key);
    }

    public void signed(String key, String jwt, String jwtHash, long issuedAt, String operatorKey) {
        sql.update(
                "update " + TABLE + " set jwt = ?, jwt_hash = ?, jwt_iat = ?, signed_by = ? where record_key = ?",
                jwt,
                jwtHash,
                issuedAt,
                operatorKey,
                key);
    }

    /** Has no effect if the record has changed since this JWT was signed. */
    public void pushed(String key, String jwt, boolean toAllRegions) {
        sql.update(
                "update " + TABLE + " set due_at = null,"
                        + " confirmed_under = case when ? then signed_by else confirmed_under end"
                        + " where record_key = ? and jwt = ?",
                toAllRegions,
                key,
                jwt);
    }

    /** The retry signs the record again, because after a restore the nodes may hold a later JWT. */
    public void failed(String key, String jwt, long retryAt) {
        sql.update(
                "update " + TABLE + " set jwt = null, due_at = ? where record_key = ? and jwt = ?", retryAt, key, jwt);
    }

    public List<String> unpushed(String accountId, String userId) {
        return sql.list(
                "select record_key from " + TABLE + " where account_id = ? and user_id = ? and due_at is not null",
                Sql.TEXT,
                accountId,
                userId);
    }

    /** Takes due records, which become due again at {@code leaseEnd}. */
    public List<String> takeDue(long now, long leaseEnd, int limit) {
        return sql.list(
                "update " + TABLE + " set due_at = ?2 where record_key in (select record_key from " + TABLE
                        + " where due_at <= ?1 order by due_at limit ?3 for update skip locked) returning record_key",
                Sql.TEXT,
                now,
                leaseEnd,
                limit);
    }

    public void pushAgain(List<String> keys, long now) {
        sql.update("update " + TABLE + " set due_at = ? where record_key = any (?) and due_at is null", now, keys);
    }

    public void pushAgainUnlessSignedBy(String operatorKey, long now) {
        sql.update("update " + TABLE + " set due_at = ? where signed_by <> ? and due_at is null", now, operatorKey);
    }

    public List<Signed> signedAfter(String key, int limit) {
        return sql.list(
                "select record_key, jwt_hash from " + TABLE
                        + " where record_key > ? and jwt_hash is not null order by record_key limit ?",
                row -> new Signed(row.getString(1), row.getString(2)),
                key,
                limit);
    }

    /** The records of which some node may lack a JWT that this operator key signed. */
    public List<String> notConfirmedUnder(String operatorKey, String afterKey, int limit) {
        return sql.list(
                "select record_key from " + TABLE
                        + " where confirmed_under is distinct from ? and record_key > ? order by record_key limit ?",
                Sql.TEXT,
                operatorKey,
                afterKey,
                limit);
    }

    public long countAccountsNotConfirmedUnder(String operatorKey) {
        return sql.one(
                "select count(distinct account_id) from " + TABLE + " where confirmed_under is distinct from ?",
                Sql.LONG,
                operatorKey);
    }
}
