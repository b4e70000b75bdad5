package io.penstock.movein.move;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.penstock.movein.plan.StreamConfigs;
import io.penstock.movein.server.Deadline;
import io.penstock.movein.server.MoveException;
import io.penstock.movein.server.Server;
import java.time.Duration;
import java.util.List;

/**
 * Reads a range of a stream in order, without headers. It uses a direct consumer, which no limit of consumers counts. It must not
 * be used on a queue, where a delivery can remove the message.
 */
final class StreamReader implements AutoCloseable {
    private static final Duration IDLE = Duration.ofMillis(100);
    private static final Duration SILENCE = Duration.ofSeconds(5);

    private final Server server;
    private final Connection nats;
    private final String name;
    private final List<String> filters;
    private final ObjectNode config;
    private final long through;
    private long position;
    private long deliveries;
    private boolean drained;
    private Subscription subscription;
    private String consumer;

    /** @param stream its info at this server */
    StreamReader(Server server, JsonNode stream, List<String> filters, long after, long through, boolean payloads) {
        this.server = server;
        this.nats = server.withoutHeaders();
        this.name = StreamConfigs.name(stream);
        this.filters = filters;
        this.position = after;
        this.through = through;
        this.config = Server.object()
                .put("deliver_policy", "by_start_sequence")
                .put("ack_policy", "none")
                .put("direct", true)
                .put("headers_only", !payloads)
                .put("flow_control", true)
                .put("idle_heartbeat", Duration.ofSeconds(1).toNanos());
        StreamConfigs.fitReader(config, stream);
        if (!filters.equals(Server.ALL_SUBJECTS)) {
            filters.forEach(config.putArray("filter_subjects")::add);
        }
    }

    /** Null at the end of the range. */
    Message next() {
        Deadline deadline = Deadline.in(server.timeout());
        Deadline silence = Deadline.in(SILENCE);
        while (position < through) {
            if (drained && !server.hasMessage(name, filters, position, through)) {
                break;
            }
            if (deadline.passed()) {
                throw new MoveException(("%s: the %s delivers nothing after sequence %d; the user needs the"
                                + " permission to publish to $JS.FC.>")
                        .formatted(name, server.role(), position));
            }
            Message message = receive();
            drained = message == null;
            if (message != null && message.metaData().consumerSequence() == ++deliveries) {
                position = message.metaData().streamSequence();
                drained = message.metaData().pendingCount() == 0;
                return position <= through ? message : null;
            }
            if (message != null || silence.passed()) {
                // A delivery or the consumer was lost.
                close();
                silence = Deadline.in(SILENCE);
            }
        }
        return null;
    }

    private Message receive() {
        try {
            if (subscription == null && !open()) {
                return null;
            }
            Message message = subscription.nextMessage(IDLE);
            while (message != null && message.getReplyTo() != null) {
                if (message.getReplyTo().startsWith("$JS.ACK.")) {
                    return message;
                }
                // Flow control is answered only here, so the server stays at most one window ahead.
                nats.publish(message.getReplyTo(), null);
                message = subscription.nextMessage(IDLE);
            }
            return null;
        } catch (IllegalStateException _) {
            // The client is reconnecting.
            return null;
        } catch (InterruptedException e) {
            throw MoveException.interrupted(e);
        }
    }

    /** Answers whether messages are pending. */
    private boolean open() {
        subscription = nats.subscribe(nats.createInbox());
        subscription.setPendingLimits(0, 0);
        deliveries = 0;
        config.put("opt_start_seq", position + 1).put("deliver_subject", subscription.getSubject());
        JsonNode created = server.api(
                "CONSUMER.CREATE." + name,
                Server.object().put("stream_name", name).set("config", config));
        consumer = created.path("name").asText();
        return created.path("num_pending").asLong() > 0;
    }

    @Override
    public void close() {
        try {
            if (subscription != null) {
                subscription.unsubscribe();
            }
            if (consumer != null) {
                server.nats().publish("$JS.API.CONSUMER.DELETE." + name + "." + consumer, nats.createInbox(), null);
            }
        } catch (IllegalStateException _) {
            // The client is reconnecting. The server removes the inactive consumer.
        }
        subscription = null;
        consumer = null;
    }
}
