package io.penstock.connectors.kafka;

import io.penstock.connectorapi.Cause;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.connectors.spi.Remote;
import io.penstock.connectors.stream.Place;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;

/**
 * Reads a topic's partitions and end offsets every few seconds. This is also how a connector notices an outage, which
 * Kafka's consumer and an idle producer never report. Belongs to the connector's thread.
 */
final class TopicMonitor implements AutoCloseable {
    static final int MAX_PARTITIONS = 256;

    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private final Admin admin;
    private final BrokerAddresses addresses;
    private final Remote remote;
    private CompletableFuture<Topic> refresh;
    private long refreshedAt;
    private Topic topic;

    /** Written by the admin client's thread. */
    private volatile String clusterId;

    /**
     * A topic with the last stable offset of each partition.
     *
     * @param id the name, if the brokers have no topic ids
     */
    record Topic(String id, String cluster, TopicDescription description, Map<TopicPartition, Long> ends) {
        boolean hasId() {
            return !id.equals(description.name());
        }

        Place place() {
            return Place.named(hasId() ? id : cluster + "/" + id);
        }

        int leaders() {
            return (int) description.partitions().stream()
                    .map(TopicPartitionInfo::leader)
                    .distinct()
                    .count();
        }
    }

    TopicMonitor(KafkaClients clients, Remote remote) {
        this.admin = clients.admin();
        this.addresses = clients.addresses();
        this.remote = remote;
    }

    /** Returns the latest answer, or throws if Kafka gave none. Only the first call waits. */
    Topic check() throws InterruptedException {
        if (refresh == null && (topic == null || System.nanoTime() - refreshedAt > INTERVAL.toNanos())) {
            refresh = describe();
        }
        if (refresh != null && (topic == null || refresh.isDone())) {
            try {
                topic = refresh.get();
            } catch (ExecutionException e) {
                ConnectorException failure = KafkaFailures.explain(e, remote);
                throw failure.category() == Cause.UNREACHABLE
                        ? addresses.takeRefusal().orElse(failure)
                        : failure;
            }
            addresses.takeRefusal();
            refresh = null;
            refreshedAt = System.nanoTime();
        }
        return topic;
    }

    /** Tests the topic, its leaders and the user's rights. Unlike {@link #check}, it fails at the first refused address. */
    void test() throws InterruptedException, ExecutionException {
        CompletableFuture<Topic> answer = describe();
        while (true) {
            try {
                Set<AclOperation> rights =
                        answer.get(50, TimeUnit.MILLISECONDS).description().authorizedOperations();
                // A service that does not report rights leaves the set null or empty.
                if (rights != null
                        && !rights.isEmpty()
                        && !rights.containsAll(KafkaFailures.topicRights(remote.definition()))) {
                    throw KafkaFailures.missingTopicRight(remote.definition());
                }
                return;
            } catch (TimeoutException stillWaiting) {
                Optional<ConnectorException> refusal = addresses.takeRefusal();
                if (refusal.isPresent()) {
                    throw refusal.get();
                }
            }
        }
    }

    Admin admin() {
        return admin;
    }

    private CompletableFuture<Topic> describe() {
        String name = remote.definition().kafka().topic();
        return admin.describeTopics(List.of(name), new DescribeTopicsOptions().includeAuthorizedOperations(true))
                .topicNameValues()
                .get(name)
                .toCompletionStage()
                .thenCompose(description -> clusterId().thenCompose(cluster -> withEnds(description, cluster)))
                .toCompletableFuture();
    }

    /** Asks Kafka only until it has answered once. */
    private CompletionStage<String> clusterId() {
        String known = clusterId;
        return known != null
                ? CompletableFuture.completedFuture(known)
                : admin.describeCluster()
                        .clusterId()
                        .toCompletionStage()
                        .thenApply(id -> clusterId = Objects.toString(id, ""));
    }

    private CompletionStage<Topic> withEnds(TopicDescription description, String cluster) {
        int partitions = description.partitions().size();
        if (partitions > MAX_PARTITIONS) {
            throw ConnectorException.stall(
                    Cause.DESTINATION,
                    "The topic has " + partitions + " partitions, and a connector handles at most " + MAX_PARTITIONS
                            + ".");
        }
        // Brokers before 2.8 have no topic ids.
        String id = Uuid.ZERO_UUID.equals(description.topicId())
                ? description.name()
                : Objects.toString(description.topicId(), description.name());
        Map<TopicPartition, OffsetSpec> request = new HashMap<>();
        for (int number = 0; number < partitions; number++) {
            request.put(new TopicPartition(description.name(), number), OffsetSpec.latest());
        }
        return admin.listOffsets(request, new ListOffsetsOptions(IsolationLevel.READ_COMMITTED))
                .all()
                .toCompletionStage()
                .thenApply(offsets -> {
                    Map<TopicPartition, Long> ends = new HashMap<>();
                    offsets.forEach((partition, end) -> ends.put(partition, end.offset()));
                    return new Topic(id, cluster, description, ends);
                });
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}
