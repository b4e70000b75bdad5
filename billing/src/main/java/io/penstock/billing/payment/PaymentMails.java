package io.penstock.billing.payment;

import io.penstock.billing.credit.Credits;
import io.penstock.billing.invoice.InvoiceView;
import io.penstock.billing.mail.Notices;
import io.penstock.billing.money.Money;
import io.penstock.billing.payment.provider.ChargeResult;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;

/** The texts about payments and cards, and the mails that carry them. */
@ApplicationScoped
class PaymentMails {
    static final String NEEDS_NEW_CARD = "The bank no longer accepts this card. Enter another card.";

    private final Notices notices;
    private final Credits credits;

    PaymentMails(Notices notices, Credits credits) {
        this.notices = notices;
        this.credits = credits;
    }

    /** Does not say that a card was reported lost or stolen, since the reader may not be its owner. */
    static String explain(String failureCode) {
        return switch (failureCode) {
            case "insufficient_funds" -> "The card has insufficient funds.";
            case "expired_card" -> "The card has expired. Enter another card.";
            case ChargeResult.TOO_SMALL -> "The amount is too small for a card and is added to your next invoice.";
            case "amount_too_large" -> "This amount cannot be charged to a card. Pay by bank transfer.";
            case "payment_intent_authentication_failure" -> "The authentication with your bank failed.";
            case "authentication_required" -> "The bank asks you to authenticate the payment.";
            case "disputed" -> "The card's bank took the payment back after a dispute.";
            case "cancelled" -> "The payment was not completed, and the card was not charged. Try again.";
            default -> "The card was declined.";
        };
    }

    String invoicePage(String orgId, String invoiceId) {
        return notices.link("/orgs/" + orgId + "/billing/invoices/" + invoiceId);
    }

    String detailsPage(String orgId) {
        return notices.link("/orgs/" + orgId + "/billing/details");
    }

    String planPage(String orgId) {
        return notices.link("/orgs/" + orgId + "/billing/plan");
    }

    void received(Payment payment, InvoiceView before) {
        long due = before.amountDue();
        String rest = payment.amount == due
                ? "The invoice is paid."
                : payment.amount < due
                        ? Money.format(due - payment.amount, payment.currency) + " is still due."
                        : excess(payment, payment.amount - due);
        notices.send(
                payment.orgId,
                "payment-received:" + payment.id,
                "Payment received for invoice " + before.number(),
                "We received %s. %s\n\n%s\n"
                        .formatted(amount(payment), rest, invoicePage(payment.orgId, payment.invoiceId)));
    }

    private String excess(Payment payment, long amount) {
        boolean held = payment.recordedBy != null && credits.needsApproval(amount, payment.currency);
        return Money.format(amount, payment.currency) + " was more than due and "
                + (held ? "becomes credit once our staff have checked it." : "is now credit for your other invoices.");
    }

    /** {@code retryAt} is null if the card will not be charged again. */
    void declined(Payment payment, Instant retryAt) {
        String next = retryAt == null
                ? "We will not try this card again for this invoice."
                : "We will try again on " + LocalDate.ofInstant(retryAt, ZoneOffset.UTC) + ".";
        notices.send(
                payment.orgId,
                "payment-failed:" + payment.id,
                "Payment failed: " + payment.description,
                "We could not charge %s. %s %s\n\nChange the card: %s\nSee the invoice: %s\n"
                        .formatted(
                                amount(payment),
                                explain(payment.failureCode),
                                next,
                                detailsPage(payment.orgId),
                                invoicePage(payment.orgId, payment.invoiceId)));
    }

    void notCharged(String orgId, InvoiceView invoice) {
        notices.send(
                orgId,
                "card-blocked:" + invoice.id(),
                "A new card is needed for invoice " + invoice.number(),
                NEEDS_NEW_CARD + "\n\n" + detailsPage(orgId) + "\n");
    }

    void authenticationRequired(Payment payment) {
        notices.send(
                payment.orgId,
                "payment-failed:" + payment.id,
                "Confirm your payment: " + payment.description,
                "Your bank asks you to authenticate the payment of %s. Open the invoice and pay it there:\n\n%s\n"
                        .formatted(amount(payment), invoicePage(payment.orgId, payment.invoiceId)));
    }

    void returned(Payment payment) {
        notices.send(
                payment.orgId,
                "payment-returned:" + payment.id,
                "We are returning a payment to your card",
                "We charged %s (%s), but %s. The full amount goes back to your card.\n"
                        .formatted(
                                amount(payment),
                                payment.description,
                                payment.kind == Payment.Kind.UPFRONT
                                        ? "the plan change did not complete"
                                        : "that invoice no longer exists"));
    }

    void refundFailed(Payment payment, String refundId, long amount) {
        notices.send(
                payment.orgId,
                "refund-failed:" + refundId,
                "A refund did not reach your card",
                "The refund of %s (%s) failed. It is now credit for your invoices. Ask our support if you want it paid out.\n"
                        .formatted(Money.format(amount, payment.currency), payment.description));
    }

    void cardExpires(CardHolder holder, int days) {
        String expiry = "%02d/%d".formatted(holder.expMonth, holder.expYear);
        notices.sendOptional(
                holder.orgId,
                "card-expires:" + holder.cardId + ":" + expiry + ":" + days,
                "Your card ending in " + holder.last4 + " is valid only through " + expiry,
                "Enter a new card so that your invoices continue to be paid:\n\n" + detailsPage(holder.orgId) + "\n",
                List.of());
    }

    private static String amount(Payment payment) {
        return Money.format(payment.amount, payment.currency);
    }
}
