package io.penstock.benchmarks.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;

/** Writes and verifies a stream of random messages that start with their sequence. For one thread. */
public final class NumberedStream {
    public static final int MESSAGE_BYTES = 1024;

    private static final int BATCH = 512;
    private static final int BATCHES_IN_FLIGHT = 8;
    private static final long SILENCE_SECONDS = 60;
    private static final byte[] LINE = {'\r', '\n'};

    private final String name;
    private final String user;
    private final Random random = new Random(1);
    private final byte[] noise = new byte[16 << 20];
    private final Digest published = new Digest();

    /** When each batch was sent, by the number of messages before it. */
    private final NavigableMap<Long, Instant> sentAt = new TreeMap<>();

    private long messages;
    private int consumers;
    private String digest;

    /** @param name of the stream and its subject */
    public NumberedStream(String name, String user) {
        this.name = name;
        this.user = user;
        random.nextBytes(noise);
    }

    /** Publishes until the payloads have this size, and returns messages a second. A refusal is thrown. */
    public double fill(int port, long mib) throws IOException, InterruptedException {
        byte[] head = ("PUB " + name + " acks " + MESSAGE_BYTES + "\r\n").getBytes(UTF_8);
        byte[] payload = new byte[MESSAGE_BYTES];
        long count = (mib << 20) / MESSAGE_BYTES - messages;
        Window window = new Window(BATCH * BATCHES_IN_FLIGHT);
        try (ApiConnection connection = ApiConnection.open(port, user)) {
            connection.listen("acks", (status, _, body) -> {
                byte[] ack = new byte[body.remaining()];
                body.get(ack);
                window.answered(RequestLoad.problem(status, ack));
            });
            long begin = System.nanoTime();
            for (long sent = 0; sent < count; sent += BATCH) {
                window.take(BATCH);
                sentAt.put(messages, Instant.now());
                for (int i = 0; i < BATCH; i++) {
                    System.arraycopy(noise, random.nextInt(noise.length - MESSAGE_BYTES), payload, 0, MESSAGE_BYTES);
                    published.add(ByteBuffer.wrap(payload).putLong(0, ++messages));
                    connection.write(head, payload, LINE);
                }
                connection.flush();
            }
            window.take(BATCH * BATCHES_IN_FLIGHT);
            return count * 1e9 / (System.nanoTime() - begin);
        }
    }

    /** Reads everything with a pull consumer, compares the digests, and returns messages a second. */
    public double replay(int port) throws IOException, InterruptedException {
        Digest read = new Digest();
        AtomicLong sequence = new AtomicLong();
        Window window = new Window(BATCH * BATCHES_IN_FLIGHT);
        try (ApiConnection connection = ApiConnection.open(port, user)) {
            connection.listen("deliveries", (status, _, body) -> {
                long due = sequence.incrementAndGet();
                boolean inOrder = status == 0 && body.getLong(body.position()) == due;
                read.add(body);
                window.answered(inOrder ? "" : "message " + due + " is missing; the status is " + status);
            });
            long begin = System.nanoTime();
            String pull = createConsumer(connection, "\"deliver_policy\":\"all\"", BATCH);
            for (long asked = 0; asked < messages; asked += BATCH) {
                window.take(BATCH);
                connection.send(pull);
            }
            window.take(BATCH * BATCHES_IN_FLIGHT);
            if (!read.finish().equals(digest())) {
                throw new IOException("the messages of " + name + " differ from those that were published");
            }
            return messages * 1e9 / (System.nanoTime() - begin);
        }
    }

    /**
     * Creates a consumer at a random time, and returns the nanoseconds until it delivers.
     *
     * @param share the time lies in this oldest share of the stream
     */
    public long seek(int port, double share) throws IOException, InterruptedException {
        var batch = sentAt.floorEntry((long) (random.nextDouble() * share * messages));
        Window window = new Window(0);
        try (ApiConnection connection = ApiConnection.open(port, user)) {
            connection.listen("deliveries", (status, _, body) -> {
                // Earlier messages may still have been in flight at that time.
                long distance = Math.abs(body.getLong(body.position()) - batch.getKey());
                boolean near = status == 0 && distance <= 2 * BATCH * BATCHES_IN_FLIGHT;
                window.answered(near ? "" : "a seek to " + batch + " is off by " + distance + " messages");
            });
            long begin = System.nanoTime();
            String start = "\"deliver_policy\":\"by_start_time\",\"opt_start_time\":\"" + batch.getValue() + '"';
            connection.send(createConsumer(connection, start, 1));
            window.take(1);
            return System.nanoTime() - begin;
        }
    }

    /** The digest of all published messages. No message may follow. */
    public String digest() {
        if (digest == null) {
            digest = published.finish();
        }
        return digest;
    }

    /** Returns the protocol lines that pull one batch. */
    private String createConsumer(ApiConnection connection, String start, int batch)
            throws IOException, InterruptedException {
        String consumer = "c" + ++consumers;
        new Api(connection).require("CONSUMER.CREATE." + name + "." + consumer, """
                {"stream_name":"%s","config":{"name":"%s","ack_policy":"none","num_replicas":1,"mem_storage":true,%s}}
                """.formatted(name, consumer, start));
        String request = "{\"batch\":" + batch + "}";
        return "PUB $JS.API.CONSUMER.MSG.NEXT." + name + "." + consumer + " deliveries " + request.length() + "\r\n"
                + request + "\r\n";
    }

    /** Bounds the messages in flight, and carries the first problem from the connection's thread. */
    private static final class Window {
        private final Semaphore free;
        private final int step;
        private int answers;
        private volatile String failure;

        Window(int size) {
            free = new Semaphore(size);
            // Releasing whole batches spares the sender a wake-up for each message.
            step = Math.clamp(size, 1, BATCH);
        }

        void answered(String problem) {
            if (!problem.isEmpty() && failure == null) {
                failure = problem;
            }
            if (++answers % step == 0) {
                free.release(step);
            }
        }

        void take(int count) throws IOException, InterruptedException {
            if (!free.tryAcquire(count, SILENCE_SECONDS, TimeUnit.SECONDS) || failure != null) {
                throw new IOException(failure == null ? "no answer in " + SILENCE_SECONDS + " s" : failure);
            }
        }
    }

    /** SHA-256 over each message's CRC32C. Hashing every byte would take processor time from the nodes. */
    private static final class Digest {
        private final CRC32C checksum = new CRC32C();
        private final ByteBuffer value = ByteBuffer.allocate(Integer.BYTES);
        private final MessageDigest all;

        Digest() {
            try {
                all = MessageDigest.getInstance("SHA-256");
            } catch (NoSuchAlgorithmException e) {
                throw new IllegalStateException(e);
            }
        }

        void add(ByteBuffer payload) {
            checksum.reset();
            checksum.update(payload);
            all.update(value.clear().putInt(0, (int) checksum.getValue()));
        }

        String finish() {
            return HexFormat.of().formatHex(all.digest());
        }
    }
}
