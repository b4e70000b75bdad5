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
import org.apache.kafka.common.TopicPartition;

/**
 * Chooses where a {@code kafka_in} begins to read. A restored stream or promoted mirror knows no producers and would not
 * drop repeats, so the offsets then come from the last stored record of each partition.
 */
record StartOffsets(ConnectorContext context, StreamWriter<?> writer, SavedOffsets saved, String topicId) {
    /** @param initial each partition's offset according to the connector's {@code start} */
    Map<TopicPartition, Long> choose(Map<TopicPartition, Long> initial) throws InterruptedException {
        boolean restored = saved.belongToAnotherStream(writer.stream().identity());
        boolean firstRun = context.resets() == 0 && saved.offset(0).isEmpty();
        Map<TopicPartition, Long> starts = new HashMap<>(initial);
        for (Map.Entry<TopicPartition, Long> start : starts.entrySet()) {
            TopicPartition partition = start.getKey();
            if (restored) {
                start.setValue(afterRestore(partition, start.getValue()));
            } else if (firstRun && writer.stream().held() > 0) {
                writer.lastHeaders(subject(partition))
                        .flatMap(headers -> RecordMapping.nextOffset(headers, topicId, partition))
                        .filter(next -> next > start.getValue())
                        .ifPresent(start::setValue);
            } else {
                saved.offset(partition.partition()).ifPresent(start::setValue);
            }
        }
        return starts;
    }

    String subject(TopicPartition partition) {
        return context.definition().subjectPrefix() + "." + partition.partition();
    }

    private long afterRestore(TopicPartition partition, long initial) throws InterruptedException {
        Optional<List<Header>> last = writer.lastHeaders(subject(partition));
        Optional<Long> next = last.flatMap(headers -> RecordMapping.nextOffset(headers, topicId, partition));
        // An empty stream is more likely recreated than restored, and its owner may not want the topic again.
        boolean neverStored = last.isEmpty()
                && writer.stream().held() > 0
                && writer.stream().held() == writer.stream().stored();
        boolean nothingToRepeat = saved.offset(partition.partition()).orElse(initial) == initial;
        if (next.isPresent() || neverStored || nothingToRepeat) {
            return next.orElse(initial);
        }
        throw ConnectorException.stall(
                Cause.POSITION_LOST,
                "The stream was restored or recreated, and " + subject(partition)
                        + " does not end with a record of the topic."
                        + " Reset the connector, or create it again to skip the records that the stream has.");
    }
}
