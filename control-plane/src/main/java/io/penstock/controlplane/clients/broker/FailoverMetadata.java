package io.penstock.controlplane.clients.broker;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.platform.web.Names;
import io.penstock.protocol.text.StreamBirth;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What a stream's metadata says about failovers. Pure. */
public final class FailoverMetadata {
    /** Makes a mirror copy its origin's consumers, and take over its name when it is promoted. */
    public static final String ENABLED = "penstock.failover";

    /** On the mirror of a bucket: the bucket's first stream, whose name is in the stored subjects. */
    public static final String BUCKET_STREAM = "penstock.bucket_stream";

    /** On a side stream: the identity of the stream whose messages it keeps. */
    public static final String UNCOPIED_FROM = "penstock.uncopied_from";

    /** On a side stream: the sequence up to which the standby had copied that stream. */
    public static final String UNCOPIED_AFTER = "penstock.uncopied_after";

    private static final String FORMER_NAMES = "penstock.former_names";
    private static final String ORIGIN_PROMOTION = "penstock.origin_promotion";
    private static final String SKIPPED = "penstock.skipped_sequences";
    private static final String SKIPPED_EARLIER = "penstock.skipped_earlier";
    private static final String STATE_AT = "penstock.promoted_state_at";
    private static final String FINAL_SEQUENCE = "penstock.final_sequence";
    private static final String KEPT_MESSAGES = "penstock.kept_messages";
    private static final String RAISED_LIMITS = "penstock.raised_limits";
    private static final String SUCCESSOR = "penstock.successor";
    private static final Pattern RANGE = Pattern.compile("([0-9]{1,18})-([0-9]{1,18})");

    /** The keys that the API hides, and that a copy of the stream must not inherit. */
    public static final List<String> INTERNAL = List.of(
            MetadataFlag.PROMOTION_KEY,
            FORMER_NAMES,
            SKIPPED,
            SKIPPED_EARLIER,
            STATE_AT,
            FINAL_SEQUENCE,
            KEPT_MESSAGES,
            RAISED_LIMITS,
            SUCCESSOR,
            "penstock.copied_redrives",
            "penstock.copied_epochs",
            StreamBirth.LINE_KEY,
            StreamBirth.KEY,
            "penstock.origin_settings",
            ORIGIN_PROMOTION,
            "penstock.demoted",
            "penstock.superseded",
            UNCOPIED_FROM,
            UNCOPIED_AFTER,
            BUCKET_STREAM);

    private FailoverMetadata() {}

    /** The sequences that a promotion left unused, both ends included. */
    public record Skipped(long first, long last) {}

    public static Optional<Skipped> skipped(JsonNode config) {
        return range(config.path("metadata").path(SKIPPED).asText());
    }

    /** How many sequences from {@code first} to {@code last} this promotion and earlier ones left unused. */
    public static long skippedBetween(JsonNode config, long first, long last) {
        return Stream.of(SKIPPED, SKIPPED_EARLIER)
                .flatMap(key ->
                        Stream.of(config.path("metadata").path(key).asText().split(" ")))
                .flatMap(text -> range(text).stream())
                .mapToLong(range -> Math.max(0, Math.min(last, range.last) - Math.max(first, range.first) + 1))
                .sum();
    }

    /** When the origin had the state that a promotion went on from. Empty if that was its final state, or is not known. */
    public static Optional<Instant> promotedStateAt(JsonNode config) {
        return BrokerTimes.of(config.path("metadata").path(STATE_AT));
    }

    /** The sequence behind which a promoted stream stores its own messages; empty if that is not known. */
    public static Optional<Long> continuedAfter(JsonNode config) {
        return skipped(config)
                .map(Skipped::last)
                .or(() -> Optional.ofNullable(config.path("metadata").get(FINAL_SEQUENCE))
                        .map(JsonNode::asLong));
    }

    /** How many later messages a promotion kept beside the copied state. */
    public static long keptMessages(JsonNode config) {
        return config.path("metadata").path(KEPT_MESSAGES).asLong();
    }

    /** The limits that it raised for them. */
    public static List<String> raisedLimits(JsonNode config) {
        return words(config, RAISED_LIMITS);
    }

    /** Whether an origin has recorded that it hands over to this stream, and so has taken nothing since. */
    public static boolean handedOverTo(JsonNode origin, String stream) {
        return origin.path("metadata").path(SUCCESSOR).asText().endsWith("/" + stream);
    }

    /** How many promotions the stream's line has had. */
    public static int promotions(JsonNode config) {
        String value = config.path("metadata").path(MetadataFlag.PROMOTION_KEY).asText();
        return value.matches(".+/[0-9]{1,9}") ? Integer.parseInt(value.substring(value.lastIndexOf('/') + 1)) : 0;
    }

    private static Optional<Skipped> range(String text) {
        Matcher range = RANGE.matcher(text);
        return range.matches()
                ? Optional.of(new Skipped(Long.parseLong(range.group(1)), Long.parseLong(range.group(2))))
                : Optional.empty();
    }

    /** The names that the stream has taken over, oldest first. */
    public static List<String> formerNames(JsonNode config) {
        return words(config, FORMER_NAMES);
    }

    /** The first name of a standby's origin, if that origin was promoted. The origin's former names follow its count. */
    public static Optional<String> originsFirstName(JsonNode standby) {
        return words(standby, ORIGIN_PROMOTION).stream().skip(1).findFirst();
    }

    private static List<String> words(JsonNode config, String key) {
        String value = config.path("metadata").path(key).asText();
        return value.isBlank() ? List.of() : List.of(value.split(" "));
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
