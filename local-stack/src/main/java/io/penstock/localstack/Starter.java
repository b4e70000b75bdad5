package io.penstock.localstack;

import io.penstock.localstack.StackState.Started;
import io.penstock.localstack.home.StackException;
import io.penstock.localstack.process.Detached;
import io.penstock.localstack.process.ThreadDump;
import io.penstock.localstack.service.Service;
import io.penstock.localstack.service.Stack;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;

/** Starts services in the order of their needs and waits for each to answer. */
final class Starter {
    private static final long POLL_NANOS = Duration.ofMillis(100).toNanos();
    private static final int LOG_TAIL_LINES = 15;

    private final Stack stack;
    private final PrintStream out;

    Starter(Stack stack, PrintStream out) {
        this.stack = stack;
        this.out = out;
    }

    void start() {
        startTogether(stack.services());
    }

    /**
     * Starts services side by side, each as soon as those that it needs among them are ready. The nodes of a cluster
     * are ready only once a majority runs.
     */
    void startTogether(List<Service> services) {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Map<String, Future<?>> starts = new LinkedHashMap<>();
            Queue<Future<?>> setUps = new ConcurrentLinkedQueue<>();
            for (Service service : services) {
                List<Future<?>> needed = stack.needs(service).stream()
                        .filter(starts::containsKey)
                        .<Future<?>>map(starts::get)
                        .toList();
                starts.put(service.name(), threads.submit(() -> {
                    needed.forEach(this::await);
                    if (start(service)) {
                        setUps.add(threads.submit(service::finishSetUp));
                    }
                }));
            }
            starts.values().forEach(this::await);
            setUps.forEach(this::await);
        }
    }

    private void await(Future<?> start) {
        try {
            start.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException failure) {
                throw failure;
            }
            throw new StackException("start failed: " + e.getCause(), e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StackException("interrupted; " + stack.home().command("down") + " stops what has started", e);
        }
    }

    /** Starts one service unless it runs, and waits for it. Returns whether it started the service. */
    private boolean start(Service service) {
        if (StackState.locked(stack.home().state(), stack.ports(), current -> current.runs(service))) {
            say("%-16s runs", service.name());
            return false;
        }
        long begin = System.nanoTime();
        say("%-16s starting …", service.name());
        service.prepare();
        Path log = stack.home().log(service.name());
        Optional<Process> process = launch(service, log);
        if (process.isEmpty()) {
            say("%-16s was started by another command", service.name());
            return false;
        }
        awaitReady(service, process.get(), log, begin);
        service.afterStart();
        say("%-16s ready after %.1f s", service.name(), (System.nanoTime() - begin) / 1e9);
        return true;
    }

    private void awaitReady(Service service, Process process, Path log, long begin) {
        long limit = service.startLimit().toNanos();
        while (!service.ready()) {
            if (!process.isAlive()) {
                throw new StackException(service.name() + " ended with code " + process.exitValue()
                        + " while starting. Its log, " + log + ", ends with:\n" + tail(log));
            }
            if (System.nanoTime() - begin > limit) {
                throw new StackException(service.name() + " did not answer within "
                        + service.startLimit().toSeconds() + " s. Its log, " + log + ", ends with:\n" + tail(log)
                        + ThreadDump.of(process.toHandle(), stack.home().log(service.name() + "-threads"))
                                .map(file -> "\nA thread dump is in " + file)
                                .orElse(""));
            }
            // Each probe costs a starting service time and a log line, so a slow one is asked less often.
            LockSupport.parkNanos(Math.clamp((System.nanoTime() - begin) / 30, POLL_NANOS, 10 * POLL_NANOS));
        }
    }

    /** Starts one service unless it runs, and does not wait for it. Returns whether it started the service. */
    boolean launch(Service service) {
        return launch(service, stack.home().log(service.name())).isPresent();
    }

    /** Starts and records the service's process, unless another command has done so meanwhile. */
    private Optional<Process> launch(Service service, Path log) {
        Path file = stack.home().state();
        return StackState.locked(file, stack.ports(), current -> {
            if (current.runs(service)) {
                return Optional.empty();
            }
            Process process = Detached.start(service.process(), log);
            current.with(service.name(), Started.of(process.toHandle(), log)).save(file);
            return Optional.of(process);
        });
    }

    private synchronized void say(String format, Object... values) {
        out.printf(format + "%n", values);
    }

    static String tail(Path log) {
        try {
            List<String> lines = Files.readAllLines(log);
            return "    "
                    + String.join("\n    ", lines.subList(Math.max(0, lines.size() - LOG_TAIL_LINES), lines.size()));
        } catch (IOException e) {
            return "    (not readable: " + e.getMessage() + ")";
        }
    }
}
