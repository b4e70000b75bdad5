package io.penstock.egress;

import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Asks the operating system. A lookup would pin a virtual thread's carrier, so each one runs on a platform thread. */
public final class SystemResolver implements Resolver {
    private static final Duration LOOKUP_LIMIT = Duration.ofSeconds(5);

    private final ExecutorService threads = Executors.newCachedThreadPool(
            Thread.ofPlatform().daemon().name("name-lookup-", 0).factory());

    @Override
    public List<InetAddress> resolve(String host) {
        try {
            return List.of(threads.submit(() -> InetAddress.getAllByName(host))
                    .get(LOOKUP_LIMIT.toMillis(), TimeUnit.MILLISECONDS));
        } catch (ExecutionException | TimeoutException unknown) {
            return List.of();
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return List.of();
        }
    }
}
