package io.penstock.connectors.rabbitmq;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ShutdownSignalException;
import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.Definition;
import io.penstock.connectors.spi.ConnectorContext;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.connectors.stream.Header;
import io.penstock.connectors.stream.OutboundMessage;
import io.penstock.connectors.stream.Place;
import io.penstock.connectors.stream.StreamReader;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Publishes batches to an exchange, and acknowledges each message that RabbitMQ confirms without returning it. */
final class ExchangePublisher implements AutoCloseable {
    private static final Duration CONFIRM_WAIT = Duration.ofSeconds(10);

    /** Several times what a batch can cause. The client closes the channel of a server that sends more. */
    private static final int MAX_EVENTS = 4_096;

    private final ConnectorContext context;
    private final Definition.RabbitMq settings;
    private final Place place;
    private RabbitConnection connection;
    private Channel channel;
    private BlockingQueue<Event> events;

    /** How many messages still go one at a time, to find the one that RabbitMQ refused. */
    private int suspects;

    /** Why RabbitMQ blocks publishers; null while it does not. */
    private volatile String alarm;

    private sealed interface Event {}

    private record Confirm(long tag, boolean multiple, boolean accepted) implements Event {}

    private record Returned(String id) implements Event {}

    private record Closed(ShutdownSignalException signal) implements Event {}

    ExchangePublisher(ConnectorContext context) {
        this.context = context;
        this.settings = context.definition().rabbitmq();
        this.place = AmqpMapping.place(settings, settings.exchange(), settings.routingKey());
    }

    Place place() {
        return place;
    }

    /** Connects unless the channel is open. */
    void connect() {
        if (connection != null && channel.isOpen()) {
            return;
        }
        close();
        connection = RabbitConnection.open(context.remote(), context.stop());
        try {
            BlockingQueue<Event> queue = new LinkedBlockingQueue<>(MAX_EVENTS);
            events = queue;
            alarm = null;
            channel = connection.newChannel();
            channel.addConfirmListener(
                    (tag, multiple) -> queue.add(new Confirm(tag, multiple, true)),
                    (tag, multiple) -> queue.add(new Confirm(tag, multiple, false)));
            channel.addReturnListener(returned -> queue.add(new Returned(
                    returned.getProperties().getHeaders().get(Header.ID).toString())));
            channel.addShutdownListener(signal -> queue.add(new Closed(signal)));
            channel.getConnection()
                    .addBlockedListener(
                            reason -> {
                                alarm = reason;
                                reportDelay();
                            },
                            () -> alarm = null);
            channel.confirmSelect();
            if (!settings.exchange().isEmpty()) {
                connection.checkExists(own -> own.exchangeDeclarePassive(settings.exchange()));
            }
        } catch (IOException | ShutdownSignalException e) {
            close();
            throw RabbitFailures.explain(e);
        }
    }

    /** Sends the messages, or some of them, and acknowledges or rejects each that gets an answer. */
    void send(List<OutboundMessage> messages, StreamReader reader) throws InterruptedException {
        List<OutboundMessage> batch = suspects > 0 ? messages.subList(0, 1) : messages;
        Map<OutboundMessage, String> rejections = new LinkedHashMap<>();
        try {
            awaitConfirms(publish(batch, rejections), reader, rejections);
        } catch (IOException | ShutdownSignalException e) {
            Optional<String> refusal = RabbitFailures.failedPrecondition(channel);
            close();
            if (refusal.isEmpty()) {
                throw RabbitFailures.explain(e);
            } else if (batch.size() > 1) {
                suspects = reader.unsettled().size();
                return;
            }
            rejections.put(batch.getFirst(), "RabbitMQ answered " + refusal.get());
        }
        rejections.forEach(reader::reject);
        suspects = Math.max(0, suspects - 1);
    }

    /** Publishes up to the first message that AMQP cannot carry, and returns the messages by their confirm tags. */
    private NavigableMap<Long, OutboundMessage> publish(
            List<OutboundMessage> batch, Map<OutboundMessage, String> rejections) throws IOException {
        NavigableMap<Long, OutboundMessage> published = new TreeMap<>();
        for (OutboundMessage message : batch) {
            AMQP.BasicProperties properties;
            try {
                AmqpMapping.shortString("the routing key", routingKey(message));
                properties = AmqpMapping.toProperties(message, place);
            } catch (IllegalArgumentException e) {
                rejections.put(message, e.getMessage());
                break;
            }
            if (properties.toFrame(0, 0).size() > channel.getConnection().getFrameMax()) {
                rejections.put(message, "its headers exceed RabbitMQ's frame_max");
                break;
            }
            published.put(channel.getNextPublishSeqNo(), message);
            channel.basicPublish(settings.exchange(), routingKey(message), true, properties, message.payload());
        }
        return published;
    }

    /** Waits as long as the connection lives, since publishing again would only add repeats. A return precedes its confirm. */
    private void awaitConfirms(
            NavigableMap<Long, OutboundMessage> published, StreamReader reader, Map<OutboundMessage, String> rejections)
            throws InterruptedException {
        Set<String> returned = new HashSet<>();
        boolean refused = false;
        while (!published.isEmpty()) {
            switch (events.poll(CONFIRM_WAIT.toNanos(), TimeUnit.NANOSECONDS)) {
                case null -> {
                    if (!channel.isOpen()) {
                        throw channel.getCloseReason();
                    }
                    reportDelay();
                }
                case Closed closed -> throw closed.signal();
                case Returned message -> returned.add(message.id());
                case Confirm confirm -> {
                    var covered = published.subMap(confirm.multiple() ? 0 : confirm.tag(), true, confirm.tag(), true);
                    for (OutboundMessage message : covered.values()) {
                        if (!confirm.accepted()) {
                            refused = true;
                        } else if (returned.contains(message.id())) {
                            rejections.put(message, "RabbitMQ has no queue for the routing key " + routingKey(message));
                        } else {
                            reader.ack(List.of(message));
                            context.progress().copied(1);
                        }
                    }
                    covered.clear();
                }
            }
        }
        if (refused) {
            // The exchange's other queues get a copy with each retry.
            suspects = Math.max(suspects, 1);
            throw ConnectorException.retry(
                    Cause.DESTINATION, "RabbitMQ did not accept a message. A queue is full or unavailable.");
        }
    }

    private String routingKey(OutboundMessage message) {
        return settings.routingKey() == null ? message.subject() : settings.routingKey();
    }

    private void reportDelay() {
        String reason = alarm;
        context.progress()
                .failing(ConnectorException.retry(
                        Cause.DESTINATION,
                        reason == null
                                ? "RabbitMQ has not confirmed the last messages yet."
                                : "RabbitMQ blocks publishers: " + reason + "."));
    }

    @Override
    public void close() {
        if (connection != null) {
            connection.close();
            connection = null;
        }
    }
}
