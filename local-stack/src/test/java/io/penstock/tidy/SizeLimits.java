package io.penstock.tidy;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks the sizes of files against their limits and the table of exceptions. */
final class SizeLimits {
    static final String EXCEPTIONS = "scripts/size-exceptions.txt";

    private static final Map<String, Integer> LIMITS = Map.of("lines", 600, "code lines", 400);
    private static final Pattern ROW = Pattern.compile("(\\S+) *\\| *(\\d+) (lines|code lines) *\\| *\\S.*");
    private static final Pattern BLANK_OR_COMMENT = Pattern.compile("\\s*($|//|/?\\*)");

    private record Measure(String path, String unit) {}

    private final Map<Measure, Long> sizes = new LinkedHashMap<>();

    /** Measures a file; its path is relative to the repository. */
    void add(String path, List<String> lines) {
        if (path.matches(".*\\.(java|tsx?)")) {
            sizes.put(new Measure(path, "lines"), (long) lines.size());
        }
        if (path.matches(".*\\.(tsx?|m?js)")) {
            long code = lines.stream()
                    .filter(line -> !BLANK_OR_COMMENT.matcher(line).lookingAt())
                    .count();
            sizes.put(new Measure(path, "code lines"), code);
        }
    }

    /** Lists what is too large, and the rows of the table that are malformed, repeated or not needed. */
    List<String> breaches(List<String> table) {
        List<String> found = new ArrayList<>();
        Map<Measure, Integer> allowed = new LinkedHashMap<>();
        for (String line : table) {
            Matcher row = ROW.matcher(line);
            if (line.isBlank() || line.startsWith("#")) {
                continue;
            }
            if (!row.matches()) {
                found.add(EXCEPTIONS + ": write 'path | number and unit | reason' instead of: " + line);
                continue;
            }
            Measure measure = new Measure(row.group(1), row.group(3));
            if (allowed.put(measure, Integer.valueOf(row.group(2))) != null
                    || sizes.getOrDefault(measure, 0L) <= LIMITS.get(measure.unit())) {
                found.add(EXCEPTIONS + ": remove the row that is not needed: " + line);
            }
        }
        sizes.forEach((measure, size) -> {
            int limit = allowed.getOrDefault(measure, LIMITS.get(measure.unit()));
            if (size > limit) {
                found.add("%s has %d %s, above %d: split it by job, or give a reason in %s"
                        .formatted(measure.path(), size, measure.unit(), limit, EXCEPTIONS));
            }
        });
        return found;
    }
}
