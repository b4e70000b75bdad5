package io.penstock.controlplane.streams.stream;

import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Records of streams. Runs in its caller's transaction; row-level security shows those of its organisation. */
@ApplicationScoped
public class StreamRecords {
    private static final String COLUMNS =
            "account_id, name, created, deletion_protection, saved, messages, bytes, deleted_at, purge_at";

    private final Sql sql;

    StreamRecords(Sql sql) {
        this.sql = sql;
    }

    public Map<String, StreamRecord> ofAccount(String account) {
        return sql
                .list("select " + COLUMNS + " from stream_record where account_id = ?1", StreamRecords::read, account)
                .stream()
                .collect(Collectors.toMap(StreamRecord::name, Function.identity()));
    }

    /** Tells by a stream's info whether it is deleted and only kept to be restored. */
    public Predicate<StreamInfo> deletedIn(String account) {
        Map<String, StreamRecord> known = ofAccount(account);
        return info -> {
            StreamRecord record = known.get(info.name());
            return record != null && record.deleted(info);
        };
    }

    /** Tells the names that the broker counts and lists leave out: deleted streams and the stores of snapshots. */
    public Predicate<String> hiddenIn(String account) {
        Set<String> deleted = Set.copyOf(sql.list(
                "select name from stream_record where account_id = ?1 and deleted_at is not null",
                row -> row.getString(1),
                account));
        return name -> deleted.contains(name) || StreamKind.storesSnapshot(name);
    }

    public Optional<StreamRecord> find(String account, String name) {
        return sql.first(
                "select " + COLUMNS + " from stream_record where account_id = ?1 and name = ?2",
                StreamRecords::read,
                account,
                name);
    }

    List<StreamRecord> deleted(String account, String after, int most) {
        return sql.list(
                "select " + COLUMNS
                        + " from stream_record where account_id = ?1 and deleted_at is not null and name > ?2 order by name limit ?3",
                StreamRecords::read,
                account,
                after,
                most);
    }

    /** Notes our own setting; a record that would say nothing is removed. */
    void protect(Scope scope, String account, String name, boolean deletionProtection) {
        if (!deletionProtection) {
            forget(account, name);
            return;
        }
        sql.update(
                "insert into stream_record (account_id, name, org_id, deletion_protection) values (?1, ?2, ?3, true)"
                        + " on conflict (account_id, name) do update set deletion_protection = true, created = null,"
                        + " saved = null, deleted_at = null, purge_at = null",
                account,
                name,
                scope.orgId());
    }

    void delete(Scope scope, StreamRecord row) {
        sql.update(
                "insert into stream_record"
                        + " (account_id, name, org_id, created, deletion_protection, saved, messages, bytes, deleted_at, purge_at)"
                        + " values (?1, ?2, ?3, ?4, false, ?5, ?6, ?7, ?8, ?9) on conflict (account_id, name) do update set"
                        + " created = excluded.created, deletion_protection = false, saved = excluded.saved,"
                        + " messages = excluded.messages, bytes = excluded.bytes, deleted_at = excluded.deleted_at,"
                        + " purge_at = excluded.purge_at",
                row.account(),
                row.name(),
                scope.orgId(),
                row.created(),
                row.saved(),
                row.messages(),
                row.bytes(),
                row.deletedAt(),
                row.purgeAt());
    }

    void forget(String account, String name) {
        sql.update("delete from stream_record where account_id = ?1 and name = ?2", account, name);
    }

    /** Leaves the record of a stream that has taken the name since. */
    void forgetDeleted(StreamRecord row) {
        sql.update(
                "delete from stream_record where account_id = ?1 and name = ?2 and created = ?3 and deleted_at is not null",
                row.account(),
                row.name(),
                row.created());
    }

    private static StreamRecord read(ResultSet row) throws SQLException {
        return new StreamRecord(
                row.getString(1),
                row.getString(2),
                row.getString(3),
                row.getBoolean(4),
                row.getString(5),
                row.getLong(6),
                row.getLong(7),
                Sql.instant(row, 8),
                Sql.instant(row, 9));
    }
}
