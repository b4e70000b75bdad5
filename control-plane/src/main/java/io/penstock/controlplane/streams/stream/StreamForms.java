package io.penstock.controlplane.streams.stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.ArchiveSetting;
import io.penstock.controlplane.clients.broker.ConfigCodec;
import io.penstock.controlplane.clients.broker.MetadataFlag;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.platform.web.Names;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import java.util.List;

/** What bodies about streams have beside the broker's configuration. Pure. */
public final class StreamForms {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private StreamForms() {}

    /** Takes our own setting out of a body; null when it does not say. */
    public static Boolean takeProtection(ObjectNode body) {
        MetadataFlag.refuseIn(body);
        JsonNode given = body.remove("deletion_protection");
        if (given == null) {
            return null;
        }
        if (!given.isBoolean()) {
            throw ProblemException.invalid("deletion_protection", "true or false");
        }
        return given.asBoolean();
    }

    static void requireName(ObjectNode config) {
        JsonNode name = config.path("name");
        if (!name.isTextual() || !Names.isBrokerName(name.asText())) {
            throw ProblemException.invalid("name", "pattern", Names.BROKER_RULE);
        }
    }

    /** What the broker would fill in, spelled out, so that a dry run shows it. */
    static ObjectNode withDefaults(ObjectNode config, ReplicaRule replicas) {
        ObjectNode defaults = NODES.objectNode();
        boolean ownSubjects = !config.hasNonNull("mirror") && !config.hasNonNull("sources");
        if (ownSubjects) {
            defaults.putArray("subjects").add(config.path("name"));
        }
        defaults.put("retention", "limits");
        defaults.put("storage", "file");

        for (String limit : List.of("max_consumers", "max_msgs", "max_msgs_per_subject", "max_bytes", "max_msg_size")) {
            defaults.put(limit, -1);
        }
        defaults.put("max_age", 0);
        defaults.put("discard", "old");
        return replicas.apply(
                ConfigCodec.merge(defaults, ArchiveSetting.merge(NODES.objectNode(), config)),
                config.path("num_replicas"));
    }

    /** Refuses, for a dry run, what the broker refuses on a sealed stream or one with the flag `deny`. */
    public static void requireAllowed(StreamInfo info, String deny) {
        for (String flag : List.of("sealed", deny)) {
            if (info.config().path(flag).asBoolean()) {
                throw ProblemException.of(
                        ErrorCode.BROKER_REJECTED, "The broker would refuse: the stream has " + flag + " set.");
            }
        }
    }
}
