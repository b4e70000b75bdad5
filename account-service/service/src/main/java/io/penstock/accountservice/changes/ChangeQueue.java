package io.penstock.accountservice.changes;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import io.penstock.support.sql.Transaction;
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
    private final Sql sql;
    private final ObjectMapper json;

    private record Stored(String accountId, String event) {}

    ChangeQueue(EntityManager entities, Sql sql, ObjectMapper json) {
        this.entities = entities;
        this.sql = sql;
        this.json = json;
    }

    /** A change and the account that it was made in. */
    public record Entry(String accountId, ClientChange change) {}

    /** Stores each change once. Returns those that found no room; changes of an unknown account are left out. */
    List<ClientChange> add(String accountPublicKey, List<ClientChange> changes) {
        return Transaction.call(() -> {
            List<String> account = entities.createQuery(
                            "select accountId from AccountEntity where publicKey = :key", String.class)
                    .setParameter("key", accountPublicKey)
                    .getResultList();
            if (account.isEmpty()) {
                return List.of();
            }
            long stored = sql.one(
                    "select count(*) from account_service.client_change where account_id = ?1",
                    Sql.LONG,
                    account.getFirst());
            int room = Math.clamp(MAX_PER_ACCOUNT - stored, 0, changes.size());
            for (ClientChange change : changes.subList(0, room)) {
                sql.update(
                        "insert into account_service.client_change (event_id, account_id, event)"
                                + " values (?1, ?2, ?3) on conflict (event_id) do nothing",
                        change.id(),
                        account.getFirst(),
                        json.writeValueAsString(change));
            }
            return changes.subList(room, changes.size());
        });
    }

    /** The oldest changes, in the order in which they came. */
    public List<Entry> oldest() {
        return Transaction.call(() -> {
            List<Stored> rows = sql.list(
                    "select account_id, event from account_service.client_change order by seq limit ?1",
                    row -> new Stored(row.getString(1), row.getString(2)),
                    PAGE);
            List<Entry> entries = new ArrayList<>();
            for (Stored row : rows) {
                entries.add(new Entry(row.accountId(), json.readValue(row.event(), ClientChange.class)));
            }
            return entries;
        });
    }

    /** Forgets the changes with these ids. */
    public void acknowledge(List<String> ids) {
        if (ids == null || ids.isEmpty() || ids.size() > PAGE) {
            throw ProblemException.invalid("ids must name 1 to " + PAGE + " changes");
        }
        Transaction.run(() -> sql.update("delete from account_service.client_change where event_id = any (?1)", ids));
    }
}
