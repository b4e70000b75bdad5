package io.penstock.accountservice.store;

import io.penstock.support.sql.Sql;
import io.quarkus.hibernate.orm.panache.PanacheQuery;
import io.quarkus.hibernate.orm.panache.PanacheRepositoryBase;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.LockModeType;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Accounts in the database. */
@ApplicationScoped
public class Accounts implements PanacheRepositoryBase<AccountEntity, String> {
    private final Sql sql;

    Accounts(Sql sql) {
        this.sql = sql;
    }

    /** The account, locked until the transaction ends. */
    public Optional<AccountEntity> lock(String accountId) {
        return Optional.ofNullable(findById(accountId, LockModeType.PESSIMISTIC_WRITE));
    }

    /** A page of the accounts that are not deleted, in the order of their ids. */
    public List<AccountEntity> liveAfter(String accountId, int limit) {
        return find("state <> ?1 and accountId > ?2 order by accountId", AccountState.DELETED, accountId)
                .range(0, limit - 1)
                .list();
    }

    /** The accounts of which some node may still lack a token that this key signed, in the order of their ids. */
    public PanacheQuery<AccountEntity> notConfirmedUnder(String operatorKey, String afterId) {
        return find(
                "state <> ?1 and accountId > ?2 and jwt is not null and (signedBy is null or signedBy <> ?3"
                        + " or syncedRevision < signedRevision or regionsBehind <> '') order by accountId",
                AccountState.DELETED,
                afterId,
                operatorKey);
    }

    /** Ids of accounts with a change whose push has neither succeeded nor failed. */
    public List<String> syncingIds() {
        return getEntityManager()
                .createQuery(
                        "select accountId from AccountEntity where syncedRevision <> revision and state <> :gone"
                                + " and lastError is null",
                        String.class)
                .setParameter("gone", AccountState.DELETED)
                .getResultList();
    }

    /** Ids of accounts whose claims signed last this region has not confirmed. */
    public List<String> idsBehindIn(String region) {
        return getEntityManager()
                .createQuery(
                        "select accountId from AccountEntity where regionsBehind <> ''"
                                + " and locate(:region, concat(',', regionsBehind, ',')) > 0",
                        String.class)
                .setParameter("region", "," + region + ",")
                .getResultList();
    }

    /** Ids of accounts whose latest change is not confirmed by all nodes. */
    public List<String> unsyncedIds() {
        return getEntityManager()
                .createQuery(
                        "select accountId from AccountEntity where syncedRevision <> revision and state <> :gone",
                        String.class)
                .setParameter("gone", AccountState.DELETED)
                .getResultList();
    }

    /** An account's public key and the hash of the token that was signed last. */
    public record SignedHash(String accountId, String publicKey, String jwtHash) {}

    /** A page of the accounts whose tokens should be on the nodes, in the order of their ids. */
    public List<SignedHash> signedAfter(String accountId, int limit) {
        return getEntityManager()
                .createQuery(
                        "select accountId, publicKey, jwtHash from AccountEntity where state <> :gone"
                                + " and jwtHash is not null and accountId > :after order by accountId",
                        SignedHash.class)
                .setParameter("gone", AccountState.DELETED)
                .setParameter("after", accountId)
                .setMaxResults(limit)
                .getResultList();
    }

    /** Ids of the accounts with these public keys. */
    public List<String> idsOf(Collection<String> publicKeys) {
        return sql.list(
                "select account_id from account_service.account where public_key = any (?1)", Sql.TEXT, publicKeys);
    }

    /** Ids of the accounts that are not deleted and have a revocation of a single key in force. */
    public List<String> idsWithRevokedKeys() {
        return getEntityManager()
                .createQuery(
                        "select distinct e.accountId from RevocationEvent e, AccountEntity a where a.accountId = e.accountId"
                                + " and a.state <> :gone and e.kind = :revoked and e.userPublicKey <> '*' and not exists"
                                + " (select 1 from RevocationEvent later where later.accountId = e.accountId"
                                + " and later.userPublicKey = e.userPublicKey and later.id > e.id)",
                        String.class)
                .setParameter("gone", AccountState.DELETED)
                .setParameter("revoked", RevocationEvent.Kind.REVOKED)
                .getResultList();
    }
}
