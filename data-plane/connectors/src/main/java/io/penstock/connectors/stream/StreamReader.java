package io.penstock.connectors.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.Message;
import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.ConnectorConsumer;
import io.penstock.connectorapi.Definition;
import io.penstock.connectorapi.Positions;
import io.penstock.connectors.spi.ConnectorContext;
import io.penstock.connectors.spi.ConnectorException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Pulls messages from the connector's consumer and holds them until they are acknowledged. It reports lag and dead letters;
 * the caller counts copied messages. After a failure with {@link Cause#STREAM} the caller opens a new reader.
 *
 * <p>Owned by the connector's thread. A background thread sends in-progress acks.
 */
public final class StreamReader implements AutoCloseable {
    private static final Duration TAKE_OVER_POLL = Duration.ofMillis(500);
    private static final Duration ACK_RESEND_INTERVAL = Duration.ofSeconds(2);
    private static final Duration STREAM_CHECK_INTERVAL = Duration.ofSeconds(30);
    private static final byte[] ACK = new byte[0];

    private final ConnectorContext context;
    private final BrokerClient broker;
    private final DurableConsumer consumer;
    private final StreamDetails stream;
    private final Instant consumerCreated;
    private final Thread keepAlive;

    /** The messages that the caller has yet to acknowledge or reject, in delivery order. */
    private final Map<MessageKey, OutboundMessage> unsettled = new LinkedHashMap<>();

    /** The ack subjects of all messages whose ack is not confirmed. Shared with the background thread. */
    private final Map<MessageKey, String> held = new ConcurrentHashMap<>();

    private final Map<Long, Ack> unconfirmed = new LinkedHashMap<>();

    /** Null until the take-over. */
    private SentBatch alreadySent;

    /** About how many messages wait in the consumer for a retry. */
    private long postponed;

    private long unsettledBytes;
    private long nextId;
    private long nextStreamCheck = System.nanoTime();
    private long lastConsumerSequence;
    private volatile long undelivered;
    private boolean deadLettersMayWait;

    private record Ack(String subject, byte[] body) {}

    private StreamReader(ConnectorContext context) throws InterruptedException {
        this.context = context;
        broker = new BrokerClient(context.nats());
        stream = StreamDetails.fetch(broker, context.definition().stream());
        consumer = new DurableConsumer(broker, context);
        JsonNode info = consumer.info();
        consumerCreated = Instant.parse(info.path("created").asText());
        deadLettersMayWait = context.definition().onError() == Definition.OnError.DEAD_LETTER;
        reportLag(info);
        Duration interval =
                Duration.ofNanos(Math.max(info.at("/config/ack_wait").asLong() / 3, 100_000_000));
        keepAlive = Thread.ofVirtual().name("in-progress-" + context.id()).unstarted(() -> keepAlive(interval));
    }

    /** Checks the consumer and reports the lag. Takes no message yet. */
    public static StreamReader open(ConnectorContext context) throws InterruptedException {
        StreamReader reader = new StreamReader(context);
        reader.keepAlive.start();
        return reader;
    }

    public Instant consumerCreated() {
        return consumerCreated;
    }

    /**
     * Collects what earlier readers left unacknowledged. It acknowledges the messages in {@code sent} and has the others
     * delivered again in stream order. The first pull does this with an empty batch unless the caller has done it.
     */
    public void takeOver(SentBatch sent) throws InterruptedException {
        alreadySent = sent;
        unsettled.clear();
        unsettledBytes = 0;
        held.clear();
        if (context.definition().webhook() != null) {
            // Under its earlier settings, a webhook may have postponed messages.
            requestRedelivery(consumer.pending());
        }
        Set<MessageKey> arrived = collectPending();
        new TreeMap<>(held)
                .forEach(
                        (key, subject) -> send(new Ack(subject, arrived.contains(key) ? ACK : "-NAK".getBytes(UTF_8))));
        awaitAcks();
    }

    /**
     * Takes over without regard to order, so that retries keep their delays. It asks at once only for what an earlier
     * reader held, and for the message that the tenant skips.
     */
    public void takeOverInAnyOrder() throws InterruptedException {
        alreadySent = SentBatch.NONE;
        JsonNode info = consumer.info();
        lastConsumerSequence = info.at("/delivered/consumer_seq").asLong();
        postponed = info.path("num_ack_pending").asLong();
        String skipped = context.progress().positions().get(Positions.SKIP) + "-";
        requestRedelivery(consumer.pending().stream()
                .filter(pending ->
                        !pending.due() || skipped.startsWith(stream.identity() + "-" + pending.sequence() + "-"))
                .toList());
    }

    private void requestRedelivery(List<DurableConsumer.Pending> messages) {
        messages.stream()
                .filter(pending -> !pending.redriven())
                .forEach(pending -> consumer.requestRedelivery(pending.sequence()));
    }

    /** Fills {@link #held}, and returns those of its messages that were sent already. */
    private Set<MessageKey> collectPending() throws InterruptedException {
        Set<MessageKey> arrived = new HashSet<>();
        boolean firstPass = true;
        while (true) {
            JsonNode info = consumer.info();
            lastConsumerSequence = info.at("/delivered/consumer_seq").asLong();
            // A new leader may not know of its predecessor's last deliveries.
            long forgotten = Math.min(
                    alreadySent.lastSequence()
                            - info.at("/delivered/stream_seq").asLong(),
                    info.path("num_pending").asLong());
            // A restored or rewound consumer can be further behind than it delivers without acknowledgements.
            forgotten = Math.min(forgotten, DurableConsumer.room(info));
            Set<Long> collected =
                    held.keySet().stream().map(MessageKey::sequence).collect(Collectors.toSet());
            List<DurableConsumer.Pending> missing = consumer.pending().stream()
                    .filter(pending -> pending.due() || !collected.contains(pending.sequence()))
                    .toList();
            if (missing.isEmpty() && forgotten <= 0) {
                return arrived;
            }
            long due = missing.stream().filter(DurableConsumer.Pending::due).count();
            if (context.stop().isRequested()) {
                throw ConnectorException.retry(Cause.STREAM, "The connector is stopping.");
            } else if (due > 0 || missing.isEmpty()) {
                for (OutboundMessage message :
                        fetch(due > 0 ? due : forgotten, BrokerClient.MAX_IN_FLIGHT_BYTES, TAKE_OVER_POLL)) {
                    held.put(message.key(), message.ackSubject());
                    if (alreadySent.contains(message)) {
                        arrived.add(message.key());
                    }
                }
            } else {
                requestRedelivery(missing);
                context.stop().await(firstPass ? Duration.ofMillis(50) : TAKE_OVER_POLL);
                firstPass = false;
            }
        }
    }

    /** Returns up to {@code max} further messages, waiting at most {@code wait} for the first. A full window yields none. */
    public List<OutboundMessage> pull(int max, Duration wait) throws InterruptedException {
        if (alreadySent == null) {
            takeOver(SentBatch.NONE);
        }
        if (deadLettersMayWait && unconfirmed.isEmpty()) {
            deadLettersMayWait = consumer.checkDeadLetters();
        }
        int count = Math.min(max, ConnectorConsumer.MAX_ACK_PENDING - unsettled.size());
        long bytes = BrokerClient.MAX_IN_FLIGHT_BYTES - unsettledBytes;
        if (count <= 0 || bytes <= 0) {
            return List.of();
        }
        List<OutboundMessage> fresh = new ArrayList<>();
        for (OutboundMessage message : fetch(count, bytes, wait)) {
            if (message.consumerSequence() > lastConsumerSequence + 1) {
                throw ConnectorException.retry(
                        Cause.STREAM, "A delivery was lost, or another client reads from the connector's consumer.");
            }
            lastConsumerSequence = message.consumerSequence();
            undelivered = message.remaining();
            if (alreadySent.contains(message)) {
                send(new Ack(message.ackSubject(), ACK));
            } else if (held.putIfAbsent(message.key(), message.ackSubject()) == null) {
                unsettled.put(message.key(), message);
                unsettledBytes += message.size();
                fresh.add(message);
                if (postponed > 0 && message.deliveries() > 1) {
                    postponed--;
                }
            }
        }
        if (unsettled.isEmpty() && (undelivered > 0 || postponed > 0)) {
            JsonNode info = consumer.info();
            reportLag(info);
            postponed = Math.min(postponed, info.path("num_ack_pending").asLong());
        } else {
            context.progress().lag(undelivered + unsettled.size() + postponed);
        }
        if (undelivered == 0 && unsettled.isEmpty() && System.nanoTime() - nextStreamCheck >= 0) {
            checkStream().requireNoSuccessor();
            nextStreamCheck = System.nanoTime() + STREAM_CHECK_INTERVAL.toNanos();
        }
        return fresh;
    }

    /** Throws if another stream has the name now, because its messages must not get the old stream's ids. */
    private StreamDetails checkStream() throws InterruptedException {
        StreamDetails current = StreamDetails.fetch(broker, stream.name());
        if (!current.identity().equals(stream.identity())) {
            throw ConnectorException.retry(Cause.STREAM, "The stream was restored or created again.");
        }
        return current;
    }

    /** The pulled messages that are neither acknowledged nor rejected, in delivery order. */
    public List<OutboundMessage> unsettled() {
        return List.copyOf(unsettled.values());
    }

    /** Sends acknowledgements. {@link #awaitAcks} waits for the broker's replies. */
    public void ack(Collection<OutboundMessage> messages) {
        messages.forEach(message -> settle(message, ACK));
    }

    /** Gives a message back to the consumer, which delivers it again after {@code delay}. */
    public void postpone(OutboundMessage message, Duration delay) {
        // An in-progress ack after the nak would replace the delay.
        synchronized (held) {
            held.remove(message.key());
        }
        settle(message, ("-NAK {\"delay\":" + delay.toNanos() + "}").getBytes(UTF_8));
        postponed++;
    }

    public boolean hasPostponed() {
        return postponed > 0;
    }

    /** Acknowledges the unsettled messages that would loop if they went to {@code destination}, and returns the others. */
    public List<OutboundMessage> skipLoops(Place destination) {
        List<OutboundMessage> others = new ArrayList<>(unsettled.size());
        for (OutboundMessage message : unsettled()) {
            Loops.Kind loop = message.loop(destination);
            if (loop == Loops.Kind.NONE) {
                others.add(message);
            } else if (loop == Loops.Kind.ORIGIN || !stream.workQueue()) {
                skip(message);
            } else if (others.isEmpty()) {
                // A work queue would delete the only copy.
                reject(message, "it would loop, so leave its subject out of filter_subjects");
            } else {
                break;
            }
        }
        return others;
    }

    /** Follows {@code on_error}: terminates the message into the dead letters, or throws until the tenant skips it. */
    public void reject(OutboundMessage message, String reason) {
        if (context.definition().onError() == Definition.OnError.DEAD_LETTER) {
            settle(message, ("+TERM " + reason).getBytes(UTF_8));
            deadLettersMayWait = true;
            context.progress().deadLettered(1);
        } else if (context.progress().takeSkip(message.id())) {
            skip(message);
        } else {
            throw ConnectorException.stallAt(
                    message.id(),
                    Cause.MESSAGE,
                    "Message " + message.key().sequence() + " cannot be delivered: " + reason + ".");
        }
    }

    /** Leaves a message out, and counts it as skipped. */
    public void skip(OutboundMessage message) {
        settle(message, ACK);
        context.progress().skipped(1);
    }

    /** Returns once the broker has stored every acknowledgement and rejection. */
    public void awaitAcks() throws InterruptedException {
        long resendsLeft = BrokerClient.MAX_REPLY_WAIT.dividedBy(ACK_RESEND_INTERVAL);
        while (!unconfirmed.isEmpty()) {
            Message reply = broker.next(System.nanoTime() + ACK_RESEND_INTERVAL.toNanos());
            if (reply == null && --resendsLeft == 0) {
                throw BrokerClient.unavailable();
            } else if (reply == null) {
                unconfirmed.forEach((id, ack) -> broker.send(ack.subject(), id, null, ack.body()));
            } else if (!isDelivery(reply)) {
                confirm(reply);
            }
        }
        held.keySet().retainAll(unsettled.keySet());
    }

    /**
     * Reports a failure of the destination and waits, keeping the unsettled messages for another attempt.
     *
     * @throws ConnectorException {@code failure}, if one of them has left the stream, so that the connector starts again without it
     */
    public void pause(ConnectorException failure, Duration time) throws InterruptedException {
        context.progress().failing(failure);
        awaitAcks();
        if (!context.stop().await(time)) {
            checkStream();
            JsonNode info = consumer.info();
            reportLag(info);
            if (info.path("num_ack_pending").asLong() < unsettled.size()) {
                throw failure;
            }
        }
    }

    /** Makes one pull request and reads until it ends. A {@code maxBytes} of 0 sets no limit. */
    private List<OutboundMessage> fetch(long count, long maxBytes, Duration wait) throws InterruptedException {
        long id = nextId++;
        String request = "{\"no_wait\":true,\"batch\":" + count + ",\"max_bytes\":" + maxBytes + ",\"expires\":"
                + wait.toNanos() + "}";
        broker.send(consumer.pullSubject(), id, null, request.getBytes(UTF_8));
        long patience = wait.plus(BrokerClient.MAX_REPLY_WAIT).toNanos();
        List<OutboundMessage> messages = new ArrayList<>();
        long bytes = 0;
        while (messages.size() < count && (maxBytes == 0 || bytes != maxBytes)) {
            Message received = broker.next(System.nanoTime() + patience);
            if (received == null) {
                throw BrokerClient.unavailable();
            } else if (isDelivery(received)) {
                messages.add(new OutboundMessage(stream, context.id(), received));
                bytes += messages.getLast().size();
            } else if (broker.requestId(received) != id) {
                confirm(received);
            } else {
                String status = BrokerClient.status(received);
                if (status.startsWith("409 Message Size")) {
                    // A message that is larger than the whole window travels alone.
                    return messages.isEmpty() && unsettled.isEmpty() ? fetch(1, 0, wait) : messages;
                } else if (status.startsWith("404") || status.startsWith("408")) {
                    return messages;
                }
                throw ConnectorException.retry(
                        Cause.STREAM, "The connector's consumer is unavailable: " + status + ".");
            }
        }
        return messages;
    }

    private static boolean isDelivery(Message message) {
        return !message.getReplyTo().endsWith(":");
    }

    private void settle(OutboundMessage message, byte[] body) {
        if (unsettled.remove(message.key()) != null) {
            unsettledBytes -= message.size();
            send(new Ack(message.ackSubject(), body));
        }
    }

    private void send(Ack ack) {
        unconfirmed.put(nextId, ack);
        broker.send(ack.subject(), nextId++, null, ack.body());
    }

    private void confirm(Message reply) {
        if (BrokerClient.status(reply).isEmpty()) {
            unconfirmed.remove(broker.requestId(reply));
        }
    }

    private void reportLag(JsonNode info) {
        undelivered = info.path("num_pending").asLong();
        context.progress().lag(undelivered + info.path("num_ack_pending").asLong());
    }

    private void keepAlive(Duration interval) {
        try {
            while (!context.stop().await(interval)) {
                try {
                    synchronized (held) {
                        held.values().forEach(subject -> broker.send(subject, "+WPI"));
                    }
                    reportLag(consumer.info());
                } catch (ConnectorException unavailable) {
                    // The connector's thread meets the same failure and reports it.
                }
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        keepAlive.interrupt();
        broker.close();
    }
}
