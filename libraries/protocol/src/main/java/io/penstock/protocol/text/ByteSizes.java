package io.penstock.protocol.text;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads sizes, and formats them in binary units for refusals and log lines. */
public final class ByteSizes {
    private static final Pattern TYPED = Pattern.compile("(\\d+(?:\\.\\d+|,\\d{1,2})?)\\h*(?:([kmgt])(i?b?)|b|bytes)?");

    private ByteSizes() {}

    /**
     * Reads a size as people type it: {@code 4096}, {@code 500MB}, {@code 1.5 GiB}, {@code 2g}. Units with an {@code i}
     * are binary and the others decimal. A comma before three digits may separate thousands, so it is refused.
     *
     * @throws IllegalArgumentException when it is no size or exceeds a long
     */
    public static long parse(String text) {
        Matcher typed = TYPED.matcher(text.strip().toLowerCase(Locale.ROOT));
        if (typed.matches()) {
            BigDecimal bytes = new BigDecimal(typed.group(1).replace(',', '.'));
            if (typed.group(2) != null) {
                BigDecimal base = BigDecimal.valueOf(typed.group(3).startsWith("i") ? 1024 : 1000);
                bytes = bytes.multiply(base.pow(1 + "kmgt".indexOf(typed.group(2))))
                        .setScale(0, RoundingMode.DOWN);
            }
            if (bytes.scale() == 0 && bytes.toBigInteger().bitLength() < Long.SIZE) {
                return bytes.longValue();
            }
        }
        throw new IllegalArgumentException("\"" + text + "\" is not a size such as 500MB or 2GiB");
    }

    /** Rounds down to two decimals: "6.12 GiB". */
    public static String rounded(long bytes) {
        if (bytes < 1024) {
            return inBytes(bytes);
        }
        BigDecimal shown = inUnit(bytes).setScale(2, RoundingMode.DOWN);
        return shown.stripTrailingZeros().toPlainString() + " " + "KMGTPE".charAt(power(bytes) - 1) + "iB";
    }

    /** Adds the bytes where rounding loses some: "1 KiB (1,025 bytes)". */
    public static String exact(long bytes) {
        return bytes < 1024 || inUnit(bytes).scale() <= 2
                ? rounded(bytes)
                : rounded(bytes) + " (" + inBytes(bytes) + ")";
    }

    private static String inBytes(long bytes) {
        return String.format(Locale.ROOT, "%,d %s", bytes, bytes == 1 ? "byte" : "bytes");
    }

    private static BigDecimal inUnit(long bytes) {
        return BigDecimal.valueOf(bytes).divide(BigDecimal.valueOf(1L << (10 * power(bytes))));
    }

    private static int power(long bytes) {
        return (Long.SIZE - 1 - Long.numberOfLeadingZeros(bytes)) / 10;
    }
}
