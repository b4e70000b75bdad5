package io.penstock.jetstream.mqtt.leader;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.penstock.broker.Management;
import io.penstock.broker.mqtt.port.MqttMessage;
import io.penstock.broker.routing.ManagementSubjects;
import io.penstock.jetstream.account.Advisories;
import io.penstock.jetstream.account.Interest;
import io.penstock.jetstream.account.Messages;
import io.penstock.jetstream.account.StreamFinder;
import io.penstock.jetstream.state.header.HeaderEdits;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.mqtt.MqttHeaders;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/** Routes the live copies of the leader's own messages, and awaits the tenant's stream that takes each. */
final class LiveCopies {
    private static final long MAX_WAIT_NANOS = 4_000_000_000L;
    private static final long MAX_HELD_BYTES = 16 << 20;
    private static final int OVERHEAD_BYTES = 512;
    private static final ApiError NO_ANSWER =
            new ApiError(503, JsError.CLUSTER_NOT_AVAIL.code(), "the stream that takes this subject does not answer");
    static final ApiError NO_CATALOG = new ApiError(
            503,
            JsError.CLUSTER_NOT_AVAIL.code(),
            "cannot tell whether a stream takes this subject: the cluster or one of the account's regions does not answer");

    private record PubAck(@JsonProperty("error") ApiError error) {}

    private static final class Awaited {
        Consumer<ApiError> done;
        Runnable cancelTimeout = () -> {};
        Runnable cancelSearch = () -> {};
        boolean hasStream;
    }

    private final QueueContext queue;
    private final StreamFinder streams;
    private final Interest interest;
    private final String inbox;
    private final Map<String, Awaited> byReply = new HashMap<>();
    private long count;
    private long heldBytes;

    LiveCopies(QueueContext queue) {
        this.queue = queue;
        this.streams = new StreamFinder(queue.account());
        this.interest = new Interest(queue.account(), queue.stream().group());
        this.inbox = ManagementSubjects.STREAM_REPLY_PREFIX
                + Advisories.id(queue.stream().group().random()) + ".";
    }

    void start() {
        interest.only(Map.of(
                inbox + "*",
                Messages.onLoop(queue.stream().group().loop(), (reply, _, answer) -> settle(reply, errorIn(answer)))));
    }

    void stop() {
        interest.none();
        byReply.values().forEach(awaited -> awaited.cancelSearch.run());
    }

    /** Whether so much is held that the caller must not begin further messages. */
    boolean isFull() {
        return heldBytes >= MAX_HELD_BYTES;
    }

    /** Charges for a message that waits, of which the caller keeps so many bytes. Returns what ends the charge. */
    Runnable hold(int bytes) {
        charge(bytes + OVERHEAD_BYTES);
        return () -> charge(-bytes - OVERHEAD_BYTES);
    }

    private void charge(int bytes) {
        heldBytes += bytes;
        queue.charge(bytes);
    }

    /** @param done gets null if the stream has stored the message or no stream takes it; may run before this returns */
    void route(MqttMessage message, boolean queued, Consumer<ApiError> done) {
        // On an API subject, the reserved reply would make the message pass for a request of the control plane.
        if (Management.isApi(message.subject())) {
            queue.route(message, queued, null);
            done.accept(null);
            return;
        }
        String reply = inbox + ++count;
        queue.route(message, queued, reply);
        await(message.subject(), reply, () -> {}, done);
    }

    /** As {@link #route}, for a message that was routed before. It is sent only if a stream takes it. */
    void repeat(MqttMessage message, Consumer<ApiError> done) {
        String reply = inbox + ++count;
        MqttMessage marked = new MqttMessage(
                message.subject(), HeaderEdits.set(message.headers(), MqttHeaders.REPEATED, "1"), message.payload());
        await(message.subject(), reply, () -> queue.route(marked, true, reply), done);
    }

    private void await(String subject, String reply, Runnable ifStream, Consumer<ApiError> done) {
        Awaited awaited = new Awaited();
        awaited.done = done;
        byReply.put(reply, awaited);
        awaited.cancelSearch = streams.find(subject, found -> {
            awaited.hasStream = found;
            if (found && queue.isOpen()) {
                ifStream.run();
            } else {
                settle(reply, null);
            }
        });
        if (byReply.containsKey(reply)) {
            awaited.cancelTimeout =
                    queue.later(MAX_WAIT_NANOS, () -> settle(reply, awaited.hasStream ? NO_ANSWER : NO_CATALOG));
        }
    }

    private void settle(String reply, ApiError error) {
        Awaited awaited = queue.isOpen() ? byReply.remove(reply) : null;
        if (awaited != null) {
            awaited.cancelTimeout.run();
            awaited.cancelSearch.run();
            awaited.done.accept(error);
        }
    }

    /** A status message has no body. */
    private static ApiError errorIn(byte[] answer) {
        try {
            return answer.length == 0
                    ? NO_ANSWER
                    : JetStreamJson.read(answer, PubAck.class, false).error();
        } catch (InvalidJsonException _) {
            return NO_ANSWER;
        }
    }
}
