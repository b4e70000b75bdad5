package io.penstock.storage.store;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.storage.segment.Manifest;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collection;
import java.util.HexFormat;

/**
 * A stream's last checkpoint in a few bytes, from which another replica can tell whether it has to fetch anything.
 *
 * @param name the stream's directory below the root
 * @param digest of the state machine's attachment and the message counts
 */
record CheckpointSummary(String name, long appliedIndex, long bytes, String digest) {
    static CheckpointSummary of(String name, Manifest manifest) {
        long messages =
                manifest.blocks().stream().mapToLong(Manifest.BlockEntry::live).sum();
        long bytes = liveBytes(manifest.blocks());
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update(manifest.attachment());
            digest.update(new ByteWriter(24)
                    .int64(manifest.lastSequence())
                    .int64(messages)
                    .int64(bytes)
                    .toBytes());
            return new CheckpointSummary(
                    name, manifest.appliedIndex(), bytes, HexFormat.of().formatHex(digest.digest()));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    static long liveBytes(Collection<Manifest.BlockEntry> blocks) {
        return blocks.stream().mapToLong(Manifest.BlockEntry::liveBytes).sum();
    }

    static CheckpointSummary decode(ByteReader in) {
        return new CheckpointSummary(in.text32(), in.int64(), in.int64(), in.text32());
    }

    void encode(ByteWriter out) {
        out.text32(name).int64(appliedIndex).int64(bytes).text32(digest);
    }

    /** Whether this checkpoint can stand in for another replica's when the log is applied from above an index. */
    boolean covers(CheckpointSummary other, long snapshotIndex) {
        return appliedIndex >= other.appliedIndex
                || (other.appliedIndex <= snapshotIndex && digest.equals(other.digest));
    }
}
