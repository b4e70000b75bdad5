package io.penstock.billing.rating;

import io.penstock.billing.money.BillingPeriod;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** How invoice lines show months and quantities. */
final class Wording {
    /** Enough to show single bytes in GB. Amounts come from the exact quantity. */
    private static final int QUANTITY_DECIMALS = 9;

    private static final DateTimeFormatter MONTH = DateTimeFormatter.ofPattern("MMMM uuuu", Locale.ENGLISH);

    private Wording() {}

    static String month(BillingPeriod period) {
        return MONTH.format(period.month());
    }

    static BigDecimal quantity(BigDecimal numerator, BigDecimal denominator) {
        return numerator.divide(denominator, QUANTITY_DECIMALS, RoundingMode.HALF_UP);
    }
}
