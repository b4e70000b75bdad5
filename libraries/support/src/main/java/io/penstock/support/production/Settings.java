package io.penstock.support.production;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** A service's configuration as text. */
@FunctionalInterface
interface Settings {
    /** Empty when the key is not set or has no value. */
    Optional<String> find(String key);

    default String text(String key) {
        return find(key).orElse("").strip();
    }

    /** Reads a boolean as Quarkus does. */
    default boolean isOn(String key) {
        return Set.of("true", "1", "yes", "y", "on", "ja", "j", "si", "sim", "oui")
                .contains(text(key).toLowerCase(Locale.ROOT));
    }

    default boolean is(String key, String value) {
        return text(key).equalsIgnoreCase(value);
    }

    default List<String> list(String key) {
        return Arrays.stream(text(key).split(","))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .toList();
    }
}
