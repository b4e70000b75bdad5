package io.penstock.controlplane.delivery.connector;

import io.penstock.connectorapi.ConnectorType;
import io.penstock.connectorapi.WireName;
import io.penstock.controlplane.platform.web.Names;
import io.penstock.support.problem.ProblemException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads single values of a connector's form. Pure. */
final class Fields {
    private static final Pattern OUTER_SPACE = Pattern.compile("\\A[\\s\\h\\x{FEFF}]+|(?<![\\s\\h])[\\s\\h]++\\z");

    private Fields() {}

    /** The text without surrounding space, or null if nothing is left. */
    static String stripped(String given) {
        String text = given == null ? "" : OUTER_SPACE.matcher(given).replaceAll("");
        return text.isEmpty() ? null : text;
    }

    static String optional(String field, String given, int maxBytes) {
        return line(field, stripped(given), maxBytes);
    }

    static String required(String field, String given, int maxBytes) {
        String text = optional(field, given, maxBytes);
        check(text != null, field, "it is required");
        return text;
    }

    /** Checks a text without changing it. Null passes. */
    static String line(String field, String text, int maxBytes) {
        if (text != null) {
            check(text.getBytes(StandardCharsets.UTF_8).length <= maxBytes, field, "at most " + maxBytes + " bytes");
            check(
                    Names.isWellFormed(text) && text.chars().noneMatch(Character::isISOControl),
                    field,
                    "one line of text without control characters");
        }
        return text;
    }

    /** @param byDefault null if the field is required */
    static <E extends WireName> E choice(String field, String given, E[] choices, E byDefault) {
        String text = stripped(given);
        if (text == null && byDefault != null) {
            return byDefault;
        }
        return Stream.of(choices)
                .filter(choice -> choice.wire().equalsIgnoreCase(text))
                .findFirst()
                .orElseThrow(() -> invalid(
                        field,
                        "one of " + Stream.of(choices).map(WireName::wire).collect(Collectors.joining(", "))));
    }

    /** Refuses a value for a field that the type does not have. Forms send empty values for such fields. */
    static void unused(String field, Object given, ConnectorType type) {
        check(
                given == null || List.of("", false, List.of()).contains(given),
                field,
                "it does not apply to " + type.wire());
    }

    static void check(boolean holds, String field, String reason) {
        if (!holds) {
            throw invalid(field, reason);
        }
    }

    static ProblemException invalid(String field, String reason) {
        return ProblemException.invalid(field, reason);
    }
}
