package io.penstock.billing.tax;

import java.math.BigDecimal;
import java.math.RoundingMode;

/** A rate, and a note for the invoice or null. */
public record Tax(BigDecimal percent, String note) {
    public static final Tax NONE = new Tax(BigDecimal.ZERO, null);
    public static final Tax REVERSE_CHARGE =
            new Tax(BigDecimal.ZERO, "Reverse charge: the customer accounts for the tax.");

    /** The tax on one line's rounded net amount. */
    public long on(long net) {
        return BigDecimal.valueOf(net)
                .multiply(percent)
                .movePointLeft(2)
                .setScale(0, RoundingMode.HALF_UP)
                .longValueExact();
    }
}
