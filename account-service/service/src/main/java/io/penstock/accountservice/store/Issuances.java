package io.penstock.accountservice.store;

import io.quarkus.hibernate.orm.panache.PanacheRepositoryBase;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The ledger of issued tokens. */
@ApplicationScoped
public class Issuances implements PanacheRepositoryBase<IssuanceEntity, String> {
    /**
     * A page of an account's issuances, newest first.
     *
     * @param userId only of this user, or null
     * @param before end of the previous page, or null for the first
     * @param beforeId id at the end of the previous page
     */
    public List<IssuanceEntity> page(String accountId, String userId, Instant before, String beforeId, int size) {
        String query = "from IssuanceEntity where accountId = :account"
                + (userId == null ? "" : " and userId = :user")
                + (before == null
                        ? ""
                        : " and (createdAt < :before or (createdAt = :before and issuanceId > :beforeId))")
                + " order by createdAt desc, issuanceId";
        var typed = getEntityManager().createQuery(query, IssuanceEntity.class).setParameter("account", accountId);
        if (userId != null) {
            typed.setParameter("user", userId);
        }
        if (before != null) {
            typed.setParameter("before", before).setParameter("beforeId", beforeId);
        }
        return typed.setMaxResults(size).getResultList();
    }

    /** Unix second after which every issued token of this key (`*` for all keys) is expired; empty when none is known. */
    public OptionalLong lastExpiry(String accountId, String userPublicKey) {
        return max("expiresAt", accountId, userPublicKey);
    }

    /** The latest time of issue of this key's tokens (`*` for all keys), or 0. */
    public long lastIssuedSecond(String accountId, String userPublicKey) {
        return max("issuedAt", accountId, userPublicKey).orElse(0);
    }

    private OptionalLong max(String field, String accountId, String userPublicKey) {
        // A condition with "or" could not use the index of keys.
        String ofKey = userPublicKey.equals("*") ? ":key = '*'" : "userPublicKey = :key";
        Long last = getEntityManager()
                .createQuery(
                        "select max(" + field + ") from IssuanceEntity where accountId = :account and " + ofKey,
                        Long.class)
                .setParameter("account", accountId)
                .setParameter("key", userPublicKey)
                .getSingleResult();
        return last == null ? OptionalLong.empty() : OptionalLong.of(last);
    }

    /** The ids of the accounts to which a client connected at or after this time. */
    public List<String> connectedSince(Instant since) {
        return getEntityManager()
                .createQuery(
                        "select distinct accountId from IssuanceEntity where lastConnected >= :since", String.class)
                .setParameter("since", since)
                .getResultList();
    }

    public List<IssuanceEntity> unexpired(String accountId, String userId, long nowSeconds) {
        return list("accountId = ?1 and userId = ?2 and expiresAt >= ?3", accountId, userId, nowSeconds);
    }

    /** The user who last got a token for one of these keys. */
    public Optional<String> userOfAny(String accountId, List<String> userPublicKeys) {
        return find("accountId = ?1 and userPublicKey in ?2 order by createdAt desc", accountId, userPublicKeys)
                .firstResultOptional()
                .map(issuance -> issuance.userId);
    }

    /** Reads tags that are joined by commas. */
    public static List<String> tags(String joined) {
        return joined.isEmpty() ? List.of() : List.of(joined.split(",", -1));
    }

    /** Whether a later token was issued to the same key. */
    public boolean isSuperseded(IssuanceEntity issuance) {
        return count(
                        "accountId = ?1 and userPublicKey = ?2 and issuedAt > ?3",
                        issuance.accountId,
                        issuance.userPublicKey,
                        issuance.issuedAt)
                > 0;
    }
}
