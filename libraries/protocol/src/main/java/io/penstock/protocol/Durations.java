package io.penstock.protocol;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Locale;

/** Durations in Go's notation: {@code 1m30s}, {@code 250ms}, {@code 1.5h}. */
public final class Durations {
    private static final long SECOND = 1_000_000_000L;
    private static final long MINUTE = 60 * SECOND;
    private static final long HOUR = 60 * MINUTE;

    private Durations() {}

    /**
     * Reads a duration, rounded to nanoseconds.
     *
     * @throws IllegalArgumentException with Go's message when it is none or is longer than 292 years
     */
    public static Duration parse(String text) {
        return parse(text, false);
    }

    /** Like {@link #parse}, and reads the unit {@code d} as 24 hours. */
    public static Duration parseWithDays(String text) {
        return parse(text, true);
    }

    /**
     * Reads a duration as people type it in an option: {@code 90s}, {@code 10 min}, {@code 1,5H}, {@code 1h 30m},
     * {@code 7d}.
     *
     * @throws IllegalArgumentException with a message for that person when it is none or is negative
     */
    public static Duration parseTyped(String text) {
        String plain = text.strip()
                .toLowerCase(Locale.ROOT)
                .replaceAll("(?<=\\d)\\h+(?=\\p{L})|(?<=\\p{L})\\h+(?=\\d)", "")
                .replace("min", "m")
                // A comma before three digits may separate thousands.
                .replaceAll(",(\\d{1,2}\\p{L})", ".$1");
        String refusal = "\"" + text + "\" is not a time such as 500ms, 30s or 5m";
        if (plain.startsWith("-")) {
            throw new IllegalArgumentException(refusal);
        }
        try {
            return parseWithDays(plain);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(refusal, e);
        }
    }

    private static Duration parse(String text, boolean days) {
        boolean negative = text.startsWith("-");
        int at = negative || text.startsWith("+") ? 1 : 0;
        if (text.substring(at).equals("0")) {
            return Duration.ZERO;
        }
        if (at == text.length()) {
            throw invalid(text);
        }
        try {
            long nanos = 0;
            double fractions = 0;
            while (at < text.length()) {
                int unitStart = skip(text, at, true);
                String number = text.substring(at, unitStart);
                at = skip(text, unitStart, false);
                long unit = unitNanos(text.substring(unitStart, at), days, text);
                int point = number.indexOf('.');
                if (number.isEmpty() || number.equals(".")) {
                    throw invalid(text);
                }
                long whole = Long.parseLong("0" + (point < 0 ? number : number.substring(0, point)));
                nanos = Math.addExact(nanos, Math.multiplyExact(whole, unit));
                fractions += point < 0 ? 0 : Double.parseDouble("0" + number.substring(point)) * unit;
            }
            nanos = Math.addExact(nanos, Math.round(fractions));
            return Duration.ofNanos(negative ? -nanos : nanos);
        } catch (NumberFormatException | ArithmeticException e) {
            throw invalid(text);
        }
    }

    /** The end of the number, or of the unit, that begins at {@code from}. */
    private static int skip(String text, int from, boolean number) {
        int at = from;
        while (at < text.length() && isOfNumber(text.charAt(at)) == number) {
            at++;
        }
        return at;
    }

    private static boolean isOfNumber(char c) {
        return c == '.' || (c >= '0' && c <= '9');
    }

    private static long unitNanos(String unit, boolean days, String text) {
        if (days && unit.equals("d")) {
            return 24 * HOUR;
        }
        return switch (unit) {
            case "ns" -> 1L;
            case "us", "µs", "μs" -> 1_000L;
            case "ms" -> 1_000_000L;
            case "s" -> SECOND;
            case "m" -> MINUTE;
            case "h" -> HOUR;
            case "" -> throw new IllegalArgumentException("time: missing unit in duration \"" + text + "\"");
            default ->
                throw new IllegalArgumentException("time: unknown unit \"" + unit + "\" in duration \"" + text + "\"");
        };
    }

    private static IllegalArgumentException invalid(String text) {
        return new IllegalArgumentException("time: invalid duration \"" + text + "\"");
    }

    /** Writes a duration as Go does: {@code 2m0s}, {@code 1h0m0s}, {@code 1.5s}, {@code 250ms}. */
    public static String format(Duration duration) {
        if (duration.isNegative()) {
            return "-" + format(duration.negated());
        }
        if (duration.isZero()) {
            return "0s";
        }
        long belowMinute = duration.toSecondsPart() * SECOND + duration.toNanosPart();
        if (duration.toMinutes() > 0) {
            String hours = duration.toHours() > 0 ? duration.toHours() + "h" : "";
            return hours + duration.toMinutesPart() + "m" + decimal(belowMinute, 9) + "s";
        }
        if (belowMinute < 1_000) {
            return belowMinute + "ns";
        }
        if (belowMinute < 1_000_000) {
            return decimal(belowMinute, 3) + "µs";
        }
        return belowMinute < SECOND ? decimal(belowMinute, 6) + "ms" : decimal(belowMinute, 9) + "s";
    }

    private static String decimal(long nanos, int scale) {
        return BigDecimal.valueOf(nanos, scale).stripTrailingZeros().toPlainString();
    }
}
