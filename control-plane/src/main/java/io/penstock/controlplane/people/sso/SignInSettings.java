package io.penstock.controlplane.people.sso;

import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.SignInRules;
import jakarta.inject.Singleton;
import jakarta.persistence.EntityManager;
import java.time.Instant;

/** The sign-in columns of an organisation. Every method needs a transaction of that organisation. */
@Singleton
public class SignInSettings {
    /** Longer than a call to {@link IdentityBroker} can take. */
    private static final int LEASE_SECONDS = 60;

    private final EntityManager database;

    /** {@code issuer} and {@code clientId} are null without a provider. */
    record Row(String issuer, String clientId, long ssoVersion, String domain, boolean leased, SignInRules rules) {
        void refuseWhileLeased() {
            if (leased) {
                throw ProblemException.of(
                                ErrorCode.OPERATION_IN_PROGRESS,
                                "The provider is being changed. Try again in a moment.")
                        .header("Retry-After", "2");
            }
        }
    }

    SignInSettings(EntityManager database) {
        this.database = database;
    }

    public boolean hasProvider(Scope scope) {
        return read(scope).issuer() != null;
    }

    Row read(Scope scope) {
        return select(scope, "");
    }

    Row lock(Scope scope) {
        return select(scope, " for no key update");
    }

    private Row select(Scope scope, String lock) {
        Object[] row = (Object[]) database.createNativeQuery("select o.sso_issuer, o.sso_client_id, o.sso_version, "
                        + "o.sso_domain, coalesce(o.sso_lease_until > now(), false), "
                        + SignInRules.COLUMNS + " from organization o where o.id = ?1" + lock)
                .setParameter(1, scope.orgId())
                .getSingleResult();
        return new Row(
                (String) row[0],
                (String) row[1],
                (Long) row[2],
                (String) row[3],
                (Boolean) row[4],
                SignInRules.of(scope.orgId(), row, 5));
    }

    /** Keeps other changes of the provider out while Keycloak is called. Returns the lease's end, which identifies it. */
    Instant lease(Scope scope) {
        return (Instant) database.createNativeQuery("update organization set sso_lease_until ="
                        + " now() + ?2 * interval '1 second' where id = ?1 returning sso_lease_until")
                .setParameter(1, scope.orgId())
                .setParameter(2, LEASE_SECONDS)
                .getSingleResult();
    }

    /** False if the lease ran out and another change took over. */
    boolean release(Scope scope, Instant lease) {
        return database.createNativeQuery(
                                "update organization set sso_lease_until = null where id = ?1 and sso_lease_until = ?2")
                        .setParameter(1, scope.orgId())
                        .setParameter(2, lease)
                        .executeUpdate()
                == 1;
    }

    void saveProvider(Scope scope, String issuer, String clientId, String domain, Instant since) {
        database.createNativeQuery("update organization set sso_issuer = ?2, sso_client_id = ?3, sso_since = ?4,"
                        + " sso_domain = ?5, sso_version = sso_version + 1 where id = ?1")
                .setParameter(1, scope.orgId())
                .setParameter(2, issuer)
                .setParameter(3, clientId)
                .setParameter(4, since)
                .setParameter(5, domain)
                .executeUpdate();
    }

    void removeProvider(Scope scope) {
        clearProvider(scope, 1);
    }

    /** The first half of a replacement. The version stays, so that a failed call can be repeated with its If-Match. */
    void retireProvider(Scope scope) {
        clearProvider(scope, 0);
    }

    private void clearProvider(Scope scope, int versionStep) {
        database.createNativeQuery("update organization set sso_issuer = null, sso_client_id = null, sso_since = null,"
                        + " sso_domain = null, sso_version = sso_version + ?2 where id = ?1")
                .setParameter(1, scope.orgId())
                .setParameter(2, versionStep)
                .executeUpdate();
    }

    void saveRules(SignInRules rules) {
        database.createNativeQuery("update organization set require_sso = ?2, require_second_factor = ?3 where id = ?1")
                .setParameter(1, rules.orgId())
                .setParameter(2, rules.requireSso())
                .setParameter(3, rules.requireSecondFactor())
                .executeUpdate();
    }
}
