package io.penstock.controlplane.sso;

import io.penstock.controlplane.tenancy.Scope;
import io.penstock.controlplane.tenancy.SignInRules;
import jakarta.inject.Singleton;
import jakarta.persistence.EntityManager;
import java.time.Instant;

/** The sign-in columns of an organisation. Every method needs a transaction of that organisation. */
@Singleton
public class SignInSettings {
    private final EntityManager database;

    /** {@code issuer} and {@code clientId} are null without a provider. */
    record Row(String issuer, String clientId, long ssoVersion, SignInRules rules) {}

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
                        + SignInRules.COLUMNS + " from organization o where o.id = ?1" + lock)
                .setParameter(1, scope.orgId())
                .getSingleResult();
        return new Row((String) row[0], (String) row[1], (Long) row[2], SignInRules.of(scope.orgId(), row, 3));
    }

    void saveProvider(Scope scope, String issuer, String clientId, Instant since) {
        database.createNativeQuery("update organization set sso_issuer = ?2, sso_client_id = ?3, sso_since = ?4,"
                        + " sso_version = sso_version + 1 where id = ?1")
                .setParameter(1, scope.orgId())
                .setParameter(2, issuer)
                .setParameter(3, clientId)
                .setParameter(4, since)
                .executeUpdate();
    }

    void removeProvider(Scope scope) {
        database.createNativeQuery("update organization set sso_issuer = null, sso_client_id = null, sso_since = null,"
                        + " sso_version = sso_version + 1 where id = ?1")
                .setParameter(1, scope.orgId())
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
