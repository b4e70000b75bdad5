package io.penstock.jetstream.state.header;

import java.nio.charset.StandardCharsets;

/**
 * What the headers of a message say about the atomic batch it belongs to.
 *
 * @param id of the batch, not empty
 * @param idBytes length of the id on the wire
 * @param sequence place in the batch, from 1; {@link #MISSING} when none is given
 * @param requiredLevel level of the API the message asks for; 0 when it asks for none, {@link #MISSING} when what it asks
 *     for is not a number
 */
public record BatchPart(String id, int idBytes, long sequence, Commit commit, long requiredLevel) {
    /** A number that is not there. */
    public static final long MISSING = -1;

    /** Whether a message ends its batch. */
    public enum Commit {
        /** More messages follow. */
        NONE,
        /** The message is the last one of the batch. */
        STORE,
        /** The batch ended with the message before; this one is not stored. */
        END_OF_BATCH,
        /** The message asks for something that does not exist. */
        INVALID
    }

    private static final String ID = "Nats-Batch-Id";
    private static final String SEQUENCE = "Nats-Batch-Sequence";
    private static final String COMMIT = "Nats-Batch-Commit";
    private static final String LEVEL = "Nats-Required-Api-Level";

    /** What the header block says, or null when the message belongs to no batch. */
    public static BatchPart of(byte[] bytes, int offset, int length) {
        int end = offset + length;
        String id = Headers.value(bytes, offset, end, ID);
        if (id == null || id.isEmpty()) {
            return null;
        }
        String commit = Headers.value(bytes, offset, end, COMMIT);
        String level = Headers.value(bytes, offset, end, LEVEL);
        return new BatchPart(
                new String(id.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8),
                id.length(),
                number(Headers.value(bytes, offset, end, SEQUENCE)),
                commit(commit),
                Headers.requiredLevel(level));
    }

    private static Commit commit(String value) {
        return switch (value) {
            case null -> Commit.NONE;
            case "1" -> Commit.STORE;
            case "eob" -> Commit.END_OF_BATCH;
            default -> Commit.INVALID;
        };
    }

    /** Any uint64 is a place in a batch. One that a long cannot hold is beyond every limit. */
    private static long number(String value) {
        if (value == null || value.startsWith("+")) {
            return MISSING;
        }
        try {
            long number = Long.parseUnsignedLong(value);
            return number < 0 ? Long.MAX_VALUE : number;
        } catch (NumberFormatException e) {
            return MISSING;
        }
    }

    /** The header block as it is stored: without the level asked for; null when it is as it came. */
    public static byte[] withoutLevel(byte[] bytes, int offset, int length) {
        int end = offset + length;
        String level = Headers.value(bytes, offset, end, LEVEL);
        if (level == null || level.isEmpty()) {
            return null;
        }
        int line = Headers.find(bytes, offset, end, LEVEL);
        int next = Math.min(end, Headers.lineEnd(bytes, line, end) + 2);
        byte[] left = new byte[length - (next - line)];
        System.arraycopy(bytes, offset, left, 0, line - offset);
        System.arraycopy(bytes, next, left, line - offset, end - next);
        return left;
    }
}
