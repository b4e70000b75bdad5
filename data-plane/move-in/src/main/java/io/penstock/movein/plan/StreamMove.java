package io.penstock.movein.plan;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/**
 * One stream that is to be moved.
 *
 * @param origin its info at the origin
 * @param target its info at the target, or a missing node
 * @param consumers the infos of the consumers that move with it
 * @param replicas how many it is to have at the target
 */
public record StreamMove(JsonNode origin, JsonNode target, List<JsonNode> consumers, int replicas) {
    public enum Method {
        /** The target mirrors the stream, and the mirror is promoted. */
        MIRROR,

        /** A backup is restored while writes are stopped. A mirror would empty a queue, and cannot become a counter stream. */
        BACKUP
    }

    public enum Stage {
        NEW,

        /** The target has a mirror, or a restored backup that takes no writes yet. */
        MIRRORING,

        /** The target takes the writes; consumers may be missing. */
        TAKEN_OVER,
        MOVED,

        /** The target has another stream of this name, or both take writes. */
        CLASH
    }

    public String name() {
        return StreamConfigs.name(origin);
    }

    public Method method() {
        return isQueue() || origin.at("/config/allow_msg_counter").asBoolean() ? Method.BACKUP : Method.MIRROR;
    }

    /** Whether acknowledgements remove its messages. */
    public boolean isQueue() {
        return StreamConfigs.isQueue(origin);
    }

    public boolean isBucket() {
        return name().startsWith("KV_") || name().startsWith("OBJ_");
    }

    public Stage stage() {
        if (!Marks.of(origin, Marks.MOVED).isEmpty()) {
            return Stage.MOVED;
        }
        if (target.isMissingNode()) {
            return Stage.NEW;
        }
        if (!Marks.isCopyOf(target, origin)) {
            return Stage.CLASH;
        }
        if (StreamConfigs.isStandby(target)) {
            return Stage.MIRRORING;
        }
        return Marks.isStopped(origin) ? Stage.TAKEN_OVER : Stage.CLASH;
    }

    /** Whether the target does not take its writes yet. */
    public boolean awaitsCutOver() {
        return stage() == Stage.NEW || stage() == Stage.MIRRORING;
    }

    /** Whether an earlier run has ended in its write pause. */
    public boolean isWithoutWrites() {
        return awaitsCutOver() && Marks.isStopped(origin);
    }

    public long bytes() {
        return origin.at("/state/bytes").asLong();
    }
}
