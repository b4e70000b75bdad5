package io.penstock.protocol.schedule;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A cron pattern of six fields: second, minute, hour, day of month, month, day of week. Each field is a set of bits.
 * Applying the log depends on what is valid here, so the grammar must never change.
 *
 * @param eitherDay both day fields are restricted, so a day that matches one of them counts
 */
record Cron(long seconds, long minutes, long hours, long days, long months, long weekdays, boolean eitherDay) {
    private static final int SEARCHED_YEARS = 5;
    private static final long UNRESTRICTED = 1L << 63;
    private static final long ALL_HOURS = (1L << 24) - 1;
    private static final Pattern SPACES = Pattern.compile("\\s+");
    private static final Pattern ITEM = Pattern.compile("([^-/]+)(?:-([^-/]+))?(?:/([^/]+))?");
    private static final Pattern NUMBER = Pattern.compile("\\+?[0-9]{1,18}");
    private static final List<String> MONTHS =
            List.of("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec");
    private static final List<String> WEEKDAYS = List.of("sun", "mon", "tue", "wed", "thu", "fri", "sat");

    /** @throws IllegalArgumentException when the text is no pattern */
    static Cron parse(String text) {
        String[] fields = SPACES.split(expand(text).strip(), -1);
        if (fields.length != 6) {
            throw new IllegalArgumentException("a cron pattern has six fields");
        }
        long days = field(fields[3], 1, 31, List.of());
        long weekdays = field(fields[5], 0, 6, WEEKDAYS);
        return new Cron(
                field(fields[0], 0, 59, List.of()),
                field(fields[1], 0, 59, List.of()),
                field(fields[2], 0, 23, List.of()),
                days,
                field(fields[4], 1, 12, MONTHS),
                weekdays,
                ((days | weekdays) & UNRESTRICTED) == 0);
    }

    private static String expand(String text) {
        return switch (text) {
            case "@yearly", "@annually" -> "0 0 0 1 1 *";
            case "@monthly" -> "0 0 0 1 * *";
            case "@weekly" -> "0 0 0 * * 0";
            case "@daily", "@midnight" -> "0 0 0 * * *";
            case "@hourly" -> "0 0 * * * *";
            default -> text;
        };
    }

    private static long field(String text, int least, int most, List<String> names) {
        long bits = 0;
        for (String item : text.split(",", -1)) {
            bits |= item.isEmpty() ? 0 : item(item, least, most, names);
        }
        if (bits == 0) {
            throw new IllegalArgumentException("an empty field");
        }
        return bits;
    }

    private static long item(String text, int least, int most, List<String> names) {
        Matcher parts = ITEM.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException(text);
        }
        boolean any = parts.group(1).equals("*") || parts.group(1).equals("?");
        boolean stepped = parts.group(3) != null;
        long step = stepped ? value(parts.group(3), 0, List.of()) : 1;
        long from = any ? least : value(parts.group(1), least, names);
        long to = any || stepped ? most : from;
        if (!any && parts.group(2) != null) {
            to = value(parts.group(2), least, names);
        }
        if (from < least || to > most || from > to || step == 0) {
            throw new IllegalArgumentException(text);
        }
        long bits = any && step == 1 ? UNRESTRICTED : 0;
        for (long value = from; value <= to; value += step) {
            bits |= 1L << value;
        }
        return bits;
    }

    private static long value(String text, int firstNamed, List<String> names) {
        int named = names.indexOf(text.toLowerCase(Locale.ROOT));
        if (named >= 0) {
            return (long) firstNamed + named;
        }
        if (!NUMBER.matcher(text).matches()) {
            throw new IllegalArgumentException(text);
        }
        return Long.parseLong(text);
    }

    /**
     * The first firing after a time; null when five years have none. A pattern that names its hours fires once for a local
     * time: when the clocks have jumped over it, or the first time that they show it. One for every hour follows the clocks.
     */
    Instant next(Instant after, ZoneId zone) {
        if ((hours & ALL_HOURS) == ALL_HOURS) {
            return nextShown(after, zone);
        }
        Instant shown = LocalDateTime.ofInstant(after, zone).toInstant(ZoneOffset.UTC);
        for (Instant local = nextShown(shown, ZoneOffset.UTC);
                local != null;
                local = nextShown(local, ZoneOffset.UTC)) {
            LocalDateTime time = LocalDateTime.ofInstant(local, ZoneOffset.UTC);
            ZoneOffsetTransition change = zone.getRules().getTransition(time);
            Instant firing = change != null && change.isGap()
                    ? change.getInstant()
                    : time.atZone(zone).toInstant();
            if (firing.isAfter(after)) {
                return firing;
            }
        }
        return null;
    }

    /** The first second after a time at which the zone's clocks match. */
    private Instant nextShown(Instant after, ZoneId zone) {
        ZonedDateTime time =
                after.truncatedTo(ChronoUnit.SECONDS).plusSeconds(1).atZone(zone);
        int lastYear = time.getYear() + SEARCHED_YEARS;
        while (time.getYear() <= lastYear) {
            ZonedDateTime later = skip(time);
            if (later == null) {
                return time.toInstant();
            }
            time = later.isAfter(time) ? later : time.plusMinutes(1);
        }
        return null;
    }

    /** The next time that may match; null when this one does. */
    private ZonedDateTime skip(ZonedDateTime time) {
        if (!has(months, time.getMonthValue())) {
            return time.toLocalDate().withDayOfMonth(1).plusMonths(1).atStartOfDay(time.getZone());
        }
        boolean day = has(days, time.getDayOfMonth());
        boolean weekday = has(weekdays, time.getDayOfWeek().getValue() % 7);
        if (!(eitherDay ? day || weekday : day && weekday)) {
            return time.toLocalDate().plusDays(1).atStartOfDay(time.getZone());
        }
        int second = time.getSecond();
        if (!has(hours, time.getHour())) {
            return time.plusSeconds((60L - time.getMinute()) * 60 - second);
        }
        if (!has(minutes, time.getMinute())) {
            return time.plusSeconds(distance(minutes, time.getMinute()) * 60 - second);
        }
        return has(seconds, second) ? null : time.plusSeconds(distance(seconds, second));
    }

    private static boolean has(long bits, int value) {
        return (bits & (1L << value)) != 0;
    }

    /** From a second or minute to the next one in the set, or to 60. */
    private static long distance(long bits, int value) {
        return Math.min(60 - value, Long.numberOfTrailingZeros(bits >>> value));
    }
}
