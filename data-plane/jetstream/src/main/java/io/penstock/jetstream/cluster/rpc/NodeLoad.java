package io.penstock.jetstream.cluster.rpc;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.penstock.jetstream.quota.QuotaKey;
import java.util.List;

/**
 * A node's report to the balancer.
 *
 * @param capacity bytes that its streams can fill: {@code max_file}, or less if the disk has less room
 * @param maxFile bytes that its streams may reserve
 * @param disk bytes that its streams could fill without {@code max_file}
 * @param loops the share of time, from 0 to 1, that each group loop was busy since the previous report
 * @param groups its replicas; each solo log is listed under the name of the node's solo group
 */
public record NodeLoad(
        @JsonProperty("capacity") long capacity,
        @JsonProperty("max_file") long maxFile,
        @JsonProperty("disk") long disk,
        @JsonProperty("loops") List<Double> loops,
        @JsonProperty("groups") List<GroupLoad> groups) {

    /**
     * The size of one replica of some streams.
     *
     * @param committed the sum of each stream's bytes or {@code max_bytes}, whichever is larger; on a free plan, its bytes
     * @param haAssets replicated streams and consumers
     */
    public record Size(
            @JsonProperty("bytes") long bytes,
            @JsonProperty("committed") long committed,
            @JsonProperty("streams") int streams,
            @JsonProperty("ha_assets") int haAssets) {
        public static final Size ZERO = new Size(0, 0, 0, 0);

        public Size plus(Size other) {
            return new Size(
                    bytes + other.bytes,
                    QuotaKey.plus(committed, other.committed),
                    streams + other.streams,
                    haAssets + other.haAssets);
        }

        public Size minus(Size other) {
            return new Size(
                    bytes - other.bytes,
                    Math.max(0, committed - other.committed),
                    streams - other.streams,
                    haAssets - other.haAssets);
        }
    }

    /**
     * One replica of a group. Only the leader fills the lists.
     *
     * @param busy its estimated share of its loop's time
     * @param current the voters that are online and have caught up
     * @param streams the largest streams, the busiest, and those that are moving
     */
    public record GroupLoad(
            @JsonProperty("name") String name,
            @JsonProperty("loop") int loop,
            @JsonProperty("size") Size size,
            @JsonProperty("busy") double busy,
            @JsonProperty("voters") List<String> voters,
            @JsonProperty("current") List<String> current,
            @JsonProperty("streams") List<StreamLoad> streams) {}

    /** One stream, with its estimated share of its loop's time, and whether its state is too large for a move. */
    public record StreamLoad(
            @JsonProperty("account") String account,
            @JsonProperty("name") String name,
            @JsonProperty("size") Size size,
            @JsonProperty("busy") double busy,
            @JsonProperty("too_large") boolean tooLarge) {}
}
