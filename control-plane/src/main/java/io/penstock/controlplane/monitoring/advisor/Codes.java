package io.penstock.controlplane.monitoring.advisor;

import io.penstock.support.problem.ProblemException;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** Enum constants as the API spells them. */
public final class Codes {
    private Codes() {}

    public static String of(Enum<?> constant) {
        return constant == null ? null : constant.name().toLowerCase(Locale.ROOT);
    }

    public static <E extends Enum<E>> Optional<E> find(Class<E> type, String code) {
        return Arrays.stream(type.getEnumConstants())
                .filter(one -> of(one).equals(code))
                .findFirst();
    }

    /** Refuses an unknown value of a body's field with the list of known ones. */
    public static <E extends Enum<E>> E parse(Class<E> type, String field, String code) {
        return find(type, code)
                .orElseThrow(() -> ProblemException.invalid(
                        field,
                        "enum",
                        "one of "
                                + Arrays.stream(type.getEnumConstants())
                                        .map(Codes::of)
                                        .collect(Collectors.joining(", "))));
    }
}
