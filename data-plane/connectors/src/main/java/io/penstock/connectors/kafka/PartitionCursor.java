package io.penstock.connectors.kafka;

import io.penstock.connectors.stream.InboundMessage;

/** Tracks how far one partition is copied, and numbers its records for the stream. A record's number is its offset plus one. */
final class PartitionCursor {
    private final int partition;
    private final String subject;
    private final String producer;

    /** Every record below this offset is stored, skipped or a dead letter. */
    private long settled;

    private long fetched;
    private long lastNumber;

    /** The number of the last record that the stream confirmed in this run, or 0. */
    private long lastStored;

    /**
     * A fetched record that is not settled.
     *
     * @param previous the number of the partition's record before it
     */
    record Pending(PartitionCursor cursor, long offset, long previous, InboundMessage message) {
        InboundMessage numbered() {
            return message.producer(cursor.producer, offset + 1, required());
        }

        /** The number that the stream must have first, or 0. A settled predecessor may have become a dead letter. */
        long required() {
            return previous > cursor.settled ? previous : cursor.lastStored;
        }

        String position() {
            return cursor.partition + ":" + offset;
        }

        void markStored() {
            cursor.lastStored = offset + 1;
        }

        void settle() {
            cursor.settled = offset + 1;
        }
    }

    PartitionCursor(int partition, String subject, String producer, long start) {
        this.partition = partition;
        this.subject = subject;
        this.producer = producer;
        this.settled = start;
        this.fetched = start;
    }

    String subject() {
        return subject;
    }

    Pending add(long offset, InboundMessage message) {
        Pending pending = new Pending(this, offset, lastNumber, message);
        lastNumber = offset + 1;
        return pending;
    }

    /** Notes the consumer's next offset, which also passes transaction markers and aborted records. */
    void fetchedUpTo(long offset) {
        fetched = offset;
    }

    /** The offset from which a new runner has to read. */
    long position() {
        return settled >= lastNumber ? Math.max(settled, fetched) : settled;
    }

    long lag(long end) {
        return Math.max(0, Math.max(end, fetched) - position());
    }
}
