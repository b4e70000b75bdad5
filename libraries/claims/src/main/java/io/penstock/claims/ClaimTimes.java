package io.penstock.claims;

import java.time.DateTimeException;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the times of day and time zones of user limits: every form that Go reads, and those that the JDK reads. */
public final class ClaimTimes {
    private static final Pattern GO_TIME = Pattern.compile("(\\d{1,2}):(\\d{2}):(\\d{2})(?:[.,]\\d+)?");
    /** Names in the IANA database that the JDK leaves out. */
    private static final Map<String, String> ALIASES = Map.of(
            "EST", "-05:00", "MST", "-07:00", "HST", "-10:00", "ROC", "Asia/Taipei", "GMT+0", "GMT", "GMT-0", "GMT");

    private ClaimTimes() {}

    /** @throws DateTimeException when it is no time of day */
    public static LocalTime timeOfDay(String text) {
        Matcher parts = GO_TIME.matcher(text);
        if (!parts.matches()) {
            return LocalTime.parse(text);
        }
        return LocalTime.of(
                Integer.parseInt(parts.group(1)), Integer.parseInt(parts.group(2)), Integer.parseInt(parts.group(3)));
    }

    /**
     * The zone of this name; that of the machine for an empty name and for {@code Local}.
     *
     * @throws DateTimeException when there is none
     */
    public static ZoneId zone(String name) {
        return isLocal(name) ? ZoneId.systemDefault() : ZoneId.of(name, ALIASES);
    }

    static boolean isGoTime(String text) {
        return GO_TIME.matcher(text).matches();
    }

    /** Go reads names only, no offsets such as {@code +02:00}. */
    static boolean isGoZone(String name) {
        return isLocal(name)
                || ALIASES.containsKey(name)
                || ZoneId.getAvailableZoneIds().contains(name);
    }

    private static boolean isLocal(String name) {
        return name.isEmpty() || name.equals("Local");
    }
}
