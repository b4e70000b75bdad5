package io.penstock.jetstream.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.jetstream.state.consumer.ConsumerProgress;
import io.penstock.jetstream.state.consumer.ConsumerProgress.Pending;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Gathers the consumers of a tar archive: {@code obs/<name>/meta.inf} is the configuration, {@code o.dat} the state:
 *
 * <pre>
 *   22 | 2 | ack floor (consumer, stream) | delivered (consumer, stream)
 *   | pending | base time in seconds, if any | (stream sequence, consumer sequence, seconds before the base)*
 *   | redelivered | (stream sequence, count)*
 * </pre>
 *
 * The sequences in both lists count from the ack floor.
 */
final class TarConsumers {
    private static final int MAGIC = 22;
    private static final int VERSION = 2;
    private static final int MOST_CONFIG_BYTES = 1 << 20;

    /** Configurations and states of all consumers together. */
    private static final int MOST_BYTES = 64 << 20;

    private static final int MAX_CONSUMERS = 100_000;

    /** Pending messages of all consumers together. */
    private static final int MOST_PENDING = 1_000_000;

    private final Map<String, ConsumerConfig> configs = new TreeMap<>();
    private final Map<String, ConsumerProgress> states = new HashMap<>();
    private long bytesLeft = MOST_BYTES;
    private long pendingLeft = MOST_PENDING;

    /** Takes in the file at which the archive stands, one of the consumer's folder. */
    void take(String folder, String file, TarFiles tar) throws IOException {
        String name = ConsumerEntry.name(Subjects.fromUtf8(folder));
        boolean twice;
        try {
            twice = switch (file) {
                case "meta.inf" -> configs.put(name, config(name, bytes(tar, MOST_CONFIG_BYTES))) != null;
                case "o.dat" -> states.put(name, progress(new ByteArrayInputStream(bytes(tar, MOST_BYTES)))) != null;
                default -> false;
            };
        } catch (InvalidJsonException | EOFException e) {
            throw new ArchiveException(file + " of consumer " + name + " cannot be read: " + e.getMessage());
        }
        if (twice) {
            throw new ArchiveException("consumer " + name + " is in the archive twice");
        }
        if (Math.max(configs.size(), states.size()) > MAX_CONSUMERS) {
            throw new ArchiveException("the archive has more than " + MAX_CONSUMERS + " consumers");
        }
    }

    private byte[] bytes(TarFiles tar, int most) throws IOException {
        bytesLeft -= tar.size();
        if (bytesLeft < 0) {
            throw new ArchiveException("the files of the consumers have more than " + MOST_BYTES + " bytes");
        }
        return tar.bytes(most);
    }

    /** The consumers by name. */
    List<ConsumerEntry> all() throws ArchiveException {
        if (!configs.keySet().equals(states.keySet())) {
            throw new ArchiveException("a consumer has no configuration or no state");
        }
        List<ConsumerEntry> all = new ArrayList<>();
        configs.forEach((name, config) -> all.add(new ConsumerEntry(name, config, states.get(name), null)));
        return all;
    }

    private static ConsumerConfig config(String name, byte[] json) throws ArchiveException, InvalidJsonException {
        if (!(JetStreamJson.read(json, JsonNode.class, false) instanceof ObjectNode fields)) {
            throw new ArchiveException("consumer " + name + " has no configuration");
        }
        fields.remove(List.of("Created", "Name"));
        return ConsumerEntry.config(name, fields);
    }

    private ConsumerProgress progress(InputStream in) throws IOException {
        if (in.read() != MAGIC || in.read() != VERSION) {
            throw new EOFException("it is not of version " + VERSION);
        }
        long floorConsumer = Varints.unsigned(in);
        long floorStream = Varints.unsigned(in);
        long deliveredConsumer = Varints.unsigned(in);
        long deliveredStream = Varints.unsigned(in);
        long count = Varints.unsigned(in);
        if (count < 0 || count > pendingLeft) {
            throw new ArchiveException("the consumers have more than " + MOST_PENDING + " pending messages");
        }
        pendingLeft -= count;
        long baseSeconds = count == 0 ? 0 : Varints.signed(in);
        TreeMap<Long, Pending> pending = new TreeMap<>();
        for (long left = count; left > 0; left--) {
            long sequence = floorStream + Varints.unsigned(in);
            long consumerSequence = floorConsumer + Varints.unsigned(in);
            long at = (baseSeconds - Varints.signed(in)) * 1_000_000_000L;
            pending.put(sequence, new Pending(sequence, consumerSequence, 1, Math.max(0, at)));
        }
        for (long left = Varints.unsigned(in); left > 0; left--) {
            long sequence = floorStream + Varints.unsigned(in);
            int deliveries = 1 + Math.clamp(Varints.unsigned(in), 0, Integer.MAX_VALUE - 1);
            pending.computeIfPresent(
                    sequence, (_, p) -> new Pending(sequence, p.consumerSequence(), deliveries, p.deliveredAt()));
        }
        List<Pending> waiting = rising(new ArrayList<>(pending.values()), deliveredConsumer);
        return new ConsumerProgress(
                deliveredConsumer, deliveredStream, floorConsumer, floorStream, waiting, List.of(), List.of());
    }

    /** Some versions store the consumer sequence of the last delivery, or none. Ours rise with the stream's sequences. */
    private static List<Pending> rising(List<Pending> pending, long deliveredConsumer) {
        long above = deliveredConsumer + 1;
        for (int i = pending.size() - 1; i >= 0; i--) {
            Pending p = pending.get(i);
            above = Math.min(above - 1, Math.max(p.consumerSequence(), i + 1L));
            pending.set(i, new Pending(p.sequence(), above, p.deliveries(), p.deliveredAt()));
        }
        return pending;
    }
}
