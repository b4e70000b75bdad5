package io.penstock.chaos.workload;

import io.nats.client.Connection;
import io.penstock.chaos.host.Client;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** A client with a thread of its own that does one thing again and again. */
final class Routine {
    /** What is done. */
    interface Step {
        /** @param round counted from 0 */
        void run(Connection connection, int round);
    }

    private final Thread thread;
    private volatile boolean stopping;

    Routine(String name, Supplier<Client> clients, Duration pause, Step step) {
        thread = Thread.ofPlatform().name(name).unstarted(() -> {
            try (Client client = clients.get()) {
                for (int round = 0; !stopping; round++) {
                    step.run(client.nats(), round);
                    LockSupport.parkNanos(pause.toNanos());
                }
            }
        });
    }

    void start() {
        thread.start();
    }

    void stop() {
        stopping = true;
        LockSupport.unpark(thread);
        try {
            thread.join(Duration.ofSeconds(30));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
