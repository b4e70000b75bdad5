package io.penstock.protocol.text;

import io.penstock.protocol.Durations;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Reads the metadata values for held messages, nak delays and managed fields, as people type them. */
public final class WorkerSettings {
    public static final String HOLD_KEY = "penstock.hold";
    public static final String NAK_DELAY_KEY = "penstock.nak_delay";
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

    private WorkerSettings() {}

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

    /** Returns null unless the text is a time of at most 24 hours. */
    private static Duration time(String text) {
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
