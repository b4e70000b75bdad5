package io.penstock.movein.plan;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Instant;
import java.util.List;

/** The configurations that a stream has in the course of its move. Arguments are stream infos. */
public final class StreamConfigs {
    /** Settings that a mirror may not have, that would act on a message twice, or that would keep the copy from being corrected. */
    private static final List<String> ONLY_AFTER_PROMOTION = List.of(
            "subjects",
            "first_seq",
            "subject_transform",
            "republish",
            "sealed",
            "deny_delete",
            "deny_purge",
            "discard_new_per_subject",
            "subject_delete_marker_ttl",
            "allow_atomic",
            "allow_batched",
            "allow_msg_schedules");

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

    public static ObjectNode stopped(JsonNode origin, Instant now) {
        ObjectNode config = copy(origin);
        config.withObjectProperty("metadata")
                .put(Marks.STOPPED, now.toString())
                .put(Marks.SUBJECTS, String.join(" ", subjects(origin)));
        config.putArray("subjects").add(parkedSubject(name(origin)));
        return config;
    }

    /** The origin's configuration as it was before its writes were stopped. */
    public static ObjectNode resumed(JsonNode origin) {
        ObjectNode config = copy(origin);
        subjects(origin).forEach(config.putArray("subjects")::add);
        config.withObjectProperty("metadata").remove(List.of(Marks.STOPPED, Marks.SUBJECTS, Marks.MOVED));
        return config;
    }

    public static ObjectNode moved(JsonNode origin, Instant now) {
        ObjectNode config = copy(origin);
        config.withObjectProperty("metadata").put(Marks.MOVED, now.toString());
        return config;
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

    /** @param api the prefix under which the target reaches the origin's JetStream */
    public static ObjectNode mirror(JsonNode origin, int replicas, String api) {
        ObjectNode config = atTarget(origin, replicas).remove(ONLY_AFTER_PROMOTION);
        config.putObject("mirror")
                .put("name", name(origin))
                .putObject("external")
                .put("api", api);
        return config;
    }

    /** The target's configuration without a trace of the move, so that applications can declare the stream as before. */
    public static ObjectNode finished(JsonNode target) {
        ObjectNode config = copy(target);
        withoutServerKeys(config).remove(Marks.ORIGIN);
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
