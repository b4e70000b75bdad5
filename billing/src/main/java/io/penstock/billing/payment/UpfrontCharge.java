package io.penstock.billing.payment;

/** The outcome of charging for an upgrade before it takes effect. */
public sealed interface UpfrontCharge {
    /** The organisation pays by bank transfer, or the amount is too small for a card. */
    record NotByCard() implements UpfrontCharge {}

    /** Pass the id to {@link Payments#applyUpfront}. Otherwise the money goes back to the card. */
    record Paid(String paymentId) implements UpfrontCharge {}

    /** The customer has to authenticate at the URL and then ask for the same upgrade again. */
    record NeedsAuthentication(String url) implements UpfrontCharge {}

    /** {@code detail} tells the customer what to do. */
    record Refused(String detail) implements UpfrontCharge {}
}
