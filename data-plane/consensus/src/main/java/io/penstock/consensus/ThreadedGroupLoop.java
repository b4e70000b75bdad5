package io.penstock.consensus;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link GroupLoop} on a platform thread of its own.
 *
 * <p>Producers add to a lock-free queue and wake the thread only when it sleeps, so that a burst costs one wake-up. A
 * task that throws is logged and the loop goes on: a state machine that cannot go on closes its log.
 */
public final class ThreadedGroupLoop implements GroupLoop, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ThreadedGroupLoop.class);

    /** All loops share one steady clock, so that a time taken on one can be compared on another. */
    private static final long STARTED = System.nanoTime();

    /** Tasks run in a row before timers are looked at again. */
    private static final int TASKS_PER_TURN = 256;

    /** Tasks and due timers take turns after this long, so that a burst of one does not delay the other. */
    private static final long SLICE_NANOS = 1_000_000;

    private final ConcurrentLinkedQueue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean asleep = new AtomicBoolean();

    /** Odd while a task runs. Written by the loop thread. */
    private final AtomicLong turn = new AtomicLong();

    private final LongSupplier clock;
    private final LongConsumer turns;
    private final Thread thread;

    /** Owned by the loop thread. */
    private final TimerHeap<LoopTimer> timers = new TimerHeap<>();

    /** Owned by the loop thread. */
    private long busyNanos;

    /** Owned by the loop thread. */
    private final ArrayDeque<Runnable> afterSlice = new ArrayDeque<>();

    private volatile boolean closing;

    /**
     * Starts the thread.
     *
     * @param name the thread's name
     * @param clock tells {@link #now()}
     */
    public ThreadedGroupLoop(String name, Clock clock) {
        this(name, () -> ChronoUnit.NANOS.between(Instant.EPOCH, clock.instant()), nanos -> {});
    }

    /**
     * Starts the thread.
     *
     * @param clock tells {@link #now()}
     * @param turns is called on the loop with the nanoseconds that each task or timer took; must be cheap and not throw
     */
    public ThreadedGroupLoop(String name, LongSupplier clock, LongConsumer turns) {
        this.turns = turns;
        this.clock = clock;
        this.thread = new LoopThread(name);
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void execute(Runnable task) {
        if (closing) {
            LOG.debug("loop {} is closed, a task is dropped", thread.getName());
            return;
        }
        add(task);
    }

    private void add(Runnable task) {
        tasks.add(task);
        if (asleep.get() && asleep.compareAndSet(true, false)) {
            LockSupport.unpark(thread);
        }
    }

    @Override
    public Timer schedule(long delayNanos, Runnable task) {
        LoopTimer timer = new LoopTimer(System.nanoTime() + Math.clamp(delayNanos, 0, Long.MAX_VALUE / 4), task);
        if (inLoop()) {
            timers.add(timer);
        } else {
            execute(() -> {
                if (timer.task != null) {
                    timers.add(timer);
                }
            });
        }
        return timer;
    }

    /** A number that changes with each task; -1 while the loop has nothing to do. Any thread. */
    public long turn() {
        long present = turn.getOpaque();
        return present % 2 == 0 && tasks.isEmpty() ? -1 : present;
    }

    public Thread thread() {
        return thread;
    }

    /** The number of timers that wait; loop only. */
    public int timerCount() {
        return timers.size();
    }

    @Override
    public long now() {
        return clock.getAsLong();
    }

    @Override
    public long steady() {
        return System.nanoTime() - STARTED;
    }

    @Override
    public boolean idle() {
        return tasks.isEmpty();
    }

    @Override
    public long busyNanos() {
        return busyNanos;
    }

    @Override
    public boolean inLoop() {
        return Thread.currentThread() == thread;
    }

    /**
     * Runs what is queued, then ends the thread; timers that are not due and what comes later are dropped. Waits for at
     * most 10 s.
     */
    @Override
    public void close() {
        if (!closing) {
            closing = true;
            add(() -> {});
        }
        if (!inLoop()) {
            try {
                if (!thread.join(Duration.ofSeconds(10))) {
                    LOG.warn("loop {} did not end within 10 s", thread.getName());
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void run() {
        while (true) {
            boolean worked = runTasks();
            long wait = runTimers();
            for (Runnable task; (task = afterSlice.poll()) != null; worked = true) {
                runTurn(task, System.nanoTime());
            }
            if (worked) {
                continue;
            }
            if (closing && tasks.isEmpty()) {
                return;
            }
            if (wait > 0) {
                sleep(wait);
            }
        }
    }

    private boolean runTasks() {
        long begun = System.nanoTime();
        long now = begun;
        int done = 0;
        for (Runnable task;
                done < TASKS_PER_TURN && now - begun < SLICE_NANOS && (task = tasks.poll()) != null;
                done++) {
            now = runTurn(task, now);
        }
        return done > 0;
    }

    /** Runs timers that are due, for one slice; returns the nanoseconds to the next one, 0 or less when it is due. */
    private long runTimers() {
        if (timers.size() == 0) {
            return Long.MAX_VALUE;
        }
        long begun = System.nanoTime();
        long now = begun;
        // A timer scheduled during the slice is due after `begun`, so it runs after the tasks that wait.
        for (LoopTimer first;
                now - begun < SLICE_NANOS && (first = timers.peek()) != null && first.deadline - begun < 0; ) {
            timers.remove(first);
            Runnable task = first.task;
            first.task = null;
            if (task != null) {
                now = runTurn(task, now);
            }
        }
        LoopTimer next = timers.peek();
        return next == null ? Long.MAX_VALUE : next.deadline - now;
    }

    private void sleep(long nanos) {
        asleep.set(true);
        // A task added before the flag was seen has woken nobody.
        if (tasks.isEmpty()) {
            if (nanos == Long.MAX_VALUE) {
                LockSupport.park(this);
            } else {
                LockSupport.parkNanos(this, nanos);
            }
        }
        asleep.set(false);
    }

    /** Returns the time at which the task ended. */
    private long runTurn(Runnable task, long begun) {
        turn.setOpaque(turn.getPlain() + 1);
        try {
            task.run();
        } catch (RuntimeException | LinkageError | AssertionError e) {
            LOG.error("task failed on loop {}", thread.getName(), e);
        }
        turn.setOpaque(turn.getPlain() + 1);
        long ended = System.nanoTime();
        busyNanos += ended - begun;
        turns.accept(ended - begun);
        return ended;
    }

    /** Code that does not know the loop it runs on defers work to the end of the slice through its current thread. */
    private final class LoopThread extends Thread implements Executor {
        LoopThread(String name) {
            super(ThreadedGroupLoop.this::run, name);
        }

        @Override
        public void execute(Runnable task) {
            assert inLoop();
            afterSlice.add(task);
        }
    }

    private final class LoopTimer extends TimerHeap.Entry implements Timer {
        /** Null once the timer has run or was cancelled. */
        private volatile Runnable task;

        LoopTimer(long deadline, Runnable task) {
            super(deadline);
            this.task = task;
        }

        @Override
        public void cancel() {
            if (task == null) {
                return;
            }
            task = null;
            if (inLoop()) {
                timers.remove(this);
            } else {
                execute(() -> timers.remove(this));
            }
        }
    }
}
