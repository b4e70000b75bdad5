package io.penstock.jetstream.api.stream;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.penstock.jetstream.api.request.Responder;
import io.penstock.jetstream.api.stream.SlicedRequest.Next;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.loop.ArchiveFetch;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.MessageGetRequest;
import io.penstock.storage.NotCachedException;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.StreamStore;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Reads the matching messages of a range for the control plane. The request is a {@code STREAM.MSG.GET} with the header
 * {@value #HEADER}. Owned by the loop.
 *
 * <pre>
 * numbers are little endian
 * reply   = u8 format | i64 first sequence not looked at | i64 held messages before it | i64 counted matches | message*
 * message = i64 sequence | i64 time | i32 length, subject | i32 length, headers | i32 length, payload
 * </pre>
 */
final class MessageScan implements SlicedRequest.Work {

    static final String HEADER = "Penstock-Scan";

    private static final int FORMAT = 1;
    private static final int HEAD_BYTES = 1 + 3 * Long.BYTES;

    /** A reply ends with the message that takes it past this size. */
    private static final int REPLY_BYTES = 512 << 10;

    /** Steps of one request. The control plane asks again for the rest. */
    private static final int MAX_STEPS = 128;

    /** What a fetch from the archive counts for in {@link #MAX_STEPS}. */
    private static final int FETCH_STEPS = 16;

    /** A step takes about a tenth of a millisecond, since a search may keep the loop busy for seconds. */
    private static final int STEP_MESSAGES = 256;

    private static final int STEP_BYTES = 64 << 10;
    private static final int STEP_SUBJECTS = 2_000;

    /**
     * @param to the last sequence of the range
     * @param limit most messages in the reply
     * @param any a message matches when its subject, headers or payload contain one of these; empty for all messages
     * @param count whether matches that do not fit into the reply are counted; otherwise they end the scan
     */
    record Request(
            @JsonProperty("to") long to,
            @JsonProperty("limit") int limit,
            @JsonProperty("any") List<byte[]> any,
            @JsonProperty("last_per_subject") boolean lastPerSubject,
            @JsonProperty("count") boolean count) {}

    private final ApiCall call;
    private final Request request;
    private final SubjectFilter filter;

    /** Null when every text matches. */
    private final TextSearch search;

    private final ByteWriter reply = new ByteWriter(1024);
    private long position;
    private long prefetched;
    private long examined;
    private long counted;
    private int messages;
    private int steps;

    static boolean isAsked(ApiCall call) {
        return call.management() && call.headers().length > 0 && Headers.value(call.headers(), HEADER) != null;
    }

    MessageScan(ApiCall call, MessageGetRequest get) throws InvalidJsonException {
        byte[] header = Headers.value(call.headers(), HEADER).getBytes(StandardCharsets.UTF_8);
        this.call = call;
        this.request = JetStreamJson.read(header, Request.class, false);
        this.filter = SubjectFilter.of(Subjects.fromUtf8(get.nextBySubj()));
        this.position = Math.max(1, get.seq());
        try {
            this.search = request.any() == null || request.any().isEmpty() ? null : new TextSearch(request.any());
        } catch (IllegalArgumentException tooLong) {
            throw JsError.BAD_REQUEST.raise();
        }
        reply.reserve(HEAD_BYTES);
    }

    @Override
    public Next step(StreamStore store, SlicedRequest sliced) {
        long last = Math.min(request.to(), store.state().lastSequence());
        Runnable coldRead = null;
        NotCachedException miss = null;
        if (position <= last) {
            long from = position;
            long end = Slices.isIndexed(filter) ? last : Math.min(last, store.sliceEnd(from, STEP_SUBJECTS));
            if (isFull() && request.count() && search == null && !request.lastPerSubject()) {
                end = Math.min(last, store.sliceEnd(from, STEP_SUBJECTS));
                counted += store.pending(filter, from, end, false);
                position = end + 1;
            } else {
                try {
                    coldRead = read(store, end);
                } catch (NotCachedException e) {
                    miss = e;
                    steps += FETCH_STEPS;
                }
            }
            examined += position > from ? store.pending(SubjectFilter.ALL, from, position - 1, false) : 0;
        }
        if (position > last || isDone() || ++steps >= MAX_STEPS) {
            send(position > last ? Math.max(position, request.to() + 1) : position);
            return Next.DONE;
        }
        if (miss != null) {
            throw miss;
        }
        return coldRead == null ? Next.STEP : sliced.after(coldRead);
    }

    /** Reads one step's messages up to {@code end}. Returns what must run off the loop before the next one, or null. */
    private Runnable read(StreamStore store, long end) {
        long bytes = 0;
        for (int i = 0; i < STEP_MESSAGES && bytes < STEP_BYTES && position <= end && !isDone(); i++) {
            long sequence = store.nextSequence(filter, position, end);
            if (sequence == 0) {
                position = end + 1;
                break;
            }
            position = sequence;
            if (!request.lastPerSubject() || store.isLastOfSubject(sequence)) {
                Runnable coldRead = sequence == prefetched ? null : ArchiveFetch.diskRead(store, sequence);
                if (coldRead != null) {
                    prefetched = sequence;
                    return coldRead;
                }
                StoredMessage message = store.load(sequence);
                bytes += (long) message.headers().length + message.payload().length;
                take(message);
            }
            position++;
        }
        return null;
    }

    private void take(StoredMessage message) {
        boolean matches = search == null
                || search.isIn(message.payload())
                || search.isIn(message.headers())
                || search.isIn(message.subject(), 0);
        if (matches && isFull()) {
            counted++;
        } else if (matches) {
            messages++;
            reply.int64(message.sequence())
                    .int64(message.timestampNanos())
                    .block32(message.subject().getBytes(StandardCharsets.ISO_8859_1))
                    .block32(message.headers())
                    .block32(message.payload());
        }
    }

    private boolean isFull() {
        return messages >= request.limit() || reply.length() >= REPLY_BYTES;
    }

    private boolean isDone() {
        return isFull() && !request.count();
    }

    private void send(long next) {
        byte[] bytes = reply.toBytes();
        ByteBuffer.wrap(bytes)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put((byte) FORMAT)
                .putLong(next)
                .putLong(examined)
                .putLong(counted);
        Responder.encoded(call, bytes);
    }
}
