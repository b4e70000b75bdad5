package io.penstock.billing.payment.provider;

/** The state of a refund at its provider. */
public sealed interface RefundResult {
    record Succeeded(String reference) implements RefundResult {}

    /** The provider refused the refund or could not deliver it. */
    record Failed(String code) implements RefundResult {}

    /** The provider is still working on the refund or did not answer. */
    record Unknown(String cause) implements RefundResult {}
}
