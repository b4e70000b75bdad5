package io.penstock.controlplane.tenants.plan;

import io.penstock.controlplane.clients.billing.Billing;
import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.PersistentMacs;
import io.penstock.support.mail.Mailboxes;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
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
    private final Sql sql;
    private final Tenancy tenancy;
    private final Billing billing;
    private final PersistentMacs macs;
    private final long mostPerMailbox;

    /** {@code barredByStaff} is null if the mailbox is not barred. */
    private record History(Boolean barredByStaff, long started) {}

    Owners(
            Sql sql,
            Tenancy tenancy,
            Billing billing,
            PersistentMacs macs,
            @ConfigProperty(name = "penstock.signup.organizations-per-address", defaultValue = "5") int most,
            @ConfigProperty(name = "penstock.rate-limit.factor", defaultValue = "1") double factor) {
        this.sql = sql;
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
        sql.lock("mailbox:" + mailbox);
        History found = sql.one(
                "select (select bool_or(by_staff) from barred_owner where mailbox = ?1),"
                        + " (select count(*) from started_organization where mailbox = ?1)",
                row -> new History(row.getObject(1, Boolean.class), row.getLong(2)),
                mailbox);
        if (found.barredByStaff() != null) {
            return Optional.of(barred(found.barredByStaff()));
        }
        if (found.started() >= mostPerMailbox) {
            return Optional.of(ProblemException.of(
                            ErrorCode.STATE_CONFLICT,
                            "An e-mail address starts at most " + mostPerMailbox
                                    + " organisations, and name+tag@ counts"
                                    + " as name@. Use a project in one that you have, or ask for an invitation.")
                    .param("max_organizations", mostPerMailbox));
        }
        sql.update("insert into started_organization (mailbox, org_id) values (?1, ?2)", mailbox, orgId);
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

    /** Whether staff have suspended an organisation that this address owns, or owned when they did. */
    public boolean isBarredByStaff(String email) {
        String mailbox = mailbox(email);
        tenancy.present(mailbox);
        return sql.exists("select 1 from barred_owner where mailbox = ?1 and by_staff", mailbox);
    }

    /** Bars the present owners until the standing allows growth again, even if they leave meanwhile. */
    void bar(Scope scope, Standing standing) {
        if (!standing.refusesGrowth()) {
            sql.update("delete from barred_owner where org_id = ?1", scope.orgId());
            return;
        }
        for (String email : emails(scope)) {
            sql.update(
                    "insert into barred_owner (mailbox, org_id, by_staff) values (?1, ?2, ?3)"
                            + " on conflict (mailbox, org_id) do update set by_staff = excluded.by_staff",
                    mailbox(email),
                    scope.orgId(),
                    standing.byStaff());
        }
    }

    List<String> emails(Scope scope) {
        return sql.list(
                "select u.email from role_assignment r join app_user u on u.id = r.principal_id"
                        + " where r.org_id = ?1 and r.role = 'owner' and r.project_id is null order by u.email",
                Sql.TEXT,
                scope.orgId());
    }

    String mailbox(String email) {
        return HexFormat.of().formatHex(macs.mac(PersistentMacs.Purpose.MAILBOX, Mailboxes.canonical(email)));
    }
}
