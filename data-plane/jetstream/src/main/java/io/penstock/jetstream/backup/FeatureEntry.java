package io.penstock.jetstream.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.jetstream.state.FeatureState;
import io.penstock.jetstream.state.RestoredStream;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.feature.FinishedJobs;
import io.penstock.jetstream.state.feature.StateKind;
import io.penstock.jetstream.state.schedule.ScheduleIndex;
import io.penstock.jetstream.state.source.Failover;
import io.penstock.jetstream.state.source.SourcePosition;
import io.penstock.jetstream.stream.schema.BundleChecker;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.StreamStateInfo;
import io.penstock.protocol.mqtt.MqttStreams;
import java.util.Base64;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A stream's optional state in a backup. Source positions, schedule times, schemas, finished jobs and {@link Unconfirmed} messages are in a field of
 * {@code state.json} that other servers ignore. Without it a restore takes the first two from the headers of the
 * messages that are left. The sessions of an MQTT queue follow as an entry of their own.
 */
final class FeatureEntry {
    private static final String FIELD = "penstock";
    private static final String FINISHED = "finished_jobs";
    private static final String UNCONFIRMED = "unconfirmed";
    private static final int MAX_IDENTITY_CHARS = 64;

    private FeatureEntry() {}

    /**
     * Freezes the entries that begin a backup. The thread that reads them encodes them.
     *
     * @param name the name under which the stream will be restored
     * @param unconfirmed may be null
     */
    static Stream<ArchiveEntry> freeze(
            StreamMachine machine, String name, StreamStateInfo info, Unconfirmed unconfirmed, long now) {
        List<String> sendsAs = machine.consumers().stream().anyMatch(consumer -> QuietCopy.sends(consumer.config()))
                ? Failover.names(machine.config())
                : List.of();
        Stream<ArchiveEntry> state = Stream.of(freezeState(machine, info, sendsAs, unconfirmed))
                .map(body -> new ArchiveEntry(ArchiveEntry.STATE, now, 0, 0, body.get()));
        if (!name.equals(MqttStreams.QUEUE) || !name.equals(machine.config().name())) {
            return state;
        }
        int capacity = Math.toIntExact(4096 + machine.features().mqtt().encodedBytes());
        return Stream.concat(
                state, Stream.of(machine.features().mqtt().freeze()).map(frozen -> {
                    ByteWriter out = new ByteWriter(capacity);
                    frozen.accept(out);
                    return new ArchiveEntry(ArchiveEntry.MQTT_SESSIONS, now, 0, 0, out.toBytes());
                }));
    }

    /**
     * Freezes the body of {@code state.json}.
     *
     * @param names those of a stream whose consumers {@linkplain QuietCopy#sends send}; otherwise empty
     */
    private static Supplier<byte[]> freezeState(
            StreamMachine machine, StreamStateInfo info, List<String> names, Unconfirmed unconfirmed) {
        FeatureState features = machine.features();
        boolean scheduling =
                machine.config().allowMsgSchedules() || !features.schedules().isEmpty();
        List<SourcePosition> positions = features.positions().all();
        long generation = features.schemas().generation();
        boolean unclaimed = features.has(StateKind.UNCLAIMED);
        Consumer<ByteWriter> finished =
                features.has(StateKind.FINISHED_JOBS) ? features.finishedJobs().freeze() : null;
        if (!unclaimed
                && finished == null
                && unconfirmed == null
                && positions.isEmpty()
                && !scheduling
                && generation == 0
                && names.isEmpty()) {
            return () -> JetStreamJson.write(info);
        }
        Consumer<ByteWriter> schedules = features.schedules().freeze();
        byte[] bundle = features.schemas().bundle();
        return () -> {
            ObjectNode state = JetStreamJson.tree(info);
            ObjectNode own = state.putObject(FIELD);
            ArrayNode sources = own.putArray("sources");
            positions.forEach(position -> sources.add(JetStreamJson.tree(position)));
            own.put("schedules", base64(schedules));
            if (finished != null) {
                own.put(FINISHED, base64(finished));
            }
            if (unconfirmed != null) {
                unconfirmed.write(own.putObject(UNCONFIRMED));
            }
            names.forEach(name -> own.withArrayProperty("names").add(name));
            if (unclaimed) {
                own.put("unclaimed", true);
            }
            if (generation > 0) {
                ObjectNode schemas = own.putObject("schemas").put("generation", generation);
                if (bundle.length > 0) {
                    schemas.set("bundle", JetStreamJson.readOwn(bundle, JsonNode.class));
                }
            }
            return JetStreamJson.write(state);
        };
    }

    private static String base64(Consumer<ByteWriter> frozen) {
        ByteWriter out = new ByteWriter(1024);
        frozen.accept(out);
        return Base64.getEncoder().encodeToString(out.toBytes());
    }

    /** The finished jobs that {@code state.json} lists. */
    static FinishedJobs finishedJobs(JsonNode state) throws ArchiveException {
        FinishedJobs jobs = new FinishedJobs();
        JsonNode listed = state.path(FIELD).path(FINISHED);
        try {
            if (!listed.isMissingNode()) {
                jobs.decode(new ByteReader(Base64.getDecoder().decode(listed.asText())));
            }
            return jobs;
        } catch (IllegalArgumentException | IllegalStateException | IndexOutOfBoundsException e) {
            throw new ArchiveException(ArchiveEntry.STATE + ": the finished jobs cannot be read");
        }
    }

    private static void restoreSchemas(JsonNode schemas, RestoredStream into) throws ArchiveException {
        long generation = Archive.number(schemas, "generation");
        if (generation == 0) {
            throw new ArchiveException(ArchiveEntry.STATE + ": the schemas have no generation");
        }
        try {
            into.features().schemas().set(generation, BundleChecker.normalise(schemas.path("bundle")));
        } catch (JsException e) {
            throw new ArchiveException(ArchiveEntry.STATE + ": " + e.error().description());
        }
    }

    /** Whether the stream is known to have had other names only. */
    static boolean isRenamed(JsonNode state, String name) {
        JsonNode names = state.path(FIELD).path("names");
        return !names.isEmpty() && names.valueStream().map(JsonNode::asText).noneMatch(name::equals);
    }

    static boolean hasUnclaimed(JsonNode state) {
        return state.path(FIELD).path("unclaimed").asBoolean();
    }

    /** Hands over what {@code state.json} states, once the stream has all its messages. */
    static void restore(JsonNode state, RestoredStream into) throws ArchiveException {
        JsonNode own = state.path(FIELD);
        if (own.has("schemas")) {
            restoreSchemas(own.get("schemas"), into);
        }
        if (own.has(UNCONFIRMED)) {
            long last = Archive.number(state, "last_seq");
            Unconfirmed unconfirmed = Unconfirmed.read(own.get(UNCONFIRMED), last);
            into.unconfirmed(unconfirmed.confirmed(), unconfirmed.imported(), last, unconfirmed.held());
        }
        for (JsonNode source : own.path("sources")) {
            String identity = source.path("identity").asText();
            if (identity.length() > MAX_IDENTITY_CHARS || !identity.chars().allMatch(c -> c > ' ' && c <= '~')) {
                throw new ArchiveException(ArchiveEntry.STATE + ": a source has an invalid identity");
            }
            into.statedPosition(new SourcePosition(
                    source.path("key").asText(),
                    identity,
                    Archive.number(source, "sequence"),
                    Math.max(0, source.path("time").asLong()),
                    Archive.number(source, "stored_at")));
        }
        try {
            ByteReader times = new ByteReader(
                    Base64.getDecoder().decode(own.path("schedules").asText()));
            if (times.hasMore()) {
                restoreSchedules(times, into.features().schedules());
            }
        } catch (IllegalArgumentException | IllegalStateException | IndexOutOfBoundsException e) {
            throw new ArchiveException(ArchiveEntry.STATE + ": the times of the schedules cannot be read");
        }
    }

    /** A mirror, also a promoted one, keeps the messages of cancelled schedules, so those that are not listed end. */
    private static void restoreSchedules(ByteReader times, ScheduleIndex schedules) {
        ScheduleIndex listed = new ScheduleIndex();
        boolean fits = true;
        for (long left = times.varint(); left > 0; left--) {
            long sequence = times.varint();
            long due = Math.max(ScheduleIndex.UNPLANNED, times.varint());
            if (schedules.contains(sequence)) {
                schedules.put(sequence, due);
                listed.put(sequence, due);
            } else {
                // The archive was edited, so its sequences prove nothing.
                fits = false;
            }
        }
        if (fits) {
            schedules.removeGone(0, Long.MAX_VALUE, listed::contains);
        }
    }
}
