package io.penstock.jetstream;

import io.penstock.broker.internal.InboundMessage;
import io.penstock.broker.internal.MessageOrigin;
import io.penstock.broker.internal.MoveMark;
import io.penstock.broker.internal.PublishRights;
import io.penstock.broker.internal.ReadPause;
import io.penstock.broker.internal.StreamLeaders;
import io.penstock.broker.internal.StreamTrace;
import io.penstock.jetstream.state.header.Headers;
import java.util.function.Supplier;

/** A message on its way to a handler, from a client of an account. */
public record TestingMessage(
        String subject,
        String reply,
        byte[] headers,
        byte[] payload,
        Supplier<ReadPause> pauses,
        String account,
        PublishRights rights,
        StreamLeaders.Admitted admitted,
        int moveMark,
        MessageOrigin sender,
        StreamTrace trace)
        implements InboundMessage {
    /** A request with this reply subject is the control plane's. */
    public static final String MANAGEMENT_INBOX = "_INBOX.management";

    public TestingMessage(String subject, String reply, byte[] headers, byte[] payload) {
        this(subject, reply, headers, payload, () -> ReadPause.NONE, "A", PublishRights.ALL);
    }

    public TestingMessage(
            String subject,
            String reply,
            byte[] headers,
            byte[] payload,
            Supplier<ReadPause> pauses,
            String account,
            PublishRights rights) {
        this(subject, reply, headers, payload, pauses, account, rights, null, MoveMark.NONE, null, null);
    }

    public TestingMessage with(StreamLeaders.Admitted by) {
        return new TestingMessage(
                subject, reply, headers, payload, pauses, account, rights, by, moveMark, sender, trace);
    }

    public TestingMessage marked(int mark) {
        return new TestingMessage(
                subject, reply, headers, payload, pauses, account, rights, admitted, mark, sender, trace);
    }

    /** Either may be null: for a client with {@link #rights}, and for no trace. */
    TestingMessage from(MessageOrigin user, StreamTrace step) {
        return new TestingMessage(
                subject, reply, headers, payload, pauses, account, rights, admitted, moveMark, user, step);
    }

    /** A test's publishers share one client, so the header {@code Batcher} stands for a connection that has sent a fast batch. */
    @Override
    public int batchMark() {
        String mark = headers.length == 0 ? null : Headers.value(headers, "Batcher");
        return mark == null ? 0 : Integer.parseInt(mark);
    }

    @Override
    public StreamTrace traceStream(String stream) {
        return trace;
    }

    @Override
    public ReadPause pausePublisher() {
        return pauses.get();
    }

    @Override
    public int headersLength() {
        return headers.length;
    }

    @Override
    public int payloadLength() {
        return payload.length;
    }

    @Override
    public void copyHeaders(byte[] target, int offset) {
        System.arraycopy(headers, 0, target, offset, headers.length);
    }

    @Override
    public void copyPayload(byte[] target, int offset) {
        System.arraycopy(payload, 0, target, offset, payload.length);
    }

    @Override
    public MessageOrigin origin() {
        if (sender != null) {
            return sender;
        }
        String kind = MANAGEMENT_INBOX.equals(reply) ? MessageOrigin.MANAGEMENT : "Client";
        return new MessageOrigin(
                kind,
                1,
                account,
                "",
                "u",
                "test",
                "java",
                "1",
                "127.0.0.1",
                "",
                "",
                "",
                0,
                0,
                rights,
                PublishRights.ALL,
                false);
    }
}
