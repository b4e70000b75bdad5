package io.penstock.connectors.webhook;

import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.Definition;
import io.penstock.connectors.spi.Connector;
import io.penstock.connectors.spi.ConnectorContext;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.connectors.stream.MessageKey;
import io.penstock.connectors.stream.OutboundMessage;
import io.penstock.connectors.stream.Place;
import io.penstock.connectors.stream.StreamReader;
import io.penstock.protocol.Durations;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Posts messages in a sliding window: each answer makes room for the next call. A failed message holds up the later
 * ones, unless the connector {@linkplain Definition#retriesEachMessage retries each by itself}. Then it waits in the
 * consumer, and takes no memory here.
 *
 * <p>Owned by the connector's thread.
 */
final class WebhookSender {
    /** A wrong secret or content type must not turn the whole backlog into dead letters. */
    static final int MAX_DEAD_LETTERS_IN_A_ROW = 10;

    /** So many new messages that fail in a row may still be one bad batch, with good ones behind it. */
    private static final int MAX_BAD_BATCH = 1_000;

    private static final int HELD_PER_CONNECTION = 16;
    private static final Duration PULL_WAIT = Duration.ofSeconds(2);

    /** How often the sender looks for new messages while calls are open. */
    private static final Duration POLL = Duration.ofMillis(100);

    /** How often the host is resolved and tried again, also while there is nothing to send. */
    private static final Duration LOCATE_INTERVAL = Duration.ofSeconds(30);

    private final ConnectorContext context;
    private final Definition definition;
    private final Endpoint endpoint;
    private final StreamReader reader;
    private final Place place;
    private final Duration timeout;
    private final List<Duration> retryDelays;
    private final Attempts attempts;

    private final Queue<OutboundMessage> waiting = new ArrayDeque<>();
    private final Set<MessageKey> open = new HashSet<>();
    private final BlockingQueue<Completion> completions = new LinkedBlockingQueue<>();

    /** The failed messages that hold up the others. Only they are called. */
    private final NavigableMap<MessageKey, ConnectorException> blocking = new TreeMap<>();

    /** Null while calls may begin. */
    private Pause pause;

    /** Why a message was postponed, if none has been settled since. */
    private ConnectorException lastFailure;

    private int pausesInARow;
    private int newFailuresInARow;
    private int refusedInARow;
    private long nextLocate = System.nanoTime();

    /** Has either an answer or an error. */
    private record Completion(OutboundMessage message, long call, Answer answer, Throwable error) {}

    private record Pause(ConnectorException cause, long end) {
        Duration left() {
            return Duration.ofNanos(Math.max(0, end - System.nanoTime()));
        }
    }

    WebhookSender(ConnectorContext context, Endpoint endpoint, StreamReader reader) {
        this.context = context;
        this.endpoint = endpoint;
        this.reader = reader;
        definition = context.definition();
        Definition.Webhook webhook = definition.webhook();
        place = Place.named(webhook.origin());
        timeout = Durations.parseWithDays(webhook.timeout());
        retryDelays =
                webhook.retryDelays().stream().map(Durations::parseWithDays).toList();
        attempts = new Attempts(webhook.maxAttempts(), InstantSource.system());
    }

    void run() throws InterruptedException {
        if (definition.retriesEachMessage()) {
            reader.takeOverInAnyOrder();
        }
        try {
            while (!context.stop().isRequested()) {
                step();
            }
        } catch (ConnectorException failure) {
            context.progress().failing(failure);
            finishOpenCalls();
            throw failure;
        }
        finishOpenCalls();
        reader.awaitAcks();
    }

    /** The next run would repeat these calls while the endpoint still works on them. */
    private void finishOpenCalls() throws InterruptedException {
        while (!open.isEmpty()) {
            try {
                settle(completions.take());
            } catch (ConnectorException unavailable) {
                // The acknowledgement is lost, so the message comes again.
            }
        }
    }

    private void step() throws InterruptedException {
        if (pause != null && open.isEmpty()) {
            reader.pause(pause.cause(), pause.left());
            pause = null;
            return;
        }
        if (pause != null && pause.left().isZero()) {
            pause = null;
        }
        if (pause == null && open.size() < window()) {
            try {
                beginCalls();
            } catch (ConnectorException failure) {
                rethrowIfStream(failure);
                backOff(failure, Duration.ZERO);
            }
        }
        Completion done = open.isEmpty() ? null : completions.poll(POLL.toNanos(), TimeUnit.NANOSECONDS);
        for (; done != null; done = completions.poll()) {
            settle(done);
        }
    }

    private int window() {
        return newFailuresInARow < MAX_BAD_BATCH ? definition.webhook().concurrency() : 1;
    }

    private void beginCalls() throws InterruptedException {
        if (System.nanoTime() - nextLocate >= 0) {
            endpoint.locate();
            nextLocate = System.nanoTime() + LOCATE_INTERVAL.toNanos();
        }
        if (waiting.isEmpty()) {
            refill();
        }
        if (waiting.isEmpty() && open.isEmpty()) {
            reportIdle();
        }
        while (!waiting.isEmpty() && open.size() < window()) {
            OutboundMessage message = waiting.remove();
            long call = attempts.begin();
            var _ = endpoint.post(
                            message.id(), RequestHeaders.of(message, definition, place), message.payload(), timeout)
                    .whenComplete((answer, error) -> completions.add(new Completion(message, call, answer, error)));
            open.add(message.key());
        }
    }

    private void refill() throws InterruptedException {
        reader.awaitAcks();
        if (blocking.isEmpty() && reader.unsettled().size() == open.size()) {
            reader.pull(
                    HELD_PER_CONNECTION * definition.webhook().concurrency() - open.size(),
                    open.isEmpty() ? PULL_WAIT : Duration.ZERO);
        }
        for (OutboundMessage message : reader.skipLoops(place)) {
            if (!open.contains(message.key()) && (blocking.isEmpty() || blocking.containsKey(message.key()))) {
                waiting.add(message);
            }
        }
    }

    private void reportIdle() {
        pausesInARow = 0;
        if (lastFailure != null && reader.hasPostponed()) {
            context.progress().failing(lastFailure);
        } else {
            context.progress().running();
        }
    }

    private void settle(Completion done) {
        OutboundMessage message = done.message();
        Answer answer = done.answer();
        open.remove(message.key());
        blocking.remove(message.key());
        Duration asked = answer == null ? Duration.ZERO : answer.pause(Instant.now());
        try {
            if (answer == null) {
                nextLocate = System.nanoTime();
                failed(done, Endpoint.explain(done.error()), asked);
            } else if (answer.isSuccess()) {
                succeeded(done);
            } else if (answer.rejectsMessage()) {
                reject(message, answer);
                settled(message);
            } else {
                failed(done, answer.failure(), asked);
            }
        } catch (ConnectorException failure) {
            rethrowIfStream(failure);
            blocking.put(message.key(), failure);
            waiting.clear();
            backOff(
                    blocking.firstEntry().getValue(),
                    failure.kind() == ConnectorException.Kind.RETRY ? asked : Duration.ZERO);
        }
    }

    private void succeeded(Completion done) {
        reader.ack(List.of(done.message()));
        attempts.succeeded(done.message().key(), done.call());
        settled(done.message());
        refusedInARow = 0;
        newFailuresInARow = 0;
        context.progress().copied(1);
    }

    private void settled(OutboundMessage message) {
        attempts.forget(message.key());
        lastFailure = null;
        if (blocking.isEmpty()) {
            pausesInARow = 0;
        }
    }

    /** Throws the failure if later messages must wait. */
    private void failed(Completion done, ConnectorException failure, Duration asked) {
        OutboundMessage message = done.message();
        boolean busy = done.answer() != null && done.answer().isBusy();
        if (context.progress().takeSkip(message.id())) {
            if (definition.onError() == Definition.OnError.DEAD_LETTER) {
                reader.reject(message, "Skipped. " + failure.getMessage());
            } else {
                reader.skip(message);
            }
            settled(message);
        } else if (!definition.retriesEachMessage()) {
            throw failure.at(message.id());
        } else if (!busy && attempts.failed(message.key(), done.call())) {
            reader.reject(message, definition.webhook().maxAttempts() + " attempts failed. " + failure.getMessage());
            settled(message);
        } else {
            Duration delay = retryDelays.get(Math.clamp(message.deliveries() - 1, 0, retryDelays.size() - 1));
            reader.postpone(message, Collections.max(List.of(delay, asked)));
            lastFailure = failure.at(message.id());
            context.progress().failing(lastFailure);
            if (message.deliveries() == 1) {
                slowDown(busy, asked);
            }
        }
    }

    /** Spares a failing endpoint the backlog. Retries cause no pause, or a few bad messages would hold up the good ones. */
    private void slowDown(boolean busy, Duration asked) {
        newFailuresInARow++;
        if (busy || newFailuresInARow >= Attempts.OUTAGE) {
            Duration least =
                    newFailuresInARow < MAX_BAD_BATCH ? Connector.RETRY_PAUSES.first() : Connector.RETRY_PAUSES.max();
            pauseFor(lastFailure, Collections.max(List.of(least, asked)));
        }
    }

    /** Calls that fail together lengthen the next pause only once. */
    private void backOff(ConnectorException failure, Duration asked) {
        Duration least = pause == null ? Connector.RETRY_PAUSES.pause(pausesInARow++) : Duration.ZERO;
        context.progress().failing(failure);
        pauseFor(failure, Collections.max(List.of(least, asked)));
    }

    private void pauseFor(ConnectorException cause, Duration time) {
        Duration left = pause == null ? Duration.ZERO : pause.left();
        pause = new Pause(cause, System.nanoTime() + Math.max(left.toNanos(), time.toNanos()));
    }

    private static void rethrowIfStream(ConnectorException failure) {
        if (failure.category() == Cause.STREAM) {
            throw failure;
        }
    }

    /** A skip or any other restart of the connector begins a new count. */
    private void reject(OutboundMessage message, Answer answer) {
        String reason = "the endpoint answered " + answer.status();
        if (!answer.mayRejectEveryMessage()) {
            reader.reject(message, reason);
        } else if (definition.onError() == Definition.OnError.STALL) {
            reader.reject(message, reason + ". If it refuses every message, check " + answer.advice());
        } else if (refusedInARow < MAX_DEAD_LETTERS_IN_A_ROW) {
            reader.reject(message, reason);
            refusedInARow++;
        } else {
            throw ConnectorException.stallAt(
                    message.id(),
                    Cause.MESSAGE,
                    "After " + refusedInARow + " dead letters in a row, " + reason + " to message "
                            + message.key().sequence() + " too. Check " + answer.advice()
                            + ". If they are right, skip the message, which makes it a dead letter.");
        }
    }
}
