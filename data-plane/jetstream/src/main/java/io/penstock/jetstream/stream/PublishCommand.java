package io.penstock.jetstream.stream;

import io.penstock.broker.internal.InboundMessage;
import io.penstock.broker.internal.StreamTrace;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.BatchRecord;
import io.penstock.jetstream.state.CounterUpdates;
import io.penstock.jetstream.state.PublishResult;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.counter.Counter;
import io.penstock.jetstream.state.header.BatchPart;
import io.penstock.jetstream.state.header.LegacyHeaders;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JsError;
import java.util.function.Consumer;

/**
 * A message on its way into a stream: the record of the log, made once on the publisher's event loop, and whom to
 * answer.
 */
public final class PublishCommand implements Incoming, StreamQuota.Claim {

    private final StreamWriter stream;

    /** The first stage of the pipeline on the loop. */
    private final Consumer<PublishCommand> intake;

    /** By the steady clock. */
    private final long arrival;

    private final String subject;
    private final String reply;
    private final byte[] record;
    private final int headersOffset;
    private final int payloadOffset;

    /** The atomic batch it belongs to, or null. */
    private final BatchPart batch;

    /** The fast batch it belongs to, or null. */
    private final FastBatchPart fast;

    /** Owned by the loop, as {@link #early}. */
    private boolean met;

    private boolean early;

    /** Null unless the message is traced. */
    private final StreamTrace trace;

    private int growth;
    private StreamQuota.Verdict verdict = StreamQuota.Verdict.OPEN;

    private PublishCommand(
            StreamWriter stream,
            Consumer<PublishCommand> intake,
            InboundMessage message,
            long arrival,
            byte[] record,
            int headersOffset,
            int payloadOffset) {
        this.stream = stream;
        this.intake = intake;
        this.arrival = arrival;
        this.subject = message.subject();
        this.reply = message.reply();
        this.trace = message.headersLength() == 0 ? null : message.traceStream(stream.name());
        this.record = record;
        this.headersOffset = headersOffset;
        this.payloadOffset = payloadOffset;
        int headers = payloadOffset - headersOffset;
        boolean ordinary = headers == 0 || LegacyHeaders.agreeWithoutBatch(record, headersOffset, headers);
        if (!ordinary && !LegacyHeaders.agree(record, headersOffset, headers)) {
            record[0] = (byte) RecordType.PUBLISH_V2.code();
        }
        this.fast = FastBatchPart.of(reply, record, headersOffset, headers);
        this.batch = ordinary || fast != null ? null : BatchPart.of(record, headersOffset, headers);
    }

    /** Copies the message; on the publisher's event loop. */
    static PublishCommand of(
            StreamWriter stream, Consumer<PublishCommand> intake, InboundMessage message, long arrival) {
        String subject = message.subject();
        int headers = message.headersLength();
        int payload = message.payloadLength();
        int head = 1
                + ByteWriter.varintBytes(stream.id())
                + ByteWriter.varintBytes(subject.length())
                + subject.length()
                + ByteWriter.varintBytes(headers);
        ByteWriter out = new ByteWriter(head + headers + payload);
        out.u8(RecordType.PUBLISH.code()).varint(stream.id()).latin(subject).varint(headers);
        int headersAt = out.reserve(headers);
        int payloadAt = out.reserve(payload);
        byte[] record = out.array();
        if (headers > 0) {
            message.copyHeaders(record, headersAt);
        }
        if (payload > 0) {
            message.copyPayload(record, payloadAt);
        }
        return new PublishCommand(stream, intake, message, arrival, record, headersAt, payloadAt);
    }

    @Override
    public void missed() {
        drop();
        // The other group may have received the batch itself, unless it came early.
        if (batch == null || early) {
            stream.notTaken(reply);
        }
    }

    /** Whether its stream sees it for the first time; true once. */
    boolean met() {
        boolean first = !met;
        met = true;
        return first;
    }

    /** It came before the group the stream moves to can have heard any. */
    void cameEarly() {
        early = true;
    }

    @Override
    public StreamQuota.Verdict verdict() {
        return verdict;
    }

    @Override
    public void verdict(StreamQuota.Verdict decided) {
        verdict = decided;
    }

    public boolean early() {
        return early;
    }

    @Override
    public void drop() {
        stream.ingest().done(cost());
        if (trace != null) {
            trace.refused("the stream is moving or has no leader here; the outcome is not known");
        }
    }

    /** Whether it must be checked and traced, but not stored. */
    boolean isOnlyTraced() {
        return trace != null && trace.isOnly();
    }

    /** Tells the message's trace, if it has one, that the stream refuses it. */
    void traceRefusal(ApiError error) {
        if (trace != null) {
            trace.refused(error.description());
        }
    }

    /** A part of a batch has no outcome of its own, so its trace only shows that it arrived. */
    void traceArrival() {
        if (trace != null) {
            trace.taken(subject, false);
        }
    }

    void traceOutcome(ApplyResult result) {
        switch (result) {
            case PublishResult published when published.error != null -> traceRefusal(published.error);
            case PublishResult published when published.duplicate -> trace.refused("msgid is duplicate");
            case PublishResult published -> trace.taken(published.subject, !published.stored);
            case ApplyResult.Refused refused -> traceRefusal(refused.error());
            case null, default -> traceRefusal(JsError.STREAM_INVALID.of());
        }
    }

    /** The batch it belongs to, or null. */
    public BatchPart batch() {
        return batch;
    }

    /** The fast batch it belongs to, or null. */
    FastBatchPart fast() {
        return fast;
    }

    /** On the loop. */
    @Override
    public void run() {
        intake.accept(this);
    }

    @Override
    public ApplyResult applyTo(StreamMachine machine, long now, PublishResult scratch) {
        machine.publish(now, subject, record, headersOffset, headersLength(), payloadOffset, payloadLength(), scratch);
        return scratch;
    }

    @Override
    public void applied(ApplyResult result) {
        if (result == ApplyResult.GONE && stream.account().loopContext().clustered()) {
            // It moved on meanwhile, and the message follows it.
            stream.park(this);
            return;
        }
        if (trace != null) {
            traceOutcome(result);
        }
        drop();
        switch (result) {
            case PublishResult published -> stream.replies().published(this, published);
            case ApplyResult.Refused refused -> stream.refuse(reply, refused.error());
            case null, default -> stream.refuse(reply, JsError.STREAM_INVALID.of());
        }
    }

    /** What the message counts for while it waits, at least what it will count for once stored. */
    @Override
    public int cost() {
        return record.length + growth + StreamWriter.STORING_OVERHEAD;
    }

    /** An increment takes over headers of its counter's last message, so it counts for that message too. Once is enough. */
    void countLastMessage() {
        if (growth == 0) {
            growth = (int) Math.min(Counter.MAX_GROWTH_BYTES, CounterUpdates.lastSize(stream.machine(), subject));
            stream.ingest().grow(growth);
        }
    }

    @Override
    public long storedBytes() {
        return growth;
    }

    long arrival() {
        return arrival;
    }

    String subject() {
        return subject;
    }

    @Override
    public StreamWriter stream() {
        return stream;
    }

    @Override
    public String reply() {
        return reply;
    }

    /** The record: type, stream, subject, headers, payload. */
    @Override
    public byte[] record() {
        return record;
    }

    int headersOffset() {
        return headersOffset;
    }

    int headersLength() {
        return payloadOffset - headersOffset;
    }

    int payloadOffset() {
        return payloadOffset;
    }

    int payloadLength() {
        return record.length - payloadOffset;
    }

    /** Appends this message to the record of a batch; {@code newHeaders} replaces its headers unless it is null. */
    void addToBatch(ByteWriter out, byte[] newHeaders) {
        byte[] bytes = record();
        if (newHeaders != null) {
            BatchRecord.add(out, subject(), newHeaders, bytes, payloadOffset(), payloadLength());
        } else {
            BatchRecord.add(
                    out, subject(), bytes, headersOffset(), headersLength(), bytes, payloadOffset(), payloadLength());
        }
    }
}
