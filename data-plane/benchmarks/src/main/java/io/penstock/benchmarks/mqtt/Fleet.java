package io.penstock.benchmarks.mqtt;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** Persistent sessions that subscribe at QoS 1 to a topic of their own and to a common one. */
final class Fleet implements AutoCloseable {
    private static final String COMMON_TOPIC = "fleet/all";
    private static final int CONNECTING_AT_ONCE = 500;
    private static final Duration RETRY_PAUSE = Duration.ofMillis(500);
    private static final Duration RETRY_LIMIT = Duration.ofMinutes(2);

    private final Device[] devices;
    private final AtomicInteger failedConnects = new AtomicInteger();

    /** Also the payload size of the last broadcast, which tells it from a redelivered one. */
    private int broadcasts;

    private interface Step {
        void run(int device) throws IOException;
    }

    Fleet(int size) {
        devices = new Device[size];
    }

    /** Creates the sessions. */
    void join(int port) throws InterruptedException, ExecutionException {
        forEach(i -> {
            devices[i] = connect(port, i);
            devices[i].subscribe("fleet/" + i + "/#", 1);
            devices[i].subscribe(COMMON_TOPIC, 1);
        });
    }

    /** Reconnects all devices, spread over these ports, and fails if a session is gone. */
    void rejoin(List<Integer> ports) throws InterruptedException, ExecutionException {
        forEach(i -> {
            devices[i].close();
            devices[i] = connect(ports.get(i % ports.size()), i);
            if (!devices[i].sessionPresent()) {
                throw new IOException("device " + i + " lost its session");
            }
        });
    }

    /** Publishes one message and waits until every device has it. */
    void broadcast(int port) throws IOException, InterruptedException, ExecutionException {
        int size = ++broadcasts;
        try (Device publisher = Loads.publisher(port)) {
            publisher.publishAndWait(Device.message(COMMON_TOPIC, size, 1));
        }
        forEach(i -> {
            int received;
            do {
                received = devices[i].receive();
            } while (received != size);
            devices[i].flush();
        });
    }

    /** Returns how many attempts to connect have failed since the last call. */
    int takeFailedConnects() {
        return failedConnects.getAndSet(0);
    }

    private Device connect(int port, int device) throws IOException {
        long end = System.nanoTime() + RETRY_LIMIT.toNanos();
        while (true) {
            try {
                return Device.connect(port, "device-" + device, true, Device.SMALL_BUFFER_BYTES);
            } catch (IOException e) {
                if (System.nanoTime() > end) {
                    throw e;
                }
                failedConnects.incrementAndGet();
                LockSupport.parkNanos(RETRY_PAUSE.toNanos());
            }
        }
    }

    private void forEach(Step step) throws InterruptedException, ExecutionException {
        AtomicInteger next = new AtomicInteger();
        Callable<Void> worker = () -> {
            for (int i = next.getAndIncrement(); i < devices.length; i = next.getAndIncrement()) {
                step.run(i);
            }
            return null;
        };
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<Void> done : threads.invokeAll(Collections.nCopies(CONNECTING_AT_ONCE, worker))) {
                done.get();
            }
        }
    }

    @Override
    public void close() throws IOException {
        for (Device device : devices) {
            if (device != null) {
                device.close();
            }
        }
    }
}
