package io.penstock.schema.format;

import io.penstock.schema.SchemaException;
import java.util.function.Supplier;

/** Counts the steps of one piece of work, because a thread cannot be stopped from outside. Not thread-safe. */
public final class Budget {
    public static final int MAX_MESSAGE_STEPS = 200_000;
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
    private long used;

    public Budget(long limit) {
        this.limit = limit;
    }

    public void spend(long steps) {
        used += steps;
        if (used > limit) {
            throw new Exhausted("more than " + limit + " steps");
        }
    }

    public void spendBytes(long bytes) {
        spend(bytes / STEP_BYTES);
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
