package io.penstock.controlplane.delivery.connector;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.connectorapi.ConnectorJson;
import io.penstock.connectorapi.ConnectorState;
import io.penstock.connectorapi.Positions;
import io.penstock.controlplane.clients.broker.Views;
import io.penstock.controlplane.delivery.connector.ConnectorBodies.Connector;
import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.tenants.account.CalloutRows;
import io.penstock.controlplane.tenants.plan.Limit;
import io.penstock.controlplane.tenants.plan.Pool;
import io.penstock.controlplane.tenants.plan.Room;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import io.penstock.support.web.Etags;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reads and changes an account's connectors in the caller's transaction. A database trigger starts a new epoch for each
 * change that concerns the worker.
 */
@ApplicationScoped
public class ConnectorRows {
    /** Holds on every plan. */
    static final int MAX_PER_ACCOUNT = 100;

    private final CalloutRows callouts;
    private final Sql sql;
    private final Pool pool;
    private final Audit audit;
    private final Event<Changed> changed;

    /** Fired in the transaction that creates, changes or deletes a connector. */
    public record Changed(String accountId) {}

    /** What the advisor needs of a connector. {@code reason} and {@code downSince} may be null. */
    public record Health(String id, String name, ConnectorState state, String reason, Instant downSince) {}

    /** A connector and the stream that it uses now. */
    public record OnStream(String stream, Connector connector) {}

    ConnectorRows(Sql sql, Pool pool, Audit audit, Event<Changed> changed, CalloutRows callouts) {
        this.callouts = callouts;
        this.sql = sql;
        this.pool = pool;
        this.audit = audit;
        this.changed = changed;
    }

    public List<Health> health(Scope scope, String account) {
        return list(scope, account).stream()
                .map(row -> new Health(
                        row.id(),
                        row.settings().name(),
                        row.status().state(),
                        row.status().reason(),
                        row.downSince()))
                .toList();
    }

    public List<OnStream> onStreams(Scope scope, String account) {
        return list(scope, account).stream()
                .map(row -> new OnStream(row.stream(), row.view()))
                .toList();
    }

    /** Whether this connector exists and uses the stream. */
    public boolean uses(Scope scope, String account, String id, String stream) {
        return find(scope, account, id)
                .filter(row -> row.stream().equals(stream))
                .isPresent();
    }

    /** The ids of a stream's connectors. */
    public List<String> idsOf(Scope scope, String account, String stream) {
        return list(scope, account).stream()
                .filter(row -> row.stream().equals(stream))
                .map(ConnectorRow::id)
                .toList();
    }

    List<ConnectorRow> list(Scope scope, String account) {
        return sql.list(
                ConnectorRow.SELECT + "where c.org_id = ? and c.account_id = ? order by c.id",
                ConnectorRow::read,
                scope.orgId(),
                account);
    }

    Optional<ConnectorRow> find(Scope scope, String account, String id) {
        return id.matches("\\w{1,64}")
                ? sql.first(
                        ConnectorRow.SELECT + "where c.org_id = ? and c.account_id = ? and c.id = ?",
                        ConnectorRow::read,
                        scope.orgId(),
                        account,
                        id)
                : Optional.empty();
    }

    ConnectorRow get(Scope scope, String account, String id) {
        return find(scope, account, id).orElseThrow(ProblemException::notFound);
    }

    /** Takes the pool's lock, which also orders this change with a suspension or deletion of the account. */
    void requireRoom(Scope scope, String account, String name) {
        Room room = pool.room(scope);
        callouts.requireOff(account);
        requireFreeName(scope, account, name);
        room.requireOneMore(Limit.CONNECTORS);
        if (pool.connectorsOf(scope, account) >= MAX_PER_ACCOUNT) {
            throw ProblemException.of(
                            ErrorCode.STATE_CONFLICT,
                            "An account has at most " + MAX_PER_ACCOUNT + " connectors. Delete one first.")
                    .param("limit", MAX_PER_ACCOUNT);
        }
    }

    ConnectorRow insert(Scope scope, String account, String id, String region, Settings settings) {
        requireRoom(scope, account, settings.name());
        sql.update(
                """
                insert into connector (id, org_id, account_id, name, stream, region, definition, secrets, paused, account_stopped)
                select ?, org_id, id, ?, ?, ?, ?, ?, ?, stops_connectors(state, restriction) from account where id = ?
                """,
                id,
                settings.name(),
                settings.definition().stream(),
                region,
                ConnectorRow.write(settings.definition()),
                ConnectorRow.write(settings.secrets()),
                settings.paused(),
                account);
        ConnectorRow row = get(scope, account, id);
        record(scope, "connector.created", row, Map.of("config", settings.definition()));
        return row;
    }

    /** Locks the connector, and answers 412 if it has changed since {@code seen} was read. */
    void requireUnchanged(Scope scope, ConnectorRow seen, String name) {
        pool.lock(scope.orgId());
        Etags.check(seen.etag(), get(scope, seen.account(), seen.id()).etag());
        if (!name.equals(seen.settings().name())) {
            requireFreeName(scope, seen.account(), name);
        }
    }

    ConnectorRow update(Scope scope, ConnectorRow before, String region, Settings settings) {
        requireUnchanged(scope, before, settings.name());
        Settings old = before.settings();
        if (settings.equals(old)) {
            return before;
        }
        sql.update(
                "update connector set name = ?, region = ?, definition = ?, secrets = ?, paused = ?,"
                        + " secrets_version = secrets_version + ?, version = version + 1, updated_at = now() where id = ?",
                settings.name(),
                region,
                ConnectorRow.write(settings.definition()),
                ConnectorRow.write(settings.secrets()),
                settings.paused(),
                settings.secrets().equals(old.secrets()) ? 0 : 1,
                before.id());
        ConnectorRow row = get(scope, before.account(), before.id());
        List<String> secrets = Stream.concat(old.secrets().keySet().stream(), settings.secrets().keySet().stream())
                .distinct()
                .filter(name -> !Objects.equals(
                        old.secrets().get(name), settings.secrets().get(name)))
                .toList();
        JsonNode changes = Views.changes(audited(old), audited(settings));
        if (!changes.isEmpty() || !secrets.isEmpty()) {
            record(scope, "connector.updated", row, Map.of("changes", changes, "secrets_changed", secrets));
        }
        if (settings.paused() != old.paused()) {
            record(scope, settings.paused() ? "connector.paused" : "connector.resumed", row, Map.of());
        }
        return row;
    }

    /** Takes the connector from its worker. If the reset never ends, the connector starts again after two minutes. */
    ConnectorRow beginReset(Scope scope, ConnectorRow row) {
        int begun = sql.update(
                "update connector set worker = null, start_after = now() + interval '2 minutes' where id = ? and start_after <= now()",
                row.id());
        ConnectorRow held = get(scope, row.account(), row.id());
        if (begun == 0) {
            throw ProblemException.of(
                    ErrorCode.OPERATION_IN_PROGRESS, "The connector is being reset. Try again in a moment.");
        }
        return held;
    }

    int abandonReset(ConnectorRow row) {
        return sql.update("update connector set start_after = now() where id = ?", row.id());
    }

    ConnectorRow endReset(Scope scope, ConnectorRow row, String region) {
        sql.update("""
                update connector set region = ?, resets = resets + 1, since = now(), start_after = now(), down_since = now(),
                  positions = default, counts = default, last_success_at = null, last_error = null, last_error_at = null where id = ?
                """, region, row.id());
        record(scope, "connector.reset", row, Map.of("start", row.definition().start()));
        return get(scope, row.account(), row.id());
    }

    /** Adds the request to the positions, and starts a new epoch so that the worker gets them. */
    ConnectorRow skip(Scope scope, ConnectorRow seen, String position) {
        sql.list("select id from connector where id = ? for update", Sql.TEXT, seen.id());
        ConnectorRow row = get(scope, seen.account(), seen.id());
        if (!position.equals(row.status().blockedAt())) {
            throw ProblemException.of(
                    ErrorCode.STATE_CONFLICT, "The connector is not held up at this position. Load its status again.");
        }
        sql.update(
                "update connector set positions = cast(cast(positions as jsonb) || cast(? as jsonb) as text), start_after = now() where id = ?",
                ConnectorRow.write(Map.of(Positions.SKIP, position)),
                row.id());
        record(scope, "connector.skipped", row, Map.of("position", position));
        return get(scope, row.account(), row.id());
    }

    void delete(Scope scope, ConnectorRow row) {
        requireUnchanged(scope, row, row.settings().name());
        sql.update("delete from connector where id = ?", row.id());
        record(scope, "connector.deleted", row, Map.of());
    }

    private void requireFreeName(Scope scope, String account, String name) {
        if (sql.exists(
                "select 1 from connector where org_id = ? and account_id = ? and name = ?",
                scope.orgId(),
                account,
                name)) {
            throw ProblemException.of(ErrorCode.ALREADY_EXISTS, "A connector of this name exists. Choose another name.")
                    .at("name", "unique");
        }
    }

    private static JsonNode audited(Settings settings) {
        return ConnectorJson.MAPPER
                .<ObjectNode>valueToTree(settings.definition())
                .put("name", settings.name());
    }

    private void record(Scope scope, String action, ConnectorRow row, Map<String, ?> details) {
        audit.success(scope, action, row.path(), Audit.named(row.settings().name(), details));
        changed.fire(new Changed(row.account()));
    }
}
