package io.penstock.jetstream.stream;

import io.penstock.broker.internal.AnswerBatch.Outcome;
import io.penstock.broker.internal.InboundMessage;
import io.penstock.broker.internal.MoveMark;
import io.penstock.broker.internal.ObjectDescription;
import io.penstock.broker.internal.StreamTrace;
import io.penstock.broker.routing.ManagementSubjects;
import io.penstock.jetstream.account.Messages;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.BatchRecord;
import io.penstock.jetstream.state.CounterUpdates;
import io.penstock.jetstream.state.PublishResult;
import io.penstock.jetstream.state.RecordApplier;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.consumer.ProducerSequence;
import io.penstock.jetstream.state.consumer.ProducerSequences;
import io.penstock.jetstream.state.counter.Counter;
import io.penstock.jetstream.state.header.AddedHeaders;
import io.penstock.jetstream.state.header.BatchPart;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.header.ProducerPart;
import io.penstock.jetstream.state.resend.RecentPublishes;
import io.penstock.jetstream.state.source.Failover;
import io.penstock.jetstream.stream.resend.NumberedRequests;
import io.penstock.jetstream.stream.schema.GatedPublish;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.OwnError;
import io.penstock.protocol.mqtt.MqttHeaders;
import io.penstock.protocol.text.ExpectedStream;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * A message on its way into a stream: the record of the log, made once on the publisher's event loop, and whom to
 * answer.
 */
public final class PublishCommand implements Incoming, StreamQuota.Claim, GatedPublish {

    /** The stages of the {@link PublishPipeline}, in order. Only {@link #REGION} and {@link #STORE} can run more than once. */
    enum Stage {
        ARRIVAL,
        REGION,
        SCHEMA,
        PREVIEW,
        QUOTA,
        STORE;

        Stage next() {
            return switch (this) {
                case ARRIVAL -> REGION;
                case REGION -> SCHEMA;
                case SCHEMA -> PREVIEW;
                case PREVIEW -> QUOTA;
                case QUOTA, STORE -> STORE;
            };
        }
    }

    /** A stage's answer: the command goes on now, is held and run again later, or has left the pipeline. */
    enum Progress {
        PASS,
        WAIT,
        DONE
    }

    private final StreamWriter stream;

    /** Runs the command in the pipeline, on the loop. */
    private final Consumer<PublishCommand> intake;

    /** By the steady clock. */
    private final long arrival;

    private final String subject;
    private final String reply;
    private byte[] record;
    private int headersOffset;
    private int payloadOffset;

    /** Null unless {@link Uploads} counts the message. */
    Uploads.Part uploadPart;

    /** See {@link InboundMessage#batchMark}; 0 once it has had its turn in {@link BatchOrder}. */
    int batchMark;

    /** The sender that numbered it, also in a batch, until that turn. */
    long sender;

    /** The atomic batch it belongs to, or null. */
    private final BatchPart batch;

    /** The fast batch it belongs to, or null. */
    private final FastBatchPart fast;

    /** Null unless the publisher's node keeps the message until it has an answer. */
    private final NumberedRequests.Request numbered;

    private final boolean onlyHere;

    /** The message's producer headers, or null. */
    private final ProducerPart producer;

    /** Set by an early stage of the pipeline. The last stage answers with it, so that batches see refusals in order. */
    private ApiError refusal;

    /** The stage that runs next. Owned by the loop, as {@link #early}. */
    private Stage stage = Stage.ARRIVAL;

    private boolean early;
    private int moveMark;

    /** Whether it went ahead of its forwarded copy in a move, and the log does not say so yet. */
    private boolean wentAhead;

    /** Null unless the message is traced. */
    private final StreamTrace trace;

    /** Whether it came from MQTT and lost the headers that say so. Set before the loop sees it. */
    private boolean trimmed;

    /** The bytes of the record that only number it. */
    private final int numberBytes;

    private int growth;
    private StreamQuota.Verdict verdict = StreamQuota.Verdict.OPEN;

    private PublishCommand(
            StreamWriter stream,
            Consumer<PublishCommand> intake,
            InboundMessage message,
            long arrival,
            byte[] record,
            int headersOffset,
            int payloadOffset,
            ProducerPart producer) {
        this.producer = producer;
        this.numbered = NumberedRequests.Request.answeredBy(message);
        this.onlyHere = message.admitted() != null;
        this.numberBytes = PublishHead.length(stream, numbered) - PublishHead.length(stream, null);
        this.stream = stream;
        this.intake = intake;
        this.arrival = arrival;
        this.subject = message.subject();
        this.reply = message.reply();
        this.moveMark = message.moveMark();
        this.batchMark = message.batchMark();
        this.sender = message.admitted() instanceof NumberedRequests.Request request
                ? request.id().sender()
                : BatchOrder.NO_SENDER;
        this.trace = message.headersLength() == 0 ? null : message.traceStream(stream.name());
        this.record = record;
        this.headersOffset = headersOffset;
        this.payloadOffset = payloadOffset;
        int headers = payloadOffset - headersOffset;
        this.fast = FastBatchPart.of(reply, record, headersOffset, headers);
        this.batch = headers == 0 || fast != null ? null : BatchPart.of(record, headersOffset, headers);
    }

    /** Copies the message; on the publisher's event loop. */
    static PublishCommand of(
            StreamWriter stream, Consumer<PublishCommand> intake, InboundMessage message, long arrival) {
        String subject = message.subject();
        byte[] trimmed = trimmedHeaders(stream.machine().config().maxMsgSize(), message);
        int headers = trimmed == null ? message.headersLength() : trimmed.length;
        int payload = message.payloadLength();
        NumberedRequests.Request numbered = NumberedRequests.Request.answeredBy(message);
        int head = PublishHead.length(stream, numbered)
                + ByteWriter.varintBytes(subject.length())
                + subject.length()
                + ByteWriter.varintBytes(headers);
        ByteWriter out = new ByteWriter(head + headers + payload);
        PublishHead.write(out, RecordType.PUBLISH_V2, stream, numbered)
                .latin(subject)
                .varint(headers);
        int headersAt = out.reserve(headers);
        int payloadAt = out.reserve(payload);
        byte[] record = out.array();
        if (trimmed != null) {
            System.arraycopy(trimmed, 0, record, headersAt, headers);
        } else if (headers > 0) {
            message.copyHeaders(record, headersAt);
        }
        if (payload > 0) {
            message.copyPayload(record, payloadAt);
        }
        ProducerPart producer = headers == 0 ? null : ProducerPart.of(record, headersAt, headers);
        if (producer != null && producer.problem() == null) {
            byte[] stored = producer.stored();
            record = onceRecord(stream, numbered, sequenceOf(producer), subject, stored, record, payloadAt);
            payloadAt = record.length - payload;
            headersAt = payloadAt - stored.length;
        }
        PublishCommand command =
                new PublishCommand(stream, intake, message, arrival, record, headersAt, payloadAt, producer);
        command.trimmed = trimmed != null;
        return command;
    }

    /** See {@link MoveMark}. */
    int moveMark() {
        return moveMark;
    }

    void dropMoveMark() {
        moveMark = MoveMark.NONE;
    }

    /** Null unless the publisher's node keeps the message until it has an answer. */
    public NumberedRequests.Request numbered() {
        return numbered;
    }

    /** Whether the publisher's node sent it to this leader alone, in its connection's order. */
    public boolean cameOnlyHere() {
        return onlyHere;
    }

    /** Null unless the message fits only without its {@link AddedHeaders}. */
    private static byte[] trimmedHeaders(int maxMessageBytes, InboundMessage message) {
        long room = (long) maxMessageBytes - message.payloadLength();
        if (room < 0 || message.headersLength() <= room) {
            return null;
        }
        byte[] headers = Messages.headers(message);
        return ObjectDescription.isChunk(message.subject())
                ? AddedHeaders.withoutDigest(headers, room)
                : AddedHeaders.withoutFlags(headers, room);
    }

    /** Counts the refusal of an MQTT message for which no connection waits. Any thread. */
    void countIfUnheard(ApiError error) {
        if ((reply == null || stream.machine().config().noAck())
                && (trimmed || Headers.value(record, headersOffset, payloadOffset, MqttHeaders.QOS) != null)) {
            stream.replies().mqttRefusals().count(error);
        }
    }

    /** Whether an MQTT connection awaits the answer to a message that would not fit even into the empty stream. */
    private boolean exceedsStream() {
        long maxBytes = stream.machine().config().maxBytes();
        return maxBytes > 0
                && reply != null
                && reply.startsWith(ManagementSubjects.STREAM_REPLY_PREFIX)
                && stream.machine().store().sizeOf(subject.length(), headersLength(), payloadLength()) > maxBytes;
    }

    /** Encodes a {@link RecordType#PUBLISH_ONCE} whose payload is {@code bytes} from {@code offset} on. */
    static byte[] onceRecord(
            StreamWriter stream,
            NumberedRequests.Request numbered,
            ProducerSequence produced,
            String subject,
            byte[] headers,
            byte[] bytes,
            int offset) {
        int length = bytes.length - offset;
        ByteWriter out = new ByteWriter(96 + subject.length() + headers.length + length);
        produced.write(PublishHead.write(out, RecordType.PUBLISH_ONCE, stream, numbered));
        return out.latin(subject).block(headers).raw(bytes, offset, length).toBytes();
    }

    private static ProducerSequence sequenceOf(ProducerPart part) {
        return new ProducerSequence(part.producer(), part.sequence(), part.previous());
    }

    /** Refuses the message if its reply subject names another stream. */
    void checkStream() {
        if (ExpectedStream.excludes(reply, stream.name())
                && Failover.formerNames(stream.machine().config()).stream()
                        .allMatch(name -> ExpectedStream.excludes(reply, name))) {
            refusal = JsError.STREAM_NOT_MATCH.of();
        }
    }

    /** Refuses the message if it has producer headers that cannot be honoured. */
    void checkProducer() {
        if (producer == null) {
            return;
        }
        String problem = inBatch() ? "a batch cannot have them" : producer.problem();
        if (problem != null) {
            refuse(OwnError.PRODUCER_INVALID.of("invalid producer headers: " + problem));
        }
    }

    /** Whether the stream has already stored this sequence of the message's producer. */
    boolean isRepeat() {
        return producer != null
                && producer.problem() == null
                && stream.machine().features().producers().check(sequenceOf(producer))
                        == ProducerSequences.Verdict.STORED_BEFORE;
    }

    @Override
    public void refuse(ApiError error) {
        refusal = error;
    }

    /** Why the message must not be stored, or null. */
    ApiError refusal() {
        return refusal;
    }

    /** The header block as it was published, with the producer headers. */
    byte[] publishedHeaders() {
        return producer == null ? Arrays.copyOfRange(record, headersOffset, payloadOffset) : producer.published();
    }

    /** A producer never sends an acknowledged message again, so its messages are synced in every persist mode. */
    @Override
    public boolean async() {
        return producer == null && Incoming.super.async();
    }

    @Override
    public void missed() {
        drop();
        // The other group may have received the batch itself, unless it came early.
        if (batch == null || early || onlyHere) {
            stream.replies().notTaken(this);
        }
    }

    @Override
    public void notProposed(Throwable cause) {
        drop();
        stream.replies().notTaken(this);
    }

    @Override
    public void unknown(Throwable cause) {
        drop();
        if (numbered != null) {
            numbered.answer(Outcome.UNKNOWN);
        }
    }

    Stage stage() {
        return stage;
    }

    void resumeAt(Stage next) {
        stage = next;
    }

    boolean inBatch() {
        return batch != null || fast != null;
    }

    @Override
    public boolean isBatchControl() {
        return fast != null
                ? fast.operation() == FastBatchPart.Operation.END || fast.operation() == FastBatchPart.Operation.PING
                : batch != null && batch.commit() == BatchPart.Commit.END_OF_BATCH;
    }

    /** It came before the group the stream moves to can have heard any. */
    void cameEarly() {
        early = true;
    }

    void goesAhead() {
        wentAhead = true;
    }

    /** Returns true once after {@link #goesAhead}. */
    boolean takeWentAhead() {
        boolean ahead = wentAhead;
        wentAhead = false;
        return ahead;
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
        stream.uploads().ended(this);
        if (trace != null) {
            trace.refused("the stream is moving or has no leader here; the outcome is not known");
        }
    }

    /** Whether it must be checked and traced, but not stored. */
    @Override
    public boolean isOnlyTraced() {
        return trace != null && trace.isOnly();
    }

    /** Tells the message's trace, if it has one, that the stream refuses it. */
    void traceRefusal(ApiError error) {
        if (trace != null) {
            trace.refused(error.description());
        }
    }

    /** A part of a batch has no outcome of its own, so its trace only shows that it arrived. */
    void traceBatchPart() {
        if (trace != null && inBatch()) {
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
        if (producer != null || numbered != null) {
            return RecordApplier.applyUnlogged(machine, now, record);
        }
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
        if (result == ApplyResult.Status.ABSENT && numbered != null) {
            answerAgain();
            return;
        }
        if (producer != null
                && result instanceof PublishResult published
                && published.error != null
                && published.error.errCode() == JsError.STREAM_WRONG_LAST_SEQUENCE_CONSTANT.code()) {
            published.error = OwnError.PRODUCER_OUT_OF_ORDER.of(
                    "producer sequence " + producer.previous() + " must be stored before " + producer.sequence());
        }
        if (result instanceof PublishResult published && published.error != null) {
            if (published.error.errCode() == JsError.STREAM_STORE_FAILED.code() && exceedsStream()) {
                // The error of a full stream would make the device send the message for ever.
                published.error = JsError.STREAM_MESSAGE_EXCEEDS_MAXIMUM.of();
            }
            countIfUnheard(published.error);
        } else if (result instanceof ApplyResult.Refused refused) {
            countIfUnheard(refused.error());
        }
        if (trace != null) {
            traceOutcome(result);
        }
        drop();
        switch (result) {
            case PublishResult published -> stream.replies().published(this, published);
            case ApplyResult.Refused refused -> stream.replies().refuse(this, refused.error());
            case null, default -> stream.replies().refuse(this, JsError.STREAM_INVALID.of());
        }
    }

    /** What the stream knows of a numbered publish. */
    RecentPublishes.Seen seen() {
        return stream.machine()
                .features()
                .recentPublishes()
                .find(numbered.id().sender(), numbered.id().number());
    }

    /** Answers a resent publish that the stream has seen before. */
    private void answerAgain() {
        if (seen() instanceof RecentPublishes.Outcome first) {
            applied(PublishResult.repeating(first));
        } else {
            drop();
            stream.replies().withoutOutcome(this);
        }
    }

    /** What the message counts for while it waits, at least what it will count for once stored. */
    @Override
    public int cost() {
        return record.length - numberBytes + growth + StreamWriter.STORING_OVERHEAD;
    }

    /** An increment takes over headers of its counter's last message, so it counts for that message too. Call once. */
    void countLastMessage() {
        growth = (int) Math.min(Counter.MAX_GROWTH_BYTES, CounterUpdates.lastSize(stream.machine(), subject));
        stream.ingest().grow(growth);
    }

    @Override
    public long storedBytes() {
        return growth;
    }

    @Override
    public long arrival() {
        return arrival;
    }

    @Override
    public String subject() {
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

    @Override
    public int headersOffset() {
        return headersOffset;
    }

    int headersLength() {
        return payloadOffset - headersOffset;
    }

    @Override
    public int payloadOffset() {
        return payloadOffset;
    }

    /** Replaces the headers to store. Only before the record goes to the log. */
    void setHeaders(byte[] headers) {
        int head = headersOffset - ByteWriter.varintBytes(headersLength());
        int payload = payloadLength();
        ByteWriter out = new ByteWriter(record.length + headers.length).raw(record, 0, head);
        byte[] changed = out.block(headers).raw(record, payloadOffset, payload).toBytes();
        stream.ingest().grow(changed.length - record.length);
        record = changed;
        payloadOffset = changed.length - payload;
        headersOffset = payloadOffset - headers.length;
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
