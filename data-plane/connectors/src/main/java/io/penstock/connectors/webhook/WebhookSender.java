package io.penstock.connectors.webhook;

import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.Definition;
import io.penstock.connectors.spi.ConnectorContext;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.connectors.stream.Destination;
import io.penstock.connectors.stream.Header;
import io.penstock.connectors.stream.OutboundMessage;
import io.penstock.connectors.stream.PercentEncoding;
import io.penstock.connectors.stream.Place;
import io.penstock.connectors.stream.StreamReader;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** Posts a batch in order with a bounded number of open requests. After a failure it starts no further one. */
final class WebhookSender implements Destination {
    /** A wrong secret or content type must not turn the whole backlog into dead letters. */
    static final int MAX_DEAD_LETTERS_IN_A_ROW = 10;

    /** How often the host is resolved and tried again, also while there is nothing to send. */
    private static final Duration LOCATE_INTERVAL = Duration.ofSeconds(30);

    private final ConnectorContext context;
    private final Endpoint endpoint;
    private final Place place;
    private int refusedInARow;
    private long nextLocate = System.nanoTime();
    private Duration retryAfter = Duration.ZERO;

    /** Has either an answer or an error. */
    private record Completion(OutboundMessage message, Answer answer, Throwable error) {}

    WebhookSender(ConnectorContext context, Endpoint endpoint) {
        this.context = context;
        this.endpoint = endpoint;
        this.place = Place.named(context.definition().webhook().origin());
    }

    static Header defaultContentType(Definition definition) {
        return Header.of(
                Header.CONTENT_TYPE,
                Objects.requireNonNullElse(definition.webhook().contentType(), "application/octet-stream"));
    }

    @Override
    public Place place() {
        return place;
    }

    @Override
    public void connect() throws InterruptedException {
        retryAfter = Duration.ZERO;
        if (System.nanoTime() - nextLocate >= 0) {
            endpoint.locate();
            nextLocate = System.nanoTime() + LOCATE_INTERVAL.toNanos();
        }
    }

    @Override
    public void send(List<OutboundMessage> messages, StreamReader reader) throws InterruptedException {
        Queue<OutboundMessage> waiting = new ArrayDeque<>(messages);
        BlockingQueue<Completion> completions = new LinkedBlockingQueue<>();
        ConnectorException failure = null;
        int open = 0;
        while (open > 0 || !waiting.isEmpty()) {
            if (!waiting.isEmpty() && open < context.definition().webhook().concurrency()) {
                OutboundMessage message = waiting.remove();
                var _ = endpoint.post(message.id(), httpHeaders(message), message.payload())
                        .whenComplete((answer, error) -> completions.add(new Completion(message, answer, error)));
                open++;
                continue;
            }
            try {
                open--;
                settle(completions.take(), reader);
            } catch (ConnectorException e) {
                failure = failure == null || e.category() == Cause.STREAM ? e : failure;
            }
            if (failure != null || context.stop().isRequested()) {
                waiting.clear();
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    @Override
    public Duration retryAfter() {
        return retryAfter;
    }

    private void settle(Completion completion, StreamReader reader) {
        Answer answer = completion.answer();
        if (answer == null) {
            nextLocate = System.nanoTime();
            throw Endpoint.explain(completion.error());
        } else if (answer.isSuccess()) {
            reader.ack(List.of(completion.message()));
            context.progress().copied(1);
            refusedInARow = 0;
        } else if (answer.rejectsMessage()) {
            reject(completion.message(), answer, reader);
        } else {
            retryAfter = Collections.max(List.of(retryAfter, answer.pause(Instant.now())));
            throw answer.failure();
        }
    }

    /** A skip or any other restart of the connector begins a new count. */
    private void reject(OutboundMessage message, Answer answer, StreamReader reader) {
        String reason = "the endpoint answered " + answer.status();
        if (!answer.mayRejectEveryMessage()) {
            reader.reject(message, reason);
        } else if (context.definition().onError() == Definition.OnError.STALL) {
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

    /** The message's own headers get a prefix, so that a publisher cannot set those of HTTP or of the signature. */
    private List<Header> httpHeaders(OutboundMessage message) {
        List<Header> headers = new ArrayList<>();
        Header contentType = defaultContentType(context.definition());
        for (Header header : message.headers(place)) {
            if (header.name().equals(Header.SUBJECT)) {
                headers.add(Header.of(Header.SUBJECT, PercentEncoding.encode(header.value(), "")));
            } else if (header.name().equals(Header.ID) || header.name().equals(Header.VIA)) {
                headers.add(header);
            } else if (!header.isPlain()) {
                headers.add(Header.of(Header.ESCAPED, header.escape()));
            } else if (header.name().equalsIgnoreCase(Header.CONTENT_TYPE)) {
                contentType = header;
            } else {
                headers.add(new Header(Header.ESCAPED + "-" + header.name(), header.value()));
            }
        }
        headers.add(contentType);
        return headers;
    }
}
