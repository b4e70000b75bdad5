package io.penstock.jetstream.failover.wire;

import io.penstock.jetstream.state.cut.Receivers;
import io.penstock.jetstream.state.cut.Receivers.Receiver;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.List;

/** What an origin answers to a {@link CutRequest}. */
public sealed interface CutAnswer {
    byte[] encode();

    /** The origin is still searching for its removals. The standby asks again. */
    record Preparing() implements CutAnswer {
        @Override
        public byte[] encode() {
            return new byte[] {'P'};
        }
    }

    /**
     * The standby's cut is still the origin's state.
     *
     * @param heldNanos how long the request has waited at the origin
     * @param more whether the request goes on waiting, and gets another answer
     */
    record Unchanged(long heldNanos, boolean more) implements CutAnswer {
        @Override
        public byte[] encode() {
            return new ByteWriter(8).u8('U').varint(heldNanos).bool(more).toBytes();
        }
    }

    /**
     * A cut whose pages can be fetched.
     *
     * @param newMessages how many the pages have
     * @param bytes of all the cut's messages
     * @param emptyBytes what an empty message counts for at the origin
     * @param stateBytes the heap of the origin's state beside its store
     * @param progress in urgent cuts, changes whenever the origin hands a message over
     * @param receivers those since the standby's last cut
     * @param redriven in urgent cuts, whether a consumer has redriven jobs
     * @param nextConsumerAtStart see {@link Provenance.Leader}
     */
    record Offer(
            long heldNanos,
            long id,
            Provenance origin,
            long newMessages,
            long bytes,
            long emptyBytes,
            long stateBytes,
            long progress,
            List<Receiver> receivers,
            boolean redriven,
            long nextConsumerAtStart)
            implements CutAnswer {
        @Override
        public byte[] encode() {
            ByteWriter out =
                    origin.write(new ByteWriter(96).u8('O').varint(heldNanos).int64(id));
            out.varint(newMessages)
                    .varint(bytes)
                    .varint(emptyBytes)
                    .varint(stateBytes)
                    .int64(progress);
            return Receivers.write(receivers, out)
                    .bool(redriven)
                    .varint(nextConsumerAtStart)
                    .toBytes();
        }
    }

    static CutAnswer read(ByteReader in) {
        return switch (in.u8()) {
            case 'U' -> new Unchanged(in.varint(), in.bool());
            case 'O' ->
                new Offer(
                        in.varint(),
                        in.int64(),
                        Provenance.read(in),
                        in.varint(),
                        in.varint(),
                        in.varint(),
                        in.varint(),
                        in.int64(),
                        Receivers.read(in),
                        in.bool(),
                        in.varint());
            default -> new Preparing();
        };
    }
}
