package io.penstock.connectors.rabbitmq;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Delivery;
import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.Definition;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.connectors.stream.InboundMessage;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Receives a queue's messages into a buffer. While the buffer is full, the connection is not read. */
final class QueueConsumer implements AutoCloseable {
    private static final int MAX_BUFFERED_BYTES = 8 << 20;
    private static final int MIN_MESSAGE_BYTES = 1 << 10;
    private static final String OFFSET = "x-stream-offset";
    private static final Duration COUNT_INTERVAL = Duration.ofSeconds(2);

    private final Definition definition;
    private final Channel channel;
    private final Channel countChannel;
    private final BlockingQueue<Received> buffer = new LinkedBlockingQueue<>();
    private final Semaphore room = new Semaphore(MAX_BUFFERED_BYTES);
    private final AtomicInteger unacknowledged = new AtomicInteger();
    private CompletableFuture<?> counting = CompletableFuture.completedFuture(null);
    private long nextCount = System.nanoTime();
    private volatile long ready;
    private volatile boolean ended;

    /** @param offset the offset in a RabbitMQ stream, or -1 */
    record Received(long tag, long offset, InboundMessage message) {
        int cost() {
            return Math.clamp(message.size(), MIN_MESSAGE_BYTES, MAX_BUFFERED_BYTES);
        }
    }

    QueueConsumer(RabbitConnection connection, Definition definition) throws IOException {
        this.definition = definition;
        channel = connection.newChannel();
        countChannel = connection.newChannel();
    }

    void start(int prefetch) throws IOException {
        consume(prefetch, Map.of());
    }

    /**
     * Consumes a RabbitMQ stream. Returns false for another type of queue, which refuses an offset.
     *
     * @param offset negative for the oldest message
     */
    boolean startAt(int prefetch, long offset) throws IOException {
        try {
            consume(prefetch, offset < 0 ? Map.of(OFFSET, "first") : Map.of(OFFSET, offset));
            return true;
        } catch (IOException e) {
            if (RabbitFailures.failedPrecondition(channel).orElse("").contains(OFFSET)) {
                return false;
            }
            throw e;
        }
    }

    private void consume(int prefetch, Map<String, Object> arguments) throws IOException {
        channel.basicQos(prefetch);
        channel.basicConsume(
                definition.rabbitmq().queue(),
                false,
                arguments,
                (_, delivery) -> receive(delivery),
                (String _) -> ended = true);
    }

    /** Adds the buffered messages to {@code batch}, waiting at most {@code wait} for the first. */
    void takeInto(Collection<Received> batch, Duration wait) throws InterruptedException {
        Received first = buffer.poll(wait.toNanos(), TimeUnit.NANOSECONDS);
        if (first != null) {
            batch.add(first);
            buffer.drainTo(batch);
        }
    }

    void ack(Received received) throws IOException {
        release(received);
        channel.basicAck(received.tag(), false);
    }

    /** Removes a message from the queue. A dead-letter exchange of the queue gets it. */
    void discard(Received received) throws IOException {
        release(received);
        channel.basicReject(received.tag(), false);
    }

    int unacknowledged() {
        return unacknowledged.get();
    }

    boolean isOpen() {
        return channel.isOpen() && !ended;
    }

    private void release(Received received) {
        unacknowledged.decrementAndGet();
        room.release(received.cost());
    }

    void checkOpen() {
        if (!channel.isOpen()) {
            throw RabbitFailures.explain(channel.getCloseReason());
        }
        if (ended) {
            throw ConnectorException.retry(
                    Cause.DESTINATION, "RabbitMQ cancelled the consumer. The queue was deleted or lost its node.");
        }
    }

    /** The messages still to copy. The queue is counted in the background, because a full buffer holds up the reply. */
    long lag() throws IOException {
        if (counting.isDone() && countChannel.isOpen() && System.nanoTime() - nextCount >= 0) {
            nextCount = System.nanoTime() + COUNT_INTERVAL.toNanos();
            counting = countChannel
                    .asyncCompletableRpc(new AMQP.Queue.Declare.Builder()
                            .queue(definition.rabbitmq().queue())
                            .passive()
                            .build())
                    .thenAccept(reply -> ready = ((AMQP.Queue.DeclareOk) reply.getMethod()).getMessageCount());
        }
        return ready + unacknowledged.get();
    }

    private void receive(Delivery delivery) {
        if (ended) {
            return;
        }
        Map<String, Object> headers = delivery.getProperties().getHeaders();
        Received received = new Received(
                delivery.getEnvelope().getDeliveryTag(),
                headers != null && headers.get(OFFSET) instanceof Number offset ? offset.longValue() : -1,
                AmqpMapping.toInbound(definition, delivery));
        room.acquireUninterruptibly(received.cost());
        unacknowledged.incrementAndGet();
        buffer.add(received);
    }

    /** Lets the socket reader go on, so that the connection can close. */
    @Override
    public void close() {
        ended = true;
        room.release(MAX_BUFFERED_BYTES);
    }
}
