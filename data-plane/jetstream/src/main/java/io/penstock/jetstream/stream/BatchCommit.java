package io.penstock.jetstream.stream;

import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.BatchRecord;
import io.penstock.jetstream.state.BatchResult;
import io.penstock.jetstream.state.PublishResult;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.header.BatchPart;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.JsError;
import java.util.Arrays;
import java.util.List;

/** A whole batch on its way into its stream: one record of the log, and whom to answer. Owned by the loop. */
final class BatchCommit implements Incoming {
    private static final String COMMIT_LINE = "Nats-Batch-Commit: 1\r\n";

    private final StreamWriter stream;
    private final String id;
    private final String reply;
    private final byte[] record;
    private final int count;

    /** When its last message arrived, by the steady clock. */
    private final long arrival;

    /** Messages that count as waiting for the stream, and their bytes. */
    private final int waiting;

    private final long cost;

    /** Bytes that count as held by batches. */
    private final long staged;

    private BatchCommit(
            StreamWriter stream,
            String id,
            PublishCommand last,
            byte[] record,
            int count,
            int waiting,
            long cost,
            long staged) {
        this.stream = stream;
        this.id = id;
        this.reply = last.reply();
        this.arrival = last.arrival();
        this.record = record;
        this.count = count;
        this.waiting = waiting;
        this.cost = cost;
        this.staged = staged;
    }

    /**
     * Makes the record.
     *
     * @param messages those to be stored, in order
     * @param last the one that ended the batch, among them or not
     * @param staged bytes that count as held by batches until there is an outcome
     */
    static BatchCommit of(
            StreamWriter stream, String id, List<PublishCommand> messages, PublishCommand last, long staged) {
        boolean marker = messages.getLast() != last;
        long cost = marker ? last.cost() : 0;
        int capacity = 0;
        for (PublishCommand message : messages) {
            cost += message.cost();
            capacity += message.record().length + 10;
        }
        ByteWriter out = BatchRecord.begin(stream.id(), id, messages.size(), capacity);
        for (int i = 0; i < messages.size(); i++) {
            add(out, messages.get(i), marker && i == messages.size() - 1);
        }
        return new BatchCommit(
                stream, id, last, out.toBytes(), messages.size(), messages.size() + (marker ? 1 : 0), cost, staged);
    }

    private static void add(ByteWriter out, PublishCommand message, boolean ends) {
        byte[] bytes = message.record();
        int offset = message.headersOffset();
        int length = message.headersLength();
        byte[] changed = message.batch().requiredLevel() == 0 ? null : BatchPart.withoutLevel(bytes, offset, length);
        if (ends) {
            byte[] block = changed != null ? changed : Arrays.copyOfRange(bytes, offset, offset + length);
            changed = Headers.append(block, COMMIT_LINE);
        }
        message.addToBatch(out, changed);
    }

    @Override
    public void run() {
        stream.write(this);
    }

    @Override
    public ApplyResult applyTo(StreamMachine machine, long now, PublishResult scratch) {
        return machine.publishBatch(now, BatchRecord.of(record, record.length));
    }

    @Override
    public void applied(ApplyResult result) {
        if (result == ApplyResult.GONE && stream.account().loopContext().clustered()) {
            stream.park(this);
            return;
        }
        drop();
        switch (result) {
            case BatchResult taken -> stream.replies().committed(this, taken);
            case ApplyResult.Refused refused -> stream.refuse(reply, refused.error());
            case null, default -> stream.refuse(reply, JsError.STREAM_INVALID.of());
        }
    }

    @Override
    public void missed() {
        drop();
        // The batch was complete before the fence, so the other group has received none of it.
        stream.notTaken(reply);
    }

    @Override
    public void drop() {
        stream.ingest().done(waiting, cost);
        stream.account().shared().batches().give(staged);
    }

    @Override
    public byte[] record() {
        return record;
    }

    long arrival() {
        return arrival;
    }

    @Override
    public long storedBytes() {
        return stream.machine().config().allowMsgCounter() ? cost : 0;
    }

    String id() {
        return id;
    }

    @Override
    public StreamWriter stream() {
        return stream;
    }

    @Override
    public String reply() {
        return reply;
    }

    /** How many messages it stores. */
    int count() {
        return count;
    }

    /** What it counts for while it waits, in bytes. */
    long cost() {
        return cost;
    }
}
