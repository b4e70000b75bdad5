package io.penstock.jetstream.config;

import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.ServerNotes;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * Keeps the schedules that were mirrored from another account or domain from firing until the user asks for it. Such an origin
 * does not tell its mirror of a schedule that was deleted or purged. Pure.
 */
public final class ExternalSchedules {
    /** Bounds the way along mirrors of mirrors, because a failover makes a circle of them for a moment. */
    private static final int MAX_ORIGINS = 64;

    private ExternalSchedules() {}

    /** A new mirror of such a mirror gets the note at once, because the one between them can be deleted. */
    public static StreamConfig forNew(StreamConfig stream, Function<String, StreamConfig> streams) {
        boolean indirect = stream.mirror() != null && stream.mirror().external() == null;
        return indirect && mayHold(stream, streams) ? withNote(stream, true) : stream;
    }

    /**
     * Refuses an update that would start such schedules. A promotion without schedules gets a note, because they can be allowed later.
     *
     * @param streams finds a stream of the account by name, or gives null
     */
    public static StreamConfig checkUpdate(
            StreamConfig before, StreamConfig next, Function<String, StreamConfig> streams) {
        if (next.mirror() != null) {
            return withNote(next, isNoted(before));
        }
        boolean unchecked = !MetadataFlag.RESUME_SCHEDULES.isSet(next)
                && !StreamRole.of(before).isStandby()
                && mayHold(before, streams);
        if (unchecked && next.allowMsgSchedules() && !before.allowMsgSchedules()) {
            throw JsError.STREAM_INVALID_CONFIG.raise(
                    "the stream has mirrored another account or domain, so it may hold schedules that were cancelled"
                            + " there; purge those, and allow schedules with the metadata "
                            + MetadataFlag.RESUME_SCHEDULES.key() + " set to \"true\"");
        }
        return withNote(next, unchecked && !next.allowMsgSchedules());
    }

    private static StreamConfig withNote(StreamConfig stream, boolean noted) {
        if (noted == isNoted(stream)) {
            return stream;
        }
        Map<String, String> metadata = new HashMap<>(stream.metadata());
        metadata.compute(ServerNotes.MIRRORED_EXTERNAL, (_, _) -> noted ? "true" : null);
        return stream.toBuilder().metadata(metadata).build();
    }

    private static boolean mayHold(StreamConfig stream, Function<String, StreamConfig> streams) {
        StreamConfig copy = stream;
        for (int left = MAX_ORIGINS; left > 0 && copy != null; left--) {
            if (isNoted(copy) || copy.mirror() == null) {
                return isNoted(copy);
            }
            if (copy.mirror().external() != null) {
                return true;
            }
            copy = streams.apply(copy.mirror().name());
        }
        return false;
    }

    private static boolean isNoted(StreamConfig config) {
        return config.metadata().containsKey(ServerNotes.MIRRORED_EXTERNAL);
    }
}
