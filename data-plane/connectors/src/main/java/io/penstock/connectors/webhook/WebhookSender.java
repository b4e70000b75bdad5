package io.penstock.connectors.webhook;

import io.penstock.connectorapi.Cause;
import io.penstock.connectors.spi.ConnectorContext;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.connectors.stream.Destination;
import io.penstock.connectors.stream.Header;
import io.penstock.connectors.stream.OutboundMessage;
import io.penstock.connectors.stream.PercentEncoding;
import io.penstock.connectors.stream.StreamReader;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** Posts a batch in order with a bounded number of open requests. After a failure it starts no further one. */
final class WebhookSender implements Destination {
    /** How often the host is resolved and tried again, also while there is nothing to send. */
    private static final Duration LOCATE_INTERVAL = Duration.ofSeconds(30);

    private final ConnectorContext context;
    private final Endpoint endpoint;
    private long nextLocate = System.nanoTime();
    private Duration retryAfter = Duration.ZERO;

    /** Has either an answer or an error. */
    private record Completion(OutboundMessage message, Answer answer, Throwable error) {}

    WebhookSender(ConnectorContext context, Endpoint endpoint) {
        this.context = context;
        this.endpoint = endpoint;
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
    public void send(StreamReader reader) throws InterruptedException {
        Queue<OutboundMessage> waiting = new ArrayDeque<>(reader.unsettled());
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
        } else if (answer.rejectsMessage()) {
            reader.reject(completion.message(), "the endpoint answered " + answer.status());
        } else {
            retryAfter = Collections.max(List.of(retryAfter, answer.pause(Instant.now())));
            throw answer.failure();
        }
    }

    /** The message's own headers get a prefix, so that a publisher cannot set those of HTTP or of the signature. */
    private static List<Header> httpHeaders(OutboundMessage message) {
        List<Header> headers = new ArrayList<>();
        Header contentType = Header.of(Header.CONTENT_TYPE, "application/octet-stream");
        for (Header header : message.headers()) {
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
