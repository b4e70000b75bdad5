package io.penstock.jetstream.failover;

import io.penstock.jetstream.state.source.SkippedSequences;
import io.penstock.jetstream.state.source.SourcePosition;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.List;
import java.util.stream.Stream;

/**
 * What an origin's leader tells a failover mirror at the start of a round.
 *
 * @param created when the origin was created or restored, or began anew in memory
 * @param leader tells this leader from earlier ones; revisions count within it
 * @param revision of the origin's consumers; {@link #UNKNOWN} when they can change without it
 * @param first the origin has removed everything below this sequence
 * @param held how many messages the origin has up to the mirror's last sequence
 * @param positions of the origin's sources; a leader sends them once
 */
record OriginState(
        String identity,
        long created,
        SkippedSequences skipped,
        long leader,
        long revision,
        boolean queue,
        boolean bucket,
        long first,
        long last,
        long held,
        List<SourcePosition> positions) {
    static final long UNKNOWN = -1;

    byte[] encode() {
        ByteWriter out = new ByteWriter(128).text(identity).int64(created);
        out.varint(skipped.first()).varint(skipped.last()).int64(leader).int64(revision);
        out.bool(queue).bool(bucket).varint(first).varint(last).varint(held);
        out.varint(positions.size());
        positions.forEach(position -> position.write(out));
        return out.toBytes();
    }

    static OriginState read(ByteReader in) {
        return new OriginState(
                in.text(),
                in.int64(),
                new SkippedSequences(in.varint(), in.varint()),
                in.int64(),
                in.int64(),
                in.bool(),
                in.bool(),
                in.varint(),
                in.varint(),
                in.varint(),
                Stream.generate(() -> SourcePosition.read(in))
                        .limit(in.varint())
                        .toList());
    }
}
