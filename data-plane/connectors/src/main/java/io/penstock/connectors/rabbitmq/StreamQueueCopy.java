package io.penstock.connectors.rabbitmq;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.ShutdownSignalException;
import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.Definition;
import io.penstock.connectors.rabbitmq.QueueConsumer.Received;
import io.penstock.connectors.spi.ConnectorContext;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.connectors.stream.Outcome;
import io.penstock.connectors.stream.PercentEncoding;
import io.penstock.connectors.stream.StreamWriter;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;

/**
 * Copies a RabbitMQ stream, where acknowledgements keep no position. It saves the next offset, and numbers the messages
 * so that the stream drops repeats. Belongs to the connector's thread.
 *
 * <p>RabbitMQ silently accepts an offset that it does not have. Each run therefore begins with the last copied message,
 * and compares its checksum.
 */
final class StreamQueueCopy {
    private static final String QUEUE = "queue";
    private static final String NEXT = "next_offset";
    private static final String CHECKSUM = "last_checksum";
    private static final int PREFETCH = 1_000;

    private static final Duration POLL_WAIT = Duration.ofMillis(500);
    private static final Duration LAST_MESSAGE_WAIT = Duration.ofSeconds(10);

    private final ConnectorContext context;
    private final StreamWriter<Received> writer;
    private final String queueName;
    private final String producer;
    private final Deque<Received> unsettled = new ArrayDeque<>();

    /** Every message below this offset is stored, skipped or a dead letter. It is 0 before the first. */
    private long next;

    /** Of the payload at the offset before {@link #next}; empty if that was never read. */
    private String checksum = "";

    /** The number of the last message that the stream confirmed in this run, or 0. A number is an offset plus one. */
    private long lastStored;

    /** Gaps below this offset are known to be RabbitMQ's own entries, which take up offsets too. */
    private long checkedUpTo;

    /** Doubles with each stored batch, and returns to one after a rejection to limit resends. */
    private int window = 1;

    enum Result {
        STOPPED,
        /** Retention may have made a gap in the offsets, and a new run has to find out which are missing. */
        RECONNECT,
        OTHER_QUEUE_TYPE
    }

    StreamQueueCopy(ConnectorContext context, StreamWriter<Received> writer) {
        this.context = context;
        this.writer = writer;
        Definition.RabbitMq settings = context.definition().rabbitmq();
        queueName = PercentEncoding.encode(settings.vhost().getBytes(UTF_8), "/") + "/"
                + PercentEncoding.encode(settings.queue().getBytes(UTF_8), "");
        producer = context.id() + "/" + context.resets() + "@" + context.since().toEpochMilli() + "/" + queueName;
        Map<String, String> saved = context.progress().positions();
        if (queueName.equals(saved.get(QUEUE))) {
            next = Long.parseLong(saved.get(NEXT));
            checksum = saved.get(CHECKSUM);
        }
    }

    Result run() throws InterruptedException {
        try (RabbitConnection connection = RabbitConnection.open(context.remote(), context.stop());
                QueueConsumer queue = new QueueConsumer(connection, context.definition())) {
            if (!queue.startAt(PREFETCH, next > 0 && checksum.isEmpty() ? next : next - 1)) {
                return Result.OTHER_QUEUE_TYPE;
            }
            long deadline = System.nanoTime() + LAST_MESSAGE_WAIT.toNanos();
            while (!receive(queue)) {
                if (context.stop().isRequested()) {
                    return Result.STOPPED;
                } else if (checksum.isEmpty()) {
                    context.progress().running();
                } else if (System.nanoTime() - deadline > 0) {
                    throw replaced();
                }
            }
            if (unsettled.getFirst().offset() < 0) {
                // A server without streams ignores the offset.
                return Result.OTHER_QUEUE_TYPE;
            }
            checkedUpTo = unsettled.getFirst().offset();
            verifyStart(queue);
            while (!context.stop().isRequested()) {
                if (receive(queue)) {
                    if (followsUncheckedGap(unsettled.getFirst(), next)) {
                        if (!stillHasLastCopied()) {
                            return Result.RECONNECT;
                        }
                        checkedUpTo = unsettled.getLast().offset();
                    }
                    store(queue);
                }
                context.progress().running();
            }
            return Result.STOPPED;
        } catch (IOException | ShutdownSignalException e) {
            throw RabbitFailures.explain(e);
        }
    }

    private boolean followsUncheckedGap(Received received, long expected) {
        return received.offset() > Math.max(expected, checkedUpTo);
    }

    /**
     * Retention deletes the oldest offsets first, so it has deleted none behind a message that is still there. Asks on a
     * connection of its own, because a full buffer holds up the copy's.
     */
    private boolean stillHasLastCopied() throws IOException, InterruptedException {
        Deque<Received> found = new ArrayDeque<>();
        try (RabbitConnection connection = RabbitConnection.open(context.remote(), context.stop());
                QueueConsumer probe = new QueueConsumer(connection, context.definition())) {
            if (probe.startAt(1, next - 1)) {
                probe.takeInto(found, LAST_MESSAGE_WAIT);
            }
        }
        return !found.isEmpty() && found.getFirst().offset() < next;
    }

    /** Returns whether messages wait. The end of the connection is reported only after its last delivery is settled. */
    private boolean receive(QueueConsumer queue) throws InterruptedException {
        boolean open = queue.isOpen();
        context.progress().lag(queue.unacknowledged());
        if (unsettled.isEmpty()) {
            queue.takeInto(unsettled, POLL_WAIT);
        }
        if (!open && unsettled.isEmpty()) {
            try {
                queue.checkOpen();
            } catch (ConnectorException failure) {
                throw failure.category() == Cause.MESSAGE ? oversized() : failure;
            }
        }
        return !unsettled.isEmpty();
    }

    private ConnectorException oversized() {
        String position = Long.toString(next);
        if (!context.progress().takeSkip(position)) {
            return ConnectorException.stallAt(
                    position, Cause.MESSAGE, "The message at offset " + next + " is larger than 8 MiB.");
        }
        context.progress().skipped(1);
        save(next + 1, "");
        return ConnectorException.retry(Cause.DESTINATION, "The connector skipped a message and connects again.");
    }

    private void verifyStart(QueueConsumer queue) {
        Received first = unsettled.getFirst();
        if (first.offset() < next) {
            if (!first.message().payloadChecksum().equals(checksum)) {
                throw replaced();
            }
            settle(queue);
        } else if (next > 0 && first.offset() > next && !context.progress().takeSkip("deleted-" + next)) {
            throw ConnectorException.stallAt(
                    "deleted-" + next,
                    Cause.POSITION_LOST,
                    "RabbitMQ deleted the offsets " + next + " to " + (first.offset() - 1)
                            + " before they were copied. Skip them to continue with the messages that it has.");
        } else if (next > 0) {
            save(first.offset(), "");
        }
    }

    private ConnectorException replaced() {
        return ConnectorException.stall(
                Cause.POSITION_LOST,
                "RabbitMQ does not deliver the last copied message at offset " + (next - 1)
                        + ". If its stream was created again, reset the connector.");
    }

    private void store(QueueConsumer queue) throws InterruptedException {
        if (writer.isLoop(unsettled.getFirst().message())) {
            context.progress().skipped(1);
            settle(queue);
            return;
        }
        boolean rejected = false;
        for (Outcome<Received> outcome : publish()) {
            switch (outcome) {
                case Outcome.Stored<Received> stored -> {
                    lastStored = stored.token().offset() + 1;
                    context.progress().copied(stored.duplicate() ? 0 : 1);
                }
                case Outcome.Rejected<Received> refused -> {
                    String offset = Long.toString(refused.token().offset());
                    writer.reject(
                            refused.message(),
                            refused.reason() + " (offset " + offset + ")",
                            offset,
                            /* staysInSource= */ true);
                    rejected = true;
                    window = 1;
                }
                case Outcome.OutOfOrder<Received> _ -> {
                    if (rejected) {
                        return;
                    }
                    throw ConnectorException.retry(
                            Cause.STREAM, "A message reached the stream before its predecessor.");
                }
            }
            settle(queue);
        }
        window = rejected ? 1 : Math.min(PREFETCH, window * 2);
    }

    /** Publishes the first unsettled messages, up to a gap or one that would loop, and waits for all answers. */
    private List<Outcome<Received>> publish() throws InterruptedException {
        long previous = lastStored;
        long expected = unsettled.getFirst().offset();
        for (Received received : unsettled.stream().limit(window).toList()) {
            if (followsUncheckedGap(received, expected)
                    || writer.isLoop(received.message())
                    || !writer.hasRoom(received.message())) {
                break;
            }
            // A message that is dropped for its id would leave a gap in the numbers.
            if (!context.definition().rabbitmq().deduplicate()) {
                received.message().producer(producer, received.offset() + 1, previous);
            }
            writer.publish(received.message(), received);
            previous = received.offset() + 1;
            expected = previous;
        }
        List<Outcome<Received>> outcomes = new ArrayList<>();
        while (!writer.isIdle()) {
            outcomes.addAll(writer.poll(POLL_WAIT));
        }
        return outcomes;
    }

    /** Moves past the first message. Its acknowledgement only lets RabbitMQ send another. */
    private void settle(QueueConsumer queue) {
        Received received = unsettled.removeFirst();
        save(received.offset() + 1, received.message().payloadChecksum());
        try {
            queue.ack(received);
        } catch (IOException | ShutdownSignalException closed) {
            // The next call of receive reports it.
        }
    }

    private void save(long offset, String lastChecksum) {
        next = offset;
        checksum = lastChecksum;
        context.progress().updatePositions(Map.of(QUEUE, queueName, NEXT, Long.toString(next), CHECKSUM, checksum));
    }
}
