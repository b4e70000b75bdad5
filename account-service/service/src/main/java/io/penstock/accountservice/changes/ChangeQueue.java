package io.penstock.accountservice.changes;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import io.penstock.support.sql.Transaction;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Changes of clients in the database, until the control plane acknowledges them. Each call is a transaction of its own. */
@ApplicationScoped
public class ChangeQueue {
    /** Events of one account that are kept while the control plane does not fetch them. */
    private static final int MAX_PER_ACCOUNT = 10_000;

    private static final int PAGE = 200;

    private final EntityManager entities;
    private final Sql sql;
    private final ObjectMapper json;

    private record Stored(String accountId, String event, String login) {}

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
            Map<String, ClientChange.Login> logins = loginsByIssuer(account.getFirst(), accountPublicKey);
            for (ClientChange change : changes.subList(0, room)) {
                sql.update(
                        "insert into account_service.client_change (event_id, account_id, event, login)"
                                + " values (?1, ?2, ?3, nullif(?4, '')) on conflict (event_id) do nothing",
                        change.id(),
                        account.getFirst(),
                        json.writeValueAsString(change),
                        Objects.toString(logins.get(change.issuerKey()), ""));
            }
            return changes.subList(room, changes.size());
        });
    }

    /** Nodes name the account itself as the issuer of a user that a callout admitted. */
    private Map<String, ClientChange.Login> loginsByIssuer(String accountId, String accountPublicKey) {
        Map<String, ClientChange.Login> logins = new HashMap<>(Map.of(accountPublicKey, ClientChange.Login.CALLOUT));
        sql.list(
                        "select tenant_key from account_service.signing_key_group where account_id = ?1 and tenant_key is not null",
                        Sql.TEXT,
                        accountId)
                .forEach(key -> logins.put(key, ClientChange.Login.TENANT_KEY));
        return logins;
    }

    /** The oldest changes, in the order in which they came. */
    public List<Entry> oldest() {
        return Transaction.call(() -> {
            List<Stored> rows = sql.list(
                    "select account_id, event, login from account_service.client_change order by seq limit ?1",
                    row -> new Stored(row.getString(1), row.getString(2), row.getString(3)),
                    PAGE);
            List<Entry> entries = new ArrayList<>();
            for (Stored row : rows) {
                ClientChange.Login login = row.login() == null ? null : ClientChange.Login.valueOf(row.login());
                entries.add(new Entry(
                        row.accountId(),
                        json.readValue(row.event(), ClientChange.class).withLogin(login)));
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
