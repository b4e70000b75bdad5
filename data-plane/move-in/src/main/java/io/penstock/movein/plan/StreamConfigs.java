package io.penstock.movein.plan;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/** The configurations that a stream has in the course of its move. Arguments are stream infos. */
public final class StreamConfigs {
    /** Settings that a mirror may not have, that would act on a message twice, or that would keep the copy from being corrected. */
    private static final List<String> ONLY_AFTER_PROMOTION = List.of(
            "subjects",
            "first_seq",
            "subject_transform",
            "republish",
            "sealed",
            "max_msg_size",
            "consumer_limits",
            "deny_delete",
            "deny_purge",
            "discard_new_per_subject",
            "subject_delete_marker_ttl",
            "allow_atomic",
            "allow_batched",
            "allow_msg_schedules");

    /** Settings that would let a restored stream write, refuse what the origin holds, or keep it from being corrected. */
    private static final List<String> ONLY_AFTER_COMPARISON = List.of(
            "subject_transform",
            "republish",
            "sealed",
            "max_msg_size",
            "consumer_limits",
            "deny_delete",
            "deny_purge",
            "subject_delete_marker_ttl");

    /** What a mirror asks for as its consumer's {@code inactive_threshold}. */
    private static final long READER_INACTIVE_NANOS = 10_000_000_000L;

    private static final String RESUME_SCHEDULES = "penstock.resume_schedules";

    private StreamConfigs() {}

    public static String name(JsonNode stream) {
        return stream.at("/config/name").asText();
    }

    /** Its own subjects, also while its writes are stopped. */
    static List<String> subjects(JsonNode stream) {
        return Marks.isStopped(stream)
                ? List.of(Marks.of(stream, Marks.SUBJECTS).split(" ", -1))
                : listenedTo(stream);
    }

    static List<String> listenedTo(JsonNode stream) {
        return stream.at("/config/subjects").valueStream().map(JsonNode::asText).toList();
    }

    /** The only subject of a stream whose writes are stopped. */
    public static String parkedSubject(String stream) {
        return "$MOVED." + stream;
    }

    /** The only subject of a restored stream until it takes over. */
    private static String standbySubject(JsonNode stream) {
        return "$MOVING." + name(stream);
    }

    /** Whether a copy at the target takes no writes yet. */
    public static boolean isStandby(JsonNode target) {
        return target.path("config").hasNonNull("mirror") || listenedTo(target).contains(standbySubject(target));
    }

    /** Whether acknowledgements remove its messages. */
    public static boolean isQueue(JsonNode stream) {
        return !stream.at("/config/retention").asText().equals("limits");
    }

    /** Whether a stream mirrors or sources one of this name, in its own account or an external one. */
    static boolean copies(JsonNode stream, String origin, boolean external) {
        return Stream.concat(
                        Stream.of(stream.at("/config/mirror")),
                        stream.at("/config/sources").valueStream())
                .anyMatch(source ->
                        source.path("name").asText().equals(origin) && source.hasNonNull("external") == external);
    }

    /** Schedules and delete markers are stored without a publish, so also after the writes are stopped. */
    public static boolean writesItself(JsonNode stream) {
        return stream.at("/config/allow_msg_schedules").asBoolean()
                || stream.at("/config/subject_delete_marker_ttl").asLong() > 0;
    }

    /** Whether stopping the stream puts {@link #divertedPrefix} before the destination of its republish. */
    public static boolean divertsRepublish(JsonNode stream) {
        return writesItself(stream) && !republishedTo(stream).isEmpty();
    }

    public static String divertedPrefix(String stream) {
        return parkedSubject(stream) + ".";
    }

    /** The destination of its republish, also while that is diverted; empty if it has none. */
    static String republishedTo(JsonNode stream) {
        String destination =
                stream.path("config").path("republish").path("dest").asText("");
        if (destination.isEmpty()) {
            return destination;
        }
        String prefix = divertedPrefix(name(stream));
        return destination.startsWith(prefix) ? destination.substring(prefix.length()) : destination;
    }

    /** Whether the stream's {@code consumer_limits} refuse a mirror's consumer without {@link #fitReader}. */
    public static boolean refusesMirrors(JsonNode stream) {
        return stream.at("/config/consumer_limits/max_ack_pending").asLong() > 0
                || readerInactiveNanos(stream) < READER_INACTIVE_NANOS;
    }

    /** Fits the configuration of a temporary consumer without acknowledgements to the stream's {@code consumer_limits}. */
    public static void fitReader(ObjectNode consumer, JsonNode stream) {
        consumer.put("max_ack_pending", -1).put("inactive_threshold", readerInactiveNanos(stream));
    }

    private static long readerInactiveNanos(JsonNode stream) {
        long limit = stream.at("/config/consumer_limits/inactive_threshold").asLong();
        return limit > 0 ? Math.min(limit, READER_INACTIVE_NANOS) : READER_INACTIVE_NANOS;
    }

    public static ObjectNode stopped(JsonNode origin, Instant now, long compared) {
        ObjectNode config = copy(origin);
        if (divertsRepublish(origin)) {
            config.withObjectProperty("republish").put("dest", divertedPrefix(name(origin)) + republishedTo(origin));
        }
        config.withObjectProperty("metadata")
                .put(Marks.COMPARED, Long.toString(compared))
                .put(Marks.STOPPED, now.toString())
                .put(Marks.SUBJECTS, String.join(" ", subjects(origin)));
        config.putArray("subjects").add(parkedSubject(name(origin)));
        return config;
    }

    /** The origin's configuration as it was before its writes were stopped. */
    public static ObjectNode resumed(JsonNode origin) {
        ObjectNode config = copy(origin);
        subjects(origin).forEach(config.putArray("subjects")::add);
        config.withObjectProperty("metadata")
                .remove(List.of(Marks.STOPPED, Marks.SUBJECTS, Marks.COMPARED, Marks.MOVED));
        if (divertsRepublish(origin)) {
            config.withObjectProperty("republish").put("dest", republishedTo(origin));
        }
        return config;
    }

    public static ObjectNode moved(JsonNode origin, Instant now) {
        ObjectNode config = copy(origin);
        config.withObjectProperty("metadata").put(Marks.MOVED, now.toString());
        return config;
    }

    /** The replicas that a stream has. Penstock's configuration shows those that were asked for, which may be fewer. */
    static int replicas(JsonNode stream) {
        JsonNode cluster = stream.path("cluster");
        boolean settled = !cluster.path("leader").asText().isEmpty() && !cluster.has("desired");
        return Math.max(
                stream.at("/config/num_replicas").asInt(1),
                settled ? cluster.path("replicas").size() + 1 : 1);
    }

    /** The configuration with which the target takes the writes. */
    public static ObjectNode atTarget(JsonNode origin, int replicas) {
        ObjectNode config = resumed(origin).put("num_replicas", replicas);
        config.remove(List.of("placement", "mirror_direct"));
        ObjectNode metadata = withoutServerKeys(config).put(Marks.ORIGIN, Marks.identity(origin));
        if (config.path("persist_mode").asText().equals("async")) {
            metadata.put("penstock.single_replica", "true");
        }
        return config;
    }

    /** The same as the update of a copy that was compared, and so has no schedule that the origin has cancelled. */
    public static ObjectNode takingOver(JsonNode origin, int replicas) {
        ObjectNode config = atTarget(origin, replicas);
        config.withObjectProperty("metadata").put(RESUME_SCHEDULES, "true");
        return config;
    }

    /** @param api the prefix under which the target reaches the origin's JetStream */
    public static ObjectNode mirror(JsonNode origin, int replicas, String api) {
        ObjectNode config = atTarget(origin, replicas).remove(ONLY_AFTER_PROMOTION);
        // With discard: new, a stream keeps its messages when its limits are lowered.
        if (config.path("discard").asText().equals("new")) {
            raise(config, "max_msgs", origin.at("/state/messages").asLong());
            raise(config, "max_bytes", origin.at("/state/bytes").asLong());
        }
        config.putObject("mirror")
                .put("name", name(origin))
                .putObject("external")
                .put("api", api);
        return config;
    }

    private static void raise(ObjectNode config, String limit, long held) {
        if (config.path(limit).asLong() > 0 && config.path(limit).asLong() <= held) {
            config.put(limit, held + 1);
        }
    }

    /** The configuration of a restored stream while it is compared. */
    public static ObjectNode restored(JsonNode origin, int replicas) {
        ObjectNode config = atTarget(origin, replicas).remove(ONLY_AFTER_COMPARISON);
        config.putArray("subjects").add(standbySubject(origin));
        config.withObjectProperty("metadata").put("penstock.suspended", "true");
        return config;
    }

    /** The target's configuration without a trace of the move, so that applications can declare the stream as before. */
    public static ObjectNode finished(JsonNode target) {
        ObjectNode config = copy(target);
        withoutServerKeys(config).remove(List.of(Marks.ORIGIN, RESUME_SCHEDULES));
        return config;
    }

    /** Removes the metadata that a server sets itself, and answers the rest. */
    static ObjectNode withoutServerKeys(ObjectNode config) {
        ObjectNode metadata = config.withObjectProperty("metadata");
        metadata.properties().removeIf(entry -> entry.getKey().startsWith("_nats."));
        return metadata;
    }

    private static ObjectNode copy(JsonNode stream) {
        return stream.path("config").deepCopy();
    }
}
