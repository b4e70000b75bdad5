package io.penstock.jetstream.api.stream;

import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.loop.ArchiveFetch;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.header.HeaderEdits;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.MessageGetRequest;
import io.penstock.storage.DamagedMessageException;
import io.penstock.storage.ReadFailedException;
import io.penstock.storage.StoredMessage;
import java.util.List;

/** Sends the messages and the status of one direct get, and counts them against the request's limits. */
final class DirectReply {

    private static final int STEP_MESSAGES = 1024;
    static final int STEP_BYTES = 1 << 20;

    /** A republished message has these headers already. Clients that read the first value would get a wrong revision. */
    private static final List<String> OWN_HEADERS = List.of(
            "Nats-Stream",
            "Nats-Subject",
            "Nats-Sequence",
            "Nats-Time-Stamp",
            "Nats-Last-Sequence",
            "Nats-Num-Pending");

    private final ApiCall call;
    private final StreamMachine stream;
    private final boolean noHeaders;
    private final int maxMessages;
    private final long maxBytes;
    private int messages;
    private long bytes;
    private long last;
    private int stepMessages;
    private long stepBytes;

    /** The sequence that was last read ahead off the loop. */
    private long prefetched;

    DirectReply(ApiCall call, StreamMachine stream, MessageGetRequest request, long maxPending) {
        this.call = call;
        this.stream = stream;
        this.noHeaders = request.noHdr();
        this.maxMessages = request.batch() > 0 ? request.batch() : Integer.MAX_VALUE;
        this.maxBytes = request.maxBytes() > 0 ? request.maxBytes() : maxPending;
    }

    static void status(ApiCall call, String status, String lines) {
        call.account().send(call.reply(), null, Headers.status(status, lines), Headers.NONE);
    }

    void status(String status) {
        status(call, status, "");
    }

    void failed(RuntimeException cause) {
        switch (cause) {
            case ReadFailedException e -> status("500 " + e.description());
            case DamagedMessageException e -> status("500 " + e.description());
            case JsException e -> status("503");
            default -> throw cause;
        }
    }

    boolean isEmpty() {
        return messages == 0;
    }

    boolean isFull() {
        return isFull(messages, bytes);
    }

    /** Whether the request wants no further message after so many. */
    boolean isFull(int count, long size) {
        return count >= maxMessages || size >= maxBytes;
    }

    /** What a message counts towards the request's {@code max_bytes}. */
    static long size(StoredMessage message) {
        return (long) message.subject().length() + message.headers().length + message.payload().length;
    }

    /** Whether the present step has sent enough. The count then begins anew. */
    boolean endsStep() {
        if (stepMessages < STEP_MESSAGES && stepBytes < STEP_BYTES) {
            return false;
        }
        stepMessages = 0;
        stepBytes = 0;
        return true;
    }

    /** What must run off the loop before the message is loaded; null when nothing. */
    Runnable prefetch(long sequence) {
        if (sequence == prefetched) {
            return null;
        }
        prefetched = sequence;
        return ArchiveFetch.diskRead(stream.store(), sequence);
    }

    /** Sends one message of several; {@code pending} are left behind it. */
    void next(StoredMessage message, long pending) {
        send(message, progress(pending));
        long size = size(message);
        last = message.sequence();
        messages++;
        bytes += size;
        stepMessages++;
        stepBytes += size;
    }

    void end(long pending, String lines) {
        status(call, "204 EOB", progress(pending) + lines);
    }

    private String progress(long pending) {
        return "Nats-Num-Pending: " + pending + "\r\nNats-Last-Sequence: " + last + "\r\n";
    }

    void send(StoredMessage m, String more) {
        byte[] headers = Headers.NONE;
        if (!noHeaders) {
            String lines = "Nats-Stream: " + stream.config().name() + "\r\nNats-Subject: "
                    + Subjects.toUtf8(m.subject()) + "\r\nNats-Sequence: " + m.sequence() + "\r\nNats-Time-Stamp: "
                    + GoTime.format(m.timestampNanos()) + "\r\n" + more;
            byte[] stored = m.headers();
            for (int i = 0; stored.length > 0 && i < OWN_HEADERS.size(); i++) {
                stored = HeaderEdits.without(stored, OWN_HEADERS.get(i));
            }
            headers = Headers.append(stored, lines);
        }
        call.account().send(call.reply(), null, headers, m.payload());
    }
}
