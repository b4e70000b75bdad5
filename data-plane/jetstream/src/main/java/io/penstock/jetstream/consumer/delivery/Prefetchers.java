package io.penstock.jetstream.consumer.delivery;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.LongPredicate;

/**
 * Tells idle workers from busy ones among those that ask for several messages. A job in the buffer of a busy worker keeps
 * its key's slot without running, so one long job would soon stop whole keys. Owned by the loop.
 */
final class Prefetchers {
    private static final int MOST_WORKERS = 512;
    private static final int WORKER_BYTES = 96;

    /** So many requests are looked at for one message. */
    private static final int MOST_SEEN = 64;

    /** A worker outlasts its requests, because a client renews them while its job runs. */
    static final class Worker {
        /** The pending message that it got last, or 0. */
        long last;
    }

    private final LongPredicate isWithWorker;

    /** By the hash of the reply subject; the worker that asked last comes last. */
    private final SequencedMap<Integer, Worker> workers = new LinkedHashMap<>();

    /** Whether a search has failed in this turn. No ack arrives within a turn. */
    private boolean allBusy;

    Prefetchers(LongPredicate isWithWorker) {
        this.isWithWorker = isWithWorker;
    }

    /** The worker that sends a request with this reply subject. */
    Worker of(String reply) {
        Worker known = workers.get(reply.hashCode());
        Worker worker = known == null ? new Worker() : known;
        workers.putLast(reply.hashCode(), worker);
        if (workers.size() > MOST_WORKERS) {
            workers.pollFirstEntry();
        }
        return worker;
    }

    void beginTurn() {
        allBusy = false;
    }

    /** Brings the request of an idle worker to the front, if there is one. All requests must have one priority. */
    void preferIdle(Waiters waiting) {
        if (allBusy || waiting.size() < 2 || isIdle(waiting.first())) {
            return;
        }
        int busy = 0;
        for (PullWaiter waiter : waiting) {
            if (isIdle(waiter)) {
                for (; busy > 0; busy--) {
                    waiting.passOver();
                }
                return;
            }
            if (++busy == MOST_SEEN) {
                break;
            }
        }
        allBusy = true;
    }

    private boolean isIdle(PullWaiter waiter) {
        Worker worker = waiter.worker();
        return worker == null || !isWithWorker.test(worker.last);
    }

    long memoryBytes() {
        return (long) workers.size() * WORKER_BYTES;
    }
}
