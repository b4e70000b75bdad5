package io.penstock.movein.move;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.impl.Headers;
import io.penstock.movein.plan.ConsumerMove;
import io.penstock.movein.plan.Marks;
import io.penstock.movein.plan.StreamConfigs;
import io.penstock.movein.server.Deadline;
import io.penstock.movein.server.MoveException;
import io.penstock.movein.server.Server;
import io.penstock.protocol.jetstream.JsError;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** All changes that the command makes at the origin. None removes a message, a consumer or a stream. */
final class OriginStream {
    private static final Duration POLL = Duration.ofMillis(50);
    private static final Pattern LAST_SEQUENCE = Pattern.compile("wrong last sequence: (\\d{1,18})");

    private final Server origin;
    private final String name;
    private final boolean queue;

    OriginStream(Server origin, String name, boolean queue) {
        this.origin = origin;
        this.name = name;
        this.queue = queue;
    }

    JsonNode info() {
        return origin.stream(name);
    }

    List<JsonNode> consumers() {
        return origin.consumers(name).stream()
                .filter(consumer -> ConsumerMove.moves(consumer, queue))
                .toList();
    }

    /** Answers whether the stream has any. */
    boolean pauseConsumers() {
        List<JsonNode> consumers = consumers();
        for (JsonNode consumer : consumers) {
            if (!consumer.path("paused").asBoolean()) {
                TargetConsumers.pause(origin, consumer, Marks.PAUSED_UNTIL.toString());
            }
        }
        return !consumers.isEmpty();
    }

    /**
     * Waits until the workers have finished what they hold, or none has acknowledged anything for {@code patience}.
     *
     * @param least how long to wait also when nothing is pending
     * @param waiting is told how many acknowledgements are missing at first, if any
     */
    void awaitAcks(Duration least, Duration patience, LongConsumer waiting) {
        Deadline earliest = Deadline.in(least);
        Deadline silence = Deadline.in(patience);
        long pending = pendingAcks();
        if (pending > 0) {
            waiting.accept(pending);
        }
        while ((pending > 0 && silence.pause(POLL)) || earliest.pause(POLL)) {
            long left = pendingAcks();
            silence = left < pending ? Deadline.in(patience) : silence;
            pending = Math.min(pending, left);
        }
    }

    private long pendingAcks() {
        return consumers().stream()
                .mapToLong(consumer -> consumer.path("num_ack_pending").asLong())
                .sum();
    }

    /** Takes the stream's subjects away, unless an earlier run has. Answers its new info. */
    JsonNode stopWrites(JsonNode info, long compared) {
        return Marks.isStopped(info) ? info : update(StreamConfigs.stopped(info, Instant.now(), compared));
    }

    /**
     * Waits for the publishes that were still queued when the subjects were taken away. A publish that must be refused goes
     * through the same queue, so its answer comes after theirs.
     */
    void awaitQueued(boolean acknowledges) {
        Headers impossible = new Headers().put("Nats-Expected-Last-Sequence", Long.toString(1L << 62));
        Deadline deadline = Deadline.in(origin.timeout());
        long told = 0;
        while (acknowledges) {
            JsonNode error = Server.parse(origin.request(
                            StreamConfigs.parkedSubject(name), impossible, new byte[0], origin.timeout()))
                    .path("error");
            // A cluster leaves the number out while publishes are being replicated.
            if (error.isObject()
                    && error.path("err_code").asInt() != JsError.STREAM_WRONG_LAST_SEQUENCE_CONSTANT.code()) {
                Matcher number = LAST_SEQUENCE.matcher(error.path("description").asText());
                told = number.find() ? Long.parseLong(number.group(1)) : 0;
                break;
            }
            if (!deadline.pause(POLL)) {
                throw new MoveException("the origin does not answer on " + StreamConfigs.parkedSubject(name)
                        + "; the user needs the permission to publish there");
            }
        }
        long stored = info().at("/state/last_seq").asLong();
        while (stored < told) {
            if (!deadline.pause(POLL)) {
                throw new MoveException("the origin has accepted sequence " + told + " but not stored it");
            }
            stored = info().at("/state/last_seq").asLong();
        }
    }

    /** Undoes {@link #stopWrites} and {@link #pauseConsumers}. */
    void resume() {
        JsonNode info = info();
        if (Marks.isStopped(info)) {
            update(StreamConfigs.resumed(info));
        }
        consumers().stream().filter(Marks::isHeld).forEach(consumer -> TargetConsumers.pause(origin, consumer, null));
    }

    void markMoved() {
        update(StreamConfigs.moved(info(), Instant.now()));
    }

    private JsonNode update(JsonNode config) {
        return origin.api("STREAM.UPDATE." + name, config);
    }
}
