package io.penstock.billing.subscription;

import io.penstock.billing.catalog.Catalog;
import io.penstock.billing.catalog.PlanVersion;
import io.penstock.billing.customer.Customer;
import io.penstock.billing.customer.Customers;
import io.penstock.billing.invoice.Issuer;
import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.payment.Payments;
import io.penstock.billing.payment.UpfrontCharge;
import io.penstock.billing.rating.Interval;
import io.penstock.billing.store.Transactions;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.web.Etags;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Changes of plan that a tenant or staff ask for. */
@ApplicationScoped
public class PlanChanges {
    private final Transactions transactions;
    private final Catalog catalog;
    private final Customers customers;
    private final Subscriptions subscriptions;
    private final PlanSchedule schedule;
    private final Quotes quotes;
    private final Issuer issuer;
    private final Payments payments;
    private final PlanMail mail;
    private final FirstPayment firstPayment;

    PlanChanges(
            Transactions transactions,
            Catalog catalog,
            Customers customers,
            Subscriptions subscriptions,
            PlanSchedule schedule,
            Quotes quotes,
            Issuer issuer,
            Payments payments,
            PlanMail mail,
            FirstPayment firstPayment) {
        this.transactions = transactions;
        this.catalog = catalog;
        this.customers = customers;
        this.subscriptions = subscriptions;
        this.schedule = schedule;
        this.quotes = quotes;
        this.issuer = issuer;
        this.payments = payments;
        this.mail = mail;
        this.firstPayment = firstPayment;
    }

    /**
     * For staff, in the caller's transaction: the newest version of any plan, at once, whether the organisation fits
     * it or not. The next monthly invoice settles the fees.
     */
    public void assign(String orgId, String planKey) {
        transactions.lock(orgId);
        Customer customer = customers.get(orgId);
        Instant now = subscriptions.now();
        SubscriptionRow row = schedule.advance(customer, now);
        PlanVersion plan = quotes.newest(customer, planKey, any -> true);
        if (customer.closed) {
            throw ProblemException.conflict("The organisation is closed.");
        }
        if (plan.priced() && !customer.hasCompleteProfile()) {
            throw ProblemException.conflict(
                    "A paid plan needs a complete billing profile: legal name, address, city and"
                            + " country. Ask an owner of the organisation to fill it in under Billing.");
        }
        firstPayment.assigning(customer, row, plan);
        long revision = row.revision;
        if (plan.equals(subscriptions.plan(row)) && row.trialEndsAt == null) {
            schedule.withdraw(row, now);
        } else {
            subscriptions.start(customer, row, plan, now, null);
        }
        if (row.revision != revision) {
            mail.assigned(customer, row, plan);
        }
    }

    /**
     * A tenant's choice, in transactions of its own. A card is charged between two of them, and a charge that the
     * second one does not apply goes back to the card. {@code ifMatch} may be null.
     */
    void choose(String orgId, String planKey, String ifMatch, Instant now) {
        Quote first = transactions.change(orgId, () -> {
            Quote quote = accepted(orgId, planKey, ifMatch, now);
            if (quote.dueNow() <= 0) {
                apply(orgId, quote, now);
            }
            return quote;
        });
        if (first.dueNow() <= 0) {
            return;
        }
        UpfrontCharge charge = payments.chargeUpfront(
                orgId,
                first.target().key(),
                first.dueNow(),
                "Upgrade to " + first.target().name());
        if (charge instanceof UpfrontCharge.NeedsAuthentication(String url)) {
            throw ProblemException.of(
                            ErrorCode.PAYMENT_FAILED,
                            "Your bank asks you to authenticate the payment. Do that from the console's Plan page, then choose"
                                    + " the plan again. The card is charged only once.")
                    .param("authentication_url", url);
        }
        if (charge instanceof UpfrontCharge.Refused refused) {
            throw ProblemException.of(ErrorCode.PAYMENT_FAILED, refused.detail());
        }
        transactions.change(orgId, () -> {
            Quote quote = accepted(orgId, planKey, ifMatch, now);
            if (quote.action() != Quote.Action.KEEP && quote.dueNow() != first.dueNow()) {
                throw ProblemException.conflict(
                        "The price changed during the upgrade. Look at the preview and try again.");
            }
            Optional<String> invoiceId = apply(orgId, quote, now);
            if (charge instanceof UpfrontCharge.Paid paid && invoiceId.isPresent()) {
                payments.applyUpfront(orgId, paid.paymentId(), invoiceId.get());
            }
            return null;
        });
    }

    private Quote accepted(String orgId, String planKey, String ifMatch, Instant now) {
        Customer customer = customers.get(orgId);
        SubscriptionRow row = schedule.advance(customer, now);
        Etags.checkLeniently(ifMatch, Etags.ofVersion(row.revision));
        Quote quote = quotes.quote(customer, row, planKey, now);
        if (!quote.refusals().isEmpty()) {
            throw quote.refusals().getFirst();
        }
        return quote;
    }

    /** Returns the id of the invoice, if one is issued. */
    private Optional<String> apply(String orgId, Quote quote, Instant now) {
        Customer customer = customers.get(orgId);
        SubscriptionRow row = subscriptions.row(orgId);
        PlanVersion target = quote.target();
        long revision = row.revision;
        switch (quote.action()) {
            case KEEP -> schedule.withdraw(row, now);
            case DOWNGRADE -> schedule.schedule(customer, row, target, now);
            case START_TRIAL -> {
                subscriptions.start(customer, row, target, now, now.plus(Duration.ofDays(target.trialDays())));
                schedule.schedule(customer, row, catalog.current().defaultVersion(), now);
            }
            case UPGRADE, UPGRADE_BILLED_LATER -> subscriptions.start(customer, row, target, now, null);
        }
        // A downgrade that was due at once has had its mail from the schedule.
        boolean mailed = quote.action() == Quote.Action.DOWNGRADE && row.scheduledPlan == null;
        if (row.revision != revision && !mailed) {
            mail.chosen(customer, row, quote, firstPayment.missing(orgId));
        }
        if (quote.action() != Quote.Action.UPGRADE) {
            return Optional.empty();
        }
        Interval restOfMonth = new Interval(now, BillingPeriod.of(now).end());
        return Optional.of(
                issuer.issue(customer, quote.draft(), new Issuer.Occasion(restOfMonth, now, false, null, null)));
    }
}
