package io.penstock.broker.tracing;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.memory.MemoryShare;
import io.penstock.protocol.Subjects;
import java.nio.charset.StandardCharsets;
import java.time.Instant;

/** The event of one message on one node, which is sent when routing has ended and all streams have reported. Thread-safe. */
final class TraceEvent {
    /** Bytes of the steps of an event. Further steps are left out, and the event says {@code truncated}. */
    static final int MAX_STEP_BYTES = 128 * 1024;

    /** The heap that an event holds while it waits for a stream, as a multiple of its JSON. */
    private static final int HEAP_FACTOR = 8;

    private final ObjectNode json = JsonNodeFactory.instance.objectNode();
    private final ArrayNode steps = json.arrayNode();
    private final ContentEncoding encoding;
    private final MemoryShare memory;
    private final MessageTrace.Sink sink;
    private int stepBytes;
    private final int headerBytes;
    private int hops;
    private boolean full;
    private int streams;
    private long charged;
    private State state = State.ROUTING;

    private enum State {
        ROUTING,
        WAITING,
        SENT
    }

    TraceEvent(ObjectNode server, TraceHeaders headers, int size, MemoryShare memory, MessageTrace.Sink sink) {
        this.encoding = headers.encoding();
        this.memory = memory;
        this.sink = sink;
        json.set("server", server);
        ObjectNode request = json.putObject("request");
        ObjectNode shown = request.putObject("header");
        headers.shown().forEach((name, values) -> {
            ArrayNode list = shown.putArray(Subjects.toUtf8(name));
            values.forEach(value -> list.add(Subjects.toUtf8(value)));
        });
        request.put("msgsize", size);
        this.headerBytes = Math.min(size, TraceHeaders.MAX_SHOWN_BYTES);
    }

    static ObjectNode step(String type) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("type", type)
                .put("ts", Instant.now().toString());
    }

    synchronized boolean isFull() {
        return full;
    }

    /** Adds a step if there is room for it; the first is always added. */
    synchronized void add(ObjectNode step) {
        stepBytes += full ? 0 : step.toString().getBytes(StandardCharsets.UTF_8).length + 1;
        full = stepBytes > MAX_STEP_BYTES;
        if (!full || steps.isEmpty()) {
            steps.add(step);
        }
    }

    synchronized void failIngress(String error) {
        ((ObjectNode) steps.get(0)).put("error", error);
    }

    synchronized int hops() {
        return hops;
    }

    synchronized void countHop() {
        hops++;
    }

    synchronized void awaitStream() {
        streams++;
    }

    void streamReported(ObjectNode step, ObjectNode outcome) {
        byte[] body;
        synchronized (this) {
            step.setAll(outcome);
            body = --streams == 0 && state == State.WAITING ? finish() : null;
        }
        send(body);
    }

    /** An account that is refused the memory gets the event without what the streams report. */
    void routed() {
        byte[] body = null;
        synchronized (this) {
            long cost = (long) HEAP_FACTOR * (stepBytes + headerBytes);
            if (streams > 0 && memory.tryCharge(cost)) {
                charged = cost;
                state = State.WAITING;
            } else {
                body = finish();
            }
        }
        send(body);
    }

    private byte[] finish() {
        state = State.SENT;
        memory.release(charged);
        if (hops > 0) {
            json.put("hops", hops);
        }
        json.set("events", steps);
        if (full) {
            json.put("truncated", true);
        }
        return json.toString().getBytes(StandardCharsets.UTF_8);
    }

    private void send(byte[] body) {
        if (body != null) {
            sink.publish(encoding.headers(), encoding.encode(body));
        }
    }
}
