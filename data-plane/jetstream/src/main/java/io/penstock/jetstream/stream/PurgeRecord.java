package io.penstock.jetstream.stream;

import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.storage.StreamStore;
import java.util.List;

/**
 * One purge in the log; see {@link StreamStore#purge}.
 *
 * @param from nothing below this sequence matches, or 0. It only shortens the search
 */
public record PurgeRecord(SubjectFilter filter, long below, long keep, long from) {

    private static final int SLICE = 1_000;
    private static final int SLICE_OF_FEW_SUBJECTS = 4_000;
    private static final int FEW_SUBJECTS = 1_000;

    /** How many messages one record should remove at most. Removal updates the subject's entry, which may be on disk. */
    public static int slice(StreamStore store) {
        return store.state().subjects() <= FEW_SUBJECTS ? SLICE_OF_FEW_SUBJECTS : SLICE;
    }

    /** Applies it through the log, or at once when the stream's messages are in memory only. */
    public void propose(GroupContext group, StreamMachine stream, Waiter waiter) {
        if (stream.isVolatile()) {
            waiter.applied(new ApplyResult.Count(stream.purge(filter, below, keep, from)));
            return;
        }
        group.propose(RecordType.PURGE, stream.id(), write(new ByteWriter(64)).toBytes(), waiter);
    }

    /** Appends the record's body. */
    public ByteWriter write(ByteWriter body) {
        List<String> patterns = filter.isAll() ? List.of() : filter.patterns();
        body.varint(patterns.size());
        patterns.forEach(body::latin);
        body.varint(below).varint(keep);
        if (from > 0) {
            body.varint(from);
        }
        return body;
    }
}
