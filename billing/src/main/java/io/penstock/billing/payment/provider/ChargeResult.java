package io.penstock.billing.payment.provider;

/** The state of a charge at its provider. */
public sealed interface ChargeResult {
    /** The failure code for an amount below the provider's minimum, which depends on the day's exchange rate. */
    String TOO_SMALL = "amount_too_small";

    /** The failure code for a card that the provider no longer keeps for the customer. */
    String CARD_REMOVED = "card_removed";

    /** The provider knows the charge, and no money has moved. Store the reference before the next step. */
    record Prepared(String reference) implements ChargeResult {}

    record Succeeded() implements ChargeResult {}

    /** The customer has to authenticate at the URL. */
    record RequiresAction(String url) implements ChargeResult {}

    /** No money has moved, and none will move under this attempt. */
    record Failed(Failure failure, String code) implements ChargeResult {}

    /** The provider is still working on the charge or did not answer. Ask again about the same attempt. */
    record Unknown(String cause) implements ChargeResult {}

    /** Why a charge failed. */
    enum Failure {
        /** The bank declined, and a later attempt may succeed. */
        SOFT_DECLINE,
        /** The bank declined for good. The card is not charged automatically again. */
        HARD_DECLINE,
        /** The bank wants the customer to authenticate, which needs the customer to be present. */
        AUTHENTICATION_REQUIRED,
        /** The charge was cancelled before the bank was asked or before the customer authenticated. */
        CANCELLED
    }
}
