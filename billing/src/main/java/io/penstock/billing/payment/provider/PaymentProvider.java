package io.penstock.billing.payment.provider;

/**
 * Moves money. Callers store a charge or refund before they pass it here, and may pass it any number of times: the
 * money moves at most once.
 */
public interface PaymentProvider {
    /** Takes the charge one step further, or reports the state that it has already reached. */
    ChargeResult advance(Charge charge);

    /** Makes the refund unless the provider already has it, and reports its state. */
    RefundResult refund(Refund refund);
}
