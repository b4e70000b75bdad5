package io.penstock.jetstream.stream;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.resend.RecentPublishes;
import io.penstock.jetstream.state.source.Failover;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.DiscardPolicy;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.storage.DamagedMessageException;
import io.penstock.storage.NotCachedException;
import io.penstock.storage.ReadFailedException;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.StreamStore;
import io.penstock.storage.SubjectState;
import java.util.Arrays;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a failed put from destroying an object. Owned by the loop of the bucket's leader.
 *
 * <p>nats.go sends the description, which replaces the earlier version, without waiting for the chunks. After any error,
 * libraries purge the chunks, even if only an acknowledgement was lost. So the leader refuses a description whose chunks
 * are not all stored or sure to be, and the purge of chunks that a new description names.
 */
final class Uploads {
    private static final String PREFIX = "$O.";
    private static final String CHUNKS = ".C.";
    private static final String DESCRIPTIONS = ".M.";

    /** A larger description is not parsed, and so not protected. */
    private static final int MAX_DESCRIPTION_BYTES = 64 << 10;

    /** A purge looks for its description among so many messages after the last chunk, and reads so many of them. */
    private static final int MAX_SEARCHED = 4_096;

    private static final int MAX_READ = 128;

    /** A client that has lost its connection purges once it has another. Older objects cost a purge one read. */
    private static final long RECENT_NANOS = TimeUnit.MINUTES.toNanos(5);

    private static final int MAX_REFUSALS = 256;

    /** A message on its way into the log: one of an upload's chunks, or the description that names {@code chunks} of them. */
    private record Part(String upload, long chunks) {
        boolean isDescription() {
            return chunks > 0;
        }
    }

    private final StreamMachine machine;
    private final boolean bucket;

    /** A message that belongs to no upload maps to null. */
    private final IdentityHashMap<PublishCommand, Part> arriving = new IdentityHashMap<>(0);

    private long arrivingBytes;

    /** How many are on their way, by the subject of the upload's chunks. */
    private final Map<String, Integer> chunks = new HashMap<>();

    private final Map<String, Integer> descriptions = new HashMap<>();
    private final Map<String, Integer> purges = new HashMap<>();

    /** Why chunks of the latest uploads were refused. nats.go reports only its last error, which is the description's. */
    private final SequencedMap<String, ApiError> refusals = new LinkedHashMap<>();

    Uploads(StreamMachine machine) {
        this.machine = machine;
        this.bucket = Failover.firstName(machine.config()).startsWith("OBJ_");
    }

    /** Counts a message that goes to the log now, until {@link #ended}. Returns why it must not go, or null. */
    ApiError admit(PublishCommand command) {
        if (!bucket || machine.config().subjectTransform() != null) {
            return null;
        }
        ended(command);
        if (command.numbered() != null && command.seen() != RecentPublishes.Unrecorded.NEW) {
            // The log stores nothing for a publish that it has seen.
            return null;
        }
        Part part = partOf(command);
        ApiError refusal = part != null && part.isDescription() ? refusalOf(part) : null;
        if (refusal == null) {
            arriving.put(command, part);
            count(command, part, 1);
        }
        return refusal;
    }

    void ended(PublishCommand command) {
        if (bucket && arriving.containsKey(command)) {
            count(command, arriving.remove(command), -1);
        }
    }

    void refused(PublishCommand command, ApiError error) {
        if (bucket && prefixOf(command.subject(), CHUNKS) != null) {
            refusals.put(command.subject(), error);
            if (refusals.size() > MAX_REFUSALS) {
                refusals.pollFirstEntry();
            }
        }
    }

    /** Counts a purge that begins (1) or ends (-1). Throws instead if it would take a new object's chunks. */
    void countPurge(SubjectFilter filter, int change, long now) {
        String subject = bucket && filter.isLiteral() ? filter.patterns().getFirst() : "";
        if (prefixOf(subject, CHUNKS) == null) {
            return;
        }
        if (change > 0 && (descriptions.containsKey(subject) || isDescribed(subject, now))) {
            throw JsError.STREAM_PURGE_FAILED.raise("the chunks belong to an object; delete the object instead");
        }
        add(purges, subject, change);
    }

    private void count(PublishCommand command, Part part, int change) {
        arrivingBytes += change
                * machine.store().sizeOf(command.subject().length(), command.headersLength(), command.payloadLength());
        if (part != null) {
            add(part.isDescription() ? descriptions : chunks, part.upload, change);
        }
    }

    private static void add(Map<String, Integer> counts, String upload, int change) {
        counts.merge(upload, change, (before, more) -> before + more == 0 ? null : before + more);
    }

    private Part partOf(PublishCommand command) {
        if (prefixOf(command.subject(), CHUNKS) != null) {
            int most = machine.config().maxMsgSize();
            if (most < 0 || command.headersLength() + command.payloadLength() <= most) {
                return new Part(command.subject(), 0);
            }
            refused(command, JsError.STREAM_MESSAGE_EXCEEDS_MAXIMUM.of());
            return null;
        }
        String prefix = prefixOf(command.subject(), DESCRIPTIONS);
        byte[] record = command.record();
        return prefix == null || command.payloadLength() > MAX_DESCRIPTION_BYTES
                ? null
                : described(prefix, Arrays.copyOfRange(record, command.payloadOffset(), record.length));
    }

    private ApiError refusalOf(Part description) {
        SubjectState held = machine.store().subject(description.upload);
        long stored = held == null ? 0 : held.messages();
        if (purges.containsKey(description.upload)
                || stored + chunks.getOrDefault(description.upload, 0) < description.chunks) {
            return refusals.getOrDefault(
                    description.upload, JsError.STREAM_STORE_FAILED.of("not all chunks of the object are stored"));
        }
        return stored >= description.chunks ? null : limitAhead();
    }

    /** The limit at which the log may refuse a message that is on its way, or null. */
    private ApiError limitAhead() {
        StreamConfig config = machine.config();
        StreamStore store = machine.store();
        if (config.discard() != DiscardPolicy.NEW) {
            return null;
        }
        if (config.maxMsgs() > 0 && store.state().messages() + arriving.size() > config.maxMsgs()) {
            return JsError.STREAM_STORE_FAILED.of("maximum messages exceeded");
        }
        return config.maxBytes() > 0 && store.bytes() + arrivingBytes > config.maxBytes()
                ? JsError.STREAM_STORE_FAILED.of("maximum bytes exceeded")
                : null;
    }

    /** Whether a recent description that follows an upload's chunks names them. */
    private boolean isDescribed(String upload, long now) {
        StreamStore store = machine.store();
        SubjectState held = store.subject(upload);
        if (held == null) {
            return false;
        }
        String prefix = prefixOf(upload, CHUNKS);
        SubjectFilter filter = SubjectFilter.of(prefix + DESCRIPTIONS + ">");
        long sequence = held.lastSequence();
        long end = store.sliceEnd(sequence, MAX_SEARCHED);
        long bytes = 0;
        for (int read = 0; read < MAX_READ && bytes < JetStreamJson.MAX_REQUEST_BYTES && sequence < end; read++) {
            sequence = store.nextSequence(filter, sequence + 1, end);
            if (sequence == 0) {
                return false;
            }
            StoredMessage message = load(sequence);
            if (message == null) {
                continue;
            }
            if (now - message.timestampNanos() > RECENT_NANOS) {
                return false;
            }
            bytes += message.payload().length;
            Part part = described(prefix, message.payload());
            if (part != null && part.upload.equals(upload) && store.isLastOfSubject(sequence)) {
                return true;
            }
        }
        return false;
    }

    /** Null for a description that is too large, archived or unreadable. */
    private StoredMessage load(long sequence) {
        try {
            StreamStore store = machine.store();
            return store.storedSize(sequence) > MAX_DESCRIPTION_BYTES ? null : store.load(sequence);
        } catch (NotCachedException | DamagedMessageException | ReadFailedException _) {
            return null;
        }
    }

    /** Null unless the text describes an object with chunks. Links, deleted and empty objects have none. */
    private static Part described(String prefix, byte[] json) {
        try {
            JsonNode object = JetStreamJson.read(json, JsonNode.class, false);
            long chunks = object.path("chunks").asLong();
            String nuid = object.path("nuid").asText();
            boolean isLink = object.path("options").hasNonNull("link");
            return chunks <= 0
                            || nuid.isEmpty()
                            || isLink
                            || object.path("deleted").asBoolean()
                    ? null
                    : new Part(prefix + CHUNKS + Subjects.fromUtf8(nuid), chunks);
        } catch (InvalidJsonException _) {
            return null;
        }
    }

    /** The {@code $O.bucket} of a subject if this kind follows it, else null. */
    private static String prefixOf(String subject, String kind) {
        int end = subject.startsWith(PREFIX) ? subject.indexOf('.', PREFIX.length()) : -1;
        return end > 0 && subject.startsWith(kind, end) ? subject.substring(0, end) : null;
    }
}
