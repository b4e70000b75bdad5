package io.penstock.jetstream.account;

import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.loop.LoopContext;
import io.penstock.jetstream.quota.Count;
import io.penstock.jetstream.quota.Quota;
import io.penstock.jetstream.quota.QuotaKey;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.consumer.ConsumerRules;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * An account's pooled limits on one loop, and the room that new streams and consumers take of them. In an account whose
 * limits are not pooled, everything is granted at once. Owned by the loop.
 */
public final class AccountQuotas {
    /** Counts what the account uses of a limit. */
    interface Counter {
        void count(QuotaKey key, boolean reclaim, Consumer<Count> result);
    }

    private final LoopContext context;
    private final Supplier<JetStreamLimits> limits;
    private final Counter counter;
    private final Map<QuotaKey, Quota> quotas = new HashMap<>();

    /** Room that is reserved for a change, until the streams show the change or it has failed. */
    public static final class Reservation {
        private final List<Runnable> releases = new ArrayList<>(2);

        /** May be called more than once. */
        public void release() {
            releases.forEach(Runnable::run);
            releases.clear();
        }

        /** A waiter that releases the room at the record's outcome, whichever it is, and passes the outcome on. */
        public Waiter until(Waiter waiter) {
            return new Waiter() {
                @Override
                public void applied(ApplyResult result) {
                    release();
                    waiter.applied(result);
                }

                @Override
                public void unknown(Throwable cause) {
                    release();
                    waiter.unknown(cause);
                }

                @Override
                public void notProposed(Throwable cause) {
                    release();
                    waiter.notProposed(cause);
                }

                @Override
                public void moving() {
                    release();
                    waiter.moving();
                }
            };
        }
    }

    AccountQuotas(LoopContext context, Supplier<JetStreamLimits> limits, Counter counter) {
        this.context = context;
        this.limits = limits;
        this.counter = counter;
    }

    public Quota of(QuotaKey key) {

        return quotas.computeIfAbsent(
                key,
                absent -> new Quota(
                        context.loop(),
                        context.random(),
                        () -> key.limit(limits.get()),
                        key.resource() == QuotaKey.Resource.CONSUMERS,
                        (reclaim, result) -> counter.count(key, reclaim, result)));
    }

    /** Asks all nodes what the account's streams use or reserve. */
    public void count(QuotaKey key, Consumer<Count> result) {
        counter.count(key, false, result);
    }

    public void limitsChanged() {
        quotas.values().forEach(Quota::reclaim);
    }

    /** Takes a place for one more consumer of a stream. A resuming watcher gets one up to twice the limit. */
    public void addConsumer(
            StreamConfig stream, ConsumerConfig consumer, Consumer<Reservation> granted, Consumer<ApiError> refused) {
        Reservation reservation = new Reservation();
        QuotaKey key = QuotaKey.consumers(limits.get(), stream);
        take(
                reservation,
                stream,
                key,
                1,
                ConsumerRules.isResumingWatcher(consumer),
                () -> granted.accept(reservation),
                refused);
    }

    /** Takes room for a new stream that comes with so many bytes and consumers. */
    public void addStream(
            StreamConfig config, long bytes, int consumers, Consumer<Reservation> granted, Consumer<ApiError> refused) {
        Reservation reservation = new Reservation();
        QuotaKey space = QuotaKey.bytes(limits.get(), config);
        QuotaKey places = QuotaKey.consumers(limits.get(), config);
        Runnable rest = () -> take(reservation, config, places, consumers, () -> granted.accept(reservation), refused);
        take(reservation, config, space, space.count(config, bytes), rest, refused);
    }

    /** Takes the room that a stream needs beyond what it has, under another configuration. */
    public void changeStream(
            StreamConfig before, StreamConfig config, Consumer<Reservation> granted, Consumer<ApiError> refused) {
        Reservation reservation = new Reservation();
        JetStreamLimits now = limits.get();
        if (config.numReplicas() == before.numReplicas() && config.reservedBytes() <= before.reservedBytes()) {
            granted.accept(reservation);
            return;
        }
        Runnable rest = () -> grow(
                reservation,
                QuotaKey.consumers(now, config),
                before,
                config,
                () -> granted.accept(reservation),
                refused);
        grow(reservation, QuotaKey.bytes(now, config), before, config, rest, refused);
    }

    private void grow(
            Reservation reservation,
            QuotaKey key,
            StreamConfig before,
            StreamConfig config,
            Runnable granted,
            Consumer<ApiError> refused) {
        if (key.limit(limits.get()) < 0) {
            granted.run();
            return;
        }
        counter.count(key, false, count -> {
            long amount = count.streams().getOrDefault(config.name(), 0L);
            boolean trimmed = key.resource() != QuotaKey.Resource.CONSUMERS && config.reservedBytes() > 0;
            take(
                    reservation,
                    config,
                    key,
                    key.count(config, trimmed ? 0 : amount) - key.count(before, amount),
                    granted,
                    refused);
        });
    }

    private void take(
            Reservation reservation,
            StreamConfig stream,
            QuotaKey key,
            long amount,
            Runnable granted,
            Consumer<ApiError> refused) {
        take(reservation, stream, key, amount, false, granted, refused);
    }

    private void take(
            Reservation reservation,
            StreamConfig stream,
            QuotaKey key,
            long amount,
            boolean overdraws,
            Runnable granted,
            Consumer<ApiError> refused) {
        if (amount <= 0 || key.limit(limits.get()) < 0) {
            granted.run();
            return;
        }
        Quota quota = of(key);
        quota.take(amount, overdraws, fits -> {
            if (fits) {
                quota.hold(amount);
                reservation.releases.add(() -> quota.hold(-amount));
                granted.run();
            } else {
                reservation.release();
                JetStreamLimits now = limits.get();
                refused.accept(
                        key.resource() == QuotaKey.Resource.CONSUMERS
                                ? LimitErrors.consumers(now, key.limit(now))
                                : LimitErrors.bytes(now, stream, amount, quota.room()));
            }
        });
    }
}
