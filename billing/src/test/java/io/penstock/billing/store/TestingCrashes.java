package io.penstock.billing.store;

import io.penstock.support.sql.Sql;
import java.util.function.Supplier;

/**
 * Transactions of a process that dies at a chosen point: before a transaction, before its commit, or after it. Install
 * it with {@code QuarkusMock}.
 */
public final class TestingCrashes extends Transactions {
    /** An Error, so that no handler of the dead process cleans up. */
    private static final class Killed extends Error {
        private static final long serialVersionUID = 1L;
    }

    private int passed;
    private int fatal = Integer.MAX_VALUE;

    public TestingCrashes(Sql sql) {
        super(sql);
    }

    /** Runs the work and returns the number of points that it passed. */
    public int count(Runnable work) {
        passed = 0;
        work.run();
        return passed;
    }

    /** Kills the work at this point, counted from 0. Returns false if it ended earlier. */
    public boolean kill(int point, Runnable work) {
        passed = 0;
        fatal = point;
        try {
            work.run();
            return false;
        } catch (Killed expected) {
            return true;
        } finally {
            fatal = Integer.MAX_VALUE;
        }
    }

    @Override
    public <T> T tenant(String orgId, Supplier<T> work) {
        return around(() -> super.tenant(orgId, thenPoint(work)));
    }

    @Override
    public <T> T worker(Supplier<T> work) {
        return around(() -> super.worker(thenPoint(work)));
    }

    private <T> T around(Supplier<T> transaction) {
        point();
        try {
            return thenPoint(transaction).get();
        } catch (RuntimeException failed) {
            // The transaction manager wraps the Error after rolling back.
            if (passed > fatal) {
                throw new Killed();
            }
            throw failed;
        }
    }

    private <T> Supplier<T> thenPoint(Supplier<T> work) {
        return () -> {
            T result = work.get();
            point();
            return result;
        };
    }

    private void point() {
        if (passed++ >= fatal) {
            throw new Killed();
        }
    }
}
