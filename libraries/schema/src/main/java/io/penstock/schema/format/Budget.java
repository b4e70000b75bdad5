package io.penstock.schema.format;

import io.penstock.schema.SchemaException;
import java.util.function.Supplier;

/**
 * Counts the steps of one piece of work, because a thread cannot be stopped from outside. Not thread-safe.
 *
 * <p>Counting also keeps a refusal independent of the machine's load. While compiling, a step stands for 32 bytes of
 * heap, which gives the estimate that is charged to the account. A loop that can be long must call {@code spend} or
 * {@code pace} as it goes, and report with {@code keep} whatever grows with the payload.
 */
public final class Budget {
    /** The steps for decoding a message, and those that every check has before its payload's size counts. */
    public static final int MESSAGE_STEPS = 200_000;

    public static final int STEPS_PER_PAYLOAD_BYTE = 64;

    /** A message's check pauses after this many steps. */
    public static final int TURN_STEPS = 20_000;

    public static final int MAX_COMPILE_STEPS = 500_000;
    public static final int MAX_LEVELS = 64;

    /** The bytes that one step of checking scans, or that one step of compiling keeps on the heap. */
    public static final int STEP_BYTES = 32;

    /** The work passed a bound, which the message names. */
    public static final class Exhausted extends RuntimeException {
        private static final long serialVersionUID = 1;

        public Exhausted(String bound) {
            super(bound, null, false, false);
        }
    }

    private final long limit;

    /** Null for work that runs to its end. */
    private final Runnable pause;

    private long used;
    private long turnSteps;
    private long keptBytes;

    public Budget(long limit) {
        this(limit, null);
    }

    private Budget(long limit, Runnable pause) {
        this.limit = limit;
        this.pause = pause;
    }

    /** {@code pause} runs at the end of each turn, and may block or throw. */
    public static Budget forMessage(int payloadBytes, Runnable pause) {
        return new Budget(MESSAGE_STEPS + (long) STEPS_PER_PAYLOAD_BYTE * payloadBytes, pause);
    }

    public void spend(long steps) {
        used += steps;
        if (used > limit) {
            throw new Exhausted("more than " + limit + " steps");
        }
        pace(steps);
    }

    /** Counts steps that are paid for already towards the end of the turn. */
    public void pace(long steps) {
        turnSteps += steps;
        if (turnSteps > TURN_STEPS && pause != null) {
            turnSteps = 0;
            pause.run();
        }
    }

    boolean pauses() {
        return pause != null;
    }

    /** Adds to the estimate of the heap that a message's check holds. A negative amount is given back. */
    public void keep(long bytes) {
        keptBytes += bytes;
    }

    public long keptBytes() {
        return keptBytes;
    }

    public void spendBytes(long bytes) {
        spend(bytes / STEP_BYTES);
    }

    /** Counts the steps of work that had a bound of its own. Nothing may be spent afterwards. */
    public void spendBeyondLimit(long steps) {
        used += steps;
    }

    public long used() {
        return used;
    }

    /** Returns the next level of nesting. */
    public static int deeper(int level) {
        if (level >= MAX_LEVELS) {
            throw new Exhausted("more than " + MAX_LEVELS + " levels of nesting");
        }
        return level + 1;
    }

    /** Runs work on a schema and reports a passed bound as a {@link SchemaException}. */
    public static <T> T bounded(String verb, Supplier<T> work) {
        try {
            return work.get();
        } catch (Exhausted e) {
            throw SchemaException.tooLarge("the schema is too complex to " + verb + ": " + e.getMessage());
        } catch (StackOverflowError e) {
            // The libraries' parsers have no depth limit of their own.
            throw SchemaException.tooLarge("the schema is nested too deeply to " + verb);
        }
    }
}
