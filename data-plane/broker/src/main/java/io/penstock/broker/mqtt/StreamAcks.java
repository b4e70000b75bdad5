package io.penstock.broker.mqtt;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.netty.util.concurrent.ScheduledFuture;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.mqtt.port.Failure;
import io.penstock.broker.routing.ManagementSubjects;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.OwnError;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;

/** Awaits the acknowledgements of a tenant's streams for one connection's publishes. On the connection's loop. */
final class StreamAcks {
    static final Refusal NO_ANSWER =
            new Refusal(Reason.SERVER_BUSY, "the stream that takes this topic does not answer");

    private static final Set<Integer> SCHEMA_ERRORS = Set.of(
            OwnError.SCHEMA_VIOLATION.code(), OwnError.SCHEMA_UNKNOWN_ID.code(), OwnError.SCHEMA_TOO_COSTLY.code());

    record PubAck(@JsonProperty("error") ApiError error) {}

    private record Awaited(Consumer<Refusal> done, ScheduledFuture<?> timeout) {}

    private final AttachedClient client;
    private final Map<String, Awaited> byReply = new HashMap<>();
    private InternalClient.InternalSubscription subscription;
    private String inbox;
    private long count;

    StreamAcks(AttachedClient client) {
        this.client = client;
    }

    /** Returns the reply subject for one message. {@code done} gets null if the stream stored it. */
    String expect(Consumer<Refusal> done) {
        if (subscription == null) {
            inbox = ManagementSubjects.STREAM_REPLY_PREFIX
                    + Long.toHexString(UUID.randomUUID().getLeastSignificantBits()) + ".";
            subscription = client.connection()
                    .account()
                    .internalClient(ConnectionKind.JETSTREAM)
                    .subscribe(inbox + "*", message -> {
                        byte[] answer = new byte[message.payloadLength()];
                        message.copyPayload(answer, 0);
                        String reply = message.subject();
                        client.events().execute(() -> settle(reply, refusalIn(answer)));
                    });
        }
        String reply = inbox + ++count;
        byReply.put(
                reply,
                new Awaited(
                        done, client.events().after(client.options().apiTimeout(), () -> settle(reply, NO_ANSWER))));
        return reply;
    }

    /** Gives a message its outcome, unless it has one. */
    void settle(String reply, Refusal refusal) {
        Awaited awaited = byReply.remove(reply);
        if (awaited != null) {
            awaited.timeout.cancel(false);
            awaited.done.accept(refusal);
        }
    }

    private static Refusal refusalIn(byte[] answer) {
        if (new String(answer, StandardCharsets.ISO_8859_1).startsWith("{\"stream\":")) {
            return null;
        }
        ApiError error = errorIn(answer);
        if (error == null) {
            return NO_ANSWER;
        }
        Reason reason = SCHEMA_ERRORS.contains(error.errCode()) ? Reason.PAYLOAD_INVALID : Reason.of(Failure.of(error));
        return new Refusal(reason, error.description());
    }

    /** Returns null for a status message, which has no body. */
    private static ApiError errorIn(byte[] answer) {
        try {
            return answer.length == 0
                    ? null
                    : JetStreamJson.readOne(answer, PubAck.class).error();
        } catch (InvalidJsonException _) {
            return null;
        }
    }

    void close() {
        byReply.values().forEach(awaited -> awaited.timeout.cancel(false));
        byReply.clear();
        if (subscription != null) {
            subscription.close();
        }
    }
}
