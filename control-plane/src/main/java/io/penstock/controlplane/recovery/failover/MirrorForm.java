package io.penstock.controlplane.recovery.failover;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.ArchiveSetting;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.streams.stream.StreamKind;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import java.util.List;
import java.util.Locale;

/** The configuration of a mirror that can stand in for its origin. Pure. */
final class MirrorForm {
    /** What a mirror can have from the start. Promotion takes the subjects and the rest from the origin. */
    private static final List<String> COPIED = List.of(
            "description",
            "storage",
            "num_replicas",
            "max_consumers",
            "max_msgs",
            "max_msgs_per_subject",
            "max_bytes",
            "max_age",
            "max_msg_size",
            "discard",
            "discard_new_per_subject",
            "compression",
            "allow_direct",
            "allow_msg_ttl",
            "allow_rollup_hdrs",
            "deny_delete",
            "deny_purge",
            "consumer_limits");

    private MirrorForm() {}

    /** @param name null for the origin's name with the region's after it */
    static ObjectNode of(StreamInfo origin, String region, String name) {
        JsonNode config = origin.config();
        requireMirrorable(origin);
        if (origin.region().filter(region::equals).isPresent()) {
            throw ProblemException.invalid(
                    "region", "region", "the stream itself is in " + region + "; choose another region");
        }
        ObjectNode mirror = JsonNodeFactory.instance.objectNode();
        mirror.put("name", name == null ? origin.name() + "_" + region.toUpperCase(Locale.ROOT) : name);
        COPIED.stream().filter(config::hasNonNull).forEach(field -> mirror.set(field, config.get(field)));
        origin.metadata().forEachEntry((key, value) -> {
            if (ArchiveSetting.isKey(key)) {
                mirror.withObjectProperty("metadata").set(key, value);
            }
        });
        mirror.putObject("mirror").put("name", origin.name());
        mirror.putObject("placement").put("cluster", region);
        return mirror;
    }

    private static void requireMirrorable(StreamInfo origin) {
        String reason = null;
        if (StreamKind.of(origin.name()) != StreamKind.STREAM) {
            reason = "Clients find a bucket by the name of its stream, so a mirror could not stand in for it.";
        } else if (origin.isMirror()) {
            reason = "It is a mirror itself. Mirror its origin, or promote it first.";
        } else if (origin.config().path("allow_msg_counter").asBoolean()) {
            reason = "The mirror of a counter stream could not be promoted.";
        } else if (!"limits".equals(origin.retention())) {
            reason =
                    "Only a stream with the retention limits can be mirrored: a mirror does not learn of acknowledgements.";
        }
        if (reason != null) {
            throw ProblemException.of(ErrorCode.STATE_CONFLICT, reason);
        }
    }
}
