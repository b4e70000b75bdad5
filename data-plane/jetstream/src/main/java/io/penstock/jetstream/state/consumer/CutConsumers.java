package io.penstock.jetstream.state.consumer;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The durable consumers in a cut.
 *
 * @param whole whether {@code changed} has all of them, so that other copies are deleted
 * @param changed as a checkpoint encodes them, by name. One with {@link EarlierJobs} follows its portable form
 */
public record CutConsumers(boolean whole, Map<String, byte[]> changed, List<String> deleted) {

    /**
     * Writes the difference between two snapshots of a table, which share the objects of unchanged consumers.
     *
     * @param before null to write all
     */
    public static void write(Map<String, ConsumerState> before, Map<String, ConsumerState> now, ByteWriter out) {
        out.bool(before == null);
        now.forEach((name, consumer) -> {
            if (before == null || before.get(name) != consumer) {
                ByteWriter encoded = new ByteWriter(512);
                consumer.portable().encode(encoded);
                if (consumer.earlierJobs() != null) {
                    consumer.encode(encoded);
                }
                out.text(name).varint(encoded.length()).raw(encoded);
            }
        });
        out.text("");
        if (before != null) {
            before.keySet().stream().filter(name -> !now.containsKey(name)).forEach(out::text);
        }
        out.text("");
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
     * Decodes a changed consumer under another id, because ids belong to a stream's own table.
     *
     * @param exact whether it may have {@link EarlierJobs}
     */
    public ConsumerState decode(String name, int id, boolean exact) {
        return decode(new ByteReader(changed.get(name)), id, exact);
    }

    private static ConsumerState decode(ByteReader in, int id, boolean exact) {
        in.varint();
        ByteWriter own =
                new ByteWriter(in.end() + 5).varint(id).raw(in.array(), in.position(), in.end() - in.position());
        ByteReader rest = new ByteReader(own.array(), 0, own.length());
        ConsumerState first = ConsumerState.decode(rest);
        return exact && rest.hasMore() ? decode(rest, id, false) : first;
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
