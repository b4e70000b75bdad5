package io.penstock.accountservice.changes;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.accountservice.problem.ProblemException;
import io.quarkus.narayana.jta.QuarkusTransaction;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;
import java.util.ArrayList;
import java.util.List;

/** Changes of clients in the database, until the control plane acknowledges them. Each call is a transaction of its own. */
@ApplicationScoped
public class ChangeQueue {
    /** Events of one account that are kept while the control plane does not fetch them. */
    private static final int MAX_PER_ACCOUNT = 10_000;

    private static final int PAGE = 200;

    private final EntityManager entities;
    private final ObjectMapper json;

    ChangeQueue(EntityManager entities, ObjectMapper json) {
        this.entities = entities;
        this.json = json;
    }

    /** A change and the account that it was made in. */
    public record Entry(String accountId, ClientChange change) {}

    /** Stores each change once. Returns those that found no room; changes of an unknown account are left out. */
    List<ClientChange> add(String accountPublicKey, List<ClientChange> changes) {
        return QuarkusTransaction.requiringNew().call(() -> {
            List<String> account = entities.createQuery(
                            "select accountId from AccountEntity where publicKey = :key", String.class)
                    .setParameter("key", accountPublicKey)
                    .getResultList();
            if (account.isEmpty()) {
                return List.of();
            }
            Number stored = (Number)
                    entities.createNativeQuery("select count(*) from {h-schema}client_change where account_id = ?1")
                            .setParameter(1, account.getFirst())
                            .getSingleResult();
            int room = Math.clamp(MAX_PER_ACCOUNT - stored.longValue(), 0, changes.size());
            for (ClientChange change : changes.subList(0, room)) {
                int _ = entities.createNativeQuery("insert into {h-schema}client_change (event_id, account_id, event)"
                                + " values (?1, ?2, ?3) on conflict (event_id) do nothing")
                        .setParameter(1, change.id())
                        .setParameter(2, account.getFirst())
                        .setParameter(3, json.writeValueAsString(change))
                        .executeUpdate();
            }
            return changes.subList(room, changes.size());
        });
    }

    /** The oldest changes, in the order in which they came. */
    public List<Entry> oldest() {
        return QuarkusTransaction.requiringNew().call(() -> {
            List<?> rows = entities.createNativeQuery(
                            "select account_id, event from {h-schema}client_change order by seq")
                    .setMaxResults(PAGE)
                    .getResultList();
            List<Entry> entries = new ArrayList<>();
            for (Object row : rows) {
                Object[] columns = (Object[]) row;
                entries.add(new Entry((String) columns[0], json.readValue((String) columns[1], ClientChange.class)));
            }
            return entries;
        });
    }

    /** Forgets the changes with these ids. */
    public void acknowledge(List<String> ids) {
        if (ids == null || ids.isEmpty() || ids.size() > PAGE) {
            throw ProblemException.invalid("ids must name 1 to " + PAGE + " changes");
        }
        int _ = QuarkusTransaction.requiringNew()
                .call(() -> entities.createNativeQuery("delete from {h-schema}client_change where event_id in (?1)")
                        .setParameter(1, ids)
                        .executeUpdate());
    }
}
