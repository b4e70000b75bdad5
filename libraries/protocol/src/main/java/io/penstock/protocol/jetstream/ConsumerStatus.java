package io.penstock.protocol.jetstream;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.LongStream;

/**
 * The answer to {@code CONSUMER.STATUS}, which only Penstock has. Durations are nanoseconds.
 *
 * @param stallReason why the consumer does not advance; empty when it does, or has nothing to do
 * @param countedSince since when the present leader counts acks, naks, terms, redeliveries and latencies
 * @param keys the five with most waiting messages; null without a key token
 * @param next continues the list of pending messages; null on its last page
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ConsumerStatus(
        @JsonProperty("stream_name") String streamName,
        @JsonProperty("name") String name,
        @JsonProperty("stall_reason") String stallReason,
        @JsonProperty("stall_detail") String stallDetail,
        @JsonProperty("acks") long acks,
        @JsonProperty("naks") long naks,
        @JsonProperty("terms") long terms,
        @JsonProperty("redeliveries") long redeliveries,
        @JsonProperty("counted_since") Instant countedSince,
        @JsonProperty("ack_latency") Latency ackLatency,
        @JsonProperty("publish_to_ack") PublishToAck publishToAck,
        @JsonProperty("dead_letters") DeadLetters deadLetters,
        @JsonProperty("redrive") RedriveStatus redrive,
        @JsonProperty("keys") List<Key> keys,
        @JsonProperty("pending") List<Pending> pending,
        @JsonProperty("next") String next) {

    /** The time from a delivery to its acknowledgement. */
    public record Latency(
            @JsonProperty("count") long count,
            @JsonProperty("p50") long p50,
            @JsonProperty("p99") long p99,
            @JsonProperty("max") long max) {}

    /**
     * The times from storing a message to its acknowledgement.
     *
     * @param counts one for each of {@link #BOUNDS}, of the times up to it and above the bound before; then one of the rest
     * @param sumMicros the sum of all times, in microseconds
     */
    public record PublishToAck(
            @JsonProperty("counts") List<Long> counts,
            @JsonProperty("sum_micros") long sumMicros) {
        /** Nodes and the control plane of different releases must agree on these. */
        public static final List<Duration> BOUNDS = LongStream.of(
                        10, 50, 100, 250, 500, 1_000, 2_500, 10_000, 30_000, 120_000, 600_000, 3_600_000, 21_600_000)
                .mapToObj(Duration::ofMillis)
                .toList();
    }

    /**
     * @param stream the one that takes the subject, or null
     * @param removed left their stream while they waited
     * @param kept could not become dead letters, and stay in their stream
     * @param error why those that wait are not stored, or null
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record DeadLetters(
            @JsonProperty("subject") String subject,
            @JsonProperty("stream") String stream,
            @JsonProperty("waiting") long waiting,
            @JsonProperty("stored") long stored,
            @JsonProperty("removed") long removed,
            @JsonProperty("kept") long kept,
            @JsonProperty("error") String error) {}

    /**
     * @param subject null when the messages go to the consumer
     * @param error why it failed or waits, or null
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record RedriveStatus(
            @JsonProperty("state") String state,
            @JsonProperty("stream") String stream,
            @JsonProperty("total") long total,
            @JsonProperty("done") long done,
            @JsonProperty("skipped") long skipped,
            @JsonProperty("subject") String subject,
            @JsonProperty("rate") long rate,
            @JsonProperty("started_at") Instant startedAt,
            @JsonProperty("error") String error) {}

    /** The messages of one key that are undelivered, with workers, and to be delivered again. */
    public record Key(
            @JsonProperty("key") String key,
            @JsonProperty("waiting") int waiting,
            @JsonProperty("running") int running,
            @JsonProperty("retrying") int retrying) {}

    /** @param deliveredAt null before the first delivery */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Pending(
            @JsonProperty("stream_seq") long streamSeq,
            @JsonProperty("consumer_seq") long consumerSeq,
            @JsonProperty("subject") String subject,
            @JsonProperty("deliveries") int deliveries,
            @JsonProperty("delivered_at") Instant deliveredAt,
            @JsonProperty("state") String state,

            @JsonProperty("redriven") @JsonInclude(JsonInclude.Include.NON_DEFAULT)
            boolean redriven) {}
}
