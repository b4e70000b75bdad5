package io.penstock.billing.payment.provider;

/** An amount to give back from the charge with this reference. */
public record Refund(String id, String chargeReference, long amount) {}
