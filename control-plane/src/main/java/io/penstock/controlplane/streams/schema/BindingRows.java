package io.penstock.controlplane.streams.schema;

import io.penstock.controlplane.platform.task.DueTasks;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.TenantRepository;
import io.penstock.schema.Binding;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Stores the streams' bindings, in the caller's transaction. A caller that changes them holds {@link RegistryCounters#lock}. */
@ApplicationScoped
public class BindingRows extends TenantRepository<BindingEntity> {
    /** The due task that sends an account's unsent bundles. */
    static final String TASK = "schemas.sync";

    private static final Duration RETRY = Duration.ofSeconds(30);

    private final Sql sql;
    private final DueTasks tasks;
    private final Clock clock;

    /** How far a row has come, without its bindings. {@code digest} tells whether two rows have the same ones. */
    record Progress(
            String stream,
            BindingState state,
            String reason,
            String origin,
            boolean standby,
            long appliedRevision,
            long generation,
            String streamCreated,
            boolean bound,
            String digest) {}

    BindingRows(Sql sql, DueTasks tasks, Clock clock) {
        this.sql = sql;
        this.tasks = tasks;
        this.clock = clock;
    }

    public List<Binding> bindings(String account, String stream) {
        return of(account, stream).map(BindingEntity::parsed).orElse(List.of());
    }

    Optional<BindingEntity> of(String account, String stream) {
        return findByIdOptional(BindingEntity.idOf(account, stream));
    }

    /** The rows that are bound to a name. Those in conflict get no new versions and are left out. */
    List<BindingEntity> using(String account, String name) {
        List<String> ids = progress(account, name).stream()
                .filter(row -> row.state() != BindingState.CONFLICT)
                .map(row -> BindingEntity.idOf(account, row.stream()))
                .toList();
        return ids.isEmpty() ? List.of() : list("id in ?1 order by standby, id", ids);
    }

    List<BindingEntity> mirrorsOf(String account, String stream) {
        return list("accountId = ?1 and origin = ?2", account, stream);
    }

    /** @param name null for all rows of the account */
    List<Progress> progress(String account, String name) {
        return sql.list(
                "select stream, state, reason, origin, standby, applied_revision, generation, stream_created,"
                        + " cardinality(names) > 0, encode(sha256(convert_to(bindings, 'UTF8')), 'hex') from schema_binding"
                        + " where account_id = ?1 and (cast(?2 as text) is null or ?2 = any (names)) order by standby, stream",
                row -> new Progress(
                        row.getString(1),
                        BindingState.valueOf(row.getString(2)),
                        row.getString(3),
                        row.getString(4),
                        row.getBoolean(5),
                        row.getLong(6),
                        row.getLong(7),
                        row.getString(8),
                        row.getBoolean(9),
                        row.getString(10)),
                account,
                name);
    }

    long withoutStream(String account) {
        return sql.one(
                "select count(*) from schema_binding where account_id = ?1 and state = 'NO_STREAM'", Sql.LONG, account);
    }

    boolean any(String account) {
        return sql.exists("select from schema_binding where account_id = ?1 limit 1", account);
    }

    /** Sets a stream's bindings and marks them as pending, which also ends a conflict. */
    BindingEntity put(Scope scope, String account, String stream, List<Binding> bindings, long revision) {
        BindingEntity row = of(account, stream).orElseGet(BindingEntity::new);
        row.id = BindingEntity.idOf(account, stream);
        row.orgId = scope.orgId();
        row.accountId = account;
        row.stream = stream;
        row.bindings = BindingEntity.json(bindings);
        row.names = BindingEntity.namesOf(bindings);
        row.wantedRevision = revision;
        if (row.state == BindingState.CONFLICT) {
            row.streamCreated = null;
        }
        row.enter(BindingState.PENDING, null);
        persist(row);
        retryLater(scope, account);
        return row;
    }

    void versionsChanged(Scope scope, String account, String name, long revision) {
        int changed = sql.update(
                "update schema_binding set wanted_revision = ?3, state = 'PENDING', reason = null"
                        + " where account_id = ?1 and ?2 = any (names) and state not in ('CONFLICT', 'NO_STREAM')",
                account,
                name,
                revision);
        if (changed > 0) {
            retryLater(scope, account);
        }
    }

    void retryLater(Scope scope, String account) {
        tasks.add(scope, TASK, account, account, clock.instant().plus(RETRY));
    }
}
