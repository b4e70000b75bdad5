package io.penstock.jetstream.account;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.jetstream.config.Promotion;
import io.penstock.jetstream.state.source.Failover;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.List;
import java.util.Locale;

/**
 * How a stream of this region relates to the account's streams in other regions.
 *
 * @param subjects those of its subjects that no promoted mirror has taken over
 * @param successor the promoted mirror that supersedes it, or null
 */
public record Standing(List<String> subjects, List<Conflict> conflicts, RemoteStream successor, Doubt doubt) {
    /** Why this node has yet to hear whether a standby of the stream was promoted. Publishes wait meanwhile. */
    public enum Doubt {
        NONE,
        /** The standby's region is reachable again. Reads go on. */
        RECONNECTED,
        /** This node has just started. */
        STARTED
    }

    /** What two streams have in common. */
    public enum Kind {
        NAME,
        SUBJECTS
    }

    /** A stream of another region that was made while the regions could not check with each other. */
    public record Conflict(String region, String stream, Kind kind) {}

    /** Whether a promoted failover mirror, which may be null, has replaced a stream or is about to. */
    public static boolean takesName(RemoteStream successor, StreamConfig local) {
        return successor != null
                && local.mirror() == null
                && (Failover.formerNames(successor.config()).contains(local.name())
                        || Promotion.shareName(successor.config(), local));
    }

    public boolean inDoubt() {
        return doubt != Doubt.NONE;
    }

    public boolean sharesName() {
        return conflicts.stream().anyMatch(conflict -> conflict.kind == Kind.NAME);
    }

    /** Whether no stream of another region affects it. */
    boolean isClear() {
        return conflicts.isEmpty() && successor == null;
    }

    /** Adds the fields that the API shows of it to a stream's info. */
    public ObjectNode addTo(ObjectNode info) {
        for (Conflict conflict : conflicts) {
            info.withArrayProperty("conflicts")
                    .addObject()
                    .put("region", conflict.region)
                    .put("stream", conflict.stream)
                    .put("kind", conflict.kind.name().toLowerCase(Locale.ROOT));
        }
        if (successor != null) {
            info.putObject("superseded_by").put("region", successor.region()).put("stream", successor.name());
        }
        return info;
    }
}
