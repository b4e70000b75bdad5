package io.penstock.jetstream.account;

import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JsError;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The heap that JetStream holds on a node, by account. Any thread.
 *
 * <p>An account may grow while it holds less than {@link #FACTOR} times what is still free. One account alone thus gets
 * four fifths of the budget. As the budget fills, the account that holds most is refused first, and there is always room
 * left for one that holds little.
 */
public final class MemoryLedger {
    private static final int FACTOR = 4;

    private final long budget;
    private final AtomicLong total = new AtomicLong();
    private final AtomicLong refusals = new AtomicLong();
    private final ConcurrentMap<String, Share> shares = new ConcurrentHashMap<>();

    /** Accounts at their bound on another node, which has replicas of what is stored here. */
    private volatile Set<String> refusedElsewhere = Set.of();

    /** What one account holds. */
    public final class Share {
        private final String account;
        private final AtomicLong bytes = new AtomicLong();

        private Share(String account) {
            this.account = account;
        }

        /** Charges the account; a negative amount gives memory back. */
        public void charge(long amount) {
            if (amount != 0) {
                bytes.addAndGet(amount);
                total.addAndGet(amount);
            }
        }

        public long bytes() {
            return bytes.get();
        }

        boolean fits(long more) {
            return (bytes.get() + more) / FACTOR < budget - total.get() - more;
        }

        /** Why the account may not grow by so much; null when it may. */
        ApiError refusal(long more) {
            boolean fits = fits(more);
            if (fits && !refusedElsewhere.contains(account)) {
                return null;
            }
            refusals.incrementAndGet();
            String where = fits ? "on another server of the cluster" : "(" + bytes.get() + " bytes)";
            return LimitErrors.explain(
                    JsError.INSUFFICIENT_RESOURCES,
                    "the account holds its share of the server's memory " + where
                            + "; delete or purge streams or consumers");
        }
    }

    public MemoryLedger(long budget) {
        this.budget = budget;
    }

    Share share(String account) {
        return shares.computeIfAbsent(account, Share::new);
    }

    /** The accounts that may not grow on this node. */
    public Set<String> atBound() {
        Set<String> names = new TreeSet<>();
        if (total.get() / FACTOR >= budget - total.get()) {
            shares.values().stream().filter(share -> !share.fits(0)).forEach(share -> names.add(share.account));
        }
        return names;
    }

    /** Sets the accounts that are {@linkplain #atBound at their bound} on other nodes. */
    public void refusedElsewhere(Set<String> accounts) {
        refusedElsewhere = Set.copyOf(accounts);
    }

    public long budget() {
        return budget;
    }

    public long used() {
        return total.get();
    }

    /** Bytes by account, of those that hold any. */
    public Map<String, Long> byAccount() {
        Map<String, Long> held = new TreeMap<>();
        shares.forEach((account, share) -> held.put(account, share.bytes()));
        held.values().removeIf(bytes -> bytes == 0);
        return held;
    }

    /** How often an account was refused. */
    public long refusals() {
        return refusals.get();
    }
}
