package io.penstock.jetstream.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A backup of nats-server 2.10 to 2.14: a tar of the stream's folder, with {@code meta.inf}, the blocks in {@code msgs/},
 * {@code msgs/index.db}, and the consumers in {@code obs/}.
 *
 * <p>What was deleted is only known at the end, so a first reading gathers everything but the messages. The index decides
 * when it fits the blocks. It does not when messages came during the backup; tombstones decide then, as in nats-server,
 * and the stream's limits remove the rest.
 */
final class TarSnapshot {
    private static final Pattern BLOCK = Pattern.compile("msgs/([0-9]{1,10})\\.blk");
    private static final Pattern CONSUMER = Pattern.compile("obs/([^/]*)/([^/]*)");
    private static final int MOST_META_BYTES = 1 << 20;
    private static final int MOST_ERROR_BYTES = 1 << 10;

    /**
     * What holds for one archive.
     *
     * @param mostBytes how many bytes it may unpack to
     * @param firstSequence the stream's first sequence when the backup began, as the request tells it; 0 when it does not
     */
    record Terms(long mostBytes, long firstSequence) {
        /** Blocks also hold deleted messages. */
        private static final int TIMES_THE_ROOM = 4;

        private static final long SLACK_BYTES = 256L << 20;

        /** @param room bytes that the stream may have at most; negative for any number */
        static Terms of(long room, long firstSequence) {
            boolean any = room < 0 || room > Long.MAX_VALUE / (2 * TIMES_THE_ROOM);
            return new Terms(any ? Long.MAX_VALUE : room * TIMES_THE_ROOM + SLACK_BYTES, firstSequence);
        }
    }

    private final Terms terms;
    private final SequenceSet tombstones = new SequenceSet();
    private List<ConsumerEntry> consumers;

    /** The stream's name where the backup was taken; checksums depend on it. */
    private String stream;

    /** Null when there is none that can be read. */
    private StoreIndex index;

    private long lastBlock = -1;
    private long lastChecksum;
    private long lastSequence;
    private long lastTimestamp;

    private TarSnapshot(Terms terms) {
        this.terms = terms;
    }

    /** Reads and verifies the whole archive. */
    static TarSnapshot read(InputStream in, Terms terms) throws IOException {
        TarSnapshot snapshot = new TarSnapshot(terms);
        TarFiles tar = new TarFiles(in, terms.mostBytes());
        TarConsumers consumers = new TarConsumers();
        for (String name = tar.next(); name != null; name = tar.next()) {
            snapshot.take(name, tar, consumers);
        }
        snapshot.requireMeta();
        snapshot.consumers = consumers.all();
        if (snapshot.index != null) {
            snapshot.noteLast(snapshot.index.lastSequence(), snapshot.index.lastTimestamp());
        }
        return snapshot;
    }

    private void take(String name, TarFiles tar, TarConsumers into) throws IOException {
        Matcher block = BLOCK.matcher(name);
        Matcher consumer = CONSUMER.matcher(name);
        if (name.equals("errors.txt")) {
            String text = new String(tar.content().readNBytes(MOST_ERROR_BYTES), StandardCharsets.UTF_8);
            throw new ArchiveException("the server that took the backup failed: " + text);
        } else if (name.equals("meta.inf") && stream == null) {
            stream = streamName(tar.bytes(MOST_META_BYTES));
        } else if (name.equals("msgs/index.db")) {
            requireMeta();
            index = StoreIndex.read(tar.content(), tar.size(), stream);
        } else if (block.matches()) {
            survey(tar, Long.parseLong(block.group(1)));
        } else if (consumer.matches()) {
            into.take(consumer.group(1), consumer.group(2), tar);
        } else if (!name.equals("meta.sum")) {
            throw new ArchiveException("\"" + name + "\" is not a file of a stream's backup");
        }
    }

    private void requireMeta() throws ArchiveException {
        if (stream == null) {
            throw new ArchiveException("the archive does not begin with meta.inf");
        }
    }

    private static String streamName(byte[] meta) throws ArchiveException {
        try {
            return JetStreamJson.read(meta, JsonNode.class, false).path("name").asText();
        } catch (InvalidJsonException e) {
            throw new ArchiveException("meta.inf: " + e.getMessage());
        }
    }

    private void survey(TarFiles tar, long number) throws IOException {
        requireMeta();
        if (number <= lastBlock) {
            throw new ArchiveException("block " + number + " stands behind block " + lastBlock);
        }
        BlockRecords records = new BlockRecords(tar, stream, number);
        while (records.next()) {
            if (records.kind() == BlockRecords.Kind.TOMBSTONE) {
                tombstones.add(records.sequence());
            }
            noteLast(records.sequence(), records.timestampNanos());
        }
        lastBlock = number;
        lastChecksum = records.checksum();
    }

    private void noteLast(long sequence, long timestampNanos) {
        if (sequence > lastSequence) {
            lastSequence = sequence;
            lastTimestamp = Math.max(lastTimestamp, timestampNanos);
        }
    }

    private boolean holds(long sequence) {
        if (index != null && index.describes(lastBlock, lastChecksum)) {
            return index.holds(sequence);
        }
        // The index may be later than the blocks, so it only confirms what was gone before the backup began.
        long first = index == null ? terms.firstSequence() : Math.min(terms.firstSequence(), index.firstSequence());
        return sequence >= first && !tombstones.contains(sequence);
    }

    /** Reads the same archive again, for its messages. */
    ArchiveEntries entries(InputStream in) {
        return new Entries(new TarFiles(in, terms.mostBytes()));
    }

    private ArchiveEntry state() {
        ObjectNode state = JetStreamJson.object()
                .put("first_seq", Math.min(1, lastSequence))
                .put("last_seq", lastSequence)
                .put("last_ts", lastTimestamp == 0 ? "" : GoTime.format(lastTimestamp))
                .put("consumer_count", consumers.size());
        return new ArchiveEntry(ArchiveEntry.STATE, 0, 0, 0, JetStreamJson.write(state));
    }

    private final class Entries implements ArchiveEntries {
        private final TarFiles tar;
        private final Iterator<ConsumerEntry> consumersLeft = consumers.iterator();
        private boolean begun;
        private BlockRecords records;

        /** The highest sequence so far. nats-server ignores a record that is not above it, too. */
        private long highest;

        Entries(TarFiles tar) {
            this.tar = tar;
        }

        @Override
        public ArchiveEntry next() throws IOException {
            if (!begun) {
                begun = true;
                return state();
            }
            while (nextRecord()) {
                long sequence = records.sequence();
                if (records.kind() == BlockRecords.Kind.MESSAGE && sequence > highest) {
                    highest = sequence;
                    if (holds(sequence)) {
                        return records.message();
                    }
                }
            }
            return ArchiveEntry.END;
        }

        private boolean nextRecord() throws IOException {
            while (records == null || !records.next()) {
                String name = tar.next();
                if (name == null) {
                    return false;
                }
                Matcher block = BLOCK.matcher(name);
                records = block.matches() ? new BlockRecords(tar, stream, Long.parseLong(block.group(1))) : null;
            }
            return true;
        }

        @Override
        public ConsumerEntry nextConsumer() {
            return consumersLeft.next();
        }

        @Override
        public void drain() {
            // The end of the messages is the end of the archive.
        }
    }
}
