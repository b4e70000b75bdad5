package io.penstock.controlplane.clients.broker;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.platform.web.Names;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What a stream's metadata says about failovers. Pure. */
public final class FailoverMetadata {
    /** Makes a mirror copy its origin's consumers, and take over its name when it is promoted. */
    public static final String ENABLED = "penstock.failover";

    /** On the mirror of a bucket: the bucket's first stream, whose name is in the stored subjects. */
    public static final String BUCKET_STREAM = "penstock.bucket_stream";

    private static final String FORMER_NAMES = "penstock.former_names";
    private static final String SKIPPED = "penstock.skipped_sequences";
    private static final Pattern RANGE = Pattern.compile("([0-9]{1,18})-([0-9]{1,18})");

    /** The keys that the API hides, and that a copy of the stream must not inherit. */
    public static final List<String> INTERNAL =
            List.of(MetadataFlag.PROMOTION_KEY, FORMER_NAMES, SKIPPED, BUCKET_STREAM);

    private FailoverMetadata() {}

    /** The sequences that a promotion left unused, both ends included. */
    public record Skipped(long first, long last) {
        public long count() {
            return last - first + 1;
        }
    }

    public static Optional<Skipped> skipped(JsonNode config) {
        Matcher range = RANGE.matcher(config.path("metadata").path(SKIPPED).asText());
        return range.matches()
                ? Optional.of(new Skipped(Long.parseLong(range.group(1)), Long.parseLong(range.group(2))))
                : Optional.empty();
    }

    /** The names that the stream has taken over, oldest first. */
    public static List<String> formerNames(JsonNode config) {
        String names = config.path("metadata").path(FORMER_NAMES).asText();
        return names.isBlank() ? List.of() : List.of(names.split(" "));
    }

    /** The name from before the first failover. Acknowledgements and a bucket's subjects keep it. */
    public static String firstName(JsonNode config) {
        return formerNames(config).stream()
                .findFirst()
                .orElse(config.path("name").asText());
    }

    /** As {@link #firstName}, but also for a bucket's mirror that is not promoted yet. */
    public static String bucketStream(JsonNode config) {
        String name = config.path("name").asText();
        String noted = config.path("metadata").path(BUCKET_STREAM).asText();
        String first = config.hasNonNull("mirror") ? noted : firstName(config);
        // Clients can write metadata, and can give a stream's mirror the name of a bucket.
        return Names.isBucketStream(name.substring(0, name.indexOf('_') + 1), first) ? first : name;
    }
}
