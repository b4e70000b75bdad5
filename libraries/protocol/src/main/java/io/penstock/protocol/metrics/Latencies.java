package io.penstock.protocol.metrics;

/**
 * The latencies that a node exports.
 *
 * @param publish from the arrival of a stream's message to its acknowledgement
 * @param apiRequest from the arrival of a JetStream API request to its reply
 * @param journalSync one sync of the journal
 * @param loopTurn one turn of a JetStream loop
 */
public record Latencies(
        LatencyRecorder publish, LatencyRecorder apiRequest, LatencyRecorder journalSync, LatencyRecorder loopTurn) {
    public static final Latencies NONE =
            new Latencies(LatencyRecorder.NONE, LatencyRecorder.NONE, LatencyRecorder.NONE, LatencyRecorder.NONE);
}
