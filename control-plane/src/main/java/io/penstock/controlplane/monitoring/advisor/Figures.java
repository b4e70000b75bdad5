package io.penstock.controlplane.monitoring.advisor;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** Writes figures for people. Pure. */
public final class Figures {
    private static final List<String> SIZES = List.of("B", "KB", "MB", "GB", "TB", "PB", "EB");
    private static final List<String> BINARY_SIZES = List.of("B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB");
    private static final int KIB = 1024;
    private static final int MIB = KIB * KIB;
    private static final int THOUSAND = 1000;

    private Figures() {}

    public static String count(long count) {
        return String.format(Locale.ROOT, "%,d", count);
    }

    static String count(long count, String noun) {
        return count(count) + " " + noun + (count == 1 ? "" : "s");
    }

    /** As in the console, a size that is round only in binary units is written in those. */
    public static String bytes(long bytes) {
        boolean binary = bytes < MIB
                ? bytes % KIB == 0 && bytes % THOUSAND != 0
                : bytes % (MIB / 4) == 0 && bytes % (THOUSAND * THOUSAND) != 0;
        int step = binary ? KIB : THOUSAND;
        double value = (double) bytes;
        int unit = 0;
        for (; value >= step; unit++) {
            value /= step;
        }
        return oneDecimal(value) + " " + (binary ? BINARY_SIZES : SIZES).get(unit);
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
