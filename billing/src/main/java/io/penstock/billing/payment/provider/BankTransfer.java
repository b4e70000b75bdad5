package io.penstock.billing.payment.provider;

/**
 * Payment by bank transfer. Billing has no connection to a bank: a staff member records a transfer after seeing it on
 * the bank statement and sends refunds from the bank. The staff member's entry is therefore the confirmation.
 */
public final class BankTransfer implements PaymentProvider {
    @Override
    public ChargeResult advance(Charge charge) {
        if (charge.reference() == null || charge.reference().isBlank()) {
            return new ChargeResult.Failed(ChargeResult.Failure.CANCELLED, "reference_missing");
        }
        return new ChargeResult.Succeeded();
    }

    @Override
    public RefundResult refund(Refund refund) {
        return new RefundResult.Succeeded(null);
    }
}
