package io.penstock.billing.rating;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.penstock.billing.catalog.MeterTerms;
import io.penstock.billing.catalog.PlanVersion;
import io.penstock.billing.catalog.PlanView;
import io.penstock.billing.catalog.PricedMeter;
import java.math.BigDecimal;

/** What keeping a number of bytes for a whole month costs on a plan, before tax. */
public record StorageEstimate(
        String currency,
        String gbMonths,
        String includedGbMonths,
        long amount,
        long amountWithoutAllowance,
        boolean priced,
        @JsonInclude(JsonInclude.Include.NON_NULL) Archive archive) {

    /** The same for bytes in object storage. */
    public record Archive(
            String currency,
            String gbMonths,
            String includedGbMonths,
            long amount,
            long amountWithoutAllowance,
            boolean priced) {}

    /** @param archiveBytes priced apart, as {@link #archive}; null for no such estimate */
    public static StorageEstimate of(PlanVersion plan, String currency, long bytes, Long archiveBytes) {
        Archive archive = archiveBytes == null
                ? null
                : estimate(plan.meters().get(PricedMeter.ARCHIVE), currency, archiveBytes, null)
                        .asArchive();
        return estimate(plan.meters().get(PricedMeter.STORAGE), currency, bytes, archive);
    }

    private static StorageEstimate estimate(MeterTerms terms, String currency, long bytes, Archive archive) {
        BigDecimal quantity = BigDecimal.valueOf(bytes).movePointLeft(9);
        if (terms == null) {
            return new StorageEstimate(currency, PlanView.decimal(quantity), "0", 0, 0, false, archive);
        }
        return new StorageEstimate(
                currency,
                PlanView.decimal(quantity),
                PlanView.decimal(terms.included()),
                UsagePrice.ofMonth(terms, currency, quantity.subtract(terms.included())),
                UsagePrice.ofMonth(terms, currency, quantity),
                terms.priced(),
                archive);
    }

    private Archive asArchive() {
        return new Archive(currency, gbMonths, includedGbMonths, amount, amountWithoutAllowance, priced);
    }
}
