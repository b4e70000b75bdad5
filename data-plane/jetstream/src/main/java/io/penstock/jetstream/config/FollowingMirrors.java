package io.penstock.jetstream.config;

import io.penstock.jetstream.state.source.Failover;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.protocol.jetstream.ServerNotes;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.HashMap;
import java.util.Map;

/**
 * Tells the mirrors that stand in for their origin from those that are backups. {@code mirror_direct} alone cannot, because
 * every mirror inherits it from an origin with direct gets. The metadata notes that its creator asked for it.
 */
public final class FollowingMirrors {
    private FollowingMirrors() {}

    /** Whether the mirror removes what its origin has removed. */
    public static boolean follows(StreamConfig mirror) {
        return Failover.isBucket(mirror) || (isMarked(mirror) && mirror.mirrorDirect());
    }

    public static boolean isMarked(StreamConfig config) {
        return config.metadata().containsKey(ServerNotes.MIRROR_FOLLOWS);
    }

    /** A configuration that was read from a server may have inherited the setting, so there only the mark counts. */
    public static boolean isAskedFor(StreamConfig created) {
        return created.mirrorDirect()
                && (isMarked(created) || !created.metadata().containsKey(ServerNotes.REQUIRED_LEVEL));
    }

    /** A deleted mirror gives the setting up until it is restored. */
    public static boolean staysMarked(StreamConfig before, StreamConfig update) {
        return isMarked(before) && (update.mirrorDirect() || MetadataFlag.DELETED.isSet(update));
    }

    /** @param asked whether the stream's creator asked for {@code mirror_direct} */
    public static StreamConfig mark(StreamConfig config, boolean asked) {
        boolean marked = asked
                && config.mirror() != null
                && config.mirror().external() == null
                && !Failover.isBucket(config)
                && !StreamRole.of(config).isStandby();
        if (marked == isMarked(config)) {
            return config;
        }
        Map<String, String> metadata = new HashMap<>(config.metadata());
        metadata.compute(ServerNotes.MIRROR_FOLLOWS, (_, _) -> marked ? "true" : null);
        return config.toBuilder().metadata(metadata).build();
    }
}
