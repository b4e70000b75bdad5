package io.penstock.controlplane.people.identity;

import io.penstock.controlplane.people.secondfactor.SecondFactors;
import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.mail.MailQueue;
import io.penstock.controlplane.platform.tenancy.Actors;
import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.SignIn;
import io.penstock.controlplane.platform.tenancy.StaffHolds;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.tenants.access.SecretsAtRemoval;
import io.penstock.controlplane.tenants.access.SecretsChoice;
import io.penstock.controlplane.tenants.org.Organizations;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jboss.logging.Logger;

/** What staff do to a person. Each action is mailed to the person, audited in their organisations and harmless when repeated. */
@ApplicationScoped
public class PersonActions {
    private static final Logger LOG = Logger.getLogger(PersonActions.class);

    private final Tenancy tenancy;
    private final Organizations organizations;
    private final Persons persons;
    private final SecondFactors factors;
    private final UserDirectory directory;
    private final StaffHolds holds;
    private final MailQueue mails;
    private final Audit audit;
    private final Sql sql;
    private final Clock clock;
    private final Sessions sessions;
    private final SecretsAtRemoval removal;

    PersonActions(
            Tenancy tenancy,
            Organizations organizations,
            Persons persons,
            SecondFactors factors,
            UserDirectory directory,
            StaffHolds holds,
            MailQueue mails,
            Audit audit,
            Sql sql,
            Clock clock,
            Sessions sessions,
            SecretsAtRemoval removal) {
        this.tenancy = tenancy;
        this.organizations = organizations;
        this.persons = persons;
        this.factors = factors;
        this.directory = directory;
        this.holds = holds;
        this.mails = mails;
        this.audit = audit;
        this.sql = sql;
        this.clock = clock;
        this.sessions = sessions;
        this.removal = removal;
    }

    /** Every call reads the person's row, so sessions and personal tokens stop with the commit. */
    public void block(Principal who) {
        // Otherwise one staff member could lock out all who could undo it.
        if (directory.isStaff(who.sub())) {
            throw ProblemException.conflict("Staff cannot be blocked. Take their role away in Keycloak first.");
        }
        boolean changed = change(
                who,
                () -> sql.update(
                                "update app_user set blocked_since = ?2 where id = ?1 and blocked_since is null",
                                who.userId(),
                                clock.instant())
                        > 0,
                "Your Penstock login was blocked",
                "Our staff have blocked your login. You cannot sign in, and your personal API tokens are refused."
                        + " Your organisations and their data are not affected. Contact support.");
        if (changed) {
            inOrganizations(
                    who,
                    "member.blocked",
                    scope -> mails.toOwners(
                            scope,
                            "A member of your Penstock organisation was blocked",
                            "The member " + who.email()
                                    + " cannot sign in, and their personal API tokens are refused. NATS"
                                    + " credentials and service accounts' tokens that they know still work until you revoke them."));
        }
        try {
            directory.endSessions(who.sub());
        } catch (RuntimeException away) {
            LOG.warnf(
                    "%s is blocked, but their sessions stay at the identity provider: %s",
                    who.userId(), away.toString());
        }
    }

    public void unblock(Principal who) {
        boolean changed = change(
                who,
                () -> liftBlock(who),
                "Your Penstock login works again",
                "Our staff have ended the block. You can sign in, and your personal API tokens work again.");
        if (changed) {
            inOrganizations(who, "member.unblocked", _ -> {});
        }
    }

    /** The sessions from before were kept only to tell their browsers of the block. */
    private boolean liftBlock(Principal who) {
        int lifted = sql.update(
                "update app_user set blocked_since = null where id = ?1 and blocked_since is not null", who.userId());
        if (lifted > 0) {
            sessions.deleteAll(who.sub());
        }
        return lifted > 0;
    }

    public boolean hasSecondFactor(Principal who) {
        return factors.state(who, "") != SignIn.SecondFactor.OFF;
    }

    public void resetSecondFactor(Principal who) {
        if (!hasSecondFactor(who)) {
            return;
        }
        // A session that waits for its code would get in without one.
        directory.endSessions(who.sub());
        change(
                who,
                () -> {
                    sessions.deleteAll(who.sub());
                    factors.forget(who);
                    return true;
                },
                "Your Penstock second factor was reset",
                "Our staff have removed your authenticator app and recovery codes. Sign in with your password and set up"
                        + " an app again.\n\nIf you did not ask for this, reset your password and contact support now.");
        inOrganizations(who, "member.second_factor_reset", _ -> {});
    }

    public void erase(Principal who) {
        List<Organizations.Membership> joined = organizations.memberships(who);
        // Staff must not stop a tenant's applications, so the owners get the choice.
        delete(who, SecretsChoice.KEEP);
        joined.forEach(membership -> tenancy.runAs(membership.id(), Actors.STAFF, scope -> tellOfSecrets(scope, who)));
        change(
                who,
                () -> true,
                "Your Penstock login was erased",
                "Our staff have removed your name, address, memberships and personal API tokens. The sign-in service"
                        + " forgets you in 30 days. Invoices and your organisations' audit logs stay.");
    }

    private Void tellOfSecrets(Scope scope, Principal erased) {
        int count = removal.ofMember(scope, erased.userId()).size();
        if (count > 0) {
            mails.toOwners(
                    scope,
                    "An erased member of your Penstock organisation knows secrets that still work",
                    ("Our staff have erased the member %s. Of the NATS credentials, passwords and service accounts' tokens"
                                    + " that they were shown, %d still work. Rotate and revoke them. This call lists"
                                    + " them:\n\nGET /v1/orgs/%s/members/%s/secrets")
                            .formatted(erased.email(), count, scope.orgId(), erased.userId()));
        }
        return null;
    }

    /** Also a person's own deletion. It is refused while one of their organisations is held. */
    void delete(Principal who, SecretsChoice secrets) {
        for (Organizations.Membership membership : organizations.memberships(who)) {
            if (tenancy.runAs(membership.id(), scope -> holds.isHeld(scope.orgId()))) {
                throw StaffHolds.refusal(membership.id());
            }
        }
        persons.delete(who, secrets);
        sessions.endAll(who.sub());
    }

    /** Mails the person if {@code work} returns true. */
    private boolean change(Principal who, BooleanSupplier work, String subject, String text) {
        return tenancy.asUser(who, () -> {
            boolean changed = work.getAsBoolean();
            if (changed) {
                mails.toPerson(who, subject, text);
            }
            return changed;
        });
    }

    private void inOrganizations(Principal who, String action, Consumer<Scope> more) {
        for (Organizations.Membership membership : organizations.memberships(who)) {
            tenancy.runAs(membership.id(), Actors.STAFF, scope -> {
                audit.success(
                        scope,
                        action,
                        "/v1/orgs/" + scope.orgId() + "/members/" + who.userId(),
                        Map.of("principal_name", who.email()));
                more.accept(scope);
                return null;
            });
        }
    }
}
