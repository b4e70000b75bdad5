package io.penstock.jetstream.failover.wire;

import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.Map;
import java.util.TreeMap;

/**
 * A standby asks its origin for the next cut.
 *
 * @param session changes when the standby may hold messages that the origin's feed does not know of
 * @param cut the id of the standby's last cut
 * @param last the standby's last sequence, with the staged messages
 * @param lastId the sequence up to which it has the message ids
 * @param urgent whether the cut must follow all that the origin has begun to write, and must not wait for a change
 * @param deletions how many deletions the origin had recorded at the standby's last cut
 * @param receivers the same for its hand-overs
 * @param erasures how many of the origin's erasures each mirror of the standby has applied. An earlier release neither sends nor
 *     reads them
 * @param pendingChanges whether the standby can take the changes of a consumer's pending set; false from an earlier release
 */
public record CutRequest(
        String standby,
        long session,
        long cut,
        long last,
        long lastId,
        boolean allConsumers,
        boolean urgent,
        long deletions,
        long receivers,
        Map<String, Long> erasures,
        boolean pendingChanges) {
    /** The deletions of a standby that has no cut yet. */
    public static final long UNKNOWN = Long.MAX_VALUE;

    /** A request waits so long for a new message. Other changes are answered at its end. */
    public static final long HOLD_NANOS = 1_000_000_000L;

    /** An id for a cut, a session or a leader. Never 0. */
    public static long newId(StreamLeader stream) {
        return (stream.group().random().nextLong() ^ stream.group().loop().now()) | 1;
    }

    ByteWriter write(ByteWriter out) {
        out.text(standby).int64(session).int64(cut).varint(last).varint(lastId);
        out.bool(allConsumers).bool(urgent).varint(deletions).varint(receivers).varint(erasures.size());
        erasures.forEach((mirror, count) -> out.text(mirror).varint(count));
        return out.bool(pendingChanges);
    }

    public static CutRequest read(ByteReader in) {
        return new CutRequest(
                in.text(),
                in.int64(),
                in.int64(),
                in.varint(),
                in.varint(),
                in.bool(),
                in.bool(),
                in.varint(),
                in.varint(),
                readErasures(in),
                in.hasMore() && in.bool());
    }

    private static Map<String, Long> readErasures(ByteReader in) {
        Map<String, Long> erasures = new TreeMap<>();
        for (long left = in.hasMore() ? in.varint() : 0; left > 0; left--) {
            erasures.put(in.text(), in.varint());
        }
        return erasures;
    }
}
