package io.penstock.controlplane.recovery.failover;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.ArchiveSetting;
import io.penstock.controlplane.clients.broker.ConfigCodec;
import io.penstock.controlplane.clients.broker.MetadataFlag;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.streams.stream.StreamAccess.Found;
import java.util.List;

/**
 * A stream that failing back creates again, as the standby of its successor. Pure.
 *
 * @param own a merge patch with the settings that a promotion does not take from the origin
 */
record StandbyForm(String name, String region, ObjectNode own) {
    private static final List<String> OWN_FIELDS = List.of(
            "num_replicas",
            "storage",
            "compression",
            "persist_mode",
            "placement",
            // A promotion can turn a denial on but not off, and a denied purge rules out rollups.
            "deny_delete",
            "deny_purge",
            "allow_rollup_hdrs");

    private static final List<String> OWN_KEYS = List.of("penstock.leader_reads", "penstock.long_gap");

    static StandbyForm of(Found stream) {
        StreamInfo info = stream.info();
        ObjectNode own = flags(MetadataFlag.SINGLE_REPLICA.isSet(info.config()), stream.deletionProtection());
        OWN_FIELDS.forEach(field -> own.set(field, info.config().get(field)));
        if (own.get("placement") instanceof ObjectNode placement && !placement.has("cluster")) {
            own.set("placement", placement.deepCopy().putNull("cluster"));
        }
        ObjectNode metadata = own.withObjectProperty("metadata");
        OWN_KEYS.forEach(key -> metadata.set(key, info.metadata().get(key)));
        // An archive that only the successor has stays, because its messages may not fit without one.
        info.metadata().forEachEntry((key, value) -> {
            if (ArchiveSetting.isKey(key)) {
                metadata.set(key, value);
            }
        });
        return new StandbyForm(info.name(), info.region().orElseThrow(), own);
    }

    static ObjectNode flags(boolean singleReplica, boolean protection) {
        ObjectNode own = JsonNodeFactory.instance.objectNode();
        own.putObject("metadata")
                .put(MetadataFlag.SINGLE_REPLICA.key(), singleReplica ? "true" : null)
                .put(MetadataFlag.DELETION_PROTECTION.key(), protection ? "true" : null);
        return own;
    }

    boolean hasProtection() {
        return MetadataFlag.DELETION_PROTECTION.isSet(own);
    }

    /** The configuration to create in {@link #region}. */
    ObjectNode mirrorOf(StreamInfo live) {
        ObjectNode mirror = ConfigCodec.merge(MirrorForm.of(live, region, name, true), own);
        // The broker would refuse the promotion, because atomic batches need synchronous writes.
        return live.config().path("allow_atomic").asBoolean() ? mirror.without("persist_mode") : mirror;
    }
}
