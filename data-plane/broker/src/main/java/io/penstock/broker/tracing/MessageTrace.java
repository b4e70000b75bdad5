package io.penstock.broker.tracing;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.internal.StreamTrace;
import io.penstock.broker.memory.MemoryShare;
import io.penstock.protocol.Subjects;
import java.util.concurrent.atomic.AtomicBoolean;

/** The trace of a message on this node, as seen from the account that the message is in now. Subjects are wire bytes. */
public final class MessageTrace {
    /** Publishes the event in the account where the message entered this node. */
    @FunctionalInterface
    public interface Sink {
        void publish(byte[] headers, byte[] body);
    }

    /**
     * How a message entered this node.
     *
     * @param size bytes of headers and payload
     */
    public record Ingress(Peer from, String account, String subject, TraceHeaders headers, int size) {}

    private final TraceEvent event;
    private final String account;
    private final String hop;
    private final boolean only;
    private final String destination;

    private MessageTrace(TraceEvent event, String account, String hop, boolean only, String destination) {
        this.event = event;
        this.account = account;
        this.hop = hop;
        this.only = only;
        this.destination = destination;
    }

    /** @param memory is charged while the event waits for a stream */
    public static MessageTrace start(
            ObjectNode server, Ingress ingress, String destination, MemoryShare memory, Sink sink) {
        TraceHeaders headers = ingress.headers();
        TraceEvent event = new TraceEvent(server, headers, ingress.size(), memory, sink);
        event.add(step("in", ingress.from())
                .put("acc", ingress.account())
                .put("subj", Subjects.toUtf8(ingress.subject())));
        String hop = ingress.from().kind() == Peer.Kind.CLIENT ? null : headers.hop();
        return new MessageTrace(event, ingress.account(), hop, headers.isOnly(), destination);
    }

    private static ObjectNode step(String type, Peer peer) {
        ObjectNode step = TraceEvent.step(type).put("kind", peer.kind().code).put("cid", peer.id());
        return put(step, "name", peer.name());
    }

    private static ObjectNode put(ObjectNode step, String field, String value) {
        return value == null || value.isEmpty() ? step : step.put(field, value);
    }

    /** Whether the message must reach no client and no stream. */
    public boolean isOnly() {
        return only;
    }

    /** The subject in the present account on which the events of other servers reach the requester. */
    public String destination() {
        return destination;
    }

    /** The same trace in another account, where {@code route} leads back to {@link #destination}. */
    public MessageTrace continuedAt(String route) {
        return new MessageTrace(event, account, hop, only, route);
    }

    /** Whether further steps are left out. */
    public boolean isFull() {
        return event.isFull();
    }

    public void refused(String error) {
        event.failIngress(Subjects.toUtf8(error));
    }

    public void mapped(String to) {
        event.add(TraceEvent.step("sm").put("to", Subjects.toUtf8(to)));
    }

    public void exported(String importer, String to) {
        event.add(TraceEvent.step("se").put("acc", importer).put("to", Subjects.toUtf8(to)));
    }

    public void imported(String exporter, String from, String to) {
        event.add(TraceEvent.step("si")
                .put("acc", exporter)
                .put("from", Subjects.toUtf8(from))
                .put("to", Subjects.toUtf8(to)));
    }

    /**
     * @param queue null for none
     * @param error null when the client gets the message
     */
    public void sentToClient(Peer client, String itsAccount, String pattern, String queue, String error) {
        ObjectNode step = egress(client, itsAccount).put("sub", Subjects.toUtf8(pattern));
        put(step, "queue", queue == null ? null : Subjects.toUtf8(queue));
        event.add(put(step, "error", error));
    }

    /** The servers that were sent the message and will send an event. */
    public int hops() {
        return event.hops();
    }

    /** The value of {@link TraceHeaders#HOP} for the next server. */
    public String nextHop() {
        return (hop == null ? "" : hop + ".") + (hops() + 1);
    }

    /**
     * @param itsAccount null for a route
     * @param error null when the server gets the message with {@link #nextHop}
     */
    public void sentToServer(Peer server, String itsAccount, String error) {
        ObjectNode step = egress(server, itsAccount);
        event.add(error == null ? step.put("hop", nextHop()) : step.put("error", error));
        if (error == null) {
            event.countHop();
        }
    }

    private ObjectNode egress(Peer peer, String itsAccount) {
        return put(step("eg", peer), "acc", account.equals(itsAccount) ? null : itsAccount);
    }

    public StreamTrace reached(String stream) {
        ObjectNode step = TraceEvent.step("js").put("stream", stream);
        event.add(step);
        event.awaitStream();
        return new StreamStep(step);
    }

    /** Ends the routing of the message on this node. */
    public void routed() {
        event.routed();
    }

    private final class StreamStep implements StreamTrace {
        private final ObjectNode step;
        private final AtomicBoolean reported = new AtomicBoolean();

        StreamStep(ObjectNode step) {
            this.step = step;
        }

        @Override
        public boolean isOnly() {
            return only;
        }

        @Override
        public void taken(String subject, boolean noInterest) {
            ObjectNode outcome = step.objectNode().put("subject", Subjects.toUtf8(subject));
            report(noInterest ? outcome.put("nointerest", true) : outcome);
        }

        @Override
        public void refused(String error) {
            report(step.objectNode().put("error", error));
        }

        private void report(ObjectNode outcome) {
            if (!reported.getAndSet(true)) {
                event.streamReported(step, outcome);
            }
        }
    }
}
