package io.penstock.billing.rating;

import io.penstock.billing.catalog.MeterTerms;
import io.penstock.billing.catalog.MeterTerms.Tier;
import io.penstock.billing.money.Money;
import java.math.BigDecimal;
import java.math.RoundingMode;

/**
 * Prices use beyond an allowance. A quantity such as a GB-month is rarely a finite decimal, so quantities and prices
 * are numerators over a common denominator, and the caller divides once when it rounds.
 */
final class UsagePrice {
    private UsagePrice() {}

    /**
     * The price, in major units times {@code denominator}, of {@code excess / denominator} units.
     *
     * @param share the part of each tier's bound that applies, times {@code denominator}
     */
    static BigDecimal of(
            MeterTerms terms, String currency, BigDecimal excess, BigDecimal share, BigDecimal denominator) {
        if (!terms.priced() || excess.signum() <= 0) {
            return BigDecimal.ZERO;
        }
        BigDecimal firstPrice = terms.tiers().getFirst().unitPrices().get(currency);
        return switch (terms.pricing()) {
            case PER_UNIT -> excess.multiply(firstPrice);
            case GRADUATED -> graduated(terms, currency, excess, share);
            case VOLUME ->
                excess.multiply(tierOf(terms, excess, share).unitPrices().get(currency));
            case PACKAGE ->
                excess.divide(terms.packageSize().multiply(denominator), 0, RoundingMode.CEILING)
                        .multiply(firstPrice)
                        .multiply(denominator);
        };
    }

    /** Like {@link #of}, for the units from {@code from} to {@code to} of a month whose whole excess is {@code total}. */
    static BigDecimal between(
            MeterTerms terms,
            String currency,
            BigDecimal from,
            BigDecimal to,
            BigDecimal total,
            BigDecimal share,
            BigDecimal denominator) {
        return terms.pricing() == MeterTerms.Pricing.VOLUME
                ? to.subtract(from)
                        .multiply(tierOf(terms, total, share).unitPrices().get(currency))
                : of(terms, currency, to, share, denominator).subtract(of(terms, currency, from, share, denominator));
    }

    /** The price in minor units of {@code excess} units in a whole month. */
    static long ofMonth(MeterTerms terms, String currency, BigDecimal excess) {
        return Money.round(of(terms, currency, excess, BigDecimal.ONE, BigDecimal.ONE), currency);
    }

    private static BigDecimal graduated(MeterTerms terms, String currency, BigDecimal excess, BigDecimal share) {
        BigDecimal price = BigDecimal.ZERO;
        BigDecimal priced = BigDecimal.ZERO;
        for (Tier tier : terms.tiers()) {
            BigDecimal upTo =
                    tier.upTo() == null ? excess : excess.min(tier.upTo().multiply(share));
            price = price.add(upTo.subtract(priced).multiply(tier.unitPrices().get(currency)));
            priced = upTo;
        }
        return price;
    }

    private static Tier tierOf(MeterTerms terms, BigDecimal excess, BigDecimal share) {
        return terms.tiers().stream()
                .filter(tier ->
                        tier.upTo() == null || excess.compareTo(tier.upTo().multiply(share)) <= 0)
                .findFirst()
                .orElseThrow();
    }
}
