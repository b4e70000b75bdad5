package io.penstock.jetstream.cluster.meta;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import org.pcollections.AmortizedPQueue;
import org.pcollections.HashTreePSet;
import org.pcollections.PQueue;
import org.pcollections.PSet;

/**
 * The latest deletions of streams. A group that missed one deletes the stream only if it is listed here, because the
 * metadata also lacks a stream whose creation was lost in a recovery. Immutable.
 *
 * @param since streams of earlier generations were created before deletions were listed
 */
record DeletedStreams(long since, PQueue<Long> order, PSet<Long> keys) {
    static final DeletedStreams UNLISTED = listedSince(Long.MAX_VALUE);

    /** Deletions are listed from the record on that raises the cluster version to this or more. */
    static final int FIRST_VERSION = 9;

    private static final int MAX_LISTED = 16_384;

    static DeletedStreams listedSince(long generation) {
        return new DeletedStreams(generation, AmortizedPQueue.empty(), HashTreePSet.empty());
    }

    /** The name is part of the key, because a recovered cluster may use a generation again. */
    private static long key(String account, String stream, long generation) {
        return generation * 0x9E3779B97F4A7C15L + ((long) account.hashCode() << 32) + stream.hashCode();
    }

    boolean contains(String account, String stream, long generation) {
        return generation < since || keys.contains(key(account, stream, generation));
    }

    DeletedStreams plus(String account, String stream, long generation) {
        return generation < since ? this : plus(key(account, stream, generation));
    }

    private DeletedStreams plus(long key) {
        return order.size() < MAX_LISTED
                ? new DeletedStreams(since, order.plus(key), keys.plus(key))
                : new DeletedStreams(
                        since, order.minus().plus(key), keys.minus(order.peek()).plus(key));
    }

    void encode(ByteWriter out) {
        out.varint(since).varint(order.size());
        order.forEach(out::int64);
    }

    static DeletedStreams decode(ByteReader in) {
        DeletedStreams deleted = listedSince(in.varint());
        for (int left = in.length(); left > 0; left--) {
            deleted = deleted.plus(in.int64());
        }
        return deleted;
    }
}
