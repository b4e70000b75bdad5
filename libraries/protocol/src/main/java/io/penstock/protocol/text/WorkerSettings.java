package io.penstock.protocol.text;

import io.penstock.protocol.Durations;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the metadata values for held messages, nak delays, rates and managed fields, as people type them. */
public final class WorkerSettings {
    public static final String HOLD_KEY = "penstock.hold";
    public static final String NAK_DELAY_KEY = "penstock.nak_delay";
    public static final String RATE_KEY = "penstock.rate";
    public static final String MANAGED_FIELDS_KEY = "penstock.managed_fields";

    private static final Duration MIN_HOLD = Duration.ofSeconds(1);
    private static final Duration MAX_TIME = Duration.ofHours(24);
    private static final int MAX_DELAYS = 32;
    private static final int MAX_VALUE_CHARS = 512;

    private static final Pattern SEPARATOR = Pattern.compile("[\\s\\h,;]+");

    /** A time ends with its unit, so "1 s" and "1,5s" are not split. */
    private static final Pattern AFTER_UNIT = Pattern.compile("(?<=\\p{L})" + SEPARATOR);

    private static final Pattern UNIT_WORD =
            Pattern.compile("(?<!\\p{L})(?:(d)ay|(h)our|(m)in(?:ute)?|(s)ec(?:ond)?)s?");

    /** A count, what is counted, and the period, which may have a number of its own. */
    private static final Pattern RATE = Pattern.compile("(?<count>[0-9.,][0-9.,_' ]*?) ?(?<thousand>k)? ?"
            + "(?:(?:messages?|msgs?|requests?|reqs?|jobs?|calls?|deliveries) ?)?"
            + "(?:/|per |an? |every |r?p(?=[smh]$)) ?(?<periods>[0-9]{1,6})? ?"
            + "(?<unit>s|secs?|seconds?|m|mins?|minutes?|h|hrs?|hours?|d|days?)\\.?");

    private static final Pattern GROUPED = Pattern.compile("[1-9][0-9]{0,2}([,_' ][0-9]{3})+(\\.[0-9]+)?");
    private static final Pattern DECIMAL = Pattern.compile("[0-9]+|[0-9]*[.,][0-9]+");

    /** A thousand in some countries, and one in others. */
    private static final Pattern AMBIGUOUS = Pattern.compile("[1-9][0-9]{0,2}\\.[0-9]{3}");

    private static final Duration SHORTEST_GAP = Duration.ofNanos(1_000);
    private static final Duration LONGEST_GAP = Duration.ofHours(1);

    private WorkerSettings() {}

    /**
     * Returns the time between two deliveries at a rate such as {@code 50/s}.
     *
     * @throws IllegalArgumentException naming the key, when the value cannot be read
     */
    public static Duration rateGap(String text) {
        String plain = text.length() > MAX_VALUE_CHARS
                ? ""
                : text.replaceAll("[\\s\\h]+", " ").strip();
        Matcher rate = RATE.matcher(plain.toLowerCase(Locale.ROOT));
        String digits = rate.matches() ? rate.group("count").strip() : "";
        if (AMBIGUOUS.matcher(digits).matches()) {
            throw refusal(
                    RATE_KEY + " must be written without a point between thousands, such as 1000/h or 1.5/s", text);
        }
        boolean grouped = GROUPED.matcher(digits).matches();
        if (!grouped && !DECIMAL.matcher(digits).matches()) {
            throw refusal(
                    RATE_KEY + " must be a number for each second, minute, hour or day, such as 50/s or 600/m", text);
        }
        double count = Double.parseDouble(grouped ? digits.replaceAll("[,_' ]", "") : digits.replace(',', '.'))
                * (rate.group("thousand") == null ? 1 : 1_000);
        double seconds = (rate.group("periods") == null ? 1.0 : Integer.parseInt(rate.group("periods")))
                * switch (rate.group("unit").charAt(0)) {
                    case 's' -> 1;
                    case 'm' -> 60;
                    case 'h' -> 3_600;
                    default -> 86_400;
                };
        Duration gap = Duration.ofNanos((long) Math.ceil(seconds * 1e9 / count));
        if (gap.compareTo(SHORTEST_GAP) < 0 || gap.compareTo(LONGEST_GAP) > 0) {
            throw refusal(RATE_KEY + " must be from 1/h to 1,000,000/s", text);
        }
        return gap;
    }

    /** @throws IllegalArgumentException naming the key, when the value cannot be read */
    public static Duration hold(String text) {
        Duration bound = text.length() > MAX_VALUE_CHARS ? null : time(text);
        if (bound == null || bound.compareTo(MIN_HOLD) < 0) {
            throw refusal(HOLD_KEY + " must be a time from 1s to 24h, such as 15m", text);
        }
        return bound;
    }

    /** @throws IllegalArgumentException naming the key, when the value cannot be read */
    public static List<Duration> nakDelays(String text) {
        List<Duration> delays = text.length() > MAX_VALUE_CHARS
                ? List.of()
                : AFTER_UNIT.splitAsStream(text).map(WorkerSettings::time).toList();
        if (delays.isEmpty() || delays.size() > MAX_DELAYS || delays.contains(null)) {
            throw refusal(NAK_DELAY_KEY + " must be 1 to 32 times of at most 24h, such as \"1s 10s 1m\"", text);
        }
        return delays;
    }

    /** Returns the listed names in lower case. It does not check that they exist. */
    public static List<String> managedFields(String text) {
        return SEPARATOR
                .splitAsStream(text.toLowerCase(Locale.ROOT))
                .filter(name -> !name.isEmpty())
                .distinct()
                .toList();
    }

    /** Returns null unless the text is a time of at most 24 hours, such as {@code 90s} or {@code 2 minutes}. */
    public static Duration time(String text) {
        String plain = text.replaceAll("\\h", " ").toLowerCase(Locale.ROOT);
        try {
            Duration time = Durations.parseTyped(UNIT_WORD.matcher(plain).replaceAll("$1$2$3$4"));
            return time.compareTo(MAX_TIME) <= 0 ? time : null;
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    private static IllegalArgumentException refusal(String rule, String text) {
        String shown = text.length() > MAX_VALUE_CHARS ? text.length() + " characters" : "\"" + text + "\"";
        return new IllegalArgumentException(rule + ", not " + shown);
    }
}
