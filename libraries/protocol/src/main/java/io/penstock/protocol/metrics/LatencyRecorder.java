package io.penstock.protocol.metrics;

/** Takes the durations of one kind of operation. Any thread may call it; it neither blocks nor allocates. */
@FunctionalInterface
public interface LatencyRecorder {
    LatencyRecorder NONE = (nanos, count) -> {};

    /** Records {@code count} operations that each took this long, such as the messages of one batch. */
    void record(long nanos, int count);

    default void record(long nanos) {
        record(nanos, 1);
    }
}
