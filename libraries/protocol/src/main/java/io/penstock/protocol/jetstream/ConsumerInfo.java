package io.penstock.protocol.jetstream;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Instant;
import java.util.List;

/**
 * A consumer as the API shows it.
 */
public record ConsumerInfo(
        @JsonProperty("stream_name") String streamName,
        @JsonProperty("name") String name,
        @JsonProperty("created") Instant created,

        @JsonProperty("config") @JsonInclude(JsonInclude.Include.NON_NULL)
        ConsumerConfig config,

        @JsonProperty("delivered") SequenceInfo delivered,
        @JsonProperty("ack_floor") SequenceInfo ackFloor,
        @JsonProperty("num_ack_pending") int numAckPending,
        @JsonProperty("num_redelivered") int numRedelivered,
        @JsonProperty("num_waiting") int numWaiting,
        @JsonProperty("num_pending") long numPending,

        @JsonProperty("cluster") @JsonInclude(JsonInclude.Include.NON_NULL)
        ClusterInfo cluster,

        @JsonProperty("push_bound") @JsonInclude(JsonInclude.Include.NON_DEFAULT)
        boolean pushBound,

        @JsonProperty("paused") @JsonInclude(JsonInclude.Include.NON_DEFAULT)
        boolean paused,

        @JsonProperty("pause_remaining") @JsonInclude(JsonInclude.Include.NON_DEFAULT)
        long pauseRemaining,

        @JsonProperty("ts") Instant ts,

        @JsonProperty("priority_groups") @JsonInclude(JsonInclude.Include.NON_EMPTY)
        List<PriorityGroupState> priorityGroups) {
    /** Absent values become their defaults. */
    public ConsumerInfo {
        streamName = streamName == null ? "" : streamName;
        name = name == null ? "" : name;
        priorityGroups = priorityGroups == null ? List.of() : List.copyOf(priorityGroups);
    }

    /** A consumer without priority groups. */
    public ConsumerInfo(
            String streamName,
            String name,
            Instant created,
            ConsumerConfig config,
            SequenceInfo delivered,
            SequenceInfo ackFloor,
            int numAckPending,
            int numRedelivered,
            int numWaiting,
            long numPending,
            ClusterInfo cluster,
            boolean pushBound,
            boolean paused,
            long pauseRemaining,
            Instant ts) {
        this(
                streamName,
                name,
                created,
                config,
                delivered,
                ackFloor,
                numAckPending,
                numRedelivered,
                numWaiting,
                numPending,
                cluster,
                pushBound,
                paused,
                pauseRemaining,
                ts,
                List.of());
    }
}
