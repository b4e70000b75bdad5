package io.penstock.jetstream.sourcing;

import io.penstock.jetstream.consumer.deadletter.LetterRequest;
import io.penstock.jetstream.state.cut.Removal;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.StreamConfig;

/**
 * A mirror's question about what its origin has removed. It may be repeated.
 *
 * @param identity of the origin that the mirror copies; empty when it is not known
 * @param last the mirror's last sequence
 * @param feed the one that answered last, or 0
 * @param offset how many bytes of that feed the mirror is done with
 * @param limits the mirror's own
 */
record RemovalRequest(
        String mirror, String identity, long last, long feed, long offset, Scope scope, StreamConfig limits) {

    /** Which removals the mirror wants. The order is part of the format. */
    enum Scope {
        ERASURES,
        /** Those of limits are left out if the mirror has longer ones. */
        DELETIONS,
        ALL
    }

    /**
     * The next {@link Removal}s of a feed.
     *
     * @param since older messages may come from an earlier stream of the origin's name
     * @param last the origin's last sequence
     * @param more whether to ask again at once
     */
    record Answer(long feed, long since, long last, boolean more, byte[] removals) {
        byte[] encode() {
            return new ByteWriter(removals.length + 48)
                    .int64(feed)
                    .varint(since)
                    .varint(last)
                    .bool(more)
                    .block(removals)
                    .toBytes();
        }

        static Answer decode(byte[] bytes) {
            ByteReader in = new ByteReader(bytes);
            return new Answer(in.int64(), in.varint(), in.varint(), in.bool(), in.block());
        }
    }

    @SuppressWarnings("EnumOrdinal") // The enum says that its order is fixed.
    LetterRequest encode() {
        return new LetterRequest.ForMirror(new ByteWriter(128)
                .text(mirror)
                .text(identity)
                .varint(last)
                .int64(feed)
                .varint(offset)
                .u8(scope.ordinal())
                .int64(limits.maxAge())
                .int64(limits.maxMsgs())
                .int64(limits.maxBytes())
                .int64(limits.maxMsgsPerSubject())
                .toBytes());
    }

    @SuppressWarnings("EnumOrdinal") // The enum says that its order is fixed.
    static RemovalRequest decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        return new RemovalRequest(
                in.text(),
                in.text(),
                in.varint(),
                in.int64(),
                in.varint(),
                Scope.values()[in.u8()],
                StreamConfig.builder()
                        .maxAge(in.int64())
                        .maxMsgs(in.int64())
                        .maxBytes(in.int64())
                        .maxMsgsPerSubject(in.int64())
                        .build());
    }
}
