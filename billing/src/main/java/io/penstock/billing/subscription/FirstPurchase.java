package io.penstock.billing.subscription;

import io.penstock.billing.catalog.Catalog;
import io.penstock.billing.catalog.PlanVersion;
import io.penstock.billing.catalog.PriceBook;
import io.penstock.billing.credit.Credits;
import io.penstock.billing.customer.Customer;
import io.penstock.billing.money.Money;
import io.penstock.billing.payment.Payments;
import io.penstock.billing.tax.TaxRates;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.inject.Singleton;
import java.util.Optional;

/** Decides whether an organisation that has never paid an invoice may choose a paid plan. */
@Singleton
class FirstPurchase {
    private final Catalog catalog;
    private final Subscriptions subscriptions;
    private final UnpaidOwners owners;
    private final Payments payments;
    private final Credits credits;
    private final TaxRates taxRates;

    FirstPurchase(
            Catalog catalog,
            Subscriptions subscriptions,
            UnpaidOwners owners,
            Payments payments,
            Credits credits,
            TaxRates taxRates) {
        this.catalog = catalog;
        this.subscriptions = subscriptions;
        this.owners = owners;
        this.payments = payments;
        this.credits = credits;
        this.taxRates = taxRates;
    }

    Optional<ProblemException> refusal(Customer customer, PlanVersion target) {
        if (owners.hasPaid(customer.orgId)) {
            return Optional.empty();
        }
        if (owners.oweElsewhere(customer)) {
            return Optional.of(ProblemException.of(
                    ErrorCode.PAYMENT_REQUIRED,
                    "One of the owners has or had another organisation whose first invoice is unpaid or still to come,"
                            + " or has paid less than a month's fee."
                            + " You can choose a paid plan once it is paid. Support can help you sooner."));
        }
        return switch (catalog.current().firstPaidPlan()) {
            case INVOICE -> Optional.empty();
            case PAYMENT -> missingPayment(customer, target);
            case APPROVAL -> missingApproval(customer, target);
        };
    }

    /** Whether the organisation's upgrade must not wait for the monthly invoice. */
    boolean paysFirst(Customer customer) {
        return catalog.current().firstPaidPlan() == PriceBook.FirstPaidPlan.PAYMENT && !owners.hasPaid(customer.orgId);
    }

    /** A transfer takes days, so the amount asked for is a whole month's fee, which covers an upgrade on any day. */
    private Optional<ProblemException> missingPayment(Customer customer, PlanVersion target) {
        PriceBook book = catalog.current();
        long fee = target.price(customer.currency);
        long least = Math.max(1, book.terms(customer.currency).minimumCharge());
        long missing = Math.max(least, fee + taxRates.of(customer).on(fee)) - credits.balance(customer.orgId);
        if (missing <= 0 || payments.hasWorkingCard(customer.orgId)) {
            return Optional.empty();
        }
        return Optional.of(ProblemException.of(
                ErrorCode.PAYMENT_REQUIRED,
                "Your first paid plan is paid in advance. "
                        + (payments.takesCardsIn(customer.currency) ? "Enter a card, or transfer " : "Transfer ")
                        + Money.format(missing, customer.currency) + " with the reference " + customer.orgId
                        + " in place of an invoice number. We mail you when it arrives, and it pays your first invoices. "
                        + book.bankTransferInstructions().strip()));
    }

    /** Staff approve an organisation by assigning its first paid plan. */
    private Optional<ProblemException> missingApproval(Customer customer, PlanVersion target) {
        if (subscriptions.timeline(customer.orgId).phases().stream()
                .anyMatch(phase -> phase.plan().priced())) {
            return Optional.empty();
        }
        return Optional.of(
                ProblemException.conflict("Your first paid plan needs approval. Ask support to put organisation "
                        + customer.orgId + " on the " + target.name() + " plan."));
    }
}
