package io.penstock.jetstream.state.consumer;

import io.penstock.protocol.binary.ByteWriter;

/**
 * The progress of one consumer as the log carries it: operations in the order in which they happened.
 *
 * <pre>
 *   consumer id | epoch | (op, numbers)*
 * </pre>
 */
public final class ConsumerOps {
    /** First delivery; distance from the stream sequence delivered before. */
    public static final int DELIVER = 1;
    /** Another delivery; stream sequence. */
    public static final int REDELIVER = 2;
    /** Acknowledged or terminated; stream sequence. */
    public static final int ACK = 3;
    /** Acknowledged with everything before; stream sequence. */
    public static final int ACK_ALL = 4;
    /** Delivered as often as allowed; stream sequence. */
    public static final int EXHAUST = 5;
    /** Put off; stream sequence, nanoseconds from the entry's time. */
    public static final int DEFER = 6;
    /** Moved on without delivering; distance. */
    public static final int SKIP = 7;
    /** Passed without delivering, because its key is taken; distance. */
    public static final int PASS_OVER = 8;
    /** First delivery of a message that was waiting or redriven; its sequence. Codes 10 to 15 are {@link DeadLetterOps}. */
    public static final int DELIVER_WAITING = 9;
    /** Forgets the given-up messages that have left the stream; first and last sequence. Release 0.6.0 lacks it. */
    public static final int FORGET = 16;
    /** Makes one of the {@link EarlierJobs} a waiting message; the filter's tag, and the job's sequence or the end. */
    public static final int EARLIER_JOB = 17;
    /** A message with a key was put off by a nak, so no worker has it; stream sequence. Release 0.6.0 lacks it. */
    public static final int NAKED = 18;

    /** A larger buffer is dropped after its batch, because no account is charged for it. */
    private static final int MAX_KEPT_BYTES = 1 << 10;

    private ByteWriter out = new ByteWriter(64);

    public void deliver(long distance) {
        out.u8(DELIVER).varint(distance);
    }

    public void redeliver(long sequence) {
        out.u8(REDELIVER).varint(sequence);
    }

    public void ack(long sequence) {
        out.u8(ACK).varint(sequence);
    }

    public void ackAll(long sequence) {
        out.u8(ACK_ALL).varint(sequence);
    }

    public void exhaust(long sequence) {
        out.u8(EXHAUST).varint(sequence);
    }

    public void defer(long sequence, long delayNanos) {
        out.u8(DEFER).varint(sequence).varint(delayNanos);
    }

    public void naked(long sequence) {
        out.u8(NAKED).varint(sequence);
    }

    public void skip(long distance) {
        out.u8(SKIP).varint(distance);
    }

    public void passOver(long distance) {
        out.u8(PASS_OVER).varint(distance);
    }

    public void deliverWaiting(long sequence) {
        out.u8(DELIVER_WAITING).varint(sequence);
    }

    public void earlierJob(long tag, long sequence) {
        out.u8(EARLIER_JOB).varint(tag).varint(sequence);
    }

    /** Adds one of the {@link DeadLetterOps}. */
    public void add(byte[] operation) {
        out.raw(operation, 0, operation.length);
    }

    public boolean isEmpty() {
        return out.length() == 0;
    }

    public int length() {
        return out.length();
    }

    public void clear() {
        out.clear();
    }

    /** What was gathered; the next operation begins a new batch. */
    public byte[] take() {
        byte[] bytes = out.toBytes();
        out.clear();
        if (bytes.length > MAX_KEPT_BYTES) {
            out = new ByteWriter(64);
        }
        return bytes;
    }
}
