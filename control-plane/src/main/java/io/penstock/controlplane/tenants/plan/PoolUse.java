package io.penstock.controlplane.tenants.plan;

import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/** What an organisation has handed out. */
record PoolUse(List<PooledAccounts.Entry> accounts, Amounts counted) {
    static final PoolUse NONE = new PoolUse(List.of(), Amounts.NONE);

    Amounts total() {
        return sum(PooledAccounts.Entry::share, account -> true).plus(counted);
    }

    Amounts sum(Function<PooledAccounts.Entry, Amounts> part, Predicate<PooledAccounts.Entry> which) {
        return accounts.stream().filter(which).map(part).reduce(Amounts.NONE, Amounts::plus);
    }
}
