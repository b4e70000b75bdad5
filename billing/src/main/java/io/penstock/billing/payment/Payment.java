package io.penstock.billing.payment;

import io.penstock.billing.payment.provider.Charge;
import jakarta.persistence.Entity;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.time.Instant;
import org.hibernate.annotations.DynamicUpdate;

/** One attempt to collect money. Change it under its organisation's lock. */
@Entity
@DynamicUpdate
@Table(name = "payment")
public class Payment {
    /** Who started the payment. */
    public enum Kind {
        /** Billing charged the card for an open invoice. */
        AUTOMATIC,
        /** The customer is present and asked to pay an invoice by card. */
        CUSTOMER,
        /** The card was charged for an upgrade, whose invoice is issued afterwards. */
        UPFRONT,
        /** Staff recorded a bank transfer. */
        BANK_TRANSFER
    }

    /** How far the payment has come. */
    public enum State {
        /** The outcome is not known. No other attempt starts for the same invoice. */
        PENDING,
        /** As pending; the customer has to authenticate with the bank. */
        REQUIRES_ACTION,
        /** The money has arrived. */
        SUCCEEDED,
        /** No money has moved. A payment that staff or a lost dispute reversed ends here too. */
        FAILED,
        /** The money arrived for an upgrade that did not happen, and goes back. */
        RETURNED
    }

    @Id
    public String id;

    public String orgId;

    /** Null until an upfront payment is applied. */
    public String invoiceId;

    /** The plan that an upfront payment buys. */
    public String planKey;

    @Enumerated(EnumType.STRING)
    public Kind kind;

    @Enumerated(EnumType.STRING)
    public State state = State.PENDING;

    public long amount;
    public long refunded;
    public String currency;
    public String description;
    public String providerCustomer;
    public String cardId;

    /** The provider's id of the charge, or the reference of the bank transfer. */
    public String reference;

    /** The staff member who recorded the bank transfer. */
    public String recordedBy;

    public Instant reversedAt;
    public String actionUrl;
    public String failureCode;
    public String disputeStatus;
    public Boolean disputeRefundable;
    public Instant disputedAt;
    public Instant createdAt;

    /** From this time on, the charge is cancelled if the money has not moved. */
    public Instant cancelAt;

    /** When background work looks at the payment next. */
    public Instant nextAt;

    boolean isByCard() {
        return kind != Kind.BANK_TRANSFER;
    }

    boolean isUnresolved() {
        return state == State.PENDING || state == State.REQUIRES_ACTION;
    }

    boolean isHeldByDispute() {
        return disputeStatus != null
                && !PaymentAlerts.DISPUTE_WON.contains(disputeStatus)
                && !Boolean.TRUE.equals(disputeRefundable);
    }

    boolean awaitsInvoice() {
        return state == State.SUCCEEDED && invoiceId == null;
    }

    Charge toCharge(String returnUrl, boolean cancel) {
        return new Charge(id, amount, currency, description, providerCustomer, cardId, reference, returnUrl, cancel);
    }

    /** Whether the money arrived, even if it has left again. */
    boolean hasArrived() {
        return state == State.SUCCEEDED || state == State.RETURNED || reversedAt != null;
    }

    /** Whether it paid an invoice that was lost in a restore. */
    boolean awaitsReissue() {
        return awaitsInvoice() && kind != Kind.UPFRONT;
    }
}
