package io.penstock.jetstream.mqtt.retained;

import io.penstock.broker.mqtt.port.MqttMessage;
import io.penstock.broker.mqtt.port.RetainedPage;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.mqtt.link.LinkClient;
import io.penstock.jetstream.state.header.HeaderEdits;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.mqtt.MqttStreams;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** An account's retained messages, wherever their stream is led. Calls keep their order. Owned by the context's loop. */
public final class RetainedClient {
    /** The outcome is unknown, and the caller may try again. */
    public static final ApiError UNAVAILABLE = JsError.CLUSTER_NOT_AVAIL.of();

    /** Long enough for an election. */
    private static final long TIMEOUT_NANOS = 15_000_000_000L;

    private final LinkClient link;
    private long delays;

    public RetainedClient(AccountContext account) {
        this(account, () -> {});
    }

    /** @param searching runs repeatedly while a request waits and no leader is known */
    public RetainedClient(AccountContext account, Runnable searching) {
        this.link = new LinkClient(account, MqttStreams.RETAINED, new LinkClient.Listener() {
            @Override
            public void searching() {
                searching.run();
            }
        });
    }

    /**
     * Replaces the subject's message, or deletes it if the payload is empty.
     *
     * @param ttlSeconds 0 or less for no expiry
     * @param done gets null once the change is on disk; it may be called before this returns
     */
    public void store(String subject, byte[] headers, byte[] payload, long ttlSeconds, Consumer<ApiError> done) {
        store(subject, headers, payload, ttlSeconds, () -> true, done);
    }

    /** @param wanted once it is false, the change is not sent or repeated, and {@code done} may never be called */
    public void store(
            String subject,
            byte[] headers,
            byte[] payload,
            long ttlSeconds,
            BooleanSupplier wanted,
            Consumer<ApiError> done) {
        if (link.isFull()) {
            done.accept(JsError.STREAM_TOO_MANY_REQUESTS.of());
            return;
        }
        ByteWriter out = new ByteWriter(64 + subject.length() + headers.length + payload.length);
        if (payload.length == 0) {
            out.u8(RetainedWire.DELETE).latin(subject);
        } else {
            byte[] stored = ttlSeconds > 0
                    ? HeaderEdits.set(headers, RetainedWire.TTL_HEADER, Long.toString(ttlSeconds))
                    : headers;
            out.u8(RetainedWire.STORE).latin(subject).block(stored).raw(payload, 0, payload.length);
        }
        link.ask(
                out.toBytes(),
                TIMEOUT_NANOS,
                wanted,
                reply -> done.accept(reply == null ? UNAVAILABLE : RetainedWire.readOutcome(reply)));
    }

    /**
     * Makes the reads of all nodes wait for a message that may be stored soon; see {@link ReadDelays}.
     *
     * @param needsRoom unless null, a message for which the stream must have room
     * @param done gets what ends the delay, or else an error
     */
    public void delayReads(MqttMessage needsRoom, BiConsumer<Runnable, ApiError> done) {
        long number = ++delays;
        Runnable end = () ->
                link.ask(delay(">", RetainedWire.END_DELAY, number).toBytes(), ReadDelays.MAX_DELAY_NANOS, _ -> {});
        ByteWriter begin = needsRoom == null
                ? delay(">", RetainedWire.BEGIN_DELAY, number)
                : delay(needsRoom.subject(), RetainedWire.BEGIN_DELAY, number).varint(needsRoom.size());
        link.ask(begin.toBytes(), TIMEOUT_NANOS, reply -> {
            ApiError error = reply == null ? UNAVAILABLE : RetainedWire.readOutcome(reply);
            done.accept(error == null ? end : null, error);
        });
    }

    private static ByteWriter delay(String subject, int change, long number) {
        return readRequest(subject, RetainedPage.Cursor.BOUNDS).u8(change).varint(number);
    }

    private static ByteWriter readRequest(String pattern, RetainedPage.Cursor from) {
        ByteWriter out = new ByteWriter(32 + pattern.length());
        return RetainedWire.cursor(out.u8(RetainedWire.READ).latin(pattern), from);
    }

    /** @param done gets null if the stream is unavailable */
    public void read(String pattern, RetainedPage.Cursor from, Consumer<RetainedPage> done) {
        link.ask(
                readRequest(pattern, from).toBytes(),
                TIMEOUT_NANOS,
                reply -> done.accept(reply == null || !reply.hasMore() ? null : RetainedWire.readPage(reply)));
    }

    /** Fails the unanswered calls. The client may be used again. */
    public void close() {
        link.close();
    }
}
