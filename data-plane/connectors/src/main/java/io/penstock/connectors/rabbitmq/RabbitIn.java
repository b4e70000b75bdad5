package io.penstock.connectors.rabbitmq;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ShutdownSignalException;
import io.penstock.connectorapi.Cause;
import io.penstock.connectors.rabbitmq.QueueConsumer.Received;
import io.penstock.connectors.spi.Connector;
import io.penstock.connectors.spi.ConnectorContext;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.connectors.spi.Progress;
import io.penstock.connectors.spi.Remote;
import io.penstock.connectors.spi.StopSignal;
import io.penstock.connectors.stream.InboundMessage;
import io.penstock.connectors.stream.Outcome;
import io.penstock.connectors.stream.StreamWriter;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;

/**
 * Copies a queue into the stream at least once: a delivery is acknowledged after the stream has stored it.
 * {@link StreamQueueCopy} copies a queue of the type stream.
 *
 * <p>A quorum queue drops a message that is returned too often, and each lost connection returns its deliveries. The connector
 * therefore never asks RabbitMQ again for a message that it still cannot store.
 */
public final class RabbitIn implements Connector {
    private static final int MAX_PREFETCH = 1_000;
    private static final int ROUNDS_PER_STREAM_CHECK = 64;
    private static final Duration POLL_WAIT = Duration.ofMillis(500);
    private static final Set<String> DELIVERY_COUNTS = Set.of("x-delivery-count", "x-acquired-count");

    @Override
    public void run(ConnectorContext context) throws InterruptedException {
        int prefetch = MAX_PREFETCH;
        while (!context.stop().isRequested()) {
            try (StreamWriter<Received> writer = StreamWriter.open(context)) {
                if (new StreamQueueCopy(context, writer).run() != StreamQueueCopy.Result.OTHER_QUEUE_TYPE) {
                    continue;
                }
                Optional<Received> refused = consume(context, writer, prefetch);
                if (refused.isPresent()) {
                    storeCopy(context, writer, refused.get());
                }
                prefetch = refused.isPresent() ? 1 : MAX_PREFETCH;
            } catch (ConnectorException failure) {
                if (failure.category() != Cause.MESSAGE || !failure.position().isEmpty()) {
                    throw failure;
                }
                if (prefetch == 1) {
                    context.progress().failing(failure);
                    context.stop().await(Duration.ofNanos(Long.MAX_VALUE));
                }
                // An oversized body ends the connection, so the messages before it must come one at a time.
                prefetch = 1;
            }
        }
    }

    @Override
    public void test(Remote remote) {
        try (RabbitConnection connection = RabbitConnection.open(remote, new StopSignal())) {
            Channel channel = connection.newChannel();
            channel.basicQos(1);
            try {
                // RabbitMQ checks the permission and the queue before it refuses this argument, so no message is taken.
                channel.basicConsume(
                        remote.definition().rabbitmq().queue(),
                        false,
                        Map.of("x-priority", "connection test"),
                        (_, _) -> {},
                        (String _) -> {});
            } catch (IOException e) {
                if (RabbitFailures.failedPrecondition(channel).isEmpty()) {
                    throw e;
                }
            }
        } catch (IOException | ShutdownSignalException e) {
            throw RabbitFailures.explain(e);
        }
    }

    /**
     * Copies over one connection, and keeps its deliveries while the stream refuses them.
     *
     * @return the message that the stream was refusing when the connection ended
     */
    private static Optional<Received> consume(ConnectorContext context, StreamWriter<Received> writer, int prefetch)
            throws InterruptedException {
        long maxRounds = prefetch == 1 ? MAX_PREFETCH : Long.MAX_VALUE;
        SequencedSet<Received> unsettled = new LinkedHashSet<>();
        int failures = 0;
        try (RabbitConnection connection = RabbitConnection.open(context.remote(), context.stop());
                QueueConsumer queue = new QueueConsumer(connection, context.definition())) {
            queue.start(prefetch);
            Batch batch = new Batch(queue, writer, context.progress(), unsettled);
            for (long round = 0;
                    (round < maxRounds || failures > 0) && !context.stop().isRequested();
                    round++) {
                if (batch.unsettled().isEmpty()) {
                    queue.takeInto(batch.unsettled(), POLL_WAIT);
                }
                queue.checkOpen();
                try {
                    context.progress().lag(queue.lag());
                    if (round % ROUNDS_PER_STREAM_CHECK == 0
                            && !writer.currentStream()
                                    .identity()
                                    .equals(writer.stream().identity())) {
                        // The stream was created again, and loop detection needs its new identity.
                        break;
                    }
                    // A retry sends only the first message, so that the later ones are not stored again and again.
                    batch.store(failures == 0 ? MAX_PREFETCH : 1);
                    context.progress().running();
                    failures = 0;
                } catch (ConnectorException failure) {
                    context.progress().failing(failure);
                    context.stop().await(RETRY_PAUSES.pause(failures++));
                } catch (IOException | ShutdownSignalException e) {
                    queue.checkOpen();
                    throw e;
                }
            }
            return Optional.empty();
        } catch (IOException | ShutdownSignalException | ConnectorException e) {
            if (failures == 0 || unsettled.isEmpty()) {
                throw RabbitFailures.explain(e);
            }
            return Optional.of(unsettled.getFirst());
        }
    }

    /** Waits until the stream takes a message that went back to the queue. RabbitMQ will repeat it. */
    private static void storeCopy(ConnectorContext context, StreamWriter<Received> writer, Received received)
            throws InterruptedException {
        for (int failures = 0;
                !writer.isLoop(received.message()) && !context.stop().isRequested();
                failures++) {
            try {
                writer.publish(received.message(), received);
                while (!writer.isIdle()) {
                    for (Outcome<Received> outcome : writer.poll(POLL_WAIT)) {
                        if (outcome instanceof Outcome.Rejected<Received> rejected) {
                            reject(writer, rejected);
                        }
                    }
                }
                return;
            } catch (ConnectorException failure) {
                context.progress().failing(failure);
                context.stop().await(RETRY_PAUSES.pause(failures));
            }
        }
    }

    /** A queue's messages have no identity, so the tenant skips one by its fingerprint. */
    private static boolean reject(StreamWriter<Received> writer, Outcome.Rejected<Received> rejected)
            throws InterruptedException {
        InboundMessage message = rejected.message();
        return writer.reject(
                message, rejected.reason(), message.fingerprint(DELIVERY_COUNTS), /* staysInSource= */ false);
    }

    /** The deliveries that were taken from the buffer and are not acknowledged yet. */
    private record Batch(
            QueueConsumer queue, StreamWriter<Received> writer, Progress progress, SequencedSet<Received> unsettled) {
        void store(int max) throws IOException, InterruptedException {
            for (Received received : unsettled.stream().limit(max).toList()) {
                if (writer.isLoop(received.message())) {
                    ack(received);
                    progress.skipped(1);
                } else if (writer.hasRoom(received.message())) {
                    writer.publish(received.message(), received);
                } else {
                    break;
                }
            }
            List<Outcome.Rejected<Received>> rejections = new ArrayList<>();
            while (!writer.isIdle()) {
                for (Outcome<Received> outcome : writer.poll(POLL_WAIT)) {
                    switch (outcome) {
                        case Outcome.Stored<Received> stored -> {
                            ack(stored.token());
                            progress.copied(stored.duplicate() ? 0 : 1);
                            progress.skipped(stored.duplicate() ? 1 : 0);
                        }
                        case Outcome.Rejected<Received> rejected -> rejections.add(rejected);
                        case Outcome.OutOfOrder<Received> _ ->
                            throw new IllegalStateException("these messages have no producer");
                    }
                }
            }
            for (Outcome.Rejected<Received> rejected : rejections) {
                if (reject(writer, rejected)) {
                    ack(rejected.token());
                } else {
                    queue.discard(rejected.token());
                    unsettled.remove(rejected.token());
                }
            }
        }

        private void ack(Received received) throws IOException {
            queue.ack(received);
            unsettled.remove(received);
        }
    }
}
