package io.penstock.billing.payment.provider;

/**
 * One attempt to collect an amount.
 *
 * @param id the attempt's id, from which the idempotency keys are made
 * @param reference the provider's id of the charge, null until {@link ChargeResult.Prepared} has been stored
 * @param returnUrl where the customer returns to after authenticating; null if the customer is not present
 * @param cancel whether to cancel the charge if the money has not moved yet
 */
public record Charge(
        String id,
        long amount,
        String currency,
        String description,
        String customer,
        String card,
        String reference,
        String returnUrl,
        boolean cancel) {}
