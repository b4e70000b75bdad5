package io.penstock.controlplane.commerce.billingapi;

import io.penstock.protocol.Durations;
import io.penstock.protocol.text.ByteSizes;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a workload as people type it: {@code rate=200/s, size=1 kB, readers=2, retention=7 days}. Each method throws an
 * {@link IllegalArgumentException} with a message for that person.
 */
final class WorkloadText {
    static final String EXAMPLE = "rate=200/s,size=1kB,readers=2,retention=7d";

    private static final List<String> FIELDS =
            List.of("rate", "size", "readers", "retention", "replicas", "archive_after", "standbys");
    private static final int DEFAULT_REPLICAS = 3;

    /** A value may contain commas and spaces, so a field ends only before the next name. */
    private static final Pattern FIELD =
            Pattern.compile("([a-z_]+)\\h*[=:]\\h*(.*?)(?:[,;\\h]+(?=[a-z_]+\\h*[=:])|[,;\\h]*$)");

    private static final Pattern GROUPED = Pattern.compile("[1-9]\\d{0,2}([,_' ])\\d{3}(?:\\1\\d{3})*(?!\\d)");
    private static final Pattern NUMBER = Pattern.compile("(\\d+(?:\\.\\d+|,\\d{1,2})?)\\h*(k|m|million)?");
    private static final Pattern RATE =
            Pattern.compile("(.+?)(?:\\h*(?:msgs?|messages?))?(?:\\h*(?:/|\\bper |\\ban? )\\h*(.+))?");
    private static final Pattern TIME = Pattern.compile("(\\d[\\d.,]*)?\\h*([a-z]+)");

    private WorkloadText() {}

    static Workload read(String text) {
        Map<String, String> fields = fields(text);
        for (String name : List.of("rate", "size")) {
            if (!fields.containsKey(name)) {
                throw new IllegalArgumentException(name + " is missing; write a workload like " + EXAMPLE);
            }
        }
        for (String name : List.of("replicas", "archive_after", "standbys")) {
            if (fields.containsKey(name) && !fields.containsKey("retention")) {
                throw new IllegalArgumentException(
                        name + " needs a retention, since no stream stores the messages without one");
            }
        }
        return new Workload(
                field(fields, "rate", WorkloadText::rate, null),
                field(fields, "size", WorkloadText::size, null),
                field(fields, "readers", WorkloadText::count, 1L),
                field(fields, "retention", WorkloadText::time, null),
                field(fields, "replicas", WorkloadText::replicas, (long) DEFAULT_REPLICAS),
                field(fields, "archive_after", WorkloadText::time, null),
                field(fields, "standbys", WorkloadText::count, 0L));
    }

    /** A whole number such as {@code 3050}, {@code 3,050} or {@code 10k}. */
    static long count(String text) {
        BigDecimal number = number(text);
        if (number.stripTrailingZeros().scale() > 0 || number.compareTo(BigDecimal.TEN.pow(9)) >= 0) {
            throw new IllegalArgumentException("\"" + text + "\" is not a whole number below one billion");
        }
        return number.longValue();
    }

    static long size(String text) {
        return ByteSizes.parse(ungrouped(text.strip()));
    }

    private static Map<String, String> fields(String text) {
        String plain = text.strip().toLowerCase(Locale.ROOT);
        Map<String, String> fields = new HashMap<>();
        Matcher field = FIELD.matcher(plain);
        for (int at = 0; at < plain.length(); at = field.end()) {
            if (!field.region(at, plain.length()).lookingAt()) {
                throw new IllegalArgumentException("write a workload like " + EXAMPLE);
            }
            String name = field.group(1);
            if (!FIELDS.contains(name)) {
                throw new IllegalArgumentException("there is no field " + name + "; known are " + FIELDS);
            }
            if (fields.put(name, field.group(2)) != null) {
                throw new IllegalArgumentException(name + " is given twice; repeat the parameter for another workload");
            }
        }
        return fields;
    }

    private static <T> T field(Map<String, String> fields, String name, Function<String, T> reader, T absent) {
        try {
            return fields.containsKey(name) ? reader.apply(fields.get(name)) : absent;
        } catch (IllegalArgumentException wrong) {
            throw new IllegalArgumentException(name + ": " + wrong.getMessage(), wrong);
        }
    }

    private static long replicas(String text) {
        long replicas = count(text);
        if (replicas < 1 || replicas > 5) {
            throw new IllegalArgumentException("a stream has 1 to 5 replicas");
        }
        return replicas;
    }

    private static double rate(String text) {
        Matcher rate = RATE.matcher(text);
        boolean timed = rate.matches() && rate.group(2) != null;
        Duration per = timed ? time(rate.group(2).replaceFirst("^(?=[a-z])", "1")) : Duration.ofSeconds(1);
        if (per.isZero()) {
            throw new IllegalArgumentException("\"" + text + "\" is not a rate such as 200/s or 50k/day");
        }
        return number(rate.matches() ? rate.group(1) : text).doubleValue() * 1e9 / per.toNanos();
    }

    private static Duration time(String text) {
        Matcher time = TIME.matcher(text);
        Duration unit = time.matches() && time.group(1) != null ? unit(time.group(2)) : null;
        if (unit == null) {
            return Durations.parseTyped(text);
        }
        double nanos = number(time.group(1)).doubleValue() * unit.toNanos();
        if (nanos >= Long.MAX_VALUE) {
            throw new IllegalArgumentException("\"" + text + "\" is more than 292 years");
        }
        return Duration.ofNanos(Math.round(nanos));
    }

    /** Null for the short units that {@link Durations} reads. */
    private static Duration unit(String word) {
        return switch (word) {
            case "sec", "secs", "second", "seconds" -> Duration.ofSeconds(1);
            case "mins", "minute", "minutes" -> Duration.ofMinutes(1);
            case "hr", "hrs", "hour", "hours" -> Duration.ofHours(1);
            case "day", "days" -> Duration.ofDays(1);
            case "w", "week", "weeks" -> Duration.ofDays(7);
            case "mo", "month", "months" -> Workload.MONTH;
            case "y", "year", "years" -> Duration.ofDays(365);
            default -> null;
        };
    }

    private static BigDecimal number(String text) {
        Matcher number = NUMBER.matcher(ungrouped(text.strip().toLowerCase(Locale.ROOT)));
        if (!number.matches()) {
            throw new IllegalArgumentException("\"" + text + "\" is not a number such as 2500, 2,500 or 10k");
        }
        if (number.group(2) == null && number.group(1).matches("[1-9]\\d{0,2}\\.\\d{3}")) {
            throw new IllegalArgumentException(
                    "the point in \"" + text + "\" may separate thousands; leave it out, or add a fourth decimal");
        }
        int zeros = number.group(2) == null ? 0 : number.group(2).equals("k") ? 3 : 6;
        return new BigDecimal(number.group(1).replace(',', '.')).movePointRight(zeros);
    }

    /** Removes separators of thousands. One comma before a unit, as in {@code 1,500 GB}, may mark a fraction, and stays. */
    private static String ungrouped(String text) {
        Matcher grouped = GROUPED.matcher(text);
        if (!grouped.lookingAt()) {
            return text;
        }
        String unit = text.substring(grouped.end());
        boolean ambiguous = grouped.group().matches("\\d+,\\d+") && unit.matches("(?i)\\h*[kmgt].*");
        return ambiguous ? text : grouped.group().replaceAll("\\D", "") + unit;
    }
}
