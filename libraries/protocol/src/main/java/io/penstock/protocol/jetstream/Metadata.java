package io.penstock.protocol.jetstream;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/** Copies the metadata of a configuration. */
final class Metadata {
    /** {@link Map#copyOf} is compact, but takes quadratic time for keys with equal or adjacent hash codes. */
    private static final int COMPACT_UP_TO = 64;

    private Metadata() {}

    /** An immutable copy; null counts as empty. */
    static Map<String, String> copyOf(Map<String, String> metadata) {
        if (metadata == null) {
            return Map.of();
        }
        return metadata.size() <= COMPACT_UP_TO
                ? Map.copyOf(metadata)
                : Collections.unmodifiableMap(new HashMap<>(metadata));
    }
}
