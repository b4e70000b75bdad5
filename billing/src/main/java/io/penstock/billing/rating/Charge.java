package io.penstock.billing.rating;

import java.math.BigDecimal;
import java.util.List;

/**
 * An invoice line before tax. {@code amount} is in minor units.
 *
 * @param interval null for a carried balance
 * @param measure null if the line has no quantity
 * @param basis null if the line bills no item
 */
public record Charge(LineKind kind, String description, Interval interval, Measure measure, long amount, Basis basis) {
    /** For display, rounded. {@code included} is null for fees, {@code unitPrice} for tiers and packages. */
    public record Measure(BigDecimal quantity, String unit, BigDecimal included, BigDecimal unitPrice) {}

    /** What the line adds to its item's {@link Billed}, and the time whose usage it counts. */
    public record Basis(Item item, long seconds, long rated, List<Interval> windows) {}
}
