package io.penstock.jetstream.consumer;

import io.penstock.consensus.GroupLoop;
import io.penstock.consensus.ReplicatedLog;
import io.penstock.storage.StorageException;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What only a leader may do that is sure that no other leads: hand messages out, and answer with what it has as the present
 * state. While the log cannot tell, both wait; that is over when the log can tell again, or when another leads. Owned by
 * the loop.
 */
public final class Dispatcher {
    private static final Logger LOG = LoggerFactory.getLogger(Dispatcher.class);

    /** How soon a message that could not be read is tried again. */
    private static final long RETRY_NANOS = 5_000_000_000L;

    /** How soon the log is asked again. */
    private static final long PAUSE = 20_000_000L;

    /** Requests that wait, at most; more are not answered. */
    private static final int MOST_REQUESTS = 1_000;

    private final GroupLoop loop;
    private final ReplicatedLog log;

    /** Ends the loop's turn soon. */
    private final Runnable soon;

    /** Consumers that may have something to hand out. */
    private final LinkedHashSet<ConsumerLeader> ready = new LinkedHashSet<>();

    /** Consumers whose next message could not be read. */
    private final LinkedHashSet<ConsumerLeader> blocked = new LinkedHashSet<>();

    private GroupLoop.Timer retry;

    private final ArrayDeque<Runnable> requests = new ArrayDeque<>();
    private GroupLoop.Timer timer;

    /** While leadership is about to be handed over: what is handed out then, the log would not get to know. */
    private boolean paused;

    public Dispatcher(GroupLoop loop, ReplicatedLog log, Runnable soon) {
        this.loop = loop;
        this.log = log;
        this.soon = soon;
    }

    public void ready(ConsumerLeader consumer) {
        ready.add(consumer);
        soon.run();
    }

    public void forget(ConsumerLeader consumer) {
        ready.remove(consumer);
        blocked.remove(consumer);
    }

    public boolean isEmpty() {
        return ready.isEmpty();
    }

    /** Runs a request once what it is answered with is sure to be the present state, or once it is not this node's. */
    public void whenSure(Runnable request) {
        if (requests.size() < MOST_REQUESTS) {
            requests.add(request);
            askAgain();
        }
    }

    /** Has the consumers hand out what they can; at the end of a turn. */
    public void run() {
        if (paused || ready.isEmpty()) {
            return;
        }
        if (!log.holdsLease()) {
            askAgain();
            return;
        }
        ConsumerLeader[] now = ready.toArray(ConsumerLeader[]::new);
        ready.clear();
        for (ConsumerLeader consumer : now) {
            if (log.holdsLease()) {
                pump(consumer);
            } else {
                ready(consumer);
            }
        }
    }

    /** A consumer whose next message cannot be read waits for its repair or loss, and does not hold up the others. */
    private void pump(ConsumerLeader consumer) {
        try {
            consumer.pump();
        } catch (StorageException e) {
            if (blocked.add(consumer)) {
                LOG.warn("consumer {} waits: {}", consumer.subjectNames(), e.getMessage());
            }
            if (retry == null) {
                retry = loop.schedule(RETRY_NANOS, this::retryBlocked);
            }
        }
    }

    /** Lets the consumers that could not read their next message try again. */
    public void retryBlocked() {
        if (retry != null) {
            retry.cancel();
            retry = null;
        }
        blocked.forEach(this::ready);
        blocked.clear();
    }

    /** Hands nothing out until {@link #resume}, or until this node leads anew. */
    public void pause() {
        paused = true;
    }

    public void resume() {
        paused = false;
        if (!ready.isEmpty()) {
            soon.run();
        }
    }

    private void askAgain() {
        if (timer == null) {
            timer = loop.schedule(PAUSE, this::again);
        }
    }

    private void again() {
        timer = null;
        if (!log.holdsLease()) {
            askAgain();
            return;
        }
        releaseRequests();
        soon.run();
    }

    private void releaseRequests() {
        requests.forEach(loop::execute);
        requests.clear();
    }

    /** This node leads no more: who asked is answered as others than the leader answer. */
    public void abandon() {
        paused = false;
        ready.clear();
        blocked.clear();
        releaseRequests();
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }
}
