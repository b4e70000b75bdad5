package io.penstock.billing.subscription;

import io.penstock.billing.catalog.MeterTerms;
import io.penstock.billing.catalog.PricedMeter;
import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.rating.Interval;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a month has cost so far, before tax and credit: its whole fee and its usage. Amounts are in minor units.
 *
 * @param caps the allowances at which the present plan, or its trial, restricts the organisation
 * @param paid the month's times on plans that can charge
 */
public record Estimate(
        BillingPeriod period,
        String currency,
        List<Line> lines,
        List<Meter> meters,
        List<Cap> caps,
        List<Interval> paid) {

    /** {@code meter} is null for a fee. */
    public record Line(String description, String meter, long amount) {}

    /**
     * Quantities are decimal numbers in {@code unit}.
     *
     * @param quantity the use in the whole month
     * @param included the value of {@code quantity} at which the present plan's allowance ends; 0 without an allowance
     * @param planQuantity the use on the present plan
     * @param planIncluded what earlier plans have left of the month's allowance
     */
    public record Meter(
            String meter,
            String unit,
            String quantity,
            String included,
            String planQuantity,
            String planIncluded,
            long amount) {}

    /** Only the use on the present plan counts, and against the whole month's allowance. Both are in GB. */
    public record Cap(PricedMeter meter, BigDecimal used, BigDecimal allowance) {
        /** The bytes until this share of the allowance is used; 0 or less once it is. */
        public BigInteger bytesUntil(int percent) {
            BigDecimal left = allowance.multiply(BigDecimal.valueOf(percent, 2)).subtract(used);
            return left.movePointRight(9).setScale(0, RoundingMode.CEILING).toBigInteger();
        }

        public boolean reached(int percent) {
            return used.signum() > 0 && bytesUntil(percent).signum() <= 0;
        }
    }

    public Estimate withMoreCaps(List<Cap> more) {
        List<Cap> all = Stream.concat(caps.stream(), more.stream()).toList();
        return new Estimate(period, currency, lines, meters, all, paid);
    }

    /** Whether an allowance is used up that stops publishing. */
    public boolean capReached() {
        return reached(100);
    }

    /** Whether an allowance is passed so far that clients are disconnected. */
    public boolean capExceeded() {
        return reached(MeterTerms.DISCONNECT_PERCENT);
    }

    public boolean transfersUsedUp() {
        return caps.stream().anyMatch(cap -> cap.meter() == PricedMeter.REST && cap.reached(100));
    }

    private boolean reached(int percent) {
        return caps.stream().anyMatch(cap -> cap.meter() != PricedMeter.REST && cap.reached(percent));
    }

    public long total() {
        return lines.stream().mapToLong(Line::amount).sum();
    }
}
