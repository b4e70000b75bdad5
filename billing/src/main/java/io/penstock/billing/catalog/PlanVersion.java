package io.penstock.billing.catalog;

import java.math.BigDecimal;
import java.util.Currency;
import java.util.Map;
import java.util.TreeMap;

/**
 * One version of a plan.
 *
 * @param limits every name of {@link Limits#REQUIRED}, in that order, then the rates that are limited
 * @param prices a month, in minor units, by currency; empty if there is no monthly fee
 * @param dunning null if unpaid invoices never restrict the organisation
 * @param moveTo the version that subscribers are moved to after notice, or null
 */
public record PlanVersion(
        String key,
        int version,
        String name,
        String description,
        boolean isPublic,
        Map<String, Long> limits,
        Map<String, Long> prices,
        Map<PricedMeter, MeterTerms> meters,
        int trialDays,
        Dunning dunning,
        Integer moveTo) {

    /** Days after an invoice's due date. */
    public record Dunning(int restrictAfterDays, int suspendAfterDays, int pendingDeletionAfterDays) {}

    /** The monthly fee in minor units. */
    public long price(String currency) {
        if (prices.isEmpty()) {
            return 0;
        }
        Long price = prices.get(currency);
        if (price == null) {
            throw new IllegalStateException("Plan " + key + " has no price in " + currency);
        }
        return price;
    }

    /** Whether this version can cost anything. */
    public boolean priced() {
        return prices.values().stream().anyMatch(price -> price > 0)
                || meters.values().stream().anyMatch(MeterTerms::priced);
    }

    PlanVersion withLimits(Map<String, Long> other) {
        return new PlanVersion(
                key, version, name, description, isPublic, other, prices, meters, trialDays, dunning, moveTo);
    }

    PlanVersion withoutMove() {
        return new PlanVersion(
                key, version, name, description, isPublic, limits, prices, meters, trialDays, dunning, null);
    }

    /** What a subscriber who pays in this currency was promised, by the keys of the catalogue file. */
    Map<String, String> terms(String currency) {
        Map<String, String> terms = new TreeMap<>();
        limits.forEach((limit, value) -> terms.put("limits." + limit, value.toString()));
        // Terms that earlier releases recorded have no archive limit.
        terms.remove("limits." + Limits.ARCHIVE, Long.toString(Limits.implied(Limits.ARCHIVE, limits)));
        Limits.ADJUSTABLE.keySet().forEach(limit -> terms.remove("limits." + limit));
        if (prices.containsKey(currency)) {
            int digits = Currency.getInstance(currency).getDefaultFractionDigits();
            put(terms, "price." + currency, BigDecimal.valueOf(prices.get(currency), digits));
        }
        meters.forEach((meter, meterTerms) -> {
            String path = "meters." + meter.key();
            put(terms, path + ".included", meterTerms.included());
            put(terms, path + ".package_size", meterTerms.packageSize());
            terms.put(path + ".capped", Boolean.toString(meterTerms.capped()));
            if (meterTerms.priced()) {
                terms.put(path + ".pricing", meterTerms.pricing().key());
            }
            boolean tiered = meterTerms.pricing() == MeterTerms.Pricing.GRADUATED
                    || meterTerms.pricing() == MeterTerms.Pricing.VOLUME;
            for (int i = 0; i < meterTerms.tiers().size(); i++) {
                MeterTerms.Tier tier = meterTerms.tiers().get(i);
                String tierPath = tiered ? path + ".tiers." + (i + 1) : path;
                put(terms, tierPath + ".up_to", tier.upTo());
                put(
                        terms,
                        tierPath + ".unit_price." + currency,
                        tier.unitPrices().get(currency));
            }
        });
        return terms;
    }

    private static void put(Map<String, String> terms, String path, BigDecimal value) {
        if (value != null) {
            terms.put(path, value.stripTrailingZeros().toPlainString());
        }
    }
}
