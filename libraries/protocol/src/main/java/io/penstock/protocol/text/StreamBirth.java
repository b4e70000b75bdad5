package io.penstock.protocol.text;

import java.util.Map;
import java.util.Optional;

/**
 * Tells a stream from others that have had its name. A birth is the creation time, in nanoseconds since the epoch, of the
 * first stream in a line of failovers and restored backups. Pure.
 */
public final class StreamBirth {
    /** The metadata in which the restore of a backup keeps the birth. Clients cannot set it. */
    public static final String KEY = "penstock.born";

    /** The metadata in which a failover keeps it, as {@code <first name>/<birth>}. Clients cannot set it. */
    public static final String LINE_KEY = "penstock.line";

    /** The birth of no stream. */
    public static final String NONE = "none";

    private static final String DESCRIPTION = "only the stream born ";

    private StreamBirth() {}

    /** The birth of a stream with this metadata and creation time. */
    public static String of(Map<String, String> metadata, long created) {
        String line = metadata.getOrDefault(LINE_KEY, Long.toString(created));
        String noted = metadata.getOrDefault(KEY, line.substring(line.lastIndexOf('/') + 1));
        // Clients of earlier releases could write anything under these keys.
        return noted.matches("[0-8]?[0-9]{1,18}") ? noted : Long.toString(created);
    }

    /** Whether the stream has this birth. A promoted mirror also keeps the one that it had as a mirror. */
    public static boolean matches(String birth, Map<String, String> metadata, long created) {
        return birth.equals(of(metadata, created)) || birth.equals(Long.toString(created));
    }

    /** The description that limits the export of a stream share to one stream. Nodes of 0.6.0 ignore it. */
    public static String description(String birth) {
        return DESCRIPTION + birth;
    }

    /** The birth that an export's description names. Empty for an export that goes by the stream's name. */
    public static Optional<String> inDescription(String description) {
        return description.startsWith(DESCRIPTION)
                ? Optional.of(description.substring(DESCRIPTION.length()))
                : Optional.empty();
    }
}
