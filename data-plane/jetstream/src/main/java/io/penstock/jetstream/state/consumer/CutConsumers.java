package io.penstock.jetstream.state.consumer;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/**
 * The durable consumers in a cut.
 *
 * @param whole whether {@code changed} has all of them, so that other copies are deleted
 * @param changed as a checkpoint encodes them, by name. One with {@link EarlierJobs} follows its portable form. One
 *     with many pending messages may be {@code 0 | the consumer without them | mark of its base | their changes}
 */
public record CutConsumers(boolean whole, Map<String, byte[]> changed, List<String> deleted) {
    /** A smaller pending set is written whole. */
    private static final int LARGE = 256;

    /** No consumer has this id. */
    private static final int CHANGES = 0;

    /**
     * Writes the difference between two snapshots of a table, which share the objects of unchanged consumers.
     *
     * @param before null to write all
     * @param pendingChanges whether the standby can take the changes of a pending set
     */
    public static void write(
            Map<String, ConsumerState> before, Map<String, ConsumerState> now, boolean pendingChanges, ByteWriter out) {
        out.bool(before == null);
        now.forEach((name, consumer) -> {
            if (before == null || before.get(name) != consumer) {
                ByteWriter encoded = encode(before != null && pendingChanges ? before.get(name) : null, consumer);
                out.text(name).varint(encoded.length()).raw(encoded);
            }
        });
        out.text("");
        if (before != null) {
            before.keySet().stream().filter(name -> !now.containsKey(name)).forEach(out::text);
        }
        out.text("");
    }

    private static ByteWriter encode(ConsumerState base, ConsumerState consumer) {
        ByteWriter out = new ByteWriter(512);
        if (base != null && isLarge(base) && isLarge(consumer)) {
            consumer.encode(out.varint(CHANGES), new PendingSet());
            consumer.pending().writeChanges(base.pending(), out.int64(markOf(base)));
            return out;
        }
        ConsumerState portable = consumer.portable();
        portable.encode(out, portable.pending());
        if (consumer.earlierJobs() != null) {
            consumer.encode(out, consumer.pending());
        }
        return out;
    }

    private static boolean isLarge(ConsumerState consumer) {
        return consumer.pending().size() >= LARGE && consumer.pending().isPlain() && consumer.earlierJobs() == null;
    }

    private static long markOf(ConsumerState base) {
        return LongStream.of(
                        base.created(),
                        base.epoch(),
                        base.deliveredConsumer(),
                        base.deliveredStream(),
                        base.pending().size())
                .reduce(0, (mark, part) -> mark * 1_000_003 + part);
    }

    public static CutConsumers read(ByteReader in) {
        CutConsumers read = new CutConsumers(in.bool(), new LinkedHashMap<>(), new ArrayList<>());
        for (String name = in.text(); !name.isEmpty(); name = in.text()) {
            read.changed.put(name, in.block());
        }
        for (String name = in.text(); !name.isEmpty(); name = in.text()) {
            read.deleted.add(name);
        }
        return read;
    }

    /**
     * Decodes a changed consumer under another id, because ids belong to a stream's own table. Unless the cut is
     * whole, the consumer may lack its pending messages.
     *
     * @param exact whether it may have {@link EarlierJobs}
     */
    public ConsumerState decode(String name, int id, boolean exact) {
        ByteReader in = new ByteReader(changed.get(name));
        if (in.varint() == CHANGES) {
            in.varint();
            return ConsumerState.decode(underId(in, id));
        }
        ByteReader rest = underId(in, id);
        ConsumerState first = ConsumerState.decode(rest);
        if (!exact || !rest.hasMore()) {
            return first;
        }
        rest.varint();
        return ConsumerState.decode(underId(rest, id));
    }

    /**
     * As {@link #decode}, with all pending messages.
     *
     * @param own the standby's copy so far, or null
     * @return null if the cut has the changes from another state than that
     */
    public ConsumerState nextCopy(String name, ConsumerState own, int id, boolean exact) {
        ByteReader in = new ByteReader(changed.get(name));
        if (in.varint() != CHANGES) {
            return decode(name, id, exact);
        }
        in.varint();
        ByteReader rest = underId(in, id);
        ConsumerState copy = ConsumerState.decode(rest);
        if (own == null || rest.int64() != markOf(own)) {
            return null;
        }
        copy.pending().takeChanges(own.pending(), rest);
        return copy;
    }

    private static ByteReader underId(ByteReader in, int id) {
        ByteWriter own =
                new ByteWriter(in.end() + 5).varint(id).raw(in.array(), in.position(), in.end() - in.position());
        return new ByteReader(own.array(), 0, own.length());
    }

    /** The copies in a standby's table that this cut deletes. */
    public List<ConsumerState> obsolete(ConsumerTable table) {
        return (whole ? table.all().stream() : deleted.stream().map(table::get))
                .filter(own -> own != null && own.origin() != null && !changed.containsKey(own.name()))
                .toList();
    }

    /**
     * Makes a promoted copy choose a new producer id. Its origin may have used the next numbers for other dead letters,
     * which would then count as stored.
     *
     * @param finalCut whether the origin had stopped. Waiting dead letters then keep their id, so that none is stored twice
     */
    public static void renewProducer(ConsumerState copy, boolean finalCut) {
        if (copy.deadLetters() != null && finalCut) {
            copy.deadLetters().renewProducerLater();
        } else if (copy.deadLetters() != null) {
            copy.deadLetters().producer(0);
        }
    }
}
