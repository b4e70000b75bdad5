package io.penstock.controlplane.clients.broker;

import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Makes many broker requests of one call, a few at a time. The work runs outside of the request's context. */
public final class Parallel {
    private static final int AT_A_TIME = 8;
    private static final Duration LONGEST = Duration.ofSeconds(20);

    private Parallel() {}

    /** The results in the order of the inputs. Throws the first failure, and 504 after 20 s. */
    public static <T, R> List<R> all(List<T> inputs, Function<T, R> work) {
        return run(inputs, work, LONGEST).stream().map(Parallel::result).toList();
    }

    /** The results in the order of the inputs; empty for those that the broker refused or did not give in time. */
    public static <T, R> List<Optional<R>> asFarAsPossible(List<T> inputs, Function<T, R> work, Duration limit) {
        return run(inputs, work, limit).stream().map(Parallel::resultIfAny).toList();
    }

    private static <R> Optional<R> resultIfAny(Future<R> future) {
        try {
            return Optional.of(result(future));
        } catch (ProblemException unanswered) {
            return Optional.empty();
        }
    }

    private static <R> R result(Future<R> future) {
        return switch (future.state()) {
            case SUCCESS -> future.resultNow();
            case FAILED ->
                throw future.exceptionNow() instanceof RuntimeException failed
                        ? failed
                        : new IllegalStateException(future.exceptionNow());
            case RUNNING, CANCELLED ->
                throw ProblemException.of(ErrorCode.BROKER_TIMEOUT, "The broker did not answer all requests in time.");
        };
    }

    private static <T, R> List<Future<R>> run(List<T> inputs, Function<T, R> work, Duration limit) {
        List<Callable<R>> tasks = inputs.stream()
                .<Callable<R>>map(input -> () -> work.apply(input))
                .toList();
        ExecutorService threads =
                Executors.newFixedThreadPool(AT_A_TIME, Thread.ofVirtual().factory());
        try {
            return threads.invokeAll(tasks, limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw ProblemException.of(ErrorCode.UNAVAILABLE, "The service is stopping. Try again.");
        } finally {
            threads.shutdownNow();
        }
    }
}
