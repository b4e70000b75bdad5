package io.penstock.movein.plan;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.protocol.binary.S2Block;
import io.penstock.protocol.binary.S2Exception;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the consumers' pending messages from a backup of nats-server, which tells them nowhere else. From 2.15 on they come
 * first, so the messages are not read. Earlier releases send a tar archive that ends with them.
 */
public final class BackedUpConsumers {
    private static final String MAGIC = "NATSARC1";
    private static final int TAR_RECORD = 512;
    private static final int MAX_BLOCK_BYTES = 4 << 20;
    private static final int CHECKSUM_BYTES = 4;
    private static final Pattern STATE_FILE = Pattern.compile("obs[/\\\\]([^/\\\\]+)[/\\\\]o\\.dat");
    private static final Pattern LONG_NAME = Pattern.compile("(?m)^\\d+ path=(.*)$");
    private static final ObjectMapper JSON = new ObjectMapper();

    /**
     * @param delivered the highest stream sequence that was delivered
     * @param pending rising
     */
    public record State(long delivered, List<Long> pending) {}

    private BackedUpConsumers() {}

    /** By the consumers' names. */
    public static Map<String, State> read(InputStream backup) throws IOException {
        PushbackInputStream in = new PushbackInputStream(new Blocks(backup), MAGIC.length());
        byte[] start = exactly(in, MAGIC.length());
        if (new String(start, StandardCharsets.ISO_8859_1).equals(MAGIC)) {
            return entries(in);
        }
        in.unread(start);
        return tar(in);
    }

    private static Map<String, State> entries(InputStream in) throws IOException {
        Map<String, State> states = new HashMap<>();
        for (long left = entry(in).path("consumer_count").asLong(); left > 0; left--) {
            JsonNode consumer = entry(in);
            List<Long> pending = consumer.at("/state/pending")
                    .propertyStream()
                    .map(field -> Long.valueOf(field.getKey()))
                    .sorted()
                    .toList();
            states.put(
                    consumer.at("/config/name").asText(),
                    new State(consumer.at("/state/delivered/stream_seq").asLong(), pending));
        }
        return states;
    }

    /** The length of the name, time, sequence, the lengths of headers and payload, then those three. */
    private static JsonNode entry(InputStream in) throws IOException {
        long name = varint(in);
        varint(in);
        varint(in);
        long headers = varint(in);
        long payload = varint(in);
        in.skipNBytes(name + headers);
        return JSON.readTree(exactly(in, payload));
    }

    private static Map<String, State> tar(InputStream in) throws IOException {
        Map<String, State> states = new HashMap<>();
        String longName = null;
        for (byte[] head = exactly(in, TAR_RECORD); head[0] != 0; head = exactly(in, TAR_RECORD)) {
            String prefix = field(head, 345, 155);
            String name = longName != null ? longName : (prefix.isEmpty() ? "" : prefix + "/") + field(head, 0, 100);
            long size = Long.parseLong(field(head, 124, 12).strip(), 8);
            Matcher file = STATE_FILE.matcher(name);
            longName = null;
            if (head[156] == 'x') {
                Matcher path = LONG_NAME.matcher(new String(exactly(in, size), StandardCharsets.UTF_8));
                longName = path.find() ? path.group(1) : null;
            } else if (file.matches()) {
                states.put(file.group(1), state(new ByteArrayInputStream(exactly(in, size))));
            } else {
                in.skipNBytes(size);
            }
            in.skipNBytes(-size & (TAR_RECORD - 1));
        }
        return states;
    }

    private static String field(byte[] head, int from, int length) {
        return new String(head, from, length, StandardCharsets.UTF_8).split("\0", -1)[0];
    }

    /** Two bytes, ack floor and delivered as pairs, a count, a time, then three numbers for each pending message. */
    private static State state(InputStream in) throws IOException {
        if (in.read() != 22 || in.read() != 2) {
            throw new IOException("a consumer's state has an unknown format");
        }
        varint(in);
        long floor = varint(in);
        varint(in);
        long delivered = varint(in);
        long count = varint(in);
        if (count > 0) {
            varint(in);
        }
        List<Long> pending = new ArrayList<>();
        for (; count > 0; count--) {
            pending.add(floor + varint(in));
            varint(in);
            varint(in);
        }
        return new State(delivered, pending.stream().sorted().toList());
    }

    private static long varint(InputStream in) throws IOException {
        long value = 0;
        for (int shift = 0, next = 0x80; next >= 0x80; shift += 7) {
            next = exactly(in, 1)[0] & 0xff;
            value |= (long) (next & 0x7f) << shift;
        }
        return value;
    }

    private static byte[] exactly(InputStream in, long count) throws IOException {
        byte[] bytes = new byte[Math.toIntExact(count)];
        new DataInputStream(in).readFully(bytes);
        return bytes;
    }

    /** Unpacks S2 frames: a type, a length of three bytes, and for the types 0 and 1 a checksum and a block. */
    private static final class Blocks extends InputStream {
        private final InputStream in;
        private ByteArrayInputStream block = new ByteArrayInputStream(new byte[0]);

        Blocks(InputStream in) {
            this.in = in;
        }

        @Override
        public int read() throws IOException {
            fill();
            return block.read();
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            fill();
            return block.read(target, offset, length);
        }

        private void fill() throws IOException {
            while (block.available() == 0) {
                byte[] head = exactly(in, 4);
                byte[] frame = exactly(in, (head[1] & 0xff) | (head[2] & 0xff) << 8 | (head[3] & 0xff) << 16);
                try {
                    if (head[0] == 0) {
                        block = new ByteArrayInputStream(
                                S2Block.decode(frame, CHECKSUM_BYTES, frame.length, MAX_BLOCK_BYTES));
                    } else if (head[0] == 1) {
                        block = new ByteArrayInputStream(frame, CHECKSUM_BYTES, frame.length - CHECKSUM_BYTES);
                    }
                } catch (S2Exception e) {
                    throw new IOException(e.getMessage(), e);
                }
            }
        }
    }
}
