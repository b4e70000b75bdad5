package io.penstock.jetstream.state.source;

import io.penstock.protocol.jetstream.StreamConfig;
import java.util.Set;

/**
 * A stream's part in regional failover. Replicated state may use only {@link #of}. The last two roles also depend on what
 * a node knows of other regions, and come from {@code AccountContext.role}.
 */
public enum StreamRole {
    ORDINARY,
    /** Copies another stream's messages. A promotion gives it only subjects, so it becomes ordinary. */
    MIRROR,
    /** A failover mirror: it copies all state of its origin, and can replace it. */
    STANDBY,
    /** A former standby, which answers to its origin's names too. */
    PROMOTED,
    /**
     * Its standby is about to be promoted, or may have been while this node was down. It takes no publishes and delivers
     * nothing, but acks count until it has recorded its successor.
     */
    HANDING_OVER,
    /** Its standby has replaced it. It keeps its messages, and its consumers stand still. */
    SUPERSEDED;

    /** The role that follows from the configuration alone. */
    public static StreamRole of(StreamConfig config) {
        if (config.mirror() != null && "true".equalsIgnoreCase(config.metadata().get(Failover.KEY))) {
            return STANDBY;
        }
        if (config.metadata().containsKey(Failover.NAMES_KEY)) {
            return PROMOTED;
        }
        return config.mirror() == null ? ORDINARY : MIRROR;
    }

    public boolean isStandby() {
        return this == STANDBY;
    }

    public boolean isPromoted() {
        return this == PROMOTED;
    }

    /** Whether a standby has replaced the stream, or is about to. */
    public boolean yields() {
        return this == HANDING_OVER || this == SUPERSEDED;
    }

    public boolean canBecome(StreamRole next) {
        return next == this || successors().contains(next);
    }

    private Set<StreamRole> successors() {
        return switch (this) {
            // An origin that was cut off learns of a promotion only when it is over.
            case ORDINARY -> Set.of(HANDING_OVER, SUPERSEDED);
            case MIRROR -> Set.of(STANDBY, ORDINARY);
            // An account that is made local to each region has no names to take over or to keep.
            case STANDBY -> Set.of(PROMOTED, ORDINARY);
            case PROMOTED -> Set.of(HANDING_OVER, SUPERSEDED, ORDINARY);
            // The promotion is committed, or given up. A node may hear of the demotion first.
            case HANDING_OVER -> Set.of(SUPERSEDED, ORDINARY, PROMOTED, STANDBY);
            // The stream is promoted again or demoted, or an older release has seen its successor deleted.
            case SUPERSEDED -> Set.of(ORDINARY, PROMOTED, HANDING_OVER, STANDBY);
        };
    }

    /** Why a standby cannot have a standby of its own. */
    public static String notAnOrigin(String standby) {
        return "stream " + standby + " is a failover mirror itself: mirror its origin instead";
    }
}
