package io.penstock.server.metering;

import io.penstock.broker.Account;
import io.penstock.broker.AccountRegistry;
import io.penstock.broker.metering.MeterReading;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/** Reads the traffic and connections of the broker's accounts, and of those removed lately. Owned by the metering thread. */
final class AccountMeters {
    /** A removed account is read for this long after its last connection closed, which may still send for 2 s. */
    private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** What is known of one account object. An account that is removed and loaded again is another object. */
    private static final class Watched {
        private MeterReading last = MeterReading.ZERO;
        private boolean removed;

        /** When it was removed or last had a connection. */
        private long inUseNanos;
    }

    private final AccountRegistry registry;
    private final IdentityHashMap<Account, Watched> watched = new IdentityHashMap<>();

    /** Filled by any thread. It covers an account that comes and goes between two readings. */
    private final Queue<Account> removed = new ConcurrentLinkedQueue<>();

    AccountMeters(AccountRegistry registry) {
        this.registry = registry;
        registry.onRemoved(removed::add);
    }

    /** By account name: how much each counter grew since the previous call, and the connections open now. */
    Map<String, MeterReading> advance(long nowNanos) {
        for (Account account : registry.accounts()) {
            var _ = watch(account);
        }
        for (Account account = removed.poll(); account != null; account = removed.poll()) {
            Watched state = watch(account);
            state.removed = true;
            state.inUseNanos = nowNanos;
        }
        Map<String, MeterReading> growth = new HashMap<>();
        watched.forEach((account, state) -> {
            MeterReading reading = account.metered();
            if (reading.connections() > 0) {
                state.inUseNanos = nowNanos;
            }
            if (!account.isSystem()) {
                growth.merge(account.name(), reading.since(state.last), MeterReading::plus);
            }
            state.last = reading;
        });
        watched.values().removeIf(state -> state.removed && nowNanos - state.inUseNanos > LINGER_NANOS);
        return growth;
    }

    private Watched watch(Account account) {
        return watched.computeIfAbsent(account, key -> new Watched());
    }
}
