package io.penstock.controlplane.clients.command;

import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/** The rows behind {@link Idempotency}. Each call runs in its caller's transaction, which has to be one of the key's owner. */
@ApplicationScoped
class IdempotencyKeys {
    private static final String AT_SLOT = " where user_id = ?1 and route = ?2 and key = ?3";
    private static final String RUNNING = AT_SLOT + " and attempt = ?4 and status is null";

    private final Sql sql;

    IdempotencyKeys(Sql sql) {
        this.sql = sql;
    }

    /** Whose key it is, and for which call. */
    record Slot(Principal who, String route, String key) {}

    /** A row; `status` null: no answer yet. */
    record Row(
            Integer status,
            String body,
            String etag,
            String location,
            byte[] hash,
            Instant createdAt,
            Instant leaseUntil,
            int attempt) {}

    /** Whether the key was free. */
    boolean insert(Slot slot, byte[] hash, Instant now, Instant leaseUntil) {
        return sql.update(
                        "insert into idempotency_key"
                                + " (user_id, route, key, request_hash, created_at, lease_until)"
                                + " values (?1, ?2, ?3, ?4, ?5, ?6) on conflict do nothing",
                        slot.who().userId(),
                        slot.route(),
                        slot.key(),
                        hash,
                        now,
                        leaseUntil)
                == 1;
    }

    /** Locked until the transaction ends; empty when it was forgotten meanwhile. */
    Optional<Row> read(Slot slot) {
        return sql.first(
                "select status, body, etag, location, request_hash, created_at, lease_until, attempt"
                        + " from idempotency_key" + AT_SLOT + " for update",
                row -> new Row(
                        row.getObject(1, Integer.class),
                        row.getString(2),
                        row.getString(3),
                        row.getString(4),
                        row.getBytes(5),
                        Sql.instant(row, 6),
                        Sql.instant(row, 7),
                        row.getInt(8)),
                arguments(slot));
    }

    void take(Slot slot, byte[] hash, Instant createdAt, Instant leaseUntil, int attempt) {
        sql.update(
                "update idempotency_key set status = null, body = null, request_hash = ?4, created_at = ?5,"
                        + " lease_until = ?6, attempt = ?7" + AT_SLOT,
                arguments(slot, hash, createdAt, leaseUntil, attempt));
    }

    /** Whether the answer was taken: not when another run has the key by now. */
    boolean store(Slot slot, int attempt, int status, String body, String etag, String location) {
        return sql.update(
                        "update idempotency_key set status = ?5, body = ?6, etag = ?7, location = ?8" + RUNNING,
                        arguments(slot, attempt, status, body, etag, location))
                == 1;
    }

    void lease(Slot slot, int attempt, Instant until) {
        sql.update("update idempotency_key set lease_until = ?5" + RUNNING, arguments(slot, attempt, until));
    }

    void forget(Slot slot, int attempt) {
        sql.update("delete from idempotency_key" + RUNNING, arguments(slot, attempt));
    }

    private static Object[] arguments(Slot slot, Object... more) {
        return Stream.concat(Stream.of(slot.who().userId(), slot.route(), slot.key()), Stream.of(more))
                .toArray();
    }
}
