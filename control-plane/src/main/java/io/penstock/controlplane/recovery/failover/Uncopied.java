package io.penstock.controlplane.recovery.failover;

import java.util.List;

/**
 * What a superseded stream has and its successor never had. In doubt it counts too much.
 *
 * @param firstSeq the first such message, or the sequence behind the stream's last one
 * @param copiedSeq the successor had everything up to this sequence; removed messages may lie between it and the first
 * @param jobs redriven jobs, which only the state of a consumer holds
 * @param inPlace whether the broker can make the stream its successor's standby without a new copy
 * @param identity by which mirrors and sources know the superseded stream; empty if the broker does not say
 * @param erased the first sequences that were erased in the superseded stream, and that the successor still has
 */
record Uncopied(
        long firstSeq, long copiedSeq, long messages, long jobs, boolean inPlace, String identity, List<Long> erased) {
    boolean isNothing() {
        return messages == 0 && jobs == 0;
    }
}
