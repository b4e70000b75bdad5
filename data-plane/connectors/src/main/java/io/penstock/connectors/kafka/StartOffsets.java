package io.penstock.connectors.kafka;

import io.penstock.connectorapi.Cause;
import io.penstock.connectors.spi.ConnectorContext;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.connectors.stream.Header;
import io.penstock.connectors.stream.StreamWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * Chooses where a {@code kafka_in} begins to read. A restored stream or promoted mirror knows no producers and would not
 * drop repeats, so the offsets then come from the last stored record of each partition.
 */
record StartOffsets(ConnectorContext context, StreamWriter<?> writer, SavedOffsets saved) {
    private static final int MAX_NAMED_PARTITIONS = 5;

    /** @param initial each partition's offset according to the connector's {@code start} */
    Map<TopicPartition, Long> choose(Map<TopicPartition, Long> initial) throws InterruptedException {
        boolean restored = saved.belongToAnotherStream(writer.stream().identity());
        boolean firstRun = context.resets() == 0 && saved.offset(0).isEmpty();
        Map<TopicPartition, Long> starts = new HashMap<>(initial);
        Set<String> unknown = new TreeSet<>();
        for (Map.Entry<TopicPartition, Long> start : starts.entrySet()) {
            TopicPartition partition = start.getKey();
            if (restored) {
                afterRestore(partition, start.getValue())
                        .ifPresentOrElse(start::setValue, () -> unknown.add(subject(partition)));
            } else if (firstRun && writer.stream().held() > 0) {
                afterLastStored(partition)
                        .filter(next -> next > start.getValue())
                        .ifPresent(start::setValue);
            } else {
                saved.offset(partition.partition()).ifPresent(start::setValue);
            }
        }
        if (!unknown.isEmpty()) {
            requireRestart(unknown);
            // Saved at once, because passing lost records may need a skip of its own.
            saved.restart(writer.stream().identity(), starts);
        }
        return starts;
    }

    private void requireRestart(Set<String> subjects) {
        String position = "restored-" + writer.stream().identity();
        if (!context.progress().takeSkip(position)) {
            String more = subjects.size() > 1 ? ", like " + (subjects.size() - 1) + " more" : "";
            throw ConnectorException.stallAt(
                    position,
                    Cause.POSITION_LOST,
                    "The stream was restored or recreated, and "
                            + subjects.iterator().next()
                            + " does not end with a record of the topic" + more
                            + ". After a skip, only such partitions begin at the connector's start again.");
        }
    }

    /**
     * Moves the offsets that Kafka no longer has, and leaves the other partitions alone. Stalls if records were lost,
     * until the tenant skips them.
     */
    void passLostRecords(
            Map<TopicPartition, Long> starts, Map<TopicPartition, Long> beginnings, Map<TopicPartition, Long> ends)
            throws InterruptedException {
        Map<Integer, Long> deleted = new TreeMap<>();
        for (Map.Entry<TopicPartition, Long> start : starts.entrySet()) {
            TopicPartition partition = start.getKey();
            long beginning = beginnings.get(partition);
            if (start.getValue() < beginning) {
                // The saved offset can be some seconds older than the stream.
                long copied =
                        Math.max(start.getValue(), afterLastStored(partition).orElse(0L));
                if (copied < beginning) {
                    deleted.put(partition.partition(), copied);
                }
                if (saved.isTruncated(partition.partition())) {
                    saved.clearTruncation();
                }
                start.setValue(beginning);
            } else if (saved.isTruncated(partition.partition())) {
                long end = saved.truncatedAt().orElse(ends.get(partition));
                requireSkip(
                        "truncated-" + partition.partition() + ":" + start.getValue(),
                        "Partition " + partition.partition() + " was cut back to before offset " + start.getValue()
                                + ": Kafka lost records.");
                start.setValue(Math.max(beginning, Math.min(end, start.getValue())));
                saved.rewind(partition.partition(), start.getValue());
            }
        }
        if (!deleted.isEmpty()) {
            requireSkip(
                    "deleted-" + Integer.toHexString(deleted.toString().hashCode()),
                    "Kafka deleted records before they were copied: " + describe(deleted) + ".");
        }
    }

    private static String describe(Map<Integer, Long> offsets) {
        return offsets.entrySet().stream()
                        .limit(MAX_NAMED_PARTITIONS)
                        .map(first -> "partition " + first.getKey() + " from offset " + first.getValue())
                        .collect(Collectors.joining(", "))
                + (offsets.size() > MAX_NAMED_PARTITIONS ? ", and more" : "");
    }

    private void requireSkip(String position, String reason) {
        if (!context.progress().takeSkip(position)) {
            throw ConnectorException.stallAt(
                    position, Cause.POSITION_LOST, reason + " Skip them to continue with the records that Kafka has.");
        }
    }

    private Optional<Long> afterLastStored(TopicPartition partition) throws InterruptedException {
        return writer.lastHeaders(subject(partition))
                .flatMap(headers -> RecordMapping.nextOffset(headers, saved.topicIds(), partition));
    }

    String subject(TopicPartition partition) {
        return context.definition().subjectPrefix() + "." + partition.partition();
    }

    /** Empty if the stream does not show how far it has the partition. */
    private Optional<Long> afterRestore(TopicPartition partition, long initial) throws InterruptedException {
        Optional<List<Header>> last = writer.lastHeaders(subject(partition));
        Optional<Long> next = last.flatMap(headers -> RecordMapping.nextOffset(headers, saved.topicIds(), partition));
        // An empty stream is more likely recreated than restored, and its owner may not want the topic again.
        boolean neverStored = last.isEmpty()
                && writer.stream().held() > 0
                && writer.stream().held() == writer.stream().stored();
        boolean nothingToRepeat = saved.offset(partition.partition()).orElse(initial) == initial;
        return neverStored || nothingToRepeat ? next.or(() -> Optional.of(initial)) : next;
    }
}
