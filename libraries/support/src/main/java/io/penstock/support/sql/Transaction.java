package io.penstock.support.sql;

import io.quarkus.narayana.jta.QuarkusTransaction;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Supplier;

/**
 * Starts every transaction. Any exception rolls it back, and a checked one is wrapped in an unchecked one. Except with
 * {@link #join}, a call inside another one is a separate transaction on a second connection.
 */
public final class Transaction {
    private Transaction() {}

    public static <T> T call(Callable<T> work) {
        return QuarkusTransaction.requiringNew().call(work);
    }

    /** @param settings names and values for row-level security, which the first statement sets */
    public static <T> T call(Sql sql, Supplier<T> work, String... settings) {
        return call(() -> {
            sql.set(settings);
            return work.get();
        });
    }

    public static void run(Runnable work) {
        QuarkusTransaction.requiringNew().run(work);
    }

    public static void run(Duration timeout, Runnable work) {
        QuarkusTransaction.requiringNew().timeout((int) timeout.toSeconds()).run(work);
    }

    /** Uses the caller's transaction, or starts one if there is none. */
    public static <T> T join(Callable<T> work) {
        return QuarkusTransaction.joiningExisting().call(work);
    }
}
