package io.penstock.jetstream.state.cut;

import io.penstock.jetstream.state.source.Failover;
import io.penstock.jetstream.state.source.ShownReplicas;
import io.penstock.protocol.jetstream.DiscardPolicy;
import io.penstock.protocol.jetstream.RetentionPolicy;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.text.WorkerSettings;
import java.util.HashMap;
import java.util.Map;

/** Decides which settings a promoted standby takes from its last cut, and which belong to its place. Pure. */
public final class CutConfig {
    private CutConfig() {}

    /** A queue would run finished jobs again, and a bucket would bring back deleted keys. */
    static boolean allowsHistory(StreamConfig origin) {
        return origin.retention() == RetentionPolicy.LIMITS && !Failover.isBucket(origin);
    }

    public static boolean hasLongerLimits(StreamConfig own, StreamConfig origin) {
        return longer(own.maxAge(), origin.maxAge()) != origin.maxAge()
                || longer(own.maxMsgs(), origin.maxMsgs()) != origin.maxMsgs()
                || longer(own.maxBytes(), origin.maxBytes()) != origin.maxBytes()
                || longer(own.maxMsgsPerSubject(), origin.maxMsgsPerSubject()) != origin.maxMsgsPerSubject();
    }

    static StreamConfig withLongerLimits(StreamConfig own, StreamConfig origin) {
        return origin.toBuilder()
                .maxAge(longer(own.maxAge(), origin.maxAge()))
                .maxMsgs(longer(own.maxMsgs(), origin.maxMsgs()))
                .maxBytes(longer(own.maxBytes(), origin.maxBytes()))
                .maxMsgsPerSubject(longer(own.maxMsgsPerSubject(), origin.maxMsgsPerSubject()))
                .build();
    }

    /** Zero and below mean no limit. */
    private static long longer(long own, long origin) {
        return origin > 0 && (own <= 0 || own > origin) ? own : origin;
    }

    /**
     * What an update may not turn off stays on. With {@code discard: new} the origin's limits decide what is admitted, so
     * they give way only to extra history that exists.
     */
    public static StreamConfig promoted(StreamConfig own, StreamConfig cut, boolean hasHistory) {
        boolean longer = allowsHistory(cut) && (hasHistory || cut.discard() != DiscardPolicy.NEW);
        StreamConfig limited = longer ? withLongerLimits(own, cut) : cut;
        return limited.placedAs(own).toBuilder()
                .name(own.name())
                .storage(own.storage())
                .compression(own.compression())
                .persistMode(own.persistMode())
                .mirror(null)
                .mirrorDirect(false)
                .republish(own.republish() == null ? cut.republish() : own.republish())
                .discardNewPerSubject(cut.discardNewPerSubject() && limited.maxMsgsPerSubject() > 0)
                .sealed(own.sealed() || cut.sealed())
                .denyDelete(own.denyDelete() || cut.denyDelete())
                .denyPurge(own.denyPurge() || cut.denyPurge())
                .allowRollupHdrs(cut.allowRollupHdrs() && !own.denyPurge())
                .allowDirect(own.allowDirect() || cut.allowDirect())
                .allowMsgTtl(own.allowMsgTtl() || cut.allowMsgTtl())
                .metadata(metadata(own, cut))
                .build();
    }

    /** The server's keys belong to the place, except for the list of managed fields and the replicas that clients see. */
    public static boolean followsOrigin(String key) {
        return key.equals(WorkerSettings.MANAGED_FIELDS_KEY)
                || key.equals(ShownReplicas.KEY)
                || !(key.startsWith("penstock.") || key.startsWith("_nats."));
    }

    private static Map<String, String> metadata(StreamConfig own, StreamConfig cut) {
        Map<String, String> metadata = new HashMap<>(own.metadata());
        cut.metadata().forEach((key, value) -> {
            if (followsOrigin(key)) {
                metadata.put(key, value);
            }
        });
        return metadata;
    }
}
