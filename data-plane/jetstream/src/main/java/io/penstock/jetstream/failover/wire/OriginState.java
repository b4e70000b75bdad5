package io.penstock.jetstream.failover.wire;

import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.source.SkippedSequences;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.storage.StreamState;

/**
 * What an origin's leader tells a standby that has not taken a cut yet.
 *
 * @param created when the origin was created or restored, or began anew in memory
 * @param first the origin has removed everything below this sequence; 0 if it has lost messages to damage
 */
public record OriginState(String identity, long created, SkippedSequences skipped, long first, long last) {
    /** Fields that 0.6.0 has in this message, and does not use before a cut. */
    private static final int UNUSED_BYTES = 18;

    public static OriginState of(StreamLeader stream) {
        StreamMachine machine = stream.machine();
        StreamState state = machine.store().state();
        long first = state.messages() == 0 ? state.lastSequence() + 1 : state.firstSequence();
        return new OriginState(
                stream.identity(),
                stream.identitySince(),
                SkippedSequences.of(machine.config()),
                machine.lost().count() > 0 ? 0 : first,
                state.lastSequence());
    }

    public byte[] encode() {
        ByteWriter out = new ByteWriter(128).text(identity).int64(created);
        out.varint(skipped.first()).varint(skipped.last()).raw(new byte[UNUSED_BYTES], 0, UNUSED_BYTES);
        // 0.6.0 reads two more numbers.
        return out.varint(first).varint(last).varint(0).varint(0).toBytes();
    }

    public static OriginState read(ByteReader in) {
        String identity = in.text();
        long created = in.int64();
        SkippedSequences skipped = new SkippedSequences(in.varint(), in.varint());
        in.skip(UNUSED_BYTES);
        return new OriginState(identity, created, skipped, in.varint(), in.varint());
    }
}
