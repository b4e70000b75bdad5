package io.penstock.broker.routing;

import io.penstock.broker.memory.MemoryHolder;
import io.penstock.broker.memory.MemoryShare;
import io.penstock.broker.transport.Slice;
import io.penstock.protocol.SubjectCache;
import io.penstock.protocol.SubjectTree;
import java.lang.ref.WeakReference;
import java.util.concurrent.atomic.AtomicLong;

/** The delivery plans of one account on one lane, charged to the account. Any thread may evict it. */
final class PlanCache implements MemoryHolder {

    /** The charge grows in steps, so that most misses touch nothing that threads share. */
    private static final long STEP_BYTES = 4 * 1024;

    private static final int ENTRY_BYTES = 144;
    private static final int RECEIVER_BYTES = 32;

    private final MemoryShare share;
    private final AtomicLong charged = new AtomicLong();
    private volatile SubjectCache<DeliveryPlan> plans = new SubjectCache<>();

    /** The cache that the two figures below describe; all three belong to the lane's thread. */
    private WeakReference<SubjectCache<DeliveryPlan>> measured = new WeakReference<>(null);

    private long addedBytes;
    private long largestEntry;

    PlanCache(MemoryShare share) {
        this.share = share;
    }

    DeliveryPlan get(SubjectTree<?> tree, Slice subject, int hash) {
        return plans.get(tree, subject.bytes(), subject.offset(), subject.length(), hash);
    }

    void put(Slice subject, int hash, int subjectClass, long stamp, DeliveryPlan plan) {
        SubjectCache<DeliveryPlan> cache = plans;
        if (!measured.refersTo(cache)) {
            measured = new WeakReference<>(cache);
            addedBytes = 0;
            largestEntry = 0;
        }
        cache.put(subject.bytes(), subject.offset(), subject.length(), hash, subjectClass, stamp, plan);
        long entry = ENTRY_BYTES + subject.length() + (long) RECEIVER_BYTES * plan.receivers() + plan.rewrittenBytes();
        addedBytes += entry;
        largestEntry = Math.max(largestEntry, entry);
        // The cache does not say which entry it dropped, so the charge is an upper bound.
        long missing = Math.min(addedBytes, largestEntry * cache.size()) - charged.get();
        if (missing > 0) {
            share.add(this);
            charged.addAndGet(missing + STEP_BYTES);
            share.charge(missing + STEP_BYTES);
        }
    }

    int size() {
        return plans.size();
    }

    @Override
    public long charged() {
        return charged.get();
    }

    @Override
    public void evict(Runnable done) {
        clear();
        done.run();
    }

    void clear() {
        plans = new SubjectCache<>();
        share.release(charged.getAndSet(0));
    }
}
