package io.penstock.accountservice.replica;

import io.penstock.accountservice.custody.Custody;
import io.penstock.accountservice.custody.VaultException;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;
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
    private final EntityManager entities;

    Replicas(Custody custody, EntityManager entities) {
        this.custody = custody;
        this.entities = entities;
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
        entities.createNativeQuery("""
                insert into {h-schema}replica values (?1, ?2, ?3, ?4, statement_timestamp(), statement_timestamp())
                on conflict (id) do update set wrapping_keys = excluded.wrapping_keys, seen_at = excluded.seen_at
                """)
                .setParameter(1, id)
                .setParameter(2, host)
                .setParameter(3, custody.store().id())
                .setParameter(4, String.join(",", custody.dataKeys().wrappingKeyIds()))
                .executeUpdate();
    }

    /** Removes this process, and those that died long ago. */
    void leave() {
        entities.createNativeQuery("delete from {h-schema}replica where id = ?1 or seen_at < now() - interval '1 day'")
                .setParameter(1, id)
                .executeUpdate();
    }

    /** Refuses to serve beside an earlier process with another key store, because each would lack the other's new keys. */
    void requireSameStore() {
        List<?> others = entities.createNativeQuery("""
                select host from {h-schema}replica where id <> ?1 and key_store <> ?2 and %s
                and started_at < coalesce((select started_at from {h-schema}replica where id = ?1), 'infinity')
                """.formatted(ALIVE))
                .setParameter(1, id)
                .setParameter(2, custody.store().id())
                .getResultList();
        if (!others.isEmpty()) {
            throw new VaultException("another account-service on this database (" + others.getFirst()
                    + ") has another key store: stop it, or give all replicas penstock.keystore.store=database");
        }
    }

    public List<Replica> alive() {
        List<?> rows = entities.createNativeQuery(
                        "select host, wrapping_keys from {h-schema}replica where " + ALIVE + " order by started_at")
                .getResultList();
        return rows.stream()
                .map(Object[].class::cast)
                .map(row -> new Replica((String) row[0], List.of(((String) row[1]).split(",", -1))))
                .toList();
    }
}
