package io.penstock.billing.subscription;

import io.penstock.billing.money.BillingPeriod;
import java.time.Instant;
import java.util.List;

/**
 * What a month has cost so far, before tax and credit: its whole fee and its usage. Amounts are in minor units.
 *
 * @param capReached the plan, or a trial, stops publishing when the egress allowance is used up, and it is
 */
public record Estimate(
        BillingPeriod period,
        String currency,
        List<Line> lines,
        List<Meter> meters,
        boolean capReached,
        Instant nextInvoiceAt) {

    /** {@code meter} is null for a fee. */
    public record Line(String description, String meter, long amount) {}

    /**
     * Quantities are decimal numbers in {@code unit}.
     *
     * @param quantity the use in the whole month
     * @param included the value of {@code quantity} at which the present plan's allowance ends; 0 without an allowance
     * @param planQuantity the use on the present plan
     * @param planIncluded the present plan's allowance for its part of the month
     */
    public record Meter(
            String meter,
            String unit,
            String quantity,
            String included,
            String planQuantity,
            String planIncluded,
            long amount) {}

    public long total() {
        return lines.stream().mapToLong(Line::amount).sum();
    }

    /** The total without fees. */
    public long usageTotal() {
        return meters.stream().mapToLong(Meter::amount).sum();
    }
}
