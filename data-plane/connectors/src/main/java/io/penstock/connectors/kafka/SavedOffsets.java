package io.penstock.connectors.kafka;

import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.Positions;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.connectors.spi.Progress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** The positions of a {@code kafka_in}: an offset for each partition, and the topic and stream for which they hold. */
final class SavedOffsets {
    /** The topic's id when the connector began, or its name if it had none. The producers' names contain it. */
    private static final String TOPIC = "topic_id";

    /** The id that an upgrade of Kafka gave to a topic that had none. */
    private static final String ASSIGNED_ID = "assigned_topic_id";

    private static final String CLUSTER = "cluster";
    private static final String STREAM = "stream";
    private static final String FORMER_STREAM = "former_stream";

    /** A partition that ended before the connector's offset. Release 0.3.0 also set it for deleted records. */
    private static final String LOST = "lost";

    private static final String LOST_FROM = "lost_from";
    private static final String TRUNCATIONS = "truncations.";

    private final Progress progress;
    private final Map<String, String> positions;

    SavedOffsets(Progress progress) {
        this.progress = progress;
        this.positions = new HashMap<>(progress.positions());
    }

    /** Throws unless the offsets hold for this topic. The first call adopts it. */
    void verify(TopicMonitor.Topic topic) {
        String first = positions.computeIfAbsent(TOPIC, _ -> topic.id());
        boolean sameCluster = positions.getOrDefault(CLUSTER, topic.cluster()).equals(topic.cluster());
        if (sameCluster && topic.hasId() && first.equals(topic.description().name())) {
            positions.putIfAbsent(ASSIGNED_ID, topic.id());
        }
        // During an upgrade, some brokers report the id and others do not.
        if (!topicIds().contains(topic.id()) && (topic.hasId() || !sameCluster)) {
            throw ConnectorException.stall(
                    Cause.POSITION_LOST,
                    "The saved offsets belong to another topic, or to an earlier one of this name. Reset the connector.");
        }
        positions.put(CLUSTER, topic.cluster());
    }

    /** The ids that the topic has had, oldest first. */
    List<String> topicIds() {
        return Stream.of(TOPIC, ASSIGNED_ID)
                .map(positions::get)
                .filter(Objects::nonNull)
                .toList();
    }

    /** The end of a partition's producer name. A truncated partition repeats offsets, so it becomes a new producer. */
    String producer(int partition) {
        String truncations = positions.get(TRUNCATIONS + partition);
        return positions.get(TOPIC) + "/" + partition + (truncations == null ? "" : "/" + truncations);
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

    /** Adopts a restored stream with these offsets, and saves that at once. */
    void restart(String identity, Map<TopicPartition, Long> offsets) {
        adoptStream(identity);
        offsets.forEach(
                (partition, offset) -> positions.put(Integer.toString(partition.partition()), Long.toString(offset)));
        positions.remove(Positions.SKIP);
        progress.savePositions(Map.copyOf(positions));
    }

    /** The stream's identity before its last restore. */
    Optional<String> formerStream() {
        return Optional.ofNullable(positions.get(FORMER_STREAM));
    }

    /** Remembers the loss, because a truncated partition may grow past the offset again and hide it. */
    void markTruncated(int partition, long end) {
        positions.put(LOST, Integer.toString(partition));
        positions.put(LOST_FROM, Long.toString(end));
    }

    boolean isTruncated(int partition) {
        return Integer.toString(partition).equals(positions.get(LOST));
    }

    Optional<Long> truncatedAt() {
        return Optional.ofNullable(positions.get(LOST_FROM)).map(Long::valueOf);
    }

    /** Moves a truncated partition back, and saves that at once. */
    void rewind(int partition, long offset) {
        positions.merge(TRUNCATIONS + partition, "1", (count, _) -> Long.toString(Long.parseLong(count) + 1));
        positions.put(Integer.toString(partition), Long.toString(offset));
        clearTruncation();
        positions.remove(Positions.SKIP);
        progress.savePositions(Map.copyOf(positions));
    }

    void clearTruncation() {
        positions.remove(LOST);
        positions.remove(LOST_FROM);
    }

    Optional<Long> offset(int partition) {
        return Optional.ofNullable(positions.get(Integer.toString(partition))).map(Long::valueOf);
    }

    void save(Map<TopicPartition, PartitionCursor> cursors) {
        cursors.forEach((partition, cursor) ->
                positions.put(Integer.toString(partition.partition()), Long.toString(cursor.position())));
        progress.savePositions(Map.copyOf(positions));
    }
}
