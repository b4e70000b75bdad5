package io.penstock.broker.memory;

import io.penstock.broker.options.BrokerOptions;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/** The budgets of one broker. Safe for use from any thread. */
public final class NodeMemory {
    private final Map<MemoryKind, MemoryBudget> budgets = new EnumMap<>(MemoryKind.class);
    private final LongAdder allocationFailures = new LongAdder();
    private final AccountMemory unauthenticated;
    private final AccountMemory routes;

    public NodeMemory(BrokerOptions options, LongSupplier nanoTime) {
        for (MemoryKind kind : MemoryKind.values()) {
            budgets.put(kind, new MemoryBudget(kind, limit(kind, options), nanoTime));
        }
        unauthenticated = open("(unauthenticated)");
        // A route or gateway holds one partial message at most, and closing it for that would hit all accounts.
        routes = open("(routes)", new MemoryBudget(MemoryKind.INPUT, Long.MAX_VALUE, nanoTime));
    }

    /** A message of the largest allowed size must always fit. */
    private static long limit(MemoryKind kind, BrokerOptions options) {
        long message = 2L * options.maxPayload();
        return switch (kind) {
            case OUTPUT -> Math.max(options.maxPendingMemory(), message);
            case INPUT -> Math.max(options.maxInputMemory(), message);
            case SUBSCRIPTIONS -> options.maxSubscriptionMemory();
            case PLANS -> options.maxSubscriptionMemory() / 4;
        };
    }

    public void reload(BrokerOptions options) {
        budgets.forEach((kind, budget) -> budget.setLimit(limit(kind, options)));
    }

    public AccountMemory open(String account) {
        return open(account, budgets.get(MemoryKind.INPUT));
    }

    private AccountMemory open(String account, MemoryBudget input) {
        return new AccountMemory(
                budgets.get(MemoryKind.OUTPUT).share(account),
                input.share(account),
                budgets.get(MemoryKind.SUBSCRIPTIONS).share(account),
                budgets.get(MemoryKind.PLANS).share(account));
    }

    /** The shares of connections that are not bound to an account yet. */
    public AccountMemory unauthenticated() {
        return unauthenticated;
    }

    /** The shares of all routes and gateways together, for what no account pays. Their input is outside the budget. */
    public AccountMemory routes() {
        return routes;
    }

    public long outputLimit() {
        return budgets.get(MemoryKind.OUTPUT).limit();
    }

    /** Direct memory ran out: the account with most pending output gives some of it up. */
    public void allocationFailed() {
        allocationFailures.increment();
        budgets.get(MemoryKind.OUTPUT).shrink();
    }

    public MemoryStats stats() {
        Map<MemoryKind, MemoryStats.Usage> usage = new EnumMap<>(MemoryKind.class);
        budgets.forEach((kind, budget) -> usage.put(kind, budget.usage()));
        return new MemoryStats(usage, allocationFailures.sum());
    }
}
