package io.penstock.controlplane.provisioning.credential;

import io.penstock.controlplane.platform.tenancy.TenantRepository;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Issuances of one organisation's accounts. */
@ApplicationScoped
public class IssuanceRepository extends TenantRepository<IssuanceEntity> {
    List<IssuanceEntity> ofUsers(List<String> userIds) {
        return userIds.isEmpty() ? List.of() : list("userId in ?1", userIds);
    }

    List<IssuanceEntity> open(String userId) {
        return list("userId = ?1 and state = 'issued' order by id", userId);
    }

    boolean isOfUser(String id, String userId) {
        return count("id = ?1 and userId = ?2", id, userId) > 0;
    }

    /** The user's newest credential, even if it is revoked or has expired. */
    Optional<IssuanceEntity> last(String userId) {
        return find("userId = ?1 and jti is not null order by issuedAt desc, id desc", userId)
                .firstResultOptional();
    }

    /** The names in the user's credentials, newest first, that no user of the account has now. */
    List<String> formerNames(UserEntity user) {
        return getEntityManager()
                .createQuery(
                        "select i.userName from IssuanceEntity i where i.userId = ?1 and i.jti is not null and not exists"
                                + " (select 1 from UserEntity u where u.accountId = i.accountId and u.name = i.userName and u.deletedAt is null)"
                                + " group by i.userName order by max(i.issuedAt) desc",
                        String.class)
                .setParameter(1, user.id)
                .getResultList();
    }

    /** Those of a key in an account that are good now. */
    List<IssuanceEntity> ofKey(String accountId, String userPublicKey, Instant now) {
        return list(
                "accountId = ?1 and userPublicKey = ?2 and state = 'issued' and expiresAt > ?3",
                accountId,
                userPublicKey,
                now);
    }

    /** Every JWT of a key, or of all with `*`, that has not expired, revoked or not. */
    List<IssuanceEntity> ofKeys(String accountId, String userPublicKey, Instant now) {
        return "*".equals(userPublicKey)
                ? list("accountId = ?1 and jti is not null and expiresAt > ?2", accountId, now)
                : list(
                        "accountId = ?1 and userPublicKey = ?2 and jti is not null and expiresAt > ?3",
                        accountId,
                        userPublicKey,
                        now);
    }

    /** The one that was made for this key of the caller's, if it did not fail. */
    Optional<IssuanceEntity> ofIssueKey(String userId, String issueKey) {
        return find("userId = ?1 and issueKey = ?2 and state <> 'failed'", userId, issueKey)
                .firstResultOptional();
    }

    public List<IssuanceEntity> ofAccount(String accountId) {
        return list("accountId", accountId);
    }
}
