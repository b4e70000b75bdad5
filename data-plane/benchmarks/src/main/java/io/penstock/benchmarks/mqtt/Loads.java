package io.penstock.benchmarks.mqtt;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Publishes to one subscriber for a time. A run ends when the subscriber has every message, and fails if one is lost. */
final class Loads {
    private static final int PAYLOAD_BYTES = 128;
    private static final int LAST_PAYLOAD_BYTES = 1;
    private static final int BUFFER_BYTES = 128 * 1024;
    private static final int BATCH_MESSAGES = 400;
    private static final int PUBLISHERS = 100;

    /** How far publishers may be ahead of the subscriber, so that no broker drops messages or builds a long backlog. */
    private static final int QOS_0_WINDOW = 50 * BATCH_MESSAGES;

    private static final int QOS_1_WINDOW = 1000;

    private Loads() {}

    /** The messages that arrived, and the time from the first publish to the last arrival. */
    record Result(long messages, long nanos) {}

    /** QoS 0 from one client, in batches. */
    static Result atMostOnce(int port, Duration time) throws IOException, InterruptedException, ExecutionException {
        byte[] one = Device.message("bench/zero", PAYLOAD_BYTES, 0);
        ByteBuffer batch = ByteBuffer.allocate(one.length * BATCH_MESSAGES);
        while (batch.hasRemaining()) {
            batch.put(one);
        }
        try (ExecutorService threads = Executors.newSingleThreadExecutor();
                Device subscriber = Device.connect(port, "zero-sub-" + System.nanoTime(), false, BUFFER_BYTES);
                Device publisher = publisher(port)) {
            subscriber.subscribe("bench/zero", 0);
            Semaphore window = new Semaphore(QOS_0_WINDOW);
            Future<Long> received = threads.submit(() -> drain(subscriber, window, BATCH_MESSAGES));
            long begin = System.nanoTime();
            long sent = 0;
            for (; System.nanoTime() - begin < time.toNanos(); sent += BATCH_MESSAGES) {
                take(window, BATCH_MESSAGES);
                publisher.send(batch.array());
            }
            publisher.send(Device.message("bench/zero", LAST_PAYLOAD_BYTES, 0));
            return result(sent, received.get(), begin);
        }
    }

    /** QoS 1 from 100 clients that each wait for their PUBACK, to a persistent session. */
    static Result atLeastOnce(int port, Duration time) throws IOException, InterruptedException, ExecutionException {
        // Each run has its own session and topics, so that it gets no redelivery from the run before.
        String run = "one-" + System.nanoTime();
        List<Device> publishers = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
                Device subscriber = Device.connect(port, run, true, BUFFER_BYTES)) {
            subscriber.subscribe(run + "/+", 1);
            while (publishers.size() < PUBLISHERS) {
                publishers.add(publisher(port));
            }
            Semaphore window = new Semaphore(QOS_1_WINDOW);
            Future<Long> received = threads.submit(() -> drain(subscriber, window, 1));
            long begin = System.nanoTime();
            List<Future<Long>> counts = new ArrayList<>();
            for (Device publisher : publishers) {
                byte[] message = Device.message(run + "/" + counts.size(), PAYLOAD_BYTES, 1);
                counts.add(threads.submit(() -> publishUntil(publisher, message, window, begin + time.toNanos())));
            }
            long sent = 0;
            for (Future<Long> count : counts) {
                sent += count.get();
            }
            publishers.getFirst().publishAndWait(Device.message(run + "/0", LAST_PAYLOAD_BYTES, 1));
            return result(sent, received.get(), begin);
        } finally {
            for (Device publisher : publishers) {
                publisher.close();
            }
        }
    }

    static Device publisher(int port) throws IOException {
        return Device.connect(port, "pub-" + System.nanoTime(), false, Device.SMALL_BUFFER_BYTES);
    }

    private static long publishUntil(Device publisher, byte[] message, Semaphore window, long end)
            throws IOException, InterruptedException {
        long sent = 0;
        for (; System.nanoTime() < end; sent++) {
            take(window, 1);
            publisher.publishAndWait(message);
        }
        return sent;
    }

    private static void take(Semaphore window, int messages) throws IOException, InterruptedException {
        if (!window.tryAcquire(messages, 1, TimeUnit.MINUTES)) {
            throw new IOException("the subscriber has received nothing for a minute");
        }
    }

    private static long drain(Device subscriber, Semaphore window, int step) throws IOException {
        long received = 0;
        while (subscriber.receive() != LAST_PAYLOAD_BYTES) {
            if (++received % step == 0) {
                window.release(step);
            }
        }
        subscriber.flush();
        return received;
    }

    private static Result result(long sent, long received, long begin) throws IOException {
        if (received < sent) {
            throw new IOException(received + " of " + sent + " messages arrived");
        }
        return new Result(sent, System.nanoTime() - begin);
    }
}
