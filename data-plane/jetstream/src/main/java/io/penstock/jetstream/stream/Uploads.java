package io.penstock.jetstream.stream;

import io.penstock.broker.internal.ObjectDescription;
import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.header.HeaderEdits;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.resend.RecentPublishes;
import io.penstock.jetstream.state.source.Failover;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.DiscardPolicy;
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
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a failed put from destroying an object. Owned by the loop of the bucket's leader.
 *
 * <p>nats.go sends the description, which replaces the earlier version, without waiting for the chunks. So the leader refuses
 * a description whose chunks are not all stored or sure to be. After any error, libraries purge the chunks, even if only an
 * acknowledgement was lost. So the leader tells a purge whether they belong to a new object, and which upload that replaced.
 *
 * <p>It holds memory only for running purges, and for messages that their stream's ingest has charged to the account.
 */
public final class Uploads {
    /** On a stored description: the subject of the chunks of the version that it replaced. */
    private static final String REPLACES = "Penstock-Replaces";

    /** A description with more bytes of headers gets no further one. */
    private static final int MAX_HEADER_BYTES = 4 << 10;

    /** The size of a header block that holds only a leaf link's digest. */
    private static final int DIGEST_BYTES = 74;

    /** A purge looks for its description among so many messages after the last chunk, and reads so many of them. */
    private static final int MAX_SEARCHED = 4_096;

    private static final int MAX_READ = 128;

    /** A client that has lost its connection purges once it has another. Older objects cost a purge one read. */
    private static final long RECENT_NANOS = TimeUnit.MINUTES.toNanos(5);

    /** For so long, a chunk's refusal is given as the reason why chunks are missing. */
    private static final long CAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final ApiError UNCHECKED_PUT =
            JsError.STREAM_STORE_FAILED.of("the leaf link broke or changed during the put; put the object again");

    /**
     * A message on its way into the log.
     *
     * @param counts where it is counted under its upload; null if it belongs to none
     */
    record Part(Map<String, Integer> counts, String upload, long bytes) {}

    /** A whole object that was put recently. {@code replaced} is the upload of its earlier version, or null. */
    public record NewObject(String replaced) {}

    private final StreamMachine machine;
    private final GroupLoop loop;
    private final boolean bucket;

    private int arriving;
    private long arrivingBytes;

    /** How many are on their way, by the subject of the upload's chunks. A hash table would keep its size after a burst. */
    private final Map<String, Integer> chunks = new TreeMap<>();

    private final Map<String, Integer> descriptions = new TreeMap<>();
    private final Map<String, Integer> purges = new TreeMap<>();

    /** Why a chunk was last refused, or null. nats.go reports only its last error, which is the description's. */
    private ApiError cause;

    private long causeTime;

    Uploads(StreamMachine machine, GroupLoop loop) {
        this.machine = machine;
        this.loop = loop;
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
        ObjectDescription description = describedBy(command);
        if (description != null && description.chunks() > 0) {
            ApiError refusal = endsUncheckedPut(command, description) ? UNCHECKED_PUT : refusalOf(description);
            if (refusal != null) {
                return refusal;
            }
            noteReplaced(command, description);
            begin(command, descriptions, description.upload());
        } else if (fits(command.headersLength() + command.payloadLength())) {
            begin(command, ObjectDescription.isChunk(command.subject()) ? chunks : null, command.subject());
        } else {
            refused(command, JsError.STREAM_MESSAGE_EXCEEDS_MAXIMUM.of());
        }
        return null;
    }

    private void begin(PublishCommand command, Map<String, Integer> counts, String upload) {
        long bytes =
                machine.store().sizeOf(command.subject().length(), command.headersLength(), command.payloadLength());
        command.uploadPart = new Part(counts, upload, bytes);
        count(command.uploadPart, 1);
    }

    void ended(PublishCommand command) {
        if (command.uploadPart != null) {
            count(command.uploadPart, -1);
            command.uploadPart = null;
        }
    }

    void refused(PublishCommand command, ApiError error) {
        if (bucket && ObjectDescription.isChunk(command.subject())) {
            cause = error;
            causeTime = loop.steady();
        }
    }

    /** The upload whose chunks are all that this filter matches, or null. */
    public String uploadOf(SubjectFilter filter) {
        String subject = bucket && filter.isLiteral() ? filter.patterns().getFirst() : "";
        return ObjectDescription.isChunk(subject) ? subject : null;
    }

    /** Counts a purge of an upload that begins (1) or ends (-1). */
    public void countPurge(String upload, int change) {
        add(purges, upload, change);
    }

    /** Whether a description of this upload is on its way into the log. */
    public boolean awaitsDescription(String upload) {
        return descriptions.containsKey(upload);
    }

    private void count(Part part, int change) {
        arriving += change;
        arrivingBytes += change * part.bytes;
        if (part.counts != null) {
            add(part.counts, part.upload, change);
        }
    }

    private static void add(Map<String, Integer> counts, String upload, int change) {
        counts.merge(upload, change, (before, more) -> before + more == 0 ? null : before + more);
    }

    private boolean fits(int bytes) {
        return machine.config().maxMsgSize() < 0 || bytes <= machine.config().maxMsgSize();
    }

    private static ObjectDescription describedBy(PublishCommand command) {
        byte[] record = command.record();
        return ObjectDescription.isDescription(command.subject())
                        && command.payloadLength() <= ObjectDescription.MAX_BYTES
                ? ObjectDescription.parse(
                        command.subject(), Arrays.copyOfRange(record, command.payloadOffset(), record.length))
                : null;
    }

    private long stored(String upload) {
        SubjectState held = machine.store().subject(upload);
        return held == null ? 0 : held.messages();
    }

    /** Whether a description that crossed a leaf link without its chunks cannot be shown to describe them. */
    private boolean endsUncheckedPut(PublishCommand command, ObjectDescription description) {
        byte[] headers = Arrays.copyOfRange(command.record(), command.headersOffset(), command.payloadOffset());
        String upload = description.upload();
        if (headers.length == 0
                || Headers.value(headers, ObjectDescription.UNCHECKED) == null
                || awaitsDescription(upload)) {
            return false;
        }
        SubjectState held = machine.store().subject(upload);
        if (held == null || chunks.containsKey(upload)) {
            return true;
        }
        // A description of older chunks is a rename or new metadata.
        boolean recent = loop.now() - machine.store().timestampOf(held.lastSequence()) <= RECENT_NANOS;
        try {
            StoredMessage last = machine.store().load(held.lastSequence());
            String sent = Headers.value(last.headers(), ObjectDescription.DIGEST_SO_FAR);
            if (sent != null) {
                return !description.hasDigest(sent);
            }
            // A chunk that had room for a digest came from a client of the cluster, whose order is kept.
            return recent && !fits(last.headers().length + DIGEST_BYTES + last.payload().length);
        } catch (NotCachedException _) {
            return recent;
        } catch (DamagedMessageException | ReadFailedException _) {
            return true;
        }
    }

    private ApiError refusalOf(ObjectDescription description) {
        String upload = description.upload();
        long stored = stored(upload);
        if (purges.containsKey(upload) || stored + chunks.getOrDefault(upload, 0) < description.chunks()) {
            return cause != null && loop.steady() - causeTime < CAUSE_NANOS
                    ? cause
                    : JsError.STREAM_STORE_FAILED.of("not all chunks of the object are stored");
        }
        return stored >= description.chunks() ? null : limitAhead();
    }

    /** The limit at which the log may refuse a message that is on its way, or null. */
    private ApiError limitAhead() {
        StreamConfig config = machine.config();
        StreamStore store = machine.store();
        if (config.discard() != DiscardPolicy.NEW) {
            return null;
        }
        if (config.maxMsgs() > 0 && store.state().messages() + arriving > config.maxMsgs()) {
            return JsError.STREAM_STORE_FAILED.of("maximum messages exceeded");
        }
        return config.maxBytes() > 0 && store.bytes() + arrivingBytes > config.maxBytes()
                ? JsError.STREAM_STORE_FAILED.of("maximum bytes exceeded")
                : null;
    }

    /** The rollup removes the only record of the earlier version's chunks, so the new description takes it over. */
    private void noteReplaced(PublishCommand command, ObjectDescription description) {
        SubjectState held = machine.store().subject(command.subject());
        if (held == null || command.headersLength() > MAX_HEADER_BYTES) {
            return;
        }
        byte[] headers = Arrays.copyOfRange(command.record(), command.headersOffset(), command.payloadOffset());
        StoredMessage last = "sub".equals(Headers.value(headers, "Nats-Rollup")) ? load(held.lastSequence()) : null;
        ObjectDescription earlier = last == null ? null : ObjectDescription.parse(command.subject(), last.payload());
        if (earlier != null && !earlier.upload().equals(description.upload()) && stored(earlier.upload()) > 0) {
            byte[] noted = HeaderEdits.set(headers, REPLACES, earlier.upload());
            if (fits(noted.length + command.payloadLength())) {
                command.setHeaders(noted);
            }
        }
    }

    /**
     * The object that an upload's chunks make up, or null. The latest description that names the upload decides, because a
     * rename by nats.net leaves the description of the former name behind.
     */
    public NewObject newObjectOf(String upload) {
        StreamStore store = machine.store();
        SubjectState held = store.subject(upload);
        if (held == null) {
            return null;
        }
        SubjectFilter filter = SubjectFilter.of(ObjectDescription.allBeside(upload));
        long sequence = held.lastSequence();
        long end = store.sliceEnd(sequence, MAX_SEARCHED);
        long bytes = 0;
        NewObject found = null;
        for (int read = 0; read < MAX_READ && bytes < JetStreamJson.MAX_REQUEST_BYTES && sequence < end; read++) {
            sequence = store.nextSequence(filter, sequence + 1, end);
            if (sequence == 0) {
                break;
            }
            StoredMessage message = load(sequence);
            if (message == null) {
                continue;
            }
            if (loop.now() - message.timestampNanos() > RECENT_NANOS) {
                break;
            }
            bytes += message.payload().length;
            ObjectDescription description = ObjectDescription.parse(message.subject(), message.payload());
            String replaced = replacedBy(message, upload);
            boolean namesIt = description != null && description.upload().equals(upload);
            if (upload.equals(replaced) || (namesIt && description.deleted())) {
                found = null;
            } else if (namesIt && isWhole(description, held) && store.isLastOfSubject(sequence)) {
                found = new NewObject(replaced);
            }
        }
        return found;
    }

    /**
     * Reads one slice of the descriptions after a sequence, since a rename can leave two that name one upload.
     *
     * @return the last sequence that was searched; -1 if a description names the upload or cannot be read
     */
    public long searchUse(String upload, long after) {
        StreamStore store = machine.store();
        SubjectFilter filter = SubjectFilter.of(ObjectDescription.allBeside(upload));
        long end = store.sliceEnd(after + 1, MAX_SEARCHED);
        long sequence = after;
        long bytes = 0;
        for (int read = 0; read < MAX_READ && bytes < JetStreamJson.MAX_REQUEST_BYTES; read++) {
            sequence = sequence < end ? store.nextSequence(filter, sequence + 1, end) : 0;
            if (sequence == 0) {
                return Math.min(end, store.state().lastSequence());
            }
            StoredMessage message = load(sequence);
            if (message == null) {
                return -1;
            }
            bytes += message.payload().length;
            ObjectDescription description = ObjectDescription.parse(message.subject(), message.payload());
            if (description != null
                    && description.chunks() > 0
                    && description.upload().equals(upload)) {
                return -1;
            }
        }
        return sequence;
    }

    private static boolean isWhole(ObjectDescription description, SubjectState held) {
        return description.chunks() > 0 && held.messages() >= description.chunks();
    }

    /** A publisher can set the header too, so it counts only if it names one upload of the same bucket. */
    private static String replacedBy(StoredMessage description, String upload) {
        String replaced = Headers.value(description.headers(), REPLACES);
        return replaced != null
                        && Subjects.isValidLiteral(replaced)
                        && ObjectDescription.isChunk(replaced)
                        && ObjectDescription.allBeside(replaced).equals(ObjectDescription.allBeside(upload))
                ? replaced
                : null;
    }

    /** Null for a description that is too large, archived or unreadable. */
    private StoredMessage load(long sequence) {
        try {
            StreamStore store = machine.store();
            return store.storedSize(sequence) > ObjectDescription.MAX_BYTES ? null : store.load(sequence);
        } catch (NotCachedException | DamagedMessageException | ReadFailedException _) {
            return null;
        }
    }
}
