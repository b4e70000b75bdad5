package io.penstock.controlplane.tenants.plan;

import io.penstock.controlplane.clients.accountservice.AccountService;
import io.penstock.controlplane.clients.billing.Billing;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.Ids;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import io.vertx.core.json.JsonObject;
import jakarta.inject.Singleton;
import java.util.List;

/** Keeps what {@link Owners} and billing hold against a mailbox in force when its person changes the address. */
@Singleton
public class OwnerMoves {
    private final Tenancy tenancy;
    private final Sql sql;
    private final Owners owners;
    private final Billing billing;
    private final Ids ids;

    OwnerMoves(Tenancy tenancy, Sql sql, Owners owners, Billing billing, Ids ids) {
        this.tenancy = tenancy;
        this.sql = sql;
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
                    () -> sql.update(
                            "insert into started_organization (mailbox, org_id) values (?1, ?2) on conflict do nothing",
                            present,
                            org));
        }
        for (String org : organizations("barred_owner", former)) {
            tenancy.runAs(
                    org,
                    _ -> sql.update(
                            "insert into barred_owner (mailbox, org_id, by_staff)"
                                    + " select ?1, org_id, by_staff from barred_owner where mailbox = ?2 and org_id = ?3"
                                    + " on conflict do nothing",
                            present,
                            former,
                            org));
        }
    }

    private void carryUnpaidInvoices(String former, String present) {
        var why = new AccountService.Reason("system:profile", "owner.move", ids.next("req"));
        byte[] body = JsonObject.of("from", former, "to", present).toBuffer().getBytes();
        Billing.Answer answer =
                billing.call(Billing.Call.of(why, "POST", "/owner-moves").withBody(body));
        if (!answer.ok()) {
            throw ProblemException.of(ErrorCode.UNAVAILABLE, "The address cannot be changed while billing is away.")
                    .header("Retry-After", "5");
        }
    }

    /** Queues the organisation for {@link DirectoryFeed}, in the caller's transaction. */
    public void tellBilling(Scope scope) {
        sql.update(
                "update directory_task set generation = generation + 1, changed = true,"
                        + " attempts = 0, due_at = now() where org_id = ?1",
                scope.orgId());
    }

    private List<String> organizations(String table, String mailbox) {
        return tenancy.holding(
                mailbox, () -> sql.list("select org_id from " + table + " where mailbox = ?1", Sql.TEXT, mailbox));
    }
}
