package io.penstock.controlplane.monitoring.advisor;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** Writes figures for people. Pure. */
public final class Figures {
    private static final List<String> SIZES = List.of("B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB");

    private Figures() {}

    public static String count(long count) {
        return String.format(Locale.ROOT, "%,d", count);
    }

    static String count(long count, String noun) {
        return count(count) + " " + noun + (count == 1 ? "" : "s");
    }

    /** As in the console: three digits in binary units, rounded down. A size that was typed in MB, GB or TB stays so. */
    public static String bytes(long bytes) {
        BigDecimal exact = BigDecimal.valueOf(bytes).stripTrailingZeros();
        if (bytes % 1_000_000 == 0 && bytes % (1 << 20) != 0 && exact.precision() <= 3) {
            int unit = (Long.toString(bytes).length() - 1) / 3;
            return exact.movePointLeft(3 * unit).toPlainString() + " "
                    + SIZES.get(unit).replace("i", "");
        }
        int unit = (63 - Long.numberOfLeadingZeros(Math.max(1, bytes))) / 10;
        long whole = bytes >> (10 * unit);
        int decimals = whole >= 100 ? 0 : whole >= 10 ? 1 : 2;
        BigDecimal amount = exact.divide(BigDecimal.valueOf(1L << (10 * unit)), decimals, RoundingMode.DOWN);
        return amount.stripTrailingZeros().toPlainString() + " " + SIZES.get(unit);
    }

    public static String span(Duration span) {
        double seconds = span.toMillis() / 1000.0;
        if (seconds < 1) {
            return span.toMillis() + " ms";
        }
        if (seconds < 120) {
            return oneDecimal(seconds) + " s";
        }
        if (span.toHours() < 2) {
            return oneDecimal(seconds / 60) + " min";
        }
        return span.toDays() < 2 ? oneDecimal(seconds / 3600) + " h" : span.toDays() + " days";
    }

    public static String oneDecimal(double value) {
        return BigDecimal.valueOf(value)
                .setScale(1, RoundingMode.HALF_UP)
                .stripTrailingZeros()
                .toPlainString();
    }
}
