package io.penstock.jetstream.state.schema;

import io.penstock.jetstream.state.feature.OptionalState;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.OwnError;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/** A stream's schema bundle and its generation. Apply never parses the bundle, so library upgrades cannot split replicas. */
public final class StoredSchemas implements OptionalState {
    /** The expected generation of an unconditional change. */
    public static final long ANY_GENERATION = -1;

    private static final byte[] UNBOUND = {};

    private long generation;
    private byte[] bundle = UNBOUND;
    private long checksum;

    /** The body of a {@code SCHEMAS} record. */
    public static byte[] change(long expected, long generation, byte[] bundle) {
        return new ByteWriter(bundle.length + 32)
                .int64(expected)
                .varint(generation)
                .block(bundle)
                .toBytes();
    }

    public void apply(ByteReader in) {
        long expected = in.int64();
        if (expected != ANY_GENERATION && expected != generation) {
            throw OwnError.SCHEMAS_WRONG_GENERATION.raise("wrong generation of schemas: the stream has " + generation);
        }
        decode(in);
    }

    public void set(long newGeneration, byte[] newBundle) {
        generation = newGeneration;
        bundle = newBundle;
        CRC32C crc = new CRC32C();
        crc.update(bundle);
        checksum = crc.getValue();
    }

    /** Whether schemas were ever set. The generation stays when the bundle is removed. */
    public boolean exists() {
        return generation > 0;
    }

    public long generation() {
        return generation;
    }

    /** A JSON object, or empty while the stream is unbound. The array never changes. */
    public byte[] bundle() {
        return bundle;
    }

    @Override
    public Consumer<ByteWriter> freeze() {
        long frozenGeneration = generation;
        byte[] frozenBundle = bundle;
        return out -> out.varint(frozenGeneration).block(frozenBundle);
    }

    @Override
    public void decode(ByteReader in) {
        set(in.varint(), in.block());
    }

    @Override
    public long digest(long sum) {
        return (sum * 31 + generation) * 31 + checksum;
    }

    @Override
    public long memoryBytes() {
        return bundle.length;
    }
}
