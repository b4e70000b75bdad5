package io.penstock.jetstream.sourcing;

import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.source.Source;
import io.penstock.jetstream.stream.StreamWriter;
import io.penstock.protocol.binary.ByteReader;

/**
 * Consecutive messages of an origin, in the form of a {@link SourcedRecord}, between two offsets of an array.
 *
 * @param after the origin's sequence that they follow
 * @param through the origin's sequence of the last one
 * @param subjectBytes the length of all their subjects
 * @param charged what is given back to the {@link BufferBudget} once the chunk is done with
 */
record Chunk(byte[] bytes, int from, int to, int count, long after, long through, int subjectBytes, int charged) {

    /** A stretch of the origin without messages. */
    static Chunk gap(long after, long through) {
        return new Chunk(Headers.NONE, 0, 0, 0, after, through, 0, 0);
    }

    /** The first messages: up to a count, and up to a sequence. The array stays charged to the {@link #behind rest}. */
    Chunk head(int most, long upTo) {
        ByteReader in = new ByteReader(bytes, from, to);
        int end = from;
        int taken = 0;
        int subjects = 0;
        long last = after;
        while (taken < most && in.hasMore()) {
            long sequence = in.varint();
            if (sequence > upTo) {
                break;
            }
            in.varint();
            int subject = in.length();
            in.skip(subject);
            in.skip(in.length());
            in.skip(in.length());
            end = in.position();
            taken++;
            subjects += subject;
            last = sequence;
        }
        return new Chunk(bytes, from, end, taken, after, last, subjects, 0);
    }

    /** What follows a {@link #head}. */
    Chunk behind(Chunk head) {
        return new Chunk(
                bytes,
                head.to,
                to,
                count - head.count,
                head.through,
                through,
                subjectBytes - head.subjectBytes,
                charged);
    }

    /** The most that the messages count for once a source has stored them. */
    int cost(Source source) {
        long added = (long) count * (StreamWriter.STORING_OVERHEAD + source.addedBytes())
                + (source.isMirror() ? 0 : subjectBytes);
        return (int) Math.min(Integer.MAX_VALUE, to - from + added);
    }
}
