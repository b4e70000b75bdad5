package io.penstock.broker.memory;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node's limit on one kind of memory, shared by its accounts. Safe for use from any thread.
 *
 * <pre>
 *   used
 *   above 1/2 of the limit   the largest share is under pressure
 *   above 7/8                the largest share is refused more
 *   above the limit          the largest holders of the largest share are evicted, down to 15/16
 *   above 9/8                every share is refused more
 * </pre>
 */
public final class MemoryBudget {
    private static final Logger LOG = LoggerFactory.getLogger(MemoryBudget.class);

    /** How long the largest share is remembered, and how long eviction rests after it found no holder. */
    private static final long RESCAN_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final MemoryKind kind;
    private final LongSupplier nanoTime;
    private final AtomicLong used = new AtomicLong();
    private final Set<MemoryShare> shares = ConcurrentHashMap.newKeySet();
    private final LongAdder refusals = new LongAdder();
    private final LongAdder evictions = new LongAdder();

    /** Holders that were told to give up their memory and have not done so yet; guarded by this. */
    private final Map<MemoryHolder, Victim> victims = new HashMap<>();

    /** The bytes of these holders; written under the monitor. */
    private volatile long freeing;

    private volatile long limit;
    private volatile MemoryShare largest;
    private volatile long scannedAt;
    private volatile long restingSince;
    private volatile long reportedAt;

    private record Victim(MemoryHolder holder, MemoryShare share, long bytes) {}

    /** What a share holds without the bytes that it is freeing. */
    private record Remaining(MemoryShare share, long bytes) {}

    MemoryBudget(MemoryKind kind, long limit, LongSupplier nanoTime) {
        this.kind = kind;
        this.limit = limit;
        this.nanoTime = nanoTime;
        long past = nanoTime.getAsLong() - 2 * REPORT_NANOS;
        this.scannedAt = past;
        this.restingSince = past;
        this.reportedAt = past;
    }

    MemoryShare share(String owner) {
        MemoryShare share = new MemoryShare(this, owner);
        shares.add(share);
        return share;
    }

    void forget(MemoryShare share) {
        shares.remove(share);
    }

    public long limit() {
        return limit;
    }

    void setLimit(long bytes) {
        limit = bytes;
        add(0);
    }

    void add(long bytes) {
        if (used.addAndGet(bytes) - freeing > limit && nanoTime.getAsLong() - restingSince > RESCAN_NANOS) {
            evict(chooseVictims(limit, limit - limit / 16));
        }
    }

    void subtract(long bytes) {
        used.addAndGet(-bytes);
    }

    long spare() {
        return limit - limit / 4 - used.get();
    }

    boolean presses(MemoryShare share) {
        return used.get() > limit / 2 && isLargest(share);
    }

    boolean refuses(MemoryShare share, long bytes) {
        long after = used.get() + bytes;
        long most = limit;
        if (after <= most - most / 8 || (after - most <= most / 8 && !isLargest(share))) {
            return false;
        }
        refusals.increment();
        report("refusing more to", share);
        return true;
    }

    private boolean isLargest(MemoryShare share) {
        MemoryShare known = largest;
        long now = nanoTime.getAsLong();
        if (known == null || now - scannedAt > RESCAN_NANOS || (known != share && share.charged() >= known.charged())) {
            known = findLargest(share);
            largest = known;
            scannedAt = now;
        }
        return known == share;
    }

    /** The largest share; {@code first} wins a tie and may be null. */
    private MemoryShare findLargest(MemoryShare first) {
        MemoryShare found = first;
        long most = first == null ? 0 : first.charged();
        for (MemoryShare share : shares) {
            long charged = share.charged();
            if (charged > most) {
                found = share;
                most = charged;
            }
        }
        return found;
    }

    /** Evicts a quarter of what is held, because the memory ran out before the limit was reached. */
    void shrink() {
        long target = used.get() / 4 * 3;
        evict(chooseVictims(target, target));
    }

    private synchronized List<Victim> chooseVictims(long above, long downTo) {
        List<Victim> chosen = new ArrayList<>();
        if (used.get() - freeing <= above) {
            return chosen;
        }
        Map<MemoryShare, Long> freed = new HashMap<>();
        victims.values().forEach(victim -> freed.merge(victim.share(), victim.bytes(), Long::sum));
        Map<MemoryShare, Iterator<Victim>> candidates = new HashMap<>();
        Queue<Remaining> bySize =
                new PriorityQueue<>(Comparator.comparingLong(Remaining::bytes).reversed());
        shares.forEach(share -> bySize.add(new Remaining(share, share.charged() - freed.getOrDefault(share, 0L))));
        while (used.get() - freeing > downTo) {
            Remaining top = bySize.poll();
            MemoryShare share = top == null || top.bytes() <= 0 ? null : top.share();
            if (share == null
                    || !candidates.computeIfAbsent(share, this::largestFirst).hasNext()) {
                // A smaller account must not pay for memory that the largest cannot give up at the moment.
                restingSince = nanoTime.getAsLong();
                break;
            }
            Victim victim = candidates.get(share).next();
            victims.put(victim.holder(), victim);
            bySize.add(new Remaining(share, top.bytes() - victim.bytes()));
            freeing += victim.bytes();
            chosen.add(victim);
        }
        return chosen;
    }

    private Iterator<Victim> largestFirst(MemoryShare share) {
        return share.holders().stream()
                .filter(holder -> !victims.containsKey(holder))
                .map(holder -> new Victim(holder, share, holder.charged()))
                .filter(victim -> victim.bytes() > 0)
                .sorted(Comparator.comparingLong(Victim::bytes).reversed())
                .iterator();
    }

    private void evict(List<Victim> chosen) {
        for (Victim victim : chosen) {
            evictions.increment();
            if (kind != MemoryKind.PLANS) {
                report("closing connections of", victim.share());
            }
            victim.holder().evict(() -> evicted(victim));
        }
    }

    private void evicted(Victim victim) {
        synchronized (this) {
            victims.remove(victim.holder());
            freeing -= victim.bytes();
        }
        // Buffers that other connections share are still there.
        add(0);
    }

    private void report(String action, MemoryShare share) {
        long now = nanoTime.getAsLong();
        if (now - reportedAt > REPORT_NANOS) {
            reportedAt = now;
            LOG.warn(
                    "The node's memory for {} is used up ({} of {} bytes): {} account {}, which holds {} bytes",
                    kind.description(),
                    used.get(),
                    limit,
                    action,
                    share.owner(),
                    share.charged());
        }
    }

    MemoryStats.Usage usage() {
        MemoryShare top = findLargest(null);
        return new MemoryStats.Usage(
                used.get(),
                limit,
                top == null ? "" : top.owner(),
                top == null ? 0 : top.charged(),
                refusals.sum(),
                evictions.sum());
    }
}
