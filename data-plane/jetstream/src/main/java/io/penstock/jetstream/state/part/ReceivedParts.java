package io.penstock.jetstream.state.part;

import io.penstock.jetstream.state.feature.OptionalState;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.function.Consumer;

/** Joins the {@link StatePart}s of one state. Not thread-safe. */
public final class ReceivedParts implements OptionalState {
    private static final byte[] EMPTY = {};

    /** Each byte is written once, so a checkpoint may read the received ones on another thread. */
    private byte[] state = EMPTY;

    private int length;
    private int checksum;

    /** Whether the part continues the received ones, or starts again. */
    public boolean accepts(StatePart part) {
        return part.offset() == 0
                || (part.offset() == length && part.checksum() == checksum && part.total() == state.length);
    }

    /** Adds a part that this {@link #accepts}. */
    public void add(StatePart part) {
        if (part.offset() == 0) {
            state = new byte[part.total()];
            checksum = part.checksum();
        }
        part.bytes().duplicate().get(state, part.offset(), part.bytes().remaining());
        length = part.end();
    }

    /** Returns the state and forgets it. It is complete after the last part. */
    public byte[] take() {
        byte[] whole = state;
        state = EMPTY;
        length = 0;
        return whole;
    }

    public int length() {
        return length;
    }

    @Override
    public long digest(long sum) {
        // No release has the parts in its digest.
        return sum;
    }

    @Override
    public long memoryBytes() {
        return state.length;
    }

    @Override
    public long encodedBytes() {
        return length;
    }

    @Override
    public Consumer<ByteWriter> freeze() {
        ByteWriter head =
                new ByteWriter(16).int32(checksum).varint(state.length).varint(length);
        byte[] frozen = state;
        int frozenLength = length;
        return out -> out.raw(head).raw(frozen, 0, frozenLength);
    }

    @Override
    public void decode(ByteReader in) {
        checksum = in.int32();
        state = new byte[(int) in.varint()];
        length = in.length();
        System.arraycopy(in.array(), in.position(), state, 0, length);
        in.skip(length);
    }
}
