package io.penstock.controlplane.people.identity;

import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.Background;
import io.penstock.controlplane.tenants.access.Logins;
import io.penstock.support.sql.Sql;
import io.quarkus.scheduler.Scheduled;
import jakarta.inject.Singleton;
import org.jboss.logging.Logger;

/**
 * Stops the tokens and invitations of a person whom Keycloak's administrator has disabled or deleted. Nothing is revoked,
 * because the user can be enabled again, or come back with Keycloak's database.
 */
@Singleton
class LoginCheck implements Logins {
    private static final Logger LOG = Logger.getLogger(LoginCheck.class);

    private final ProviderSessions provider;
    private final Tenancy tenancy;
    private final Sql sql;

    /** A budget of its own, so that a busy token does not use up the checks of its owner's sessions. */
    private final PacedChecks checks;

    private volatile boolean failing;

    LoginCheck(ProviderSessions provider, Tenancy tenancy, Sql sql, Background background) {
        this.provider = provider;
        this.tenancy = tenancy;
        this.sql = sql;
        this.checks = new PacedChecks(
                task -> background.run("a login's check", task), System::nanoTime, SessionCheck.PATIENCE);
    }

    @Override
    public boolean isDisabled(Principal person, boolean noted) {
        // Only calls that have read the same note can share a check of it.
        boolean holds = checks.holds(person.sub(), Boolean.toString(noted), () -> confirmOrChange(person, noted));
        return holds ? noted : !noted;
    }

    /** Stores a change, so that a late answer counts from the next call on every replica. */
    private boolean confirmOrChange(Principal person, boolean noted) {
        boolean disabled = ask(person, noted);
        if (disabled == noted) {
            return true;
        }
        tenancy.asUser(
                person,
                () -> sql.update("update app_user set login_disabled = ?2 where id = ?1", person.userId(), disabled));
        return false;
    }

    private boolean ask(Principal person, boolean noted) {
        try {
            boolean enabled = provider.isEnabled(person.sub());
            failing = false;
            return !enabled;
        } catch (RuntimeException away) {
            if (!failing) {
                LOG.warnf("personal tokens are not checked with the identity provider: %s", away.toString());
            }
            failing = true;
            return noted;
        }
    }

    @Scheduled(every = "5m", delayed = "5m")
    void forgetIdle() {
        checks.forgetIdle();
    }
}
