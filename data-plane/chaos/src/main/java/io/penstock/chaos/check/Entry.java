package io.penstock.chaos.check;

import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A message as it stands in a stream.
 *
 * @param headers the whole block with its version line, or empty
 */
public record Entry(long sequence, String subject, String headers, String value) {
    /** The value of a header, empty when it is missing. */
    String header(String name) {
        return fields().filter(line -> line.startsWith(name + ":"))
                .map(line -> line.substring(name.length() + 1).strip())
                .findFirst()
                .orElse("");
    }

    String headersWithout(String name) {
        return headers.lines().filter(line -> !line.startsWith(name + ":")).collect(Collectors.joining("\r\n"));
    }

    /** Whether subject, value and headers are equal. A client may list headers in any order. */
    boolean hasContentOf(Entry other) {
        return subject.equals(other.subject)
                && value.equals(other.value)
                && fieldSet().equals(other.fieldSet());
    }

    private Set<String> fieldSet() {
        return fields().collect(Collectors.toSet());
    }

    private Stream<String> fields() {
        return headers.lines().filter(line -> line.contains(":"));
    }
}
