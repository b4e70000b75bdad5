package io.penstock.billing.catalog;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;

/** A plan version in one currency, as the API shows it. */
public record PlanView(
        String key,
        int version,
        String name,
        String description,
        @JsonProperty("default") boolean isDefault,
        String currency,
        long price,
        int trialDays,
        Map<String, Long> limits,
        List<MeterView> meters) {

    public record MeterView(
            String meter,
            String unit,
            String included,
            boolean capped,
            MeterTerms.Pricing pricing,
            String packageSize,
            List<TierView> tiers) {}

    public record TierView(String upTo, String unitPrice) {}

    public static PlanView of(PriceBook book, PlanVersion plan, String currency) {
        return new PlanView(
                plan.key(),
                plan.version(),
                plan.name(),
                plan.description(),
                plan.key().equals(book.defaultPlan()),
                currency,
                plan.price(currency),
                plan.trialDays(),
                plan.limits(),
                plan.meters().entrySet().stream()
                        .map(entry -> meter(entry.getKey(), entry.getValue(), currency))
                        .toList());
    }

    private static MeterView meter(PricedMeter meter, MeterTerms terms, String currency) {
        return new MeterView(
                meter.key(),
                meter.unit(),
                decimal(terms.included()),
                terms.capped(),
                terms.pricing(),
                decimal(terms.packageSize()),
                terms.tiers().stream()
                        .map(tier -> new TierView(
                                decimal(tier.upTo()), decimal(tier.unitPrices().get(currency))))
                        .toList());
    }

    /** A quantity or unit price in the API's form. Null stays null. */
    public static String decimal(BigDecimal number) {
        return number == null ? null : number.stripTrailingZeros().toPlainString();
    }
}
