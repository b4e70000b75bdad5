package io.penstock.jetstream;

import io.penstock.protocol.jetstream.ConsumerInfo;
import io.penstock.protocol.jetstream.ConsumerStatus;
import io.penstock.protocol.jetstream.SchemaStatus;
import io.penstock.protocol.jetstream.SourceStatus;
import io.penstock.protocol.jetstream.StreamInfo;
import java.util.List;

/**
 * What JetStream holds and uses, for monitoring. Sizes in bytes.
 *
 * @param accounts details of each account, by name
 */
public record JetStreamStats(
        long memory,
        long storage,
        long reservedMemory,
        long reservedStorage,
        int streams,
        int consumers,
        long messages,
        long bytes,
        long apiTotal,
        long apiErrors,
        long apiWaiting,
        List<AccountStats> accounts) {
    /** Nothing is known. */
    public static final JetStreamStats NONE = new JetStreamStats(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, List.of());

    /**
     * One account.
     *
     * @param maxMemory its limit: -1 for none, 0 when it has tiers; likewise {@code maxStorage}
     */
    public record AccountStats(
            String name,
            long memory,
            long storage,
            long maxMemory,
            long maxStorage,
            long apiTotal,
            long apiErrors,
            boolean enabled,
            List<StreamStats> streams) {}

    /**
     * One stream.
     *
     * @param activity null unless the figures are for metrics
     */
    public record StreamStats(StreamInfo info, List<ConsumerInfo> consumers, Activity activity) {
        public StreamStats(StreamInfo info, List<ConsumerInfo> consumers) {
            this(info, consumers, null);
        }
    }

    /**
     * What a stream's leader counts.
     *
     * @param sources its mirror or sources
     * @param consumers durable ones, as many as metrics have room for
     */
    public record Activity(
            long discarded,
            long expiredUnread,
            long refusedWithoutReply,
            SchemaStatus schemas,
            List<SourceStatus> sources,
            List<ConsumerActivity> consumers) {}

    /** @param undelivered -1 when counting them would take long */
    public record ConsumerActivity(ConsumerStatus status, long undelivered, int ackPending) {}
}
