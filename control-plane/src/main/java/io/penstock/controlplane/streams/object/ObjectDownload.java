package io.penstock.controlplane.streams.object;

import io.penstock.controlplane.clients.broker.RawMessage;
import io.penstock.controlplane.clients.broker.StreamScans;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import java.io.ByteArrayOutputStream;
import java.security.MessageDigest;
import java.util.List;

/**
 * Reads an object's content in pieces of about 512 KiB. The piece that completes the object is given only after size and digest are
 * verified, so a damaged object never arrives at its full length. Used by one thread.
 */
final class ObjectDownload {
    private static final int CHUNKS_A_PIECE = 1_024;

    private final StreamScans scans;
    private final StreamScans.Query query;
    private final long size;
    private final byte[] expected;
    private final long lastSequence;
    private final MessageDigest digest = ObjectChunks.sha256();
    private long next;
    private long read;
    private boolean complete;

    /** {@code first} and {@code last} are the sequences between which the chunks lie. */
    ObjectDownload(StreamScans scans, ObjectChunks chunks, ObjectItems.Stored object, long first, long last) {
        this.scans = scans;
        this.query = new StreamScans.Query(chunks.account(), chunks.stream(), chunks.subject(), List.of(), false);
        this.size = object.meta().path("size").asLong();
        this.expected = ObjectChunks.parseDigest(object.meta().path("digest").asText())
                .orElseThrow(() -> damaged("its metadata has no SHA-256 digest"));
        this.next = Math.max(1, first);
        this.lastSequence = last;
        if (!chunks.isValid() || size < 0) {
            throw damaged("its metadata names no chunks");
        }
    }

    long size() {
        return size;
    }

    byte[] digest() {
        return expected.clone();
    }

    long bytesRead() {
        return read;
    }

    boolean isComplete() {
        return complete;
    }

    /** Throws 409 as soon as the object proves to be damaged. */
    byte[] nextPiece() {
        ByteArrayOutputStream piece = new ByteArrayOutputStream();
        // At the full size it reads on, since a surplus chunk is damage too.
        while (next <= lastSequence && (piece.size() == 0 || read == size)) {
            StreamScans.Batch batch = scans.read(query, next, lastSequence, CHUNKS_A_PIECE);
            for (RawMessage chunk : batch.messages()) {
                piece.writeBytes(chunk.payload());
                digest.update(chunk.payload());
                read += chunk.payload().length;
            }
            next = batch.next();
            if (read > size) {
                throw damaged("its chunks hold more than its " + size + " bytes");
            }
        }
        if (next > lastSequence) {
            if (read < size) {
                throw damaged("only " + read + " of its " + size + " bytes are stored");
            }
            if (!MessageDigest.isEqual(expected, digest.digest())) {
                throw damaged("its content does not match its digest");
            }
            complete = true;
        }
        return piece.toByteArray();
    }

    private static ProblemException damaged(String reason) {
        return ProblemException.of(
                ErrorCode.STATE_CONFLICT, "The object is damaged, or was replaced just now: " + reason + ".");
    }
}
