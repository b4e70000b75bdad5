package io.penstock.controlplane.tenants.plan;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;

/** What an organisation has handed out. */
record PoolUse(List<PooledAccounts.Entry> accounts, long projects, long members) {
    static final PoolUse NONE = new PoolUse(List.of(), 0, 0);

    Amounts total() {
        return sum(PooledAccounts.Entry::share, account -> true)
                .plus(new Amounts(Map.of(Limit.PROJECTS, projects, Limit.MEMBERS, members)));
    }

    Amounts sum(Function<PooledAccounts.Entry, Amounts> part, Predicate<PooledAccounts.Entry> which) {
        return accounts.stream().filter(which).map(part).reduce(Amounts.NONE, Amounts::plus);
    }
}
