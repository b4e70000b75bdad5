package io.penstock.billing.payment;

/** The outcome of charging for an upgrade before it takes effect. */
public sealed interface UpfrontCharge {
    /** The organisation pays by bank transfer, or there is nothing to pay. */
    record NotByCard() implements UpfrontCharge {}

    /** Pass the id to {@link Payments#applyUpfront}. Otherwise the money goes back to the card. */
    record Paid(String paymentId) implements UpfrontCharge {}

    /** {@code detail} tells the customer what to do. */
    record Refused(String detail) implements UpfrontCharge {}
}
