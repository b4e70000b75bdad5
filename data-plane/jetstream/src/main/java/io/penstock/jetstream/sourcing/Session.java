package io.penstock.jetstream.sourcing;

import io.penstock.broker.internal.InboundMessage;
import io.penstock.broker.internal.InternalClient.CopyHandler;
import io.penstock.jetstream.account.Messages;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.binary.ByteWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.regex.Pattern;

/**
 * Hears what one consumer on an origin delivers, checks that nothing is missing, and packs the messages into chunks. The
 * sender's thread calls {@link #onMessage}, and the stream's loop everything else. An idle heartbeat does not wake the loop.
 */
final class Session implements CopyHandler {
    private static final int CHUNK_BYTES = 128 << 10;
    private static final int CHUNK_MESSAGES = 1_000;
    private static final int FIRST_CAPACITY = 512;

    /** The most that a message's numbers and lengths take. */
    private static final int FRAMING_BYTES = 36;

    private static final int MAX_SUBJECT_BYTES = 0xffff;
    private static final String CONTROL = "NATS/1.0 100 ";
    private static final String ENDED = "NATS/1.0 409 ";
    private static final Pattern SEQUENCE = Pattern.compile("\\d{1,18}");

    /**
     * A request of flow control. Its answer may let the origin delete all that it delivered before.
     *
     * @param stored the position that the stream must have reached first
     */
    record FlowRequest(String reply, long consumerSequence, long streamSequence, long stored) {}

    private final ConsumerRequest.Created consumer;
    private final ConsumerRequest requests;

    /** Messages up to this time were copied from an earlier origin, of which this one may be a backup. */
    private final long copiedUntil;

    private final CopiedBefore repeats;
    private final Trail trail;
    private final EarlierCopies earlier;
    private final BufferBudget budget;
    private final Runnable wake;
    private final DeliveryReply delivery = new DeliveryReply();
    private final ArrayDeque<Chunk> full = new ArrayDeque<>(2);

    /** The chunk that is being filled; null while it is empty. */
    private ByteWriter open;

    private int count;
    private int subjectBytes;
    private int nextCapacity = FIRST_CAPACITY;

    /** The origin's sequences before the open chunk, of the last message in a chunk, and of the last delivery. */
    private long after;

    private long packed;
    private long delivered;
    private long consumerSequence;
    private long pending;
    private long waiting;
    private FlowRequest flow;
    private boolean heard;

    /** Whether the last thing heard was a request of flow control. */
    private boolean awaitsFlow;

    /** Null unless the last thing heard was such a heartbeat. */
    private QuietOrigin quiet;

    private boolean woken;
    private boolean ended;

    /** @param position the origin's sequence up to which messages are not needed */
    Session(
            ConsumerRequest requests,
            ConsumerRequest.Created created,
            long position,
            long copiedUntil,
            CopiedBefore repeats,
            Trail trail,
            EarlierCopies earlier,
            BufferBudget budget,
            Runnable wake) {
        this.requests = requests;
        this.copiedUntil = copiedUntil;
        this.repeats = repeats;
        this.trail = trail;
        this.earlier = earlier;
        this.consumer = created;
        this.delivered = created.streamSequence();
        this.consumerSequence = created.consumerSequence();
        this.pending = created.pending();
        this.after = position;
        this.packed = position;
        this.budget = budget;
        this.wake = wake;
    }

    @Override
    public void onMessage(InboundMessage message) {
        if (!message.isHidden() && receive(message)) {
            wake.run();
        }
    }

    /** Answers whether the loop has something new to do. */
    private synchronized boolean receive(InboundMessage message) {
        if (ended) {
            return false;
        }
        if (!delivery.read(message.reply(), consumer.name())) {
            return message.payloadLength() == 0 && control(Messages.headers(message), message.reply());
        }
        if (delivery.deliveries > 1 && message.isFromHub()) {
            // A hub marks another user's deliveries like this, and nats-server skips them too.
            return false;
        }
        heard = true;
        awaitsFlow = false;
        quiet = null;
        boolean needed = delivery.streamSequence > packed
                && delivery.time > copiedUntil
                && requests.asksFor(message.subject())
                && !earlier.has(consumer.identity(), delivery.streamSequence, delivery.time, message.subject());
        if (delivery.consumerSequence != consumerSequence + 1
                || message.subject().length() > MAX_SUBJECT_BYTES
                || (needed && open == null && !budget.hasRoom())) {
            ended = true;
            return true;
        }
        consumerSequence++;
        delivered = Math.max(delivered, delivery.streamSequence);
        pending = delivery.pending;
        return needed && !repeats.includes(message) && packUnlessBack(message);
    }

    private boolean packUnlessBack(InboundMessage message) {
        if (message.headersLength() == 0 || !trail.applies()) {
            return pack(message, null);
        }
        byte[] headers = Messages.headers(message);
        String passed = trail.of(headers);
        return passed == null
                ? pack(message, headers)
                : !trail.returns(passed, message.subject()) && pack(message, Trail.write(headers, passed));
    }

    /** @param headers null for the message's own */
    private boolean pack(InboundMessage message, byte[] headers) {
        int headersLength = headers == null ? message.headersLength() : headers.length;
        int size = FRAMING_BYTES + message.subject().length() + headersLength + message.payloadLength();
        boolean cut = open != null && (count == CHUNK_MESSAGES || open.length() + size > CHUNK_BYTES);
        if (cut) {
            full.add(cut());
            if (!budget.hasRoom()) {
                // The origin still has the rest. The next session asks for it once the chunks are stored.
                ended = true;
                return true;
            }
        }
        int capacity = open == null ? 0 : open.array().length;
        if (open == null) {
            open = new ByteWriter(Math.max(size, nextCapacity));
        }
        open.varint(delivery.streamSequence).varint(delivery.time).latin(message.subject());
        int headersAt = open.varint(headersLength).reserve(headersLength);
        int payloadAt = open.varint(message.payloadLength()).reserve(message.payloadLength());
        if (headers != null) {
            System.arraycopy(headers, 0, open.array(), headersAt, headersLength);
        } else if (headersLength > 0) {
            message.copyHeaders(open.array(), headersAt);
        }
        if (message.payloadLength() > 0) {
            message.copyPayload(open.array(), payloadAt);
        }
        if (open.array().length != capacity) {
            budget.charge((long) open.array().length - capacity);
        }
        count++;
        waiting++;
        subjectBytes += message.subject().length();
        packed = delivery.streamSequence;
        boolean news = cut || !woken;
        woken = true;
        return news;
    }

    private Chunk cut() {
        Chunk chunk =
                new Chunk(open.array(), 0, open.length(), count, after, packed, subjectBytes, open.array().length);
        nextCapacity = Math.clamp(open.length() + open.length() / 8L, FIRST_CAPACITY, CHUNK_BYTES);
        open = null;
        count = 0;
        subjectBytes = 0;
        after = packed;
        return chunk;
    }

    private boolean control(byte[] headers, String reply) {
        String status = new String(headers, 0, Math.min(headers.length, CONTROL.length()), StandardCharsets.ISO_8859_1);
        if (!status.equals(CONTROL)) {
            ended = status.equals(ENDED);
            return ended;
        }
        heard = true;
        quiet = QuietOrigin.read(headers);
        String request = reply;
        if (reply == null) {
            String last = Headers.value(headers, "Nats-Last-Consumer");
            if (last != null && !last.equals("0") && !last.equals(Long.toString(consumerSequence))) {
                ended = true;
                return true;
            }
            request = Headers.value(headers, "Nats-Consumer-Stalled");
        }
        awaitsFlow = request != null;
        if (request == null) {
            // An idle origin has nothing more for this consumer, whatever it counted before.
            pending = 0;
            return skipDeleted(headers);
        }
        flow = new FlowRequest(request, consumerSequence, delivered, packed);
        return true;
    }

    /**
     * Lets a mirror pass the messages that were deleted from the end of its origin, so that it does not use their sequences
     * again after a promotion. Answers whether there were any.
     */
    private boolean skipDeleted(byte[] heartbeat) {
        if (!requests.mirrorsAll() || consumer.acknowledged()) {
            return false;
        }
        String last = Headers.value(heartbeat, "Nats-Last-Stream");
        long through = last != null && SEQUENCE.matcher(last).matches() ? Long.parseLong(last) : 0;
        if (through <= packed
                || !DeliveryReply.isSequence(through)
                || open != null
                || !full.isEmpty()
                || !Long.toString(consumerSequence).equals(Headers.value(heartbeat, "Nats-Last-Consumer"))) {
            return false;
        }
        full.add(Chunk.gap(packed, through));
        after = through;
        packed = through;
        return true;
    }

    /** The next chunk, or null. One that is not full comes only with {@code partial}. */
    synchronized Chunk take(boolean partial) {
        if (full.isEmpty() && partial) {
            woken = false;
        }
        Chunk chunk = full.isEmpty() && partial && open != null ? cut() : full.poll();
        waiting -= chunk == null ? 0 : chunk.count();
        return chunk;
    }

    /** Takes the request of flow control that may be answered at this position, or null. */
    synchronized FlowRequest takeFlow(long position) {
        FlowRequest due = flow != null && flow.stored() <= position ? flow : null;
        if (due != null) {
            flow = null;
        }
        return due;
    }

    /** Whether the origin was heard since the last call. */
    synchronized boolean takeHeard() {
        boolean was = heard;
        heard = false;
        return was;
    }

    ConsumerRequest.Created consumer() {
        return consumer;
    }

    synchronized QuietOrigin quietOrigin() {
        return quiet;
    }

    synchronized boolean awaitsFlow() {
        return awaitsFlow;
    }

    /** Messages that are known to be in the origin or here, and not taken yet. */
    synchronized long lag() {
        return pending + waiting;
    }

    /** Whether a delivery was lost, the consumer is gone, or there was no room. What came before is still good. */
    synchronized boolean ended() {
        return ended;
    }

    synchronized void end() {
        ended = true;
    }
}
