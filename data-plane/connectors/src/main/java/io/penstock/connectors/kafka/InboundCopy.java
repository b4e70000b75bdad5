package io.penstock.connectors.kafka;

import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.Definition;
import io.penstock.connectors.kafka.PartitionCursor.Pending;
import io.penstock.connectors.spi.ConnectorContext;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.connectors.stream.InboundMessage;
import io.penstock.connectors.stream.Outcome;
import io.penstock.connectors.stream.StreamWriter;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;

/** Reads all partitions of a topic and keeps a window of publishes in flight. Belongs to the connector's thread. */
final class InboundCopy {
    private static final Duration IDLE_WAIT = Duration.ofMillis(500);
    private static final Duration BUSY_WAIT = Duration.ofMillis(2);
    private static final Duration REPORT_INTERVAL = Duration.ofMillis(250);

    private final ConnectorContext context;
    private final Consumer<byte[], byte[]> consumer;
    private final StreamWriter<Pending> writer;
    private final TopicMonitor monitor;
    private final SavedOffsets saved;
    private final Map<TopicPartition, PartitionCursor> cursors = new HashMap<>();
    private final Deque<Pending> unsent = new ArrayDeque<>();

    /** Records that have to be sent again once the window is empty, because one before them was rejected. */
    private final List<Pending> resend = new ArrayList<>();

    private TopicMonitor.Topic topic;
    private long reportedAt;
    private int inFlight;

    /** Grows with each stored record. A rejection closes it until all answers are in, and it reopens at one to limit resends. */
    private long window = 1;

    InboundCopy(
            ConnectorContext context,
            Consumer<byte[], byte[]> consumer,
            StreamWriter<Pending> writer,
            TopicMonitor monitor) {
        this.context = context;
        this.consumer = consumer;
        this.writer = writer;
        this.monitor = monitor;
        this.saved = new SavedOffsets(context.progress());
    }

    void run() throws InterruptedException {
        followTopic();
        try {
            while (!context.stop().isRequested()) {
                if (unsent.isEmpty()) {
                    fetch();
                }
                boolean sent = publish();
                settle(writer.poll(sent ? Duration.ZERO : BUSY_WAIT));
                if (System.nanoTime() - reportedAt > REPORT_INTERVAL.toNanos()) {
                    followTopic();
                }
            }
        } catch (OffsetOutOfRangeException e) {
            throw outOfRange(e);
        } finally {
            report();
        }
    }

    /** The next run finds out which records are missing. */
    private ConnectorException outOfRange(OffsetOutOfRangeException failure) {
        TopicPartition partition = failure.partitions().iterator().next();
        long offset = failure.offsetOutOfRangePartitions().get(partition);
        if (failure instanceof LogTruncationException truncation
                && truncation.divergentOffsets().containsKey(partition)) {
            saved.markTruncated(
                    partition.partition(),
                    truncation.divergentOffsets().get(partition).offset());
        } else if (offset >= consumer.beginningOffsets(List.of(partition)).get(partition)) {
            saved.markTruncated(
                    partition.partition(),
                    consumer.endOffsets(List.of(partition)).get(partition));
        }
        return ConnectorException.retry(
                Cause.POSITION_LOST, "Partition " + partition.partition() + " no longer has offset " + offset + ".");
    }

    private void followTopic() throws InterruptedException {
        TopicMonitor.Topic latest = monitor.check();
        if (!latest.equals(topic)) {
            saved.verify(latest);
            requireSameStream();
            topic = latest;
            if (topic.ends().size() > cursors.size()) {
                assignNewPartitions();
            }
        }
        if (report() == 0) {
            context.progress().running();
        }
    }

    private void requireSameStream() throws InterruptedException {
        if (!writer.currentStream().identity().equals(writer.stream().identity())) {
            throw ConnectorException.retry(Cause.STREAM, "The stream was restored or recreated.");
        }
    }

    private void assignNewPartitions() throws InterruptedException {
        List<TopicPartition> added = topic.ends().keySet().stream()
                .filter(partition -> !cursors.containsKey(partition))
                .toList();
        consumer.assign(topic.ends().keySet());
        boolean onlyNew = context.definition().start() == Definition.Start.NEW
                && (saved.offset(0).isEmpty()
                        || saved.belongToAnotherStream(writer.stream().identity()));
        StartOffsets offsets = new StartOffsets(context, writer, saved);
        Map<TopicPartition, Long> beginnings = consumer.beginningOffsets(added);
        Map<TopicPartition, Long> starts = offsets.choose(onlyNew ? offsetsSinceCreation(added) : beginnings);
        offsets.passLostRecords(starts, beginnings, topic.ends());
        saved.adoptStream(writer.stream().identity());
        for (TopicPartition partition : added) {
            long start = starts.get(partition);
            // The time tells two resets apart when a restored database counts them again.
            String producer = context.id() + "/" + context.resets() + "@"
                    + context.since().toEpochMilli() + "/" + saved.producer(partition.partition());
            consumer.seek(partition, start);
            cursors.put(
                    partition, new PartitionCursor(partition.partition(), offsets.subject(partition), producer, start));
        }
    }

    /** Searches by time, so that records written while the connector waited for a worker are included. */
    private Map<TopicPartition, Long> offsetsSinceCreation(List<TopicPartition> partitions) {
        Map<TopicPartition, Long> times = new HashMap<>();
        partitions.forEach(partition -> times.put(partition, context.since().toEpochMilli()));
        Map<TopicPartition, Long> starts = new HashMap<>(topic.ends());
        starts.keySet().retainAll(partitions);
        consumer.offsetsForTimes(times).forEach((partition, found) -> {
            if (found != null) {
                starts.merge(partition, found.offset(), Math::min);
            }
        });
        return starts;
    }

    private void fetch() {
        ConsumerRecords<byte[], byte[]> records = consumer.poll(inFlight == 0 ? IDLE_WAIT : Duration.ZERO);
        for (TopicPartition partition : records.partitions()) {
            PartitionCursor cursor = cursors.get(partition);
            for (ConsumerRecord<byte[], byte[]> record : records.records(partition)) {
                InboundMessage message = RecordMapping.toMessage(cursor.subject(), topic, record);
                if (writer.isLoop(message)
                        || saved.formerStream().filter(message::isEchoOf).isPresent()) {
                    context.progress().skipped(1);
                } else {
                    unsent.add(cursor.add(record.offset(), message));
                }
            }
        }
        records.nextOffsets()
                .forEach((partition, next) -> cursors.get(partition).fetchedUpTo(next.offset()));
    }

    private boolean publish() throws InterruptedException {
        int before = inFlight;
        while (!unsent.isEmpty()
                && inFlight < window
                && writer.hasRoom(unsent.getFirst().message())) {
            Pending next = unsent.removeFirst();
            if (next.required() == 0) {
                // A stream that was restored meanwhile refuses the other records, but would store this one after a gap.
                requireSameStream();
            }
            writer.publish(next.numbered(), next);
            inFlight++;
        }
        return inFlight > before;
    }

    private void settle(List<Outcome<Pending>> outcomes) throws InterruptedException {
        long stored = outcomes.stream()
                .filter(outcome -> outcome instanceof Outcome.Stored<Pending> answer && !answer.duplicate())
                .count();
        if (stored > 0) {
            context.progress().copied(stored);
        }
        for (Outcome<Pending> outcome : outcomes) {
            inFlight--;
            if (window == 0) {
                resend.add(outcome.token());
                continue;
            }
            switch (outcome) {
                case Outcome.Stored<Pending> _ -> {
                    outcome.token().markStored();
                    window++;
                }
                case Outcome.Rejected<Pending>(Pending pending, InboundMessage message, String reason) -> {
                    writer.reject(
                            message,
                            reason + " (offset " + pending.offset() + ")",
                            pending.position(),
                            /* staysInSource= */ true);
                    context.progress().running();
                    window = 0;
                }
                case Outcome.OutOfOrder<Pending> _ ->
                    throw ConnectorException.retry(Cause.STREAM, "A record reached the stream before its predecessor.");
            }
            outcome.token().settle();
        }
        if (window == 0 && inFlight == 0) {
            resend.reversed().forEach(unsent::addFirst);
            resend.clear();
            window = 1;
        }
    }

    /** Saves the positions and returns the lag, in offsets. */
    private long report() {
        long lag = cursors.entrySet().stream()
                .mapToLong(entry -> entry.getValue().lag(topic.ends().getOrDefault(entry.getKey(), 0L)))
                .sum();
        saved.save(cursors);
        context.progress().lag(lag);
        reportedAt = System.nanoTime();
        return lag;
    }
}
