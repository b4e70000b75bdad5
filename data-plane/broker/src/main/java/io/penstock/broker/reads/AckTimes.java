package io.penstock.broker.reads;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.penstock.broker.internal.ReadMarks;
import io.penstock.broker.sharing.HeaderBlock;
import io.penstock.broker.transport.Content;
import io.penstock.broker.transport.Slice;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Notes when streams last acknowledged something to one connection, and puts that on its direct gets. Streams share a few
 * slots by the hashes of their names; a collision only makes a get wait needlessly. Any thread.
 */
public final class AckTimes {
    private static final int SLOTS = 16;
    /** The slot of acknowledgements that do not plainly name their stream. */
    private static final int ANY = SLOTS;
    /** A replica that is further behind than this, and reaches a majority, takes no gets. */
    private static final long YOUNG_NANOS = 15_000_000_000L;

    private static final byte[] JETSTREAM = "$JS.".getBytes(US_ASCII);
    private static final byte[] GET = ".DIRECT.GET.".getBytes(US_ASCII);
    private static final byte[] PUBLISH_ACK = "{\"stream\":\"".getBytes(US_ASCII);
    private static final byte[] TYPED = "{\"type\":\"".getBytes(US_ASCII);
    private static final byte[][] OTHER_ACKS = {
        "{\"type\":\"ack\",\"seq\"".getBytes(US_ASCII), response("purge"), response("msg_delete"), response("delete")
    };

    private final LongSupplier nanoTime;
    private final long connected;
    /** Nanoseconds after {@link #connected}, or 0 for never. */
    private final AtomicLongArray times = new AtomicLongArray(SLOTS + 1);

    public AckTimes(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.connected = nanoTime.getAsLong() - 1;
    }

    /** Call it before the client can have the message. */
    public void delivered(Content message) {
        Slice payload = message.payloadInArray();
        if (payload == null || payload.isEmpty() || payload.at(0) != '{') {
            return;
        }
        if (payload.startsWith(PUBLISH_ACK)) {
            note(slot(payload, PUBLISH_ACK.length, '"'));
        } else if (payload.startsWith(TYPED)) {
            for (byte[] prefix : OTHER_ACKS) {
                if (payload.startsWith(prefix)) {
                    note(ANY);
                }
            }
        }
    }

    private void note(int slot) {
        times.accumulateAndGet(slot, nanoTime.getAsLong() - connected, Math::max);
    }

    /**
     * Adds a header of {@link ReadMarks} to a direct get, and leaves other requests alone.
     *
     * @param imported whether a service import takes a subject; an imported API can have any prefix
     */
    public void mark(Slice subject, Content request, Predicate<String> imported) {
        int name = startOfName(subject, imported);
        if (name < 0) {
            return;
        }
        long acked = Math.max(times.get(slot(subject, name, '.')), times.get(ANY));
        long age = nanoTime.getAsLong() - connected - acked;
        if (acked > 0 || age < YOUNG_NANOS) {
            add(request, acked > 0 ? ReadMarks.ACKED : ReadMarks.CONNECTED, age);
        }
    }

    /** As {@link #mark}, for a client behind a leaf link, whose acknowledgements may have taken another link. */
    public static void markUnknown(Slice subject, Content request, Predicate<String> imported) {
        if (startOfName(subject, imported) >= 0) {
            add(request, ReadMarks.CONNECTED, 0);
        }
    }

    private static void add(Content request, String header, long age) {
        request.setHeaders(HeaderBlock.with(request.headers().toArray(), header, Long.toString(age)));
    }

    private static int startOfName(Slice subject, Predicate<String> imported) {
        for (int i = 0; i + GET.length < subject.length(); i++) {
            int at = subject.offset() + i;
            if (subject.at(i + 1) == 'D' && Arrays.equals(subject.bytes(), at, at + GET.length, GET, 0, GET.length)) {
                return subject.startsWith(JETSTREAM) || imported.test(subject.text()) ? i + GET.length : -1;
            }
        }
        return -1;
    }

    private static int slot(Slice text, int from, char end) {
        int hash = 0;
        for (int i = from; i < text.length() && text.at(i) != end; i++) {
            if (text.at(i) == '\\') {
                return ANY;
            }
            hash = 31 * hash + text.at(i);
        }
        return Math.floorMod(hash, SLOTS);
    }

    private static byte[] response(String request) {
        return ("{\"type\":\"io.nats.jetstream.api.v1.stream_" + request + "_response\"").getBytes(US_ASCII);
    }
}
