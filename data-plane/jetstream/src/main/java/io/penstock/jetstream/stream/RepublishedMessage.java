package io.penstock.jetstream.stream;

import io.penstock.broker.internal.InboundMessage;
import io.penstock.broker.internal.MessageOrigin;
import io.penstock.broker.internal.StreamLeaders;
import io.penstock.broker.internal.StreamTrace;
import io.penstock.broker.routing.RepublishReply;
import io.penstock.jetstream.account.Messages;
import io.penstock.jetstream.state.header.HeaderEdits;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.OwnError;
import io.penstock.protocol.jetstream.ProducerHeaders;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * A republished message as a stream takes it. Its number becomes producer headers. It loses the headers that were meant for the
 * first stream, for which this one would refuse it. Valid only as long as the message that it wraps.
 */
final class RepublishedMessage implements InboundMessage {
    private static final List<String> OF_FIRST_STREAM =
            List.of("Nats-Expected-", "Nats-Batch-", "Nats-Schedule", "Nats-Stream-Source:", ProducerHeaders.PRODUCER);

    /** The refusals that say nothing against the message itself. */
    private static final Set<Integer> PASSING = Set.of(
            JsError.CLUSTER_NOT_AVAIL.code(),
            JsError.STREAM_TOO_MANY_REQUESTS.code(),
            JsError.STREAM_OFFLINE.code(),
            JsError.STREAM_OFFLINE_REASON.code(),
            JsError.ACCOUNT_RESOURCES_EXCEEDED.code(),
            JsError.INSUFFICIENT_RESOURCES.code(),
            JsError.MEMORY_RESOURCES_EXCEEDED.code(),
            JsError.STORAGE_RESOURCES_EXCEEDED.code(),
            JsError.NO_LIMITS.code(),
            OwnError.SCHEMA_UNAVAILABLE.code(),
            OwnError.UNCONFIRMED.code(),
            OwnError.PRODUCER_OUT_OF_ORDER.code());

    private final InboundMessage message;
    private final String reply;
    private final byte[] headers;

    private RepublishedMessage(InboundMessage message, String reply, byte[] headers) {
        this.message = message;
        this.reply = reply;
        this.headers = headers;
    }

    /** Returns any other message as it is, and null for a schedule or one that this stream gets separately. Any thread. */
    static InboundMessage unwrap(InboundMessage message, String account, StreamConfig config) {
        RepublishReply reply = RepublishReply.parse(message.reply());
        if (reply == null) {
            return message;
        }
        boolean own = reply.account() == RepublishReply.hash(account);
        if (reply.audience() == (own ? RepublishReply.Audience.OTHERS : RepublishReply.Audience.STREAM)) {
            return null;
        }
        byte[] given = Messages.headers(message);
        if (isSchedule(given)) {
            return null;
        }
        ByteWriter out = new ByteWriter(given.length + 128);
        HeaderEdits.copyWithout(out, given, 0, given.length, unwanted(config));
        HeaderEdits.line(
                out,
                ProducerHeaders.PRODUCER,
                own ? "republish-" + reply.producer() : reply.importedAs(message.subject()));
        HeaderEdits.line(out, ProducerHeaders.SEQUENCE, Long.toString(reply.number()));
        // An importer gets only some subjects, and its answer would not reach the sender.
        HeaderEdits.line(out, ProducerHeaders.PREVIOUS, Long.toString(own ? reply.previous() : 0));
        return new RepublishedMessage(
                message, own ? message.reply() : null, HeaderEdits.endLine(out).toBytes());
    }

    private static List<String> unwanted(StreamConfig config) {
        List<String> lines = new ArrayList<>(OF_FIRST_STREAM);
        if (!config.allowMsgTtl()) {
            lines.add("Nats-TTL:");
        }
        if (!config.allowRollupHdrs() || config.denyPurge()) {
            lines.add("Nats-Rollup:");
        }
        if (!config.allowMsgCounter()) {
            lines.add("Nats-Incr:");
        }
        return lines;
    }

    /** A worker of the next stream would take a schedule for its job, so that stream gets only the firings. */
    static boolean isSchedule(byte[] headers) {
        return headers.length > 0 && Headers.value(headers, "Nats-Schedule") != null;
    }

    /** Whether the sender repeats a message after this refusal. */
    static boolean isRepeatedAfter(ApiError error) {
        return PASSING.contains(error.errCode());
    }

    @Override
    public String subject() {
        return message.subject();
    }

    @Override
    public String reply() {
        return reply;
    }

    @Override
    public int headersLength() {
        return headers.length;
    }

    @Override
    public int payloadLength() {
        return message.payloadLength();
    }

    @Override
    public void copyHeaders(byte[] target, int offset) {
        System.arraycopy(headers, 0, target, offset, headers.length);
    }

    @Override
    public void copyPayload(byte[] target, int offset) {
        message.copyPayload(target, offset);
    }

    @Override
    public MessageOrigin origin() {
        return message.origin();
    }

    @Override
    public StreamTrace traceStream(String stream) {
        return message.traceStream(stream);
    }

    @Override
    public StreamLeaders.Admitted admitted() {
        return message.admitted();
    }

    @Override
    public int moveMark() {
        return message.moveMark();
    }
}
