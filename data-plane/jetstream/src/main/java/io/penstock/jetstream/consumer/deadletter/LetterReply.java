package io.penstock.jetstream.consumer.deadletter;

import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;

/**
 * The outcome of a {@link LetterRequest}.
 *
 * @param error empty when it is {@link Status#OK}
 * @param body as the request describes it
 */
@SuppressWarnings("EnumOrdinal") // The enum says that its order is fixed.
public record LetterReply(Status status, String error, byte[] body) {
    /** The order is part of the format. */
    public enum Status {
        OK,
        REFUSED,
        /** The stream is not the one that the selection means, though it has its name. */
        RECREATED,
        /** The request may have been carried out or not. */
        UNANSWERED
    }

    public static LetterReply ok(byte[] body) {
        return new LetterReply(Status.OK, "", body);
    }

    public static LetterReply refused(String error) {
        return new LetterReply(Status.REFUSED, error, Headers.NONE);
    }

    /** @param error why the next message was refused; null when all are stored */
    public static LetterReply stored(int count, String error) {
        byte[] body = new ByteWriter(4).varint(count).toBytes();
        return error == null ? ok(body) : new LetterReply(Status.REFUSED, error, body);
    }

    /** How many messages of a {@link LetterRequest.Store} are stored. */
    int stored() {
        return body.length == 0 ? 0 : (int) new ByteReader(body).varint();
    }

    public boolean isOk() {
        return status == Status.OK;
    }

    public byte[] encode() {
        return new ByteWriter(body.length + 32)
                .u8(status.ordinal())
                .text(error)
                .block(body)
                .toBytes();
    }

    static LetterReply decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        return new LetterReply(Status.values()[in.u8()], in.text(), in.block());
    }
}
