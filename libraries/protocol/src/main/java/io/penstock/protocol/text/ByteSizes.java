package io.penstock.protocol.text;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Locale;

/** Formats sizes for refusals and log lines, in binary units. */
public final class ByteSizes {
    private ByteSizes() {}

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
