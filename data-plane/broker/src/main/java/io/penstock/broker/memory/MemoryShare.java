package io.penstock.broker.memory;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** What one account holds of a {@link MemoryBudget}. Safe for use from any thread. */
public final class MemoryShare {
    private final MemoryBudget budget;
    private final String owner;
    private final AtomicLong charged = new AtomicLong();
    private final Set<MemoryHolder> holders = ConcurrentHashMap.newKeySet();

    MemoryShare(MemoryBudget budget, String owner) {
        this.budget = budget;
        this.owner = owner;
    }

    /** Charges memory that cannot be refused. Above the limit, holders of the largest share are evicted. */
    public void charge(long bytes) {
        charged.addAndGet(bytes);
        budget.add(bytes);
    }

    /** Charges memory, unless the budget is nearly used up and this share is its largest. */
    public boolean tryCharge(long bytes) {
        if (budget.refuses(this, bytes)) {
            return false;
        }
        charge(bytes);
        return true;
    }

    /** Charges memory that the account can do without. It gets at most half of what the others leave of 3/4 of the budget. */
    public boolean tryChargeSpare(long bytes) {
        if (charged.get() + 2 * bytes > budget.spare()) {
            return false;
        }
        charge(bytes);
        return true;
    }

    /** Whether the account has half of what {@link #tryChargeSpare} would give it. */
    public boolean isShortOfSpare() {
        return 3 * charged.get() > budget.spare();
    }

    public void release(long bytes) {
        charged.addAndGet(-bytes);
        budget.subtract(bytes);
    }

    /** Whether half of the budget is used and this share is its largest, so that its account should slow down. */
    public boolean isUnderPressure() {
        return budget.presses(this);
    }

    public long charged() {
        return charged.get();
    }

    public void add(MemoryHolder holder) {
        holders.add(holder);
    }

    public void remove(MemoryHolder holder) {
        holders.remove(holder);
    }

    String owner() {
        return owner;
    }

    Set<MemoryHolder> holders() {
        return holders;
    }

    void close() {
        budget.forget(this);
    }
}
