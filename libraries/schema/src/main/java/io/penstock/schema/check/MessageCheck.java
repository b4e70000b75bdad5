package io.penstock.schema.check;

import io.penstock.schema.Verdict;
import io.penstock.schema.format.Budget;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

/**
 * Checks one message in turns of about {@link Budget#TURN_STEPS} steps. The validators are recursive, so a check of
 * several turns keeps its place on the stack of its own thread. That thread runs only while the caller waits in {@link
 * #nextTurn}. One caller at a time may use an instance, and must close it unless it has returned a verdict.
 */
public final class MessageCheck implements AutoCloseable {
    private static final long STACK_BYTES = 1 << 20;

    /** Unwinds a check that may not go on. */
    private static final class Stopped extends RuntimeException {
        private static final long serialVersionUID = 1;

        Stopped() {
            super(null, null, false, false);
        }
    }

    private final int payloadBytes;
    private final Function<Budget, Verdict> check;
    private boolean tried;

    /** Null until the second turn. */
    private Worker worker;

    MessageCheck(int payloadBytes, Function<Budget, Verdict> check) {
        this.payloadBytes = payloadBytes;
        this.check = check;
    }

    /**
     * Returns the verdict, or null if the check needs another turn. The first turn runs on the caller's thread and
     * keeps nothing; the second starts again from the beginning.
     */
    public Verdict nextTurn() {
        if (tried) {
            worker = worker == null ? new Worker() : worker;
            return worker.turn();
        }
        tried = true;
        try {
            return check.apply(Budget.forMessage(payloadBytes, () -> {
                throw new Stopped();
            }));
        } catch (Stopped e) {
            return null;
        }
    }

    /** Returns an estimate of the memory that the check holds between turns. */
    public long memoryBytes() {
        return STACK_BYTES + (worker == null ? 0 : worker.budget.keptBytes());
    }

    @Override
    public void close() {
        if (worker != null) {
            worker.stop();
        }
    }

    /** The semaphores order all access to the fields. */
    private final class Worker {
        private final Semaphore mayRun = new Semaphore(0);
        private final Semaphore paused = new Semaphore(0);
        private final Budget budget = Budget.forMessage(payloadBytes, this::pause);
        private boolean started;
        private boolean stopping;
        private boolean ended;
        private Verdict verdict;
        private Throwable failure;

        Verdict turn() {
            if (started) {
                mayRun.release();
            } else {
                Thread.ofPlatform()
                        .name("schema-check")
                        .stackSize(STACK_BYTES)
                        .daemon()
                        .start(this::run);
                started = true;
            }
            paused.acquireUninterruptibly();
            if (failure != null && !stopping) {
                throw new IllegalStateException("the check failed", failure);
            }
            return verdict;
        }

        void stop() {
            stopping = true;
            while (started && !ended) {
                turn();
            }
        }

        private void run() {
            try {
                verdict = check.apply(budget);
            } catch (RuntimeException | Error e) {
                failure = e;
            }
            ended = true;
            paused.release();
        }

        private void pause() {
            paused.release();
            mayRun.acquireUninterruptibly();
            if (stopping) {
                throw new Stopped();
            }
        }
    }
}
