package io.penstock.connectors.kafka;

import io.penstock.connectorapi.Cause;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.connectors.spi.Progress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/** The positions of a {@code kafka_in}: an offset for each partition, and the topic and stream for which they hold. */
final class SavedOffsets {
    private static final String TOPIC = "topic_id";
    private static final String STREAM = "stream";
    private static final String FORMER_STREAM = "former_stream";
    private static final String LOST = "lost";

    private final Progress progress;
    private final Map<String, String> positions;

    SavedOffsets(Progress progress) {
        this.progress = progress;
        this.positions = new HashMap<>(progress.positions());
    }

    /** Throws unless the offsets hold for this topic. The first call adopts it. */
    void verify(String topicId) {
        if (!positions.computeIfAbsent(TOPIC, _ -> topicId).equals(topicId)) {
            throw stall("The saved offsets belong to another topic, or to an earlier one of this name.");
        }
        if (positions.containsKey(LOST)) {
            throw lostOffset();
        }
    }

    boolean belongToAnotherStream(String identity) {
        return !positions.getOrDefault(STREAM, identity).equals(identity);
    }

    void adoptStream(String identity) {
        if (belongToAnotherStream(identity)) {
            positions.put(FORMER_STREAM, positions.get(STREAM));
        }
        positions.put(STREAM, identity);
    }

    /** The stream's identity before its last restore. */
    Optional<String> formerStream() {
        return Optional.ofNullable(positions.get(FORMER_STREAM));
    }

    /** Remembers the loss, because a truncated partition may grow past the offset again and hide it. */
    ConnectorException markLost(int partition) {
        positions.put(LOST, Integer.toString(partition));
        return lostOffset();
    }

    Optional<Long> offset(int partition) {
        return Optional.ofNullable(positions.get(Integer.toString(partition))).map(Long::valueOf);
    }

    void save(Map<TopicPartition, PartitionCursor> cursors) {
        cursors.forEach((partition, cursor) ->
                positions.put(Integer.toString(partition.partition()), Long.toString(cursor.position())));
        progress.savePositions(Map.copyOf(positions));
    }

    private ConnectorException lostOffset() {
        return stall("Partition " + positions.get(LOST)
                + " no longer has the connector's next offset: Kafka deleted or lost records.");
    }

    private static ConnectorException stall(String reason) {
        return ConnectorException.stall(Cause.POSITION_LOST, reason + " Reset the connector.");
    }
}
