package io.penstock.billing.subscription;

import io.penstock.billing.catalog.Catalog;
import io.penstock.billing.catalog.PlanVersion;
import io.penstock.billing.catalog.PriceBook;
import io.penstock.billing.catalog.UnpaidTerms;
import io.penstock.billing.customer.Customer;
import io.penstock.billing.customer.Customers;
import io.penstock.billing.hold.Hold;
import io.penstock.billing.invoice.Draft;
import io.penstock.billing.invoice.Invoices;
import io.penstock.billing.invoice.Issuer;
import io.penstock.billing.ledger.Ledger;
import io.penstock.billing.ledger.LedgerAccount;
import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.rating.Charge;
import io.penstock.billing.rating.Fees;
import io.penstock.billing.rating.Interval;
import io.penstock.billing.rating.Phase;
import io.penstock.billing.tax.TaxRates;
import io.penstock.billing.usage.Usage;
import io.penstock.billing.usage.UsageTotals;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Bounds an organisation on a paid plan until the operator holds that plan's fee from it. Nothing records that payment,
 * so the bounds return if the money goes back. Methods run in the caller's transaction.
 */
@ApplicationScoped
public class FirstPayment {

    private final Sql sql;
    private final Catalog catalog;
    private final Customers customers;
    private final Subscriptions subscriptions;
    private final UsageTotals usage;
    private final Ledger ledger;
    private final Invoices invoices;
    private final Issuer issuer;
    private final TaxRates taxRates;
    private final Hold hold;
    private final Event<SubscriptionChanged> changes;

    /** {@code missing} is in minor units. The caps count the traffic of every month on plans that are not paid for. */
    public record Awaited(long missing, List<Estimate.Cap> caps) {}

    FirstPayment(
            Sql sql,
            Catalog catalog,
            Customers customers,
            Subscriptions subscriptions,
            UsageTotals usage,
            Ledger ledger,
            Invoices invoices,
            Issuer issuer,
            TaxRates taxRates,
            Hold hold,
            Event<SubscriptionChanged> changes) {
        this.sql = sql;
        this.catalog = catalog;
        this.customers = customers;
        this.subscriptions = subscriptions;
        this.usage = usage;
        this.ledger = ledger;
        this.invoices = invoices;
        this.issuer = issuer;
        this.taxRates = taxRates;
        this.hold = hold;
        this.changes = changes;
    }

    /** The present plan as it holds now, which means with lower rates before the first payment and in a trial without one. */
    public PlanVersion planInForce(String orgId) {
        PlanVersion plan = subscriptions.current(orgId).plan();
        return missing(orgId) > 0 ? terms(orgId, plan).plan() : plan;
    }

    /** Empty if nothing waits for a payment. A trial is never charged, and has caps of its own. */
    public Optional<Awaited> awaited(String orgId) {
        Subscription subscription = subscriptions.current(orgId);
        long missing = subscription.trialing() ? 0 : missing(orgId);
        if (missing == 0) {
            return Optional.empty();
        }
        Usage used = unpaidUsage(orgId);
        return Optional.of(new Awaited(
                missing,
                terms(orgId, subscription.plan()).caps().entrySet().stream()
                        .map(cap -> new Estimate.Cap(
                                cap.getKey(),
                                new BigDecimal(used.of(cap.getKey().key()), 9),
                                cap.getValue()))
                        .toList()));
    }

    /** Whether the organisation chose its paid plan alone, and no money of any amount has ever come or is on its way. */
    public boolean isUnpaidStranger(String orgId) {
        return subscriptions.row(orgId).selfServed && awaited(orgId).isPresent() && !sql.exists("""
                        select 1 from ledger_entry where org_id = ?1 and account = 'CASH'
                        union all select 1 from payment where org_id = ?1 and state <> 'FAILED' limit 1
                        """, orgId);
    }

    /**
     * As {@link #invoice}, except for a tenant that leaves the plan, got a refund or has disputed a charge. It does nothing
     * while billing is held, because the refusal would roll back the caller's restrictions.
     */
    public void invoiceUnasked(String orgId) {
        boolean objected = sql.first("""
                        select from payment
                        where org_id = ? and invoice_id is not null and (refunded > 0 or dispute_status is not null) limit 1
                        """, row -> true, orgId).isPresent();
        if (!objected && subscriptions.row(orgId).scheduledPlan == null && !hold.isHeld()) {
            invoice(orgId);
        }
    }

    /**
     * Makes sure that paying the open invoices is a first payment: if they ask for less, next month's fee is invoiced now.
     * Credit does not pay that invoice, because credit is no payment. Needs the organisation's lock.
     */
    void invoice(String orgId) {
        Customer customer = customers.get(orgId);
        if (customer.closed || invoices.balanceDue(orgId) >= missing(orgId)) {
            return;
        }
        Instant now = subscriptions.now();
        BillingPeriod next = BillingPeriod.of(now).next();
        List<Charge> fee =
                Fees.due(subscriptions.timeline(orgId), next, customer.currency, issuer.billed(orgId, next)).stream()
                        .filter(charge -> charge.amount() > 0)
                        .toList();
        if (!fee.isEmpty()) {
            issuer.issue(
                    customer,
                    Draft.of(fee, taxRates.of(customer), 0, 0, 0),
                    new Issuer.Occasion(Interval.of(next), now, false, null, null));
        }
    }

    /** Staff approve the plan that they assign, unless they move an organisation without approval to a cheaper one. */
    void assigning(Customer customer, SubscriptionRow row, PlanVersion plan) {
        row.selfServed = false;
        boolean demoted = !isApproved(row)
                && plan.price(customer.currency) < subscriptions.plan(row).price(customer.currency);
        if (!demoted && !plan.key().equals(row.approvedPlan)) {
            row.approvedPlan = plan.key();
            if (isApproved(row)) {
                changes.fire(new SubscriptionChanged(row.orgId));
            }
        }
    }

    /** What the first payment still lacks, in minor units; 0 if the plan has no prices or is approved. */
    long missing(String orgId) {
        SubscriptionRow row = subscriptions.row(orgId);
        PlanVersion plan = subscriptions.plan(row);
        if (!plan.priced() || isApproved(row)) {
            return 0;
        }
        return Math.max(0, needed(orgId, plan) - paid(orgId));
    }

    /** Whether the organisation has paid for this or any public plan, or needs no payment. An upgrade does not end that. */
    boolean hasPaidForAPlan(String orgId) {
        PlanVersion plan = subscriptions.current(orgId).plan();
        return missing(orgId) == 0
                || paid(orgId) >= UnpaidTerms.leastPayment(catalog.current(), plan, customers.get(orgId).currency);
    }

    private long needed(String orgId, PlanVersion plan) {
        return UnpaidTerms.firstPayment(catalog.current(), plan, customers.get(orgId).currency);
    }

    private long paid(String orgId) {
        return ledger.balance(orgId, LedgerAccount.CASH) - disputed(orgId);
    }

    private UnpaidTerms terms(String orgId, PlanVersion plan) {
        PriceBook book = catalog.current();
        return UnpaidTerms.of(book, plan, UnpaidTerms.coveredBy(book, paid(orgId), customers.get(orgId).currency));
    }

    /** An organisation that the operator created on a plan has approval for that plan. */
    private boolean isApproved(SubscriptionRow row) {
        return row.planKey.equals(approvedPlan(row));
    }

    private String approvedPlan(SubscriptionRow row) {
        return row.approvedPlan != null ? row.approvedPlan : customers.get(row.orgId).initialPlan;
    }

    /** The bank holds this money until it decides. A lost dispute leaves the ledger. */
    private long disputed(String orgId) {
        return sql.first("""
                        select coalesce(sum(amount - refunded), 0) from payment
                        where org_id = ? and state = 'SUCCEEDED' and dispute_status in ('needs_response', 'under_review')
                        """, row -> row.getLong(1), orgId).orElseThrow();
    }

    private Usage unpaidUsage(String orgId) {
        String approved = approvedPlan(subscriptions.row(orgId));
        long paid = paid(orgId);
        Instant end = BillingPeriod.of(subscriptions.now()).end();
        return subscriptions.timeline(orgId).phases().stream()
                .filter(Phase::chargeable)
                .filter(phase -> !phase.plan().key().equals(approved) && needed(orgId, phase.plan()) > paid)
                .map(phase -> usage.between(
                        orgId, phase.start(), Objects.requireNonNullElse(phase.end(), end), UsageTotals.EVERYTHING))
                .reduce(Usage.NONE, Usage::plus);
    }
}
