package io.penstock.controlplane.delivery.connector;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.ConnectorJson;
import io.penstock.connectorapi.ConnectorState;
import io.penstock.connectorapi.Definition;
import io.penstock.connectorapi.Heartbeat;
import io.penstock.connectorapi.Positions;
import io.penstock.controlplane.delivery.connector.ConnectorBodies.Connector;
import io.penstock.controlplane.delivery.connector.ConnectorBodies.ConnectorKafka;
import io.penstock.controlplane.delivery.connector.ConnectorBodies.ConnectorRabbitMq;
import io.penstock.controlplane.delivery.connector.ConnectorBodies.ConnectorStatus;
import io.penstock.controlplane.delivery.connector.ConnectorBodies.ConnectorTls;
import io.penstock.controlplane.delivery.connector.ConnectorBodies.ConnectorWebhook;
import io.penstock.support.sql.Sql;
import io.penstock.support.web.Etags;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Map;

/**
 * A stored connector.
 *
 * @param worker null while none has it
 * @param downSince null while it runs
 */
record ConnectorRow(
        String id,
        String account,
        String stream,
        String region,
        Settings settings,
        long version,
        long secretsVersion,
        long epoch,
        String worker,
        ConnectorStatus status,
        Instant downSince,
        Instant createdAt,
        Instant updatedAt) {

    static final String SELECT = """
            select c.*, counts[1] as copied, counts[2] as skipped, counts[3] as dead_lettered, w.seen_at, s.deleted_at as stream_deleted_at,
                   coalesce(w.seen_at > now() - interval '%d seconds', false) as leased
            from connector c left join connector_worker w on w.id = c.worker
                 left join stream_record s on s.account_id = c.account_id and s.name = c.stream
            """.formatted(Heartbeat.LEASE.toSeconds());

    private record Condition(ConnectorState state, Cause cause, String reason) {}

    static ConnectorRow read(ResultSet row) throws SQLException {
        Condition condition = condition(row);
        Instant downSince = Sql.instant(row, "down_since");
        return new ConnectorRow(
                row.getString("id"),
                row.getString("account_id"),
                row.getString("stream"),
                row.getString("region"),
                new Settings(row.getString("name"), row.getBoolean("paused"), definition(row), map(row, "secrets")),
                row.getLong("version"),
                row.getLong("secrets_version"),
                row.getLong("epoch"),
                row.getString("worker"),
                new ConnectorStatus(
                        condition.state(),
                        condition.cause(),
                        condition.reason(),
                        blockedAt(row, condition),
                        row.getBoolean("leased") ? row.getObject("lag", Long.class) : null,
                        Sql.instant(row, "last_success_at"),
                        row.getString("last_error"),
                        Sql.instant(row, "last_error_at"),
                        row.getLong("copied"),
                        row.getLong("skipped"),
                        row.getLong("dead_lettered")),
                downSince == null && !row.getBoolean("leased") ? Sql.instant(row, "seen_at") : downSince,
                Sql.instant(row, "created_at"),
                Sql.instant(row, "updated_at"));
    }

    private static Condition condition(ResultSet row) throws SQLException {
        if (row.getBoolean("paused")) {
            return new Condition(ConnectorState.PAUSED, null, null);
        }
        if (row.getBoolean("account_stopped")) {
            return new Condition(
                    ConnectorState.PAUSED,
                    null,
                    "A suspension or a budget has stopped the account. The connector resumes with it.");
        }
        if (row.getObject("stream_deleted_at") != null) {
            return new Condition(
                    ConnectorState.STALLED,
                    Cause.STREAM,
                    "The stream is deleted. Restore it, or delete the connector.");
        }
        if (!row.getBoolean("leased")) {
            return new Condition(ConnectorState.WAITING, null, "Waiting for a worker with room.");
        }
        if (row.getString("state") == null) {
            return new Condition(ConnectorState.WAITING, null, "A worker is starting the connector.");
        }
        return new Condition(ConnectorState.valueOf(row.getString("state")), cause(row), row.getString("reason"));
    }

    private static String blockedAt(ResultSet row, Condition condition) throws SQLException {
        boolean failing = condition.state() == ConnectorState.STALLED
                || (condition.state() == ConnectorState.RETRYING && condition.cause() != Cause.INTERNAL);
        return failing && condition.cause() != Cause.STREAM
                ? Fields.stripped(map(row, "positions").get(Positions.BLOCKED))
                : null;
    }

    static Cause cause(ResultSet row) throws SQLException {
        return row.getString("cause") == null ? null : Cause.valueOf(row.getString("cause"));
    }

    static Definition definition(ResultSet row) throws SQLException {
        return json(row, "definition", new TypeReference<>() {});
    }

    Definition definition() {
        return settings.definition();
    }

    static Map<String, String> map(ResultSet row, String column) throws SQLException {
        return json(row, column, new TypeReference<>() {});
    }

    static String write(Object value) {
        return ConnectorJson.MAPPER.valueToTree(value).toString();
    }

    private static <T> T json(ResultSet row, String column, TypeReference<T> type) throws SQLException {
        try {
            return ConnectorJson.MAPPER.readValue(row.getString(column), type);
        } catch (JsonProcessingException damaged) {
            throw new IllegalStateException("a connector's column " + column + " cannot be read", damaged);
        }
    }

    String etag() {
        return Etags.ofVersion(version);
    }

    String path() {
        return "/v1/accounts/" + account + "/connectors/" + id;
    }

    Connector view() {
        return view(null);
    }

    Connector view(String signingSecret) {
        Definition shown = definition();
        return new Connector(
                id,
                account,
                settings.name(),
                shown.type(),
                shown.stream(),
                shown.start(),
                shown.onError(),
                shown.deadLetterSubject(),
                shown.subjectPrefix(),
                shown.filterSubjects(),
                ConnectorJson.MAPPER.convertValue(shown.tls(), ConnectorTls.class),
                ConnectorJson.MAPPER.convertValue(shown.kafka(), ConnectorKafka.class),
                ConnectorJson.MAPPER.convertValue(shown.rabbitmq(), ConnectorRabbitMq.class),
                ConnectorJson.MAPPER.convertValue(shown.webhook(), ConnectorWebhook.class),
                settings.secrets().keySet().stream().sorted().toList(),
                secretsVersion,
                signingSecret,
                settings.paused(),
                status,
                createdAt,
                updatedAt,
                etag());
    }
}
