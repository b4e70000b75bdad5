package io.penstock.controlplane.platform.web;

import java.math.BigDecimal;
import java.time.Duration;

/** Durations as the API writes them: `90s`, `15m`, `72h`, `1h30m`, `250ms`; `d` is read as 24 hours. */
public final class Durations {
    private Durations() {}

    /** Fails with IllegalArgumentException on anything else, and beyond 292 years. */
    public static Duration parse(String text) {
        return Duration.ofNanos(parseNanos(text));
    }

    public static long parseNanos(String text) {
        try {
            return io.penstock.protocol.Durations.parseWithDays(text).toNanos();
        } catch (IllegalArgumentException malformed) {
            throw new IllegalArgumentException(
                    "not a duration such as 90s, 15m or 72h, of at most 292 years: " + text, malformed);
        }
    }

    /** The shortest spelling in hours, minutes and seconds, or of a smaller unit below a second. */
    public static String format(long nanos) {
        if (nanos == 0) {
            return "0s";
        }
        if (nanos < 0) {
            return "-" + format(-nanos);
        }
        if (nanos < 1_000_000_000L) {
            return nanos % 1_000_000 == 0
                    ? nanos / 1_000_000 + "ms"
                    : nanos % 1000 == 0 ? nanos / 1000 + "us" : nanos + "ns";
        }
        long hours = nanos / 3_600_000_000_000L;
        long minutes = nanos / 60_000_000_000L % 60;
        long rest = nanos % 60_000_000_000L;
        StringBuilder out = new StringBuilder();
        if (hours > 0) {
            out.append(hours).append('h');
        }
        if (minutes > 0) {
            out.append(minutes).append('m');
        }
        if (rest > 0) {
            out.append(BigDecimal.valueOf(rest, 9).stripTrailingZeros().toPlainString())
                    .append('s');
        }
        return out.toString();
    }
}
