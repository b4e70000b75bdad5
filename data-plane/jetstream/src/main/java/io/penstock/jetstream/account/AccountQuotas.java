package io.penstock.jetstream.account;

import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.quota.Quota;
import io.penstock.jetstream.quota.QuotaKey;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * An account's pooled limits on this node, and the room that new streams and consumers take of them. In an account whose
 * limits are not pooled, everything is granted at once. Owned by the loop.
 */
public final class AccountQuotas {
    private final HostedAccount account;
    private final Map<QuotaKey, Quota> quotas = new HashMap<>();

    /** Room that is held for a change, until the streams show the change or it has failed. */
    public static final class Hold {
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
                public void applied(Object result) {
                    release();
                    waiter.applied(result);
                }

                @Override
                public void unknown(Throwable cause) {
                    release();
                    waiter.unknown(cause);
                }
            };
        }
    }

    public AccountQuotas(HostedAccount account) {
        this.account = account;
    }

    public Quota of(QuotaKey key) {
        GroupHost host = account.host();
        return quotas.computeIfAbsent(
                key,
                absent -> new Quota(
                        host.loop(),
                        host.random(),
                        () -> key.limit(account.limits()),
                        (reclaim, result) -> host.census().count(account, key, reclaim, result)));
    }

    public void limitsChanged() {
        quotas.values().forEach(Quota::reclaim);
    }

    /** The bytes or consumers of one replica of a stream, with the bytes that its leader is about to store. */
    public long amount(QuotaKey key, StreamMachine machine) {
        if (key.resource() == QuotaKey.Resource.CONSUMERS) {
            return machine.consumers().size();
        }
        StreamLeader led = account.stream(machine.config().name());
        return machine.store().bytes() + (led == null ? 0 : led.quota().arrivingBytes());
    }

    /** Takes a place for one more consumer of a stream. */
    public void addConsumer(StreamConfig stream, Consumer<Hold> granted, Consumer<ApiError> refused) {
        Hold hold = new Hold();
        take(hold, QuotaKey.consumers(account.limits(), stream), 1, () -> granted.accept(hold), refused);
    }

    /** Takes room for a new stream that comes with so many bytes and consumers. */
    public void addStream(
            StreamConfig config, long bytes, int consumers, Consumer<Hold> granted, Consumer<ApiError> refused) {
        Hold hold = new Hold();
        QuotaKey space = QuotaKey.bytes(account.limits(), config);
        QuotaKey places = QuotaKey.consumers(account.limits(), config);
        Runnable rest = () -> take(hold, places, consumers, () -> granted.accept(hold), refused);
        take(hold, space, space.count(config, bytes), rest, refused);
    }

    /** Takes the room that a stream needs beyond what it has, under another configuration. */
    public void changeStream(
            StreamConfig before, StreamConfig config, Consumer<Hold> granted, Consumer<ApiError> refused) {
        Hold hold = new Hold();
        JetStreamLimits limits = account.limits();
        if (config.numReplicas() == before.numReplicas() && config.maxBytes() <= before.maxBytes()) {
            granted.accept(hold);
            return;
        }
        Runnable rest = () ->
                grow(hold, QuotaKey.consumers(limits, config), before, config, () -> granted.accept(hold), refused);
        grow(hold, QuotaKey.bytes(limits, config), before, config, rest, refused);
    }

    private void grow(
            Hold hold,
            QuotaKey key,
            StreamConfig before,
            StreamConfig config,
            Runnable granted,
            Consumer<ApiError> refused) {
        if (key.limit(account.limits()) < 0) {
            granted.run();
            return;
        }
        account.host().census().count(account, key, false, count -> {
            long amount = count.streams().getOrDefault(config.name(), 0L);
            boolean trimmed = key.resource() != QuotaKey.Resource.CONSUMERS && config.maxBytes() > 0;
            take(hold, key, key.count(config, trimmed ? 0 : amount) - key.count(before, amount), granted, refused);
        });
    }

    private void take(Hold hold, QuotaKey key, long amount, Runnable granted, Consumer<ApiError> refused) {
        if (amount <= 0 || key.limit(account.limits()) < 0) {
            granted.run();
            return;
        }
        Quota quota = of(key);
        quota.take(amount, fits -> {
            if (fits) {
                quota.hold(amount);
                hold.releases.add(() -> quota.hold(-amount));
                granted.run();
            } else {
                hold.release();
                refused.accept(error(key));
            }
        });
    }

    private static ApiError error(QuotaKey key) {
        return switch (key.resource()) {
            case MEMORY -> JsError.MEMORY_RESOURCES_EXCEEDED.of();
            case STORAGE -> JsError.STORAGE_RESOURCES_EXCEEDED.of();
            case CONSUMERS -> JsError.MAXIMUM_CONSUMERS_LIMIT.of();
        };
    }
}
