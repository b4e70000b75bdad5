package io.penstock.jetstream.state.feature;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.function.Consumer;

/** One stream's state of one {@link StateKind}. Owned by the group's loop. */
public interface OptionalState {
    /** The present state, to be encoded later by any thread. An empty state has an encoding too. */
    Consumer<ByteWriter> freeze();

    /** Fills an empty state with what {@link #freeze} wrote. */
    void decode(ByteReader in);

    /** Continues the stream's digest. Called only while the stream has this state. */
    long digest(long sum);

    /** Estimates the heap. Takes constant time and allocates nothing. */
    long memoryBytes();

    /** Estimates what {@link #freeze} writes, likewise. */
    default long encodedBytes() {
        return memoryBytes();
    }

    /** Asserts what is true between two records, and returns true. Called only while the stream has this state. */
    default boolean checkInvariants() {
        return true;
    }
}
