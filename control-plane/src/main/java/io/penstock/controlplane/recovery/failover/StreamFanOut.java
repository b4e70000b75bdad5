package io.penstock.controlplane.recovery.failover;

import io.penstock.controlplane.platform.web.Turns;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** Works on many of an account's streams at a time, within bounds for each organisation and for the process. Thread-safe. */
@ApplicationScoped
class StreamFanOut {
    private static final int MAX_RUNS_PER_ORGANIZATION = 16;
    /** Planned promotions stop their origins and have a deadline. Too many at a time make each other miss it. */
    private static final int MAX_HANDOVERS_PER_ORGANIZATION = 4;

    private static final int MAX_RUNS = 128;
    private static final int MAX_CALLS_PER_ORGANIZATION = 32;
    private static final Duration MAX_QUEUE_TIME = Duration.ofMinutes(1);

    private final Turns turns = new Turns(
            MAX_RUNS_PER_ORGANIZATION,
            MAX_RUNS,
            MAX_CALLS_PER_ORGANIZATION * MAX_RUNS_PER_ORGANIZATION,
            MAX_QUEUE_TIME);
    private final Turns handovers =
            new Turns(MAX_HANDOVERS_PER_ORGANIZATION, MAX_RUNS, 2 * MAX_RUNS_PER_ORGANIZATION, MAX_QUEUE_TIME);

    /** Runs a planned promotion when its turn has come. */
    <R> R handOver(String org, Supplier<R> promotion) {
        return handovers.take(org, promotion);
    }

    /** The results in the order of the inputs. The work runs outside of the request's context, and a refusal stops no other. */
    <T, R> List<R> each(
            String org, List<T> inputs, Function<T, R> work, BiFunction<T, ProblemException, R> whenRefused) {
        try (ExecutorService threads = Executors.newFixedThreadPool(
                MAX_RUNS_PER_ORGANIZATION, Thread.ofVirtual().factory())) {
            List<CompletableFuture<R>> results = inputs.stream()
                    .map(input -> CompletableFuture.supplyAsync(
                            () -> {
                                try {
                                    return turns.take(org, () -> work.apply(input));
                                } catch (ProblemException refused) {
                                    return whenRefused.apply(input, refused);
                                }
                            },
                            threads))
                    .toList();
            return results.stream().map(CompletableFuture::join).toList();
        }
    }
}
