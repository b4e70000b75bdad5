package io.penstock.billing.document;

import io.penstock.billing.invoice.InvoiceView;
import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.money.Money;
import java.math.BigDecimal;
import java.math.RoundingMode;

/** The figures of an invoice line, rounded for reading. The CSV file and the API keep all digits. */
final class LineFigures {
    private static final String FEE_UNIT = "month";
    private static final int QUANTITY_DECIMALS = 3;
    private static final int DAY_DECIMALS = 2;

    private LineFigures() {}

    /** Null if the line has none. A part of a month is written in days. */
    static String quantity(InvoiceView.Line line) {
        if (line.quantity() == null) {
            return null;
        }
        BigDecimal quantity = new BigDecimal(line.quantity());
        if (FEE_UNIT.equals(line.unit()) && quantity.abs().compareTo(BigDecimal.ONE) != 0) {
            int days = BillingPeriod.of(line.periodStart()).month().lengthOfMonth();
            return rounded(quantity.multiply(BigDecimal.valueOf(days)), DAY_DECIMALS, RoundingMode.HALF_UP) + " of "
                    + days + " days";
        }
        return measured(quantity) + " " + line.unit();
    }

    /** Null if the line has no allowance. */
    static String included(InvoiceView.Line line) {
        return line.included() == null ? null : measured(new BigDecimal(line.included())) + " included";
    }

    /** Empty for tiers and packages. */
    static String unitPrice(InvoiceView.Line line, String currency) {
        if (line.unitPrice() == null) {
            return "";
        }
        String price = Money.price(new BigDecimal(line.unitPrice()), currency);
        return FEE_UNIT.equals(line.unit()) ? price + " a month" : price;
    }

    /** Rounds down, as the console does. */
    private static String measured(BigDecimal exact) {
        return rounded(exact, QUANTITY_DECIMALS, RoundingMode.DOWN);
    }

    private static String rounded(BigDecimal exact, int decimals, RoundingMode mode) {
        BigDecimal rounded = exact.setScale(decimals, mode);
        return rounded.signum() == 0 && exact.signum() != 0
                ? "under " + rounded.ulp().toPlainString()
                : rounded.stripTrailingZeros().toPlainString();
    }
}
