package io.penstock.billing.usage;

import io.penstock.billing.money.BillingPeriod;
import io.penstock.support.problem.ProblemException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The parameters of {@code GET /usage}. The range is widened to whole hours.
 *
 * @param projectId null for all projects
 * @param accountId null for all accounts
 */
record UsageQuery(
        Instant from,
        Instant to,
        Granularity granularity,
        Grouping grouping,
        List<Meter> meters,
        String projectId,
        String accountId) {
    private static final Pattern ID = Pattern.compile("[A-Za-z0-9_-]{1,64}");
    private static final Instant LATEST = Instant.parse("9000-01-01T00:00:00Z");

    /** The length of a point, in UTC. */
    enum Granularity {
        HOUR,
        DAY,
        MONTH
    }

    /** What gets a series of its own. */
    enum Grouping {
        NONE,
        PROJECT,
        ACCOUNT
    }

    /** Without {@code from} the range starts with the month of its end; without {@code to} it ends with this month. */
    static UsageQuery parse(Map<String, List<String>> parameters, Instant now) {
        Instant from = time("from", value(parameters, "from"));
        Instant to = time("to", value(parameters, "to"));
        to = to == null ? BillingPeriod.of(now).end() : to;
        from = from == null ? BillingPeriod.of(to.minusNanos(1)).start() : from;
        if (!from.isBefore(to)) {
            throw ProblemException.invalid("from", "it must be before the end of the range, " + to);
        }
        Meter meter = choice(parameters, "meter", Meter.class, null);
        return new UsageQuery(
                from.truncatedTo(ChronoUnit.HOURS),
                to.minusNanos(1).truncatedTo(ChronoUnit.HOURS).plus(1, ChronoUnit.HOURS),
                choice(parameters, "granularity", Granularity.class, Granularity.DAY),
                choice(parameters, "group_by", Grouping.class, Grouping.NONE),
                meter == null ? List.of(Meter.values()) : List.of(meter),
                id(parameters, "project_id"),
                id(parameters, "account_id"));
    }

    private static String value(Map<String, List<String>> parameters, String name) {
        List<String> values = parameters.getOrDefault(name, List.of());
        if (values.size() > 1) {
            throw ProblemException.invalid(name, "give it once");
        }
        return values.isEmpty() || values.getFirst().isBlank()
                ? null
                : values.getFirst().strip();
    }

    private static Instant time(String name, String text) {
        if (text == null) {
            return null;
        }
        Instant time;
        try {
            time = text.length() <= "2026-12-01".length()
                    ? LocalDate.parse(text).atStartOfDay().toInstant(ZoneOffset.UTC)
                    : OffsetDateTime.parse(text).toInstant();
        } catch (DateTimeParseException _) {
            throw ProblemException.invalid(
                    name, "write a date as 2026-12-01 or a time as 2026-12-01T08:00:00Z; in a URL, + is written %2B");
        }
        if (time.isBefore(Instant.EPOCH) || time.isAfter(LATEST)) {
            throw ProblemException.invalid(name, "the year must be from 1970 to 8999");
        }
        return time;
    }

    private static <E extends Enum<E>> E choice(
            Map<String, List<String>> parameters, String name, Class<E> type, E fallback) {
        String text = value(parameters, name);
        if (text == null) {
            return fallback;
        }
        E[] choices = type.getEnumConstants();
        return Arrays.stream(choices)
                .filter(choice -> choice.name().equalsIgnoreCase(text))
                .findFirst()
                .orElseThrow(() -> ProblemException.invalid(
                        name,
                        Arrays.stream(choices)
                                .map(choice -> choice.name().toLowerCase(Locale.ROOT))
                                .collect(Collectors.joining(", ", "one of ", ""))));
    }

    private static String id(Map<String, List<String>> parameters, String name) {
        String text = value(parameters, name);
        if (text != null && !ID.matcher(text).matches()) {
            throw ProblemException.invalid(name, "it is not an id");
        }
        return text;
    }
}
