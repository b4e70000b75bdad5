package io.penstock.controlplane.people.sso;

import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.SignInRules;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import jakarta.inject.Singleton;
import java.time.Instant;

/** The sign-in columns of an organisation. Every method needs a transaction of that organisation. */
@Singleton
public class SignInSettings {
    /** Longer than a call to {@link IdentityBroker} can take. */
    private static final int LEASE_SECONDS = 60;

    private final Sql sql;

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

    SignInSettings(Sql sql) {
        this.sql = sql;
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
        return sql.one(
                "select o.sso_issuer, o.sso_client_id, o.sso_version, "
                        + "o.sso_domain, coalesce(o.sso_lease_until > now(), false), "
                        + SignInRules.COLUMNS + " from organization o where o.id = ?1" + lock,
                row -> new Row(
                        row.getString(1),
                        row.getString(2),
                        row.getLong(3),
                        row.getString(4),
                        row.getBoolean(5),
                        SignInRules.of(scope.orgId(), row)),
                scope.orgId());
    }

    /** Keeps other changes of the provider out while Keycloak is called. Returns the lease's end, which identifies it. */
    Instant lease(Scope scope) {
        return sql.one(
                "update organization set sso_lease_until ="
                        + " now() + ?2 * interval '1 second' where id = ?1 returning sso_lease_until",
                row -> Sql.instant(row, 1),
                scope.orgId(),
                LEASE_SECONDS);
    }

    /** False if the lease ran out and another change took over. */
    boolean release(Scope scope, Instant lease) {
        return sql.update(
                        "update organization set sso_lease_until = null where id = ?1 and sso_lease_until = ?2",
                        scope.orgId(),
                        lease)
                == 1;
    }

    void saveProvider(Scope scope, String issuer, String clientId, String domain, Instant since) {
        sql.update(
                "update organization set sso_issuer = ?2, sso_client_id = ?3, sso_since = ?4,"
                        + " sso_domain = ?5, sso_version = sso_version + 1 where id = ?1",
                scope.orgId(),
                issuer,
                clientId,
                since,
                domain);
    }

    void removeProvider(Scope scope) {
        clearProvider(scope, 1);
    }

    /** The first half of a replacement. The version stays, so that a failed call can be repeated with its If-Match. */
    void retireProvider(Scope scope) {
        clearProvider(scope, 0);
    }

    private void clearProvider(Scope scope, int versionStep) {
        sql.update(
                "update organization set sso_issuer = null, sso_client_id = null, sso_since = null,"
                        + " sso_domain = null, sso_version = sso_version + ?2 where id = ?1",
                scope.orgId(),
                versionStep);
    }

    void saveRules(SignInRules rules) {
        sql.update(
                "update organization set require_sso = ?2, require_second_factor = ?3 where id = ?1",
                rules.orgId(),
                rules.requireSso(),
                rules.requireSecondFactor());
    }
}
