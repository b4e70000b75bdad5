package io.penstock.controlplane.tenants.plan;

import io.penstock.controlplane.clients.billing.Billing;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.PersistentMacs;
import io.penstock.support.mail.Mailboxes;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/**
 * Who may start an organisation. People are told apart by mailbox, so neither another tag in the address nor leaving and signing up
 * again makes a difference. Every method runs in its caller's transaction.
 */
@ApplicationScoped
public class Owners {
    private final EntityManager database;
    private final Tenancy tenancy;
    private final Billing billing;
    private final PersistentMacs macs;
    private final long mostPerMailbox;

    Owners(
            EntityManager database,
            Tenancy tenancy,
            Billing billing,
            PersistentMacs macs,
            @ConfigProperty(name = "penstock.signup.organizations-per-address", defaultValue = "5") int most,
            @ConfigProperty(name = "penstock.rate-limit.factor", defaultValue = "1") double factor) {
        this.database = database;
        this.tenancy = tenancy;
        this.billing = billing;
        this.macs = macs;
        this.mostPerMailbox = (long) Math.ceil(most * factor);
    }

    /** Counts the new organisation for the person's mailbox, or returns why the person may not start it. */
    public Optional<ProblemException> admit(Principal who, String orgId) {
        if (!billing.configured()) {
            return Optional.empty();
        }
        String mailbox = mailbox(who.email());
        tenancy.present(mailbox);
        database.createNativeQuery("select pg_advisory_xact_lock(hashtextextended('mailbox:' || ?1, 0))", Object.class)
                .setParameter(1, mailbox)
                .getResultList();
        Object[] found = (Object[])
                database.createNativeQuery("select (select bool_or(by_staff) from barred_owner where mailbox = ?1),"
                                + " (select count(*) from started_organization where mailbox = ?1)")
                        .setParameter(1, mailbox)
                        .getSingleResult();
        if (found[0] instanceof Boolean byStaff) {
            return Optional.of(barred(byStaff));
        }
        if (((Number) found[1]).longValue() >= mostPerMailbox) {
            return Optional.of(ProblemException.of(
                            ErrorCode.STATE_CONFLICT,
                            "An e-mail address starts at most " + mostPerMailbox
                                    + " organisations, and name+tag@ counts"
                                    + " as name@. Use a project in one that you have, or ask for an invitation.")
                    .param("max_organizations", mostPerMailbox));
        }
        database.createNativeQuery("insert into started_organization (mailbox, org_id) values (?1, ?2)")
                .setParameter(1, mailbox)
                .setParameter(2, orgId)
                .executeUpdate();
        return Optional.empty();
    }

    private static ProblemException barred(boolean byStaff) {
        return byStaff
                ? ProblemException.of(
                        ErrorCode.ACCOUNT_SUSPENDED,
                        "You cannot start an organisation while one that you own or owned is suspended. Contact support.")
                : ProblemException.of(
                        ErrorCode.PAYMENT_REQUIRED,
                        "You cannot start an organisation while one that you own or owned has an overdue invoice. Pay it first.");
    }

    /** Bars the present owners until the standing allows growth again, even if they leave meanwhile. */
    void bar(Scope scope, Standing standing) {
        if (!standing.refusesGrowth()) {
            database.createNativeQuery("delete from barred_owner where org_id = ?1")
                    .setParameter(1, scope.orgId())
                    .executeUpdate();
            return;
        }
        for (String email : emails(scope)) {
            database.createNativeQuery("insert into barred_owner (mailbox, org_id, by_staff) values (?1, ?2, ?3)"
                            + " on conflict (mailbox, org_id) do update set by_staff = excluded.by_staff")
                    .setParameter(1, mailbox(email))
                    .setParameter(2, scope.orgId())
                    .setParameter(3, standing.byStaff())
                    .executeUpdate();
        }
    }

    List<String> emails(Scope scope) {
        List<?> rows = database.createNativeQuery(
                        "select u.email from role_assignment r join app_user u on u.id = r.principal_id"
                                + " where r.org_id = ?1 and r.role = 'owner' and r.project_id is null order by u.email")
                .setParameter(1, scope.orgId())
                .getResultList();
        return rows.stream().map(String.class::cast).toList();
    }

    String mailbox(String email) {
        return HexFormat.of().formatHex(macs.mac(PersistentMacs.Purpose.MAILBOX, Mailboxes.canonical(email)));
    }
}
