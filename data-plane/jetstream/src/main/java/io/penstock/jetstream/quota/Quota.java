package io.penstock.jetstream.quota;

import io.penstock.consensus.GroupLoop;
import java.util.ArrayDeque;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's part of one limit of an account. Owned by the loop.
 *
 * <p>A node first notes what it asks for, then reads what the others use, have set aside or ask for. Of two nodes that
 * do so at once at least one sees the other, so they cannot both take the same room. A node sets aside more than it
 * needs, so that most requests are granted without asking anybody.
 */
public final class Quota {
    private static final Logger LOG = LoggerFactory.getLogger(Quota.class);

    /** A node sets aside one in so many of the free bytes or places. */
    private static final int SHARE = 8;

    /** How often a node asks while others compete for the room that is left, before it refuses. */
    private static final int MAX_ATTEMPTS = 16;

    private static final long BACKOFF_NANOS = 1_000_000L;
    private static final int MAX_DOUBLINGS = 7;

    /** The pause after a refusal, so that a full account cannot keep the nodes counting. */
    private static final long PAUSE_NANOS = 20_000_000L;

    /** Counts what the account uses. */
    public interface Counter {
        /** @param reclaim whether the other nodes are to give up what they have set aside */
        void count(boolean reclaim, Consumer<Count> result);
    }

    /** Waits for room. What is granted must show in the next count, or be {@linkplain #hold held}. */
    public interface Request {
        void decided(boolean granted);
    }

    private record Waiting(long amount, boolean overdraws, Request request) {}

    private final GroupLoop loop;
    private final Random random;
    private final LongSupplier limit;
    private final boolean evicts;
    private final Counter counter;
    private final ArrayDeque<Waiting> queue = new ArrayDeque<>();

    private long spare;
    private long asked;
    private long held;
    private long lastRoom = QuotaKey.MAX_AMOUNT;

    /** Whether a count is under way or scheduled. */
    private boolean busy;

    private int attempts;

    /**
     * @param limit gives -1 for none
     * @param evicts whether reclaiming can also lower what is used, so that it is worth a count before a refusal
     */
    public Quota(GroupLoop loop, Random random, LongSupplier limit, boolean evicts, Counter counter) {
        this.evicts = evicts;
        this.loop = loop;
        this.random = random;
        this.limit = limit;
        this.counter = counter;
    }

    /** Takes from what is set aside; false when that is too little or others wait. */
    public boolean tryTake(long amount) {
        if (amount > spare || !queue.isEmpty()) {
            return false;
        }
        spare -= amount;
        return true;
    }

    /** Requests are decided in order, possibly before this returns. */
    public void take(long amount, Request request) {
        take(amount, false, request);
    }

    /** @param overdraws whether the request is granted up to twice the limit. Nothing is set aside of that second half */
    public void take(long amount, boolean overdraws, Request request) {
        if (tryTake(amount)) {
            request.decided(true);
            return;
        }
        queue.add(new Waiting(amount, overdraws, request));
        if (!busy) {
            busy = true;
            ask();
        }
    }

    /** Counts something granted that no stream shows yet; a negative amount ends that. */
    public void hold(long amount) {
        held += amount;
    }

    /** What was free at the last decision. */
    public long room() {
        return lastRoom;
    }

    public long held() {
        return held;
    }

    /** What this node has set aside or is asking for. */
    public long unused() {
        return spare + asked;
    }

    /** Gives up what is set aside. */
    public void reclaim() {
        spare = 0;
    }

    private void ask() {
        if (queue.isEmpty()) {
            busy = false;
            return;
        }
        long most = limit.getAsLong();
        long need = 0;
        for (Waiting waiting : queue) {
            need = QuotaKey.plus(need, waiting.amount());
        }
        spare = 0;
        asked = most < 0 ? 0 : Math.min(most, need + Math.min(most, lastRoom) / SHARE);
        int requests = queue.size();
        long needed = need;
        counter.count(attempts > 0, count -> decide(count, requests, needed));
    }

    /** @param requests how many waited when the count began: later ones may know of room that it missed */
    private void decide(Count count, int requests, long need) {
        long most = limit.getAsLong();
        long free = most < 0 ? QuotaKey.MAX_AMOUNT : Math.max(0, most - count.used() - held);
        long room = most < 0 ? free : Math.max(0, free - count.unused());
        long granted = most < 0 ? free : Math.min(Math.min(asked, room), need + Math.max(0, room - need) / SHARE);
        long overdraftFree = most < 0 ? free : Math.max(0, 2 * most - count.used() - held);
        long overdraftGranted = most < 0 ? free : Math.clamp(overdraftFree - count.unused(), 0, asked);
        asked = 0;
        boolean refused = false;
        boolean contended = false;
        for (int left = requests; !queue.isEmpty(); left--) {
            long amount = queue.element().amount();
            boolean overdraws = queue.element().overdraws();
            boolean fits = amount <= (overdraws ? overdraftGranted : granted);
            if (fits) {
                granted = Math.max(0, granted - amount);
                free = Math.max(0, free - amount);
                overdraftGranted -= amount;
                overdraftFree -= amount;
                attempts = 0;
            } else if (left <= 0) {
                break;
            } else if ((amount <= (overdraws ? overdraftFree : free) && attempts < MAX_ATTEMPTS)
                    || (evicts && attempts == 0)) {
                contended = true;
                break;
            }
            refused |= !fits;
            lastRoom = free;
            tell(queue.remove().request(), fits);
        }
        spare = most < 0 ? 0 : granted;
        lastRoom = free;
        attempts = contended ? attempts + 1 : 0;
        if (evicts && attempts == 1 && !refused) {
            ask();
        } else if (contended) {
            loop.schedule(1 + random.nextLong(BACKOFF_NANOS << Math.min(attempts, MAX_DOUBLINGS)), this::ask);
        } else if (refused) {
            loop.schedule(PAUSE_NANOS, this::ask);
        } else {
            ask();
        }
    }

    /** A request that fails must not leave those behind it waiting. */
    private static void tell(Request request, boolean granted) {
        try {
            request.decided(granted);
        } catch (RuntimeException e) {
            LOG.error("a request failed after waiting for its storage quota", e);
        }
    }
}
