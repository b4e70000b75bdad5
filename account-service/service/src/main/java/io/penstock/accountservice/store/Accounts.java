package io.penstock.accountservice.store;

import io.quarkus.hibernate.orm.panache.PanacheQuery;
import io.quarkus.hibernate.orm.panache.PanacheRepositoryBase;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.LockModeType;
import java.util.List;
import java.util.Optional;

/** Accounts in the database. */
@ApplicationScoped
public class Accounts implements PanacheRepositoryBase<AccountEntity, String> {
    /** The account, locked until the transaction ends. */
    public Optional<AccountEntity> lock(String accountId) {
        return Optional.ofNullable(findById(accountId, LockModeType.PESSIMISTIC_WRITE));
    }

    /** Ids of all accounts that should be on the nodes, or still have to leave them. */
    public List<String> liveIds() {
        return getEntityManager()
                .createQuery(
                        "select accountId from AccountEntity where state <> :gone order by accountId", String.class)
                .setParameter("gone", AccountState.DELETED)
                .getResultList();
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
}
