package io.penstock.jetstream.stream;

import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.FastBatchRecord;
import io.penstock.jetstream.state.PublishResult;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.header.BatchPart;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JsError;
import java.util.List;

/** Consecutive messages of a fast batch on their way into the stream, as one record of the log. Owned by the loop. */
final class FastBatchWrite implements Incoming {
    private final StreamWriter stream;
    private final FastBatch batch;
    private final List<PublishCommand> messages;
    private final byte[] record;
    private final long storedBytes;

    FastBatchWrite(StreamWriter stream, FastBatch batch, List<PublishCommand> messages, boolean stopAtRefusal) {
        this.stream = stream;
        this.batch = batch;
        this.messages = messages;
        int capacity = 0;
        for (PublishCommand message : messages) {
            capacity += message.record().length + 5;
        }
        ByteWriter out = FastBatchRecord.begin(stream.id(), stopAtRefusal, messages.size(), capacity);
        messages.forEach(message -> add(out, message));
        this.record = out.toBytes();
        this.storedBytes =
                messages.stream().mapToLong(PublishCommand::storedBytes).sum();
    }

    private static void add(ByteWriter out, PublishCommand message) {
        byte[] bytes = message.record();
        int offset = message.headersOffset();
        int length = message.headersLength();
        byte[] changed = length == 0 ? null : BatchPart.withoutLevel(bytes, offset, length);
        message.addToBatch(out, changed);
    }

    @Override
    public void run() {
        stream.write(this);
    }

    @Override
    public ApplyResult applyTo(StreamMachine machine, long now, PublishResult scratch) {
        return FastBatchRecord.apply(machine, now, record);
    }

    @Override
    public void applied(ApplyResult result) {
        if (result instanceof FastBatchRecord.Results results) {
            stream.replies().timed(messages.getFirst().arrival(), messages.size());
            batch.written(messages, results.messages());
            return;
        }
        if (result != ApplyResult.GONE || !stream.account().loopContext().clustered()) {
            ApiError error =
                    result instanceof ApplyResult.Refused refused ? refused.error() : JsError.STREAM_INVALID.of();
            stream.refuse(reply(), error);
        }
        drop();
    }

    /** The batch ends, which its publisher learns with its next message or ping. */
    @Override
    public void drop() {
        messages.forEach(PublishCommand::drop);
        batch.writeFailed();
    }

    @Override
    public void missed() {
        drop();
        stream.refuse(messages.getLast().reply(), JsError.BATCH_PUBLISH_UNKNOWN_BATCH_ID.of());
    }

    @Override
    public void notProposed(Throwable cause) {
        missed();
    }

    @Override
    public StreamWriter stream() {
        return stream;
    }

    @Override
    public String reply() {
        return messages.getFirst().reply();
    }

    @Override
    public long storedBytes() {
        return storedBytes;
    }

    @Override
    public byte[] record() {
        return record;
    }
}
