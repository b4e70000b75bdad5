package io.penstock.jetstream.consumer.context;

import io.penstock.consensus.GroupLoop;
import io.penstock.consensus.ReplicatedLog;
import io.penstock.storage.StorageException;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the consumers of a group deliver at the end of each turn, for about a millisecond in all. Accounts take turns by
 * deficit round robin, and the consumers of an account take turns within its share.
 *
 * <p>Only a leader that holds the lease may deliver, or answer with what it has as the present state. Without the lease
 * both wait, until it is back or another node leads. Owned by the loop.
 */
public final class Dispatcher {
    private static final Logger LOG = LoggerFactory.getLogger(Dispatcher.class);

    /** How soon a message that could not be read is tried again. */
    private static final long RETRY_NANOS = 5_000_000_000L;

    /** How soon the log is asked again. */
    private static final long PAUSE = 20_000_000L;

    /** Requests that wait, at most; more are not answered. */
    private static final int MOST_REQUESTS = 1_000;

    /** What an account may spend each time its turn comes. */
    private static final int QUANTUM = Allowance.TURN / 4;

    /** A consumer that may have something to hand out. */
    public interface Task {
        String account();

        /** For the log. */
        String name();

        /** Works while the allowance remains, and makes itself ready again if it has more to do. */
        void run(Allowance allowance);
    }

    /** The ready consumers of one account. What it overdraws is taken from its next turn. */
    private record Lane(LinkedHashSet<Task> tasks, Allowance deficit) {}

    private final GroupLoop loop;
    private final ReplicatedLog log;

    /** Ends the loop's turn soon. */
    private final Runnable soon;

    /** By account, the one whose turn is next first. */
    private final LinkedHashMap<String, Lane> ready = new LinkedHashMap<>();

    /** Consumers whose next message could not be read. */
    private final LinkedHashSet<Task> blocked = new LinkedHashSet<>();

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

    public void ready(Task consumer) {
        ready.computeIfAbsent(consumer.account(), _ -> new Lane(new LinkedHashSet<>(), new Allowance(0)))
                .tasks
                .add(consumer);
        soon.run();
    }

    public void forget(Task consumer) {
        Lane lane = ready.get(consumer.account());
        if (lane != null && lane.tasks.remove(consumer) && lane.tasks.isEmpty()) {
            ready.remove(consumer.account());
        }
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
        for (long left = Allowance.TURN; !paused && !ready.isEmpty(); ) {
            if (!log.holdsLease()) {
                askAgain();
                return;
            }
            if (left <= 0) {
                soon.run();
                return;
            }
            left -= serve(ready.firstEntry().getKey());
        }
    }

    /** Gives an account its turn; answers what it spent. */
    private long serve(String account) {
        Lane lane = ready.get(account);
        lane.deficit.grant(QUANTUM);
        long granted = lane.deficit.left();
        while (lane.deficit.remains() && !lane.tasks.isEmpty() && log.holdsLease()) {
            pump(lane.tasks.removeFirst(), lane.deficit);
            lane.deficit.spend(1);
        }
        if (ready.remove(account, lane) && !lane.tasks.isEmpty()) {
            ready.put(account, lane);
        }
        return granted - lane.deficit.left();
    }

    /** A consumer whose next message cannot be read waits for its repair or loss, and does not hold up the others. */
    private void pump(Task consumer, Allowance allowance) {
        try {
            consumer.run(allowance);
        } catch (StorageException e) {
            if (blocked.add(consumer)) {
                LOG.warn("consumer {} waits: {}", consumer.name(), e.getMessage());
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
