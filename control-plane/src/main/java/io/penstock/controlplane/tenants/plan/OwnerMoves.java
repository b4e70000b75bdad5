package io.penstock.controlplane.tenants.plan;

import io.penstock.controlplane.clients.accountservice.AccountService;
import io.penstock.controlplane.clients.billing.Billing;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.Ids;
import io.vertx.core.json.JsonObject;
import jakarta.inject.Singleton;
import jakarta.persistence.EntityManager;
import java.util.List;

/** Keeps what {@link Owners} and billing hold against a mailbox in force when its person changes the address. */
@Singleton
public class OwnerMoves {
    private final Tenancy tenancy;
    private final EntityManager database;
    private final Owners owners;
    private final Billing billing;
    private final Ids ids;

    OwnerMoves(Tenancy tenancy, EntityManager database, Owners owners, Billing billing, Ids ids) {
        this.tenancy = tenancy;
        this.database = database;
        this.owners = owners;
        this.billing = billing;
        this.ids = ids;
    }

    /** Copies the former mailbox's rows, also of organisations that the person has left. Call it outside any transaction. */
    public void carry(String formerEmail, String presentEmail) {
        if (billing.configured()) {
            carryUnpaidInvoices(formerEmail, presentEmail);
        }
        String former = owners.mailbox(formerEmail);
        String present = owners.mailbox(presentEmail);
        for (String org : organizations("started_organization", former)) {
            tenancy.holding(
                    present,
                    () -> database.createNativeQuery(
                                    "insert into started_organization (mailbox, org_id) values (?1, ?2) on conflict do nothing")
                            .setParameter(1, present)
                            .setParameter(2, org)
                            .executeUpdate());
        }
        for (String org : organizations("barred_owner", former)) {
            tenancy.runAs(
                    org,
                    _ -> database.createNativeQuery("insert into barred_owner (mailbox, org_id, by_staff)"
                                    + " select ?1, org_id, by_staff from barred_owner where mailbox = ?2 and org_id = ?3"
                                    + " on conflict do nothing")
                            .setParameter(1, present)
                            .setParameter(2, former)
                            .setParameter(3, org)
                            .executeUpdate());
        }
    }

    private void carryUnpaidInvoices(String former, String present) {
        var why = new AccountService.Reason("system:profile", "owner.move", ids.next("req"));
        byte[] body = JsonObject.of("from", former, "to", present).toBuffer().getBytes();
        Billing.Answer answer =
                billing.call(Billing.Call.of(why, "POST", "/owner-moves").withBody(body));
        // Billing of the previous release lacks the route, and holds nothing against a mailbox.
        if (!answer.ok() && answer.status() != 404) {
            throw ProblemException.of(ErrorCode.UNAVAILABLE, "The address cannot be changed while billing is away.")
                    .header("Retry-After", "5");
        }
    }

    /** Queues the organisation for {@link DirectoryFeed}, in the caller's transaction. */
    public void tellBilling(Scope scope) {
        database.createNativeQuery("update directory_task set generation = generation + 1, changed = true,"
                        + " attempts = 0, due_at = now() where org_id = ?1")
                .setParameter(1, scope.orgId())
                .executeUpdate();
    }

    private List<String> organizations(String table, String mailbox) {
        List<?> rows = tenancy.holding(
                mailbox,
                () -> database.createNativeQuery("select org_id from " + table + " where mailbox = ?1")
                        .setParameter(1, mailbox)
                        .getResultList());
        return rows.stream().map(String.class::cast).toList();
    }
}
