package io.penstock.jetstream.loop;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs long work in steps, one step in each task of the loop. Accounts take turns, and the jobs of one account run one
 * after the other, so the wait of another account does not depend on how many jobs there are. Owned by the loop.
 */
public final class FairScheduler {
    private static final Logger LOG = LoggerFactory.getLogger(FairScheduler.class);

    private final Executor loop;

    /** Jobs by account, the account whose turn is next first. */
    private final LinkedHashMap<String, ArrayDeque<BooleanSupplier>> jobs = new LinkedHashMap<>();

    private boolean scheduled;

    public FairScheduler(Executor loop) {
        this.loop = loop;
    }

    /** Calls {@code step} until it answers false or throws. */
    public void add(String account, BooleanSupplier step) {
        jobs.computeIfAbsent(account, absent -> new ArrayDeque<>()).add(step);
        schedule();
    }

    /** The account's jobs that have not ended. */
    public int jobs(String account) {
        ArrayDeque<BooleanSupplier> queue = jobs.get(account);
        return queue == null ? 0 : queue.size();
    }

    public boolean idle() {
        return jobs.isEmpty();
    }

    private void schedule() {
        if (!scheduled && !jobs.isEmpty()) {
            scheduled = true;
            loop.execute(this::step);
        }
    }

    private void step() {
        String account = jobs.firstEntry().getKey();
        ArrayDeque<BooleanSupplier> queue = jobs.get(account);
        boolean more = false;
        try {
            more = queue.element().getAsBoolean();
        } catch (RuntimeException e) {
            LOG.error("a job of account {} failed", account, e);
        } finally {
            if (!more) {
                queue.remove();
            }
            if (queue.isEmpty()) {
                jobs.remove(account);
            } else {
                jobs.putLast(account, queue);
            }
            scheduled = false;
            schedule();
        }
    }
}
