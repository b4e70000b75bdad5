package io.penstock.controlplane.streams.schema;

import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.web.Turns;
import io.penstock.schema.SchemaException;
import jakarta.annotation.PreDestroy;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/** Gives organisations turns at parsing, comparing and compiling schemas. No transaction may be open. Thread-safe. */
@Singleton
class SchemaWork {
    private static final int MAX_AT_A_TIME = 4;
    private static final int MAX_CALLERS_PER_ORGANIZATION = 64;
    private static final int MAX_ATTEMPTS = 8;
    private static final Duration MAX_WAIT = Duration.ofSeconds(5);

    private final Turns turns = new Turns(1, MAX_AT_A_TIME, MAX_CALLERS_PER_ORGANIZATION, MAX_WAIT);

    /** A virtual thread is not preempted, so a long computation on it would hold up other requests. */
    private final ExecutorService threads = Executors.newFixedThreadPool(
            MAX_AT_A_TIME, Thread.ofPlatform().name("schema-", 0).daemon().factory());

    <T> T inTurn(Scope caller, Supplier<T> work) {
        return turns.take(caller.orgId(), work);
    }

    /** Repeats a change whose attempt returns nothing, which it does when the registry changed during its checks. */
    <T> T untilCommitted(Scope caller, Supplier<Optional<T>> attempt) {
        for (int tried = 0; tried < MAX_ATTEMPTS; tried++) {
            Optional<T> result = inTurn(caller, attempt);
            if (result.isPresent()) {
                return result.get();
            }
        }
        throw Turns.busy();
    }

    /** Runs a computation within a turn. {@code context} begins the refusal of a schema that cannot be used. */
    <T> T compute(String context, Supplier<T> computation) {
        try {
            return CompletableFuture.supplyAsync(computation, threads).join();
        } catch (CompletionException failed) {
            throw failed.getCause() instanceof SchemaException refused ? RegistryError.of(context, refused) : failed;
        }
    }

    @PreDestroy
    void stop() {
        threads.shutdownNow();
    }
}
