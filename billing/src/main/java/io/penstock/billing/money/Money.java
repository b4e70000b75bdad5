package io.penstock.billing.money;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Currency;

/** Amounts are longs in the minor unit of their currency. This class converts them from and to the major unit. */
public final class Money {
    private Money() {}

    /** Digits of the minor unit by ISO 4217: 0 for JPY, 2 for USD, 3 for KWD. */
    public static int exponent(String currency) {
        int digits = Currency.getInstance(currency).getDefaultFractionDigits();
        if (digits < 0) {
            throw new IllegalArgumentException(currency + " has no minor unit");
        }
        return digits;
    }

    /** Rounds an exact amount in major units, half up. */
    public static long round(BigDecimal major, String currency) {
        return round(major, BigDecimal.ONE, currency);
    }

    /** Rounds the exact quotient, in major units, half up. */
    public static long round(BigDecimal numerator, BigDecimal denominator, String currency) {
        return numerator
                .movePointRight(exponent(currency))
                .divide(denominator, 0, RoundingMode.HALF_UP)
                .longValueExact();
    }

    public static BigDecimal major(long minor, String currency) {
        return BigDecimal.valueOf(minor, exponent(currency));
    }

    /** For mails and documents, such as {@code 1234.50 USD}. */
    public static String format(long minor, String currency) {
        return major(minor, currency).toPlainString() + " " + currency;
    }

    /** A unit price with all its digits, and at least those of the minor unit: {@code 4.70} or {@code 0.085}. */
    public static String price(BigDecimal major, String currency) {
        BigDecimal exact = major.stripTrailingZeros();
        return exact.setScale(Math.max(exact.scale(), exponent(currency)), RoundingMode.UNNECESSARY)
                .toPlainString();
    }
}
