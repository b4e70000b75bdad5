package io.penstock.jetstream.state;

import io.penstock.jetstream.state.cut.Erasures;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;

/**
 * The deletion of one message, as the log holds it:
 *
 * <pre>
 *   sequence | whether to erase | confirmed?
 * </pre>
 *
 * @param confirmed how many {@link Erasures} every mirror has confirmed. Only an erasure with this field joins them, and the
 *     field needs {@code ClusterFeature.SAFE_DEFAULTS}
 */
public record DeleteRecord(long sequence, boolean erase, long confirmed) {
    private static final long ABSENT = -1;

    public DeleteRecord(long sequence, boolean erase) {
        this(sequence, erase, ABSENT);
    }

    static DeleteRecord read(ByteReader in) {
        return new DeleteRecord(in.varint(), in.bool(), in.hasMore() ? in.varint() : ABSENT);
    }

    /** Appends the record's body. */
    public ByteWriter write(ByteWriter body) {
        body.varint(sequence).bool(erase);
        return confirmed == ABSENT ? body : body.varint(confirmed);
    }

    public ApplyResult apply(StreamMachine stream) {
        return ApplyResult.Status.found(
                confirmed == ABSENT
                        ? stream.remove(sequence, null, erase)
                        : stream.messages().erase(sequence, confirmed));
    }
}
