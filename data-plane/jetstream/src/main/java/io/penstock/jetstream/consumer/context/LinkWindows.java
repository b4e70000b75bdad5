package io.penstock.jetstream.consumer.context;

import io.penstock.broker.internal.LinkAnswer;
import io.penstock.broker.internal.WorkerLink;
import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.protocol.binary.Fnv;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * What the consumers of a group have sent to each {@link WorkerLink} beyond its last answered probe. Pull consumers share
 * a link's window, so that it holds however many a worker reads. Owned by the loop.
 */
public final class LinkWindows {
    /** A probe that has no answer after so long is sent again. */
    public static final long RETRY_NANOS = 1_000_000_000L;

    /** A window is forgotten after one to two such periods without a delivery or an answer, so none stays full for good. */
    private static final long IDLE_NANOS = 10_000_000_000L;

    /** A subscriber stops a push consumer for so long after it said that it is full. */
    private static final long STOP_NANOS = 3 * LinkAnswer.REPEAT_NANOS;

    private static final int MAX_FULL_SUBSCRIBERS = 8;
    private static final int PROBES_IN_A_WINDOW = 4;
    private static final int WINDOW_BYTES = 512;

    /** The counts are bytes since it was opened. */
    private static final class Window {
        private final AccountContext account;
        private final Set<Runnable> waiting = new LinkedHashSet<>(0);

        /** When the stop ends, by the link of each full subscriber. */
        private final Map<Long, Long> stops = new HashMap<>(0);

        private int size;
        private long sent;
        private long probed;
        private long read;
        private long probedAt;
        private boolean used = true;

        Window(AccountContext account, int size) {
            this.account = account;
            this.size = size;
        }
    }

    private final GroupLoop loop;
    private final Long2ObjectHashMap<Window> windows = new Long2ObjectHashMap<>();

    LinkWindows(GroupLoop loop) {
        this.loop = loop;
    }

    /** Names a link in the other methods. No account can name another's. */
    public static long key(AccountContext account, long linkId) {
        return Fnv.hash(linkId, account.name());
    }

    /** Whether a consumer has to wait; if so, {@code wake} runs at the next answer. */
    public boolean isFull(long key, Runnable wake) {
        Window window = windows.get(key);
        if (window == null || (window.sent - window.read < window.size && !isStopped(window))) {
            return false;
        }
        window.waiting.add(wake);
        return true;
    }

    private boolean isStopped(Window window) {
        if (!window.stops.isEmpty()) {
            window.stops.values().removeIf(end -> end - loop.steady() <= 0);
        }
        return !window.stops.isEmpty();
    }

    /**
     * Counts a delivery. Returns the mark of the probe that is to follow it, or 0.
     *
     * @param size of the window, until an answer names another
     */
    public long sent(AccountContext account, long key, int size, long bytes) {
        Window window = windows.get(key);
        if (window == null) {
            if (account.memoryRefusal(WINDOW_BYTES) != null) {
                return 0;
            }
            window = open(account, key, size);
        }
        window.used = true;
        window.sent += bytes;
        return window.sent - window.probed < window.size / PROBES_IN_A_WINDOW ? 0 : probe(window);
    }

    /** Returns the mark with which the probe of a full window is to be repeated, or 0 if that is not due. */
    public long repeatProbe(long key, boolean atOnce) {
        Window window = windows.get(key);
        // A window that has shrunk can be full of bytes that no probe follows.
        boolean uncovered = window.probed <= window.read && window.probed < window.sent;
        return atOnce || uncovered || loop.steady() - window.probedAt >= RETRY_NANOS ? probe(window) : 0;
    }

    private long probe(Window window) {
        window.probed = window.sent;
        window.probedAt = loop.steady();
        return window.sent;
    }

    /** @param answer null for a message that no node sent */
    public void answered(long key, long mark, LinkAnswer answer) {
        Window window = windows.get(key);
        if (window == null || answer == null) {
            return;
        }
        window.used = true;
        if (answer instanceof LinkAnswer.Full(long link)
                && (window.stops.size() < MAX_FULL_SUBSCRIBERS || window.stops.containsKey(link))) {
            window.stops.put(link, loop.steady() + STOP_NANOS);
        } else if (answer instanceof LinkAnswer.Room(WorkerLink link)) {
            window.stops.remove(link.id());
            window.size = link.window();
            if (mark <= window.sent) {
                window.read = Math.max(window.read, mark);
            }
            List<Runnable> woken = List.copyOf(window.waiting);
            window.waiting.clear();
            woken.forEach(Runnable::run);
        }
    }

    /** Nobody will answer for what was sent so far. */
    public void release(long key) {
        Window window = windows.get(key);
        if (window != null) {
            window.read = window.sent;
            window.probed = window.sent;
            window.stops.clear();
        }
    }

    private Window open(AccountContext account, long key, int size) {
        if (windows.isEmpty()) {
            loop.schedule(IDLE_NANOS, this::closeIdle);
        }
        Window window = new Window(account, size);
        windows.put(key, window);
        account.shared().memory().charge(WINDOW_BYTES);
        return window;
    }

    private void closeIdle() {
        List<Long> idle = new ArrayList<>();
        windows.forEach((key, window) -> {
            if (!window.used) {
                idle.add(key);
            }
            window.used = false;
        });
        for (long key : idle) {
            windows.remove(key).account.shared().memory().charge(-WINDOW_BYTES);
        }
        if (!windows.isEmpty()) {
            loop.schedule(IDLE_NANOS, this::closeIdle);
        }
    }
}
