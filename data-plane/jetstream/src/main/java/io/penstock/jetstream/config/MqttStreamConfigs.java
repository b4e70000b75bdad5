package io.penstock.jetstream.config;

import io.penstock.broker.Management;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.protocol.jetstream.DiscardPolicy;
import io.penstock.protocol.jetstream.RetentionPolicy;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.mqtt.MqttStreams;
import java.util.HashMap;
import java.util.Map;

/** The configurations with which the MQTT streams are created. */
public final class MqttStreamConfigs {
    /** The reply subject of an update that changes only the queue's default size. Nothing reads the answer. */
    public static final String RESIZE_REPLY = Management.INBOX_PREFIX + "resize";

    private MqttStreamConfigs() {}

    /**
     * @param asked gives the name, and the replicas unless they are 0
     * @param nodes the size of the cluster
     * @param nodeBytes this node's limit of file storage
     */
    public static StreamConfig create(StreamConfig asked, JetStreamLimits limits, int nodes, long nodeBytes) {
        int replicas = replicas(asked.numReplicas(), limits, nodes);
        StreamConfig.Builder config = StreamConfig.builder().name(asked.name()).numReplicas(replicas);
        if (asked.name().equals(MqttStreams.QUEUE)) {
            return withDefaultSize(
                    config.retention(RetentionPolicy.INTEREST).build(), queueBytes(limits, replicas, nodeBytes));
        }
        if (asked.name().equals(MqttStreams.DEAD_LETTERS)) {
            // The leader applies the bound, which follows the account's limits.
            return config.build();
        }
        return config.maxMsgs(MqttStreams.MAX_RETAINED_TOPICS)
                .maxMsgsPerSubject(1)
                .discard(DiscardPolicy.NEW)
                .allowMsgTtl(true)
                .build();
    }

    /** The configured replicas, or for 0 the most for which the account has a tier. */
    public static int replicas(int configured, JetStreamLimits limits, int nodes) {
        if (configured > 0) {
            return configured;
        }
        int replicas = Math.min(nodes, Math.max(MqttStreams.MAX_DEFAULT_REPLICAS, limits.minReplicas()));
        while (replicas > 1 && !limits.tiers().isEmpty() && !limits.tiers().containsKey("R" + replicas)) {
            replicas--;
        }
        return replicas;
    }

    public static boolean hasDefaultSize(StreamConfig queue) {
        return Long.toString(queue.maxBytes()).equals(queue.metadata().get(MqttStreams.DEFAULT_SIZE_KEY));
    }

    public static StreamConfig withDefaultSize(StreamConfig queue, long bytes) {
        Map<String, String> metadata = new HashMap<>(queue.metadata());
        metadata.put(MqttStreams.DEFAULT_SIZE_KEY, Long.toString(bytes));
        return queue.toBuilder().maxBytes(bytes).metadata(metadata).build();
    }

    /** The queue's default size. */
    public static long queueBytes(JetStreamLimits all, int replicas, long nodeBytes) {
        JetStreamLimits limits = all.tiers().getOrDefault("R" + replicas, all);
        long bytes = MqttStreams.defaultQueueBytes(
                limits.storageBytes(),
                limits.storageMaxStreamBytes(),
                all.tiers().isEmpty() ? replicas : 1);
        return nodeBytes > 1 ? Math.min(bytes, nodeBytes / 2) : bytes;
    }
}
