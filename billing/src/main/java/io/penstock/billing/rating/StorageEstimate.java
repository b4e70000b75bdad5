package io.penstock.billing.rating;

import io.penstock.billing.catalog.MeterTerms;
import io.penstock.billing.catalog.PlanVersion;
import io.penstock.billing.catalog.PlanView;
import io.penstock.billing.catalog.PricedMeter;
import io.penstock.billing.money.Money;
import java.math.BigDecimal;

/** What keeping a number of bytes for a whole month costs on a plan, before tax. */
public record StorageEstimate(
        String currency,
        String gbMonths,
        String includedGbMonths,
        long amount,
        long amountWithoutAllowance,
        boolean priced) {

    public static StorageEstimate of(PlanVersion plan, String currency, long bytes) {
        BigDecimal quantity = BigDecimal.valueOf(bytes).movePointLeft(9);
        MeterTerms terms = plan.meters().get(PricedMeter.STORAGE);
        if (terms == null) {
            return new StorageEstimate(currency, PlanView.decimal(quantity), "0", 0, 0, false);
        }
        return new StorageEstimate(
                currency,
                PlanView.decimal(quantity),
                PlanView.decimal(terms.included()),
                price(terms, currency, quantity.subtract(terms.included())),
                price(terms, currency, quantity),
                terms.priced());
    }

    private static long price(MeterTerms terms, String currency, BigDecimal excess) {
        return Money.round(UsagePrice.of(terms, currency, excess, BigDecimal.ONE, BigDecimal.ONE), currency);
    }
}
