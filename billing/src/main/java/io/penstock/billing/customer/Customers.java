package io.penstock.billing.customer;

import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import jakarta.persistence.EntityManager;
import java.util.List;

/** Reads customers with their projects and accounts, in the caller's transaction. */
@ApplicationScoped
public class Customers {
    private final EntityManager entities;
    private final Sql sql;
    private final Event<CustomerChanged> changes;

    public record Project(String id, String name) {}

    /** {@code publicKey} is null until the account exists in the broker. */
    public record Account(String id, String name, String projectId, String publicKey, boolean deleted) {}

    Customers(EntityManager entities, Sql sql, Event<CustomerChanged> changes) {
        this.entities = entities;
        this.sql = sql;
        this.changes = changes;
    }

    /** Fails with 404 for an unknown organisation. */
    public Customer get(String orgId) {
        Customer customer = entities.find(Customer.class, orgId);
        if (customer == null) {
            throw ProblemException.of(ErrorCode.NOT_FOUND, "There is no such organisation.");
        }
        return customer;
    }

    /** Deleted projects are included, since usage refers to them. */
    public List<Project> projects(String orgId) {
        return sql.list(
                "select project_id, name from project where org_id = ? order by project_id",
                row -> new Project(row.getString(1), row.getString(2)),
                orgId);
    }

    public List<Account> accounts(String orgId) {
        return sql.list(
                "select account_id, name, project_id, public_key, deleted from account where org_id = ? order by 1",
                row -> new Account(
                        row.getString(1), row.getString(2), row.getString(3), row.getString(4), row.getBoolean(5)),
                orgId);
    }

    /** Records that staff checked the tax id. The caller holds the organisation's lock. */
    public void verifyTaxId(String orgId) {
        Customer customer = get(orgId);
        if (customer.taxStatus == TaxStatus.NONE) {
            throw ProblemException.conflict("The organisation has no tax id.");
        }
        if (customer.taxStatus == TaxStatus.UNVERIFIED) {
            customer.taxStatus = TaxStatus.VALID;
            customer.profileVersion++;
            changes.fire(new CustomerChanged(customer, CustomerChanged.Change.TAX_ID_VERIFIED));
        }
    }
}
