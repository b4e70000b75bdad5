package io.penstock.controlplane.streams.schema;

import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.streams.schema.RegistryBodies.SchemaSummary;
import io.penstock.schema.SchemaType;
import io.penstock.schema.Version;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Stores the versions of schema names, in the caller's transaction. Lists are ordered by name and version. */
@ApplicationScoped
public class SchemaVersions {
    private final Sql sql;

    /** A deleted version keeps its number, and its schema can still be read by id. */
    public record Row(String name, int version, int id, boolean deleted, long revision, Instant createdAt) {
        Version inBundle() {
            return new Version(name, version, id);
        }

        String words() {
            return "version " + version + " of '" + name + "'";
        }
    }

    SchemaVersions(Sql sql) {
        this.sql = sql;
    }

    /** Includes deleted versions. */
    public List<Row> ofName(String account, String name) {
        return where("name = ?2", "", account, name);
    }

    /** Includes deleted versions. */
    public List<Row> ofId(String account, int id) {
        return where("schema_id = ?2", "", account, id);
    }

    List<Row> ofNames(String account, Collection<String> names, boolean withDeleted) {
        return where("name = any (?2) and (?3 or not deleted)", "", account, names, withDeleted);
    }

    /** Answers 404 instead of an empty list. */
    List<Row> require(String account, String name, boolean withDeleted) {
        List<Row> rows = ofNames(account, List.of(name), withDeleted);
        if (rows.isEmpty()) {
            throw RegistryError.NAME_NOT_FOUND.because("There is no schema named '" + name + "'.");
        }
        return rows;
    }

    Row require(String account, String name, int version, boolean withDeleted) {
        return find(account, name, version, withDeleted)
                .orElseThrow(() -> RegistryError.VERSION_NOT_FOUND.because("'%s' has no version %d. Its latest is %d."
                        .formatted(
                                name,
                                version,
                                require(account, name, withDeleted).getLast().version())));
    }

    /** {@code version} may be {@link RegistryInput#LATEST}. */
    Optional<Row> find(String account, String name, int version, boolean withDeleted) {
        return where(
                        "name = ?2 and ?3 in (version, ?5) and (?4 or not deleted)",
                        "desc limit 1",
                        account,
                        name,
                        version,
                        withDeleted,
                        RegistryInput.LATEST)
                .stream()
                .findFirst();
    }

    List<Row> page(String account, String prefix, boolean withDeleted, boolean latestOnly, int offset, int limit) {
        return where(
                "starts_with(name, ?2) and (?3 or not deleted) and (not ?4 or not exists (select from schema_version n"
                        + " where n.account_id = ?1 and n.name = v.name and n.version > v.version and (?3 or not n.deleted)))",
                "offset ?5 limit ?6",
                account,
                prefix,
                withDeleted,
                latestOnly,
                offset,
                limit);
    }

    /** A name counts as deleted when all its versions are. */
    List<String> names(String account, String prefix, boolean living, boolean deleted) {
        return sql.list(
                "select name from schema_version where account_id = ?1 and starts_with(name, ?2) group by name"
                        + " having case when bool_and(deleted) then ?4 else ?3 end order by name",
                Sql.TEXT,
                account,
                prefix,
                living,
                deleted);
    }

    /** The versions, deleted ones included, that refer to any of these versions of one name. */
    List<Row> referringTo(String account, List<Row> targets) {
        return where(
                "schema_id in (select schema_id from schema_reference where account_id = ?1 and target_name = ?2"
                        + " and target_version = any (?3))",
                "",
                account,
                targets.getFirst().name(),
                numbers(targets));
    }

    List<SchemaSummary> summaries(String account, String part, Settings.Level inherited, Window window) {
        return sql.list(
                """
                select v.name, t.type, v.version, v.schema_id, n.versions, coalesce(s.compatibility, ?5), v.created_at,
                  array(select stream from schema_binding b where b.account_id = ?1 and v.name = any (b.names) order by 1)
                from (select name, max(version) as version, count(*) as versions from schema_version
                  where account_id = ?1 and not deleted and name > ?2 and strpos(lower(name collate "default"), lower(?3)) > 0
                  group by name order by name limit ?4) n
                join schema_version v on v.account_id = ?1 and v.name = n.name and v.version = n.version
                join schema_text t on t.account_id = ?1 and t.id = v.schema_id
                left join schema_setting s on s.account_id = ?1 and s.name = v.name
                order by v.name""",
                row -> new SchemaSummary(
                        row.getString(1),
                        SchemaType.valueOf(row.getString(2)),
                        row.getInt(3),
                        row.getInt(4),
                        row.getInt(5),
                        Settings.Level.valueOf(row.getString(6)),
                        List.of((String[]) row.getArray(8).getArray()),
                        Sql.instant(row, 7)),
                account,
                window.after() == null ? "" : window.after(),
                part,
                window.size() + 1,
                inherited);
    }

    long count(String account) {
        return sql.one("select count(*) from schema_version where account_id = ?1", Sql.LONG, account);
    }

    void add(Scope scope, String account, Row row) {
        sql.update(
                "insert into schema_version (account_id, name, version, org_id, schema_id, revision, created_at)"
                        + " values (?, ?, ?, ?, ?, ?, ?)",
                account,
                row.name(),
                row.version(),
                scope.orgId(),
                row.id(),
                row.revision(),
                row.createdAt());
    }

    /** The rows have one name. */
    void delete(String account, List<Row> rows, boolean permanent) {
        sql.update(
                (permanent ? "delete from schema_version" : "update schema_version set deleted = true")
                        + " where account_id = ?1 and name = ?2 and version = any (?3)",
                account,
                rows.getFirst().name(),
                numbers(rows));
    }

    private List<Row> where(String condition, String afterOrder, Object... accountAndMore) {
        return sql.list(
                "select name, version, schema_id, deleted, revision, created_at from schema_version v where account_id = ?1 and "
                        + condition + " order by name, version " + afterOrder,
                row -> new Row(
                        row.getString(1),
                        row.getInt(2),
                        row.getInt(3),
                        row.getBoolean(4),
                        row.getLong(5),
                        Sql.instant(row, 6)),
                accountAndMore);
    }

    private static int[] numbers(List<Row> rows) {
        return rows.stream().mapToInt(Row::version).toArray();
    }
}
