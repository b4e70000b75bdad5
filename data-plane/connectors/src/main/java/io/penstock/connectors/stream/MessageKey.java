package io.penstock.connectors.stream;

/**
 * Identifies a message within a consumer. Keys sort in stream order, with redriven messages last.
 *
 * @param redrivenAt the time of the redrive in nanoseconds, or 0 for a message that was not redriven
 */
public record MessageKey(long sequence, long redrivenAt) implements Comparable<MessageKey> {
    @Override
    public int compareTo(MessageKey other) {
        int byTime = Long.compare(redrivenAt, other.redrivenAt);
        return byTime != 0 ? byTime : Long.compare(sequence, other.sequence);
    }
}
