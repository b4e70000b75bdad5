package io.penstock.jetstream.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.jetstream.state.FeatureState;
import io.penstock.jetstream.state.RestoredStream;
import io.penstock.jetstream.state.schedule.ScheduleIndex;
import io.penstock.jetstream.state.source.SourcePosition;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.StreamStateInfo;
import java.util.Base64;
import java.util.List;

/**
 * The positions of sources and the times of schedules, in a field of {@code state.json} that other servers ignore. Without
 * it a restore takes both from the headers of the messages that are left.
 */
final class FeatureEntry {
    private static final String FIELD = "penstock";
    private static final int MAX_IDENTITY_CHARS = 64;

    private final List<SourcePosition> positions;
    private final ScheduleIndex schedules;

    /** Freezes the state of now. */
    FeatureEntry(FeatureState state) {
        this.positions = state.positions().all();
        this.schedules = state.schedules().copy();
    }

    /** The body of {@code state.json}. Any thread. */
    byte[] addedTo(StreamStateInfo info) {
        if (positions.isEmpty() && schedules.isEmpty()) {
            return JetStreamJson.write(info);
        }
        ObjectNode state = JetStreamJson.tree(info);
        ObjectNode own = state.putObject(FIELD);
        ArrayNode sources = own.putArray("sources");
        positions.forEach(position -> sources.add(JetStreamJson.tree(position)));
        ByteWriter times = new ByteWriter(1024);
        schedules.encode(times);
        own.put("schedules", Base64.getEncoder().encodeToString(times.toBytes()));
        return JetStreamJson.write(state);
    }

    /** Hands over what {@code state.json} states, once the stream has all its messages. */
    static void restore(JsonNode state, RestoredStream into) throws ArchiveException {
        JsonNode own = state.path(FIELD);
        for (JsonNode source : own.path("sources")) {
            String identity = source.path("identity").asText();
            if (identity.length() > MAX_IDENTITY_CHARS || !identity.chars().allMatch(c -> c > ' ' && c <= '~')) {
                throw new ArchiveException(ArchiveEntry.STATE + ": a source has an invalid identity");
            }
            into.position(new SourcePosition(
                    source.path("key").asText(),
                    identity,
                    Archive.number(source, "sequence"),
                    Math.max(0, source.path("time").asLong()),
                    Archive.number(source, "stored_at")));
        }
        try {
            ByteReader times = new ByteReader(
                    Base64.getDecoder().decode(own.path("schedules").asText()));
            for (long left = times.hasMore() ? times.varint() : 0; left > 0; left--) {
                into.due(times.varint(), Math.max(ScheduleIndex.UNPLANNED, times.varint()));
            }
        } catch (IllegalArgumentException | IllegalStateException | IndexOutOfBoundsException e) {
            throw new ArchiveException(ArchiveEntry.STATE + ": the times of the schedules cannot be read");
        }
    }
}
