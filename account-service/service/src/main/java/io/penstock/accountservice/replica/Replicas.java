package io.penstock.accountservice.replica;

import io.penstock.accountservice.custody.Custody;
import io.penstock.accountservice.custody.VaultException;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/** The processes that serve from this database. Call every method in a transaction. */
@ApplicationScoped
public class Replicas {
    /** A process counts as gone after three missed reports. */
    private static final String ALIVE = "seen_at > statement_timestamp() - interval '16 seconds'";

    private final UUID id = UUID.randomUUID();
    private final String host = hostName();
    private final Custody custody;
    private final Sql sql;

    Replicas(Custody custody, Sql sql) {
        this.custody = custody;
        this.sql = sql;
    }

    /** @param wrappingKeys the ids of those that the process has, the preferred one first */
    public record Replica(String host, List<String> wrappingKeys) {}

    private static String hostName() {
        try {
            // InetAddress would ask the name service, which can take long.
            return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        } catch (IOException _) {
            return "process " + ProcessHandle.current().pid();
        }
    }

    /** Records that this process is alive, and which wrapping keys it has. */
    public void report() {
        sql.update(
                """
                insert into account_service.replica values (?1, ?2, ?3, ?4, statement_timestamp(), statement_timestamp())
                on conflict (id) do update set wrapping_keys = excluded.wrapping_keys, seen_at = excluded.seen_at
                """,
                id,
                host,
                custody.store().id(),
                String.join(",", custody.dataKeys().wrappingKeyIds()));
    }

    /** Removes this process, and those that died long ago. */
    void leave() {
        sql.update("delete from account_service.replica where id = ?1 or seen_at < now() - interval '1 day'", id);
    }

    /** Refuses to serve beside an earlier process with another key store, because each would lack the other's new keys. */
    void requireSameStore() {
        List<String> others =
                sql.list("""
                select host from account_service.replica where id <> ?1 and key_store <> ?2 and %s
                and started_at < coalesce((select started_at from account_service.replica where id = ?1), 'infinity')
                """.formatted(ALIVE), Sql.TEXT, id, custody.store().id());
        if (!others.isEmpty()) {
            throw new VaultException("another account-service on this database (" + others.getFirst()
                    + ") has another key store: stop it, or give all replicas penstock.keystore.store=database");
        }
    }

    public List<Replica> alive() {
        return sql.list(
                "select host, wrapping_keys from account_service.replica where " + ALIVE + " order by started_at",
                row -> new Replica(row.getString(1), List.of(row.getString(2).split(",", -1))));
    }
}
