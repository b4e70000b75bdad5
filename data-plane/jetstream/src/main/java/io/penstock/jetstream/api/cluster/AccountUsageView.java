package io.penstock.jetstream.api.cluster;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.ServerIdentity;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.jetstream.account.Resources;
import io.penstock.jetstream.account.Restrictions;
import io.penstock.jetstream.api.request.Views;
import io.penstock.jetstream.cluster.meta.MetaState;
import io.penstock.jetstream.cluster.rpc.NodeStatus;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.quota.QuotaKey;
import io.penstock.protocol.jetstream.AccountLimits;
import io.penstock.protocol.jetstream.AccountTier;
import io.penstock.protocol.jetstream.ApiStats;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.StorageType;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/** What accounts use of the whole cluster, and whether a stream fits below their limits. */
final class AccountUsageView {
    private final MetaState state;

    AccountUsageView(MetaState state) {
        this.state = state;
    }

    /** Streams and reservations of an account. */
    private record Reserved(int streams, long memory, long storage) {}

    private static final class Sum {
        private int streams;
        private long memory;
        private long storage;
    }

    /**
     * @param replicas only streams with as many, 0 for all
     * @param without name of a stream that does not count
     */
    private Reserved reserved(String account, int replicas, String without) {
        Sum sum = new Sum();
        state.each(account, stream -> {
            StreamConfig config = stream.config();
            // One that is being scaled needs room for either end: the move may be cancelled.
            int desired = state.desired(stream).numReplicas();
            if ((replicas > 0 && config.numReplicas() != replicas && desired != replicas)
                    || stream.stream().equals(without)) {
                return;
            }
            sum.streams++;
            // Limits of a tier are for one replica, others count each.
            long bytes = QuotaKey.times(
                    Math.max(0, config.maxBytes()), replicas > 0 ? 1 : Math.max(config.numReplicas(), desired));
            if (config.storage() == StorageType.MEMORY) {
                sum.memory = QuotaKey.plus(sum.memory, bytes);
            } else {
                sum.storage = QuotaKey.plus(sum.storage, bytes);
            }
        });
        return new Reserved(sum.streams, sum.memory, sum.storage);
    }

    /** The account's limits for streams of this kind. */
    static JetStreamLimits limits(HostedAccount account, int replicas) {
        JetStreamLimits limits = Resources.limits(account.context(), replicas);
        if (limits == null) {
            throw JsError.NO_LIMITS.raise();
        }
        return limits;
    }

    /**
     * Sees to it that a stream fits.
     *
     * @param before its configuration so far, null for a new one
     */
    void check(HostedAccount account, StreamConfig config, StreamConfig before) {
        Restrictions.checkStream(account.context(), config, before);
        JetStreamLimits limits = limits(account, config.numReplicas());
        boolean tiered = !account.limits().tiers().isEmpty();
        boolean memory = config.storage() == StorageType.MEMORY;
        long max = memory ? limits.memoryBytes() : limits.storageBytes();
        // Without a limit there is no need to look at every stream.
        Reserved reserved = max < 0 && limits.streams() <= 0
                ? new Reserved(0, 0, 0)
                : reserved(account.name(), tiered ? config.numReplicas() : 0, config.name());
        // A stream that is scaled is a new one to the other tier.
        boolean enters = before == null || (tiered && before.numReplicas() != config.numReplicas());
        if (enters && limits.streams() > 0 && reserved.streams() >= limits.streams()) {
            throw JsError.MAXIMUM_STREAMS_LIMIT.raise();
        }
        if (config.maxConsumers() > 0 && limits.consumers() > 0 && config.maxConsumers() > limits.consumers()) {
            throw JsError.MAXIMUM_CONSUMERS_LIMIT.raise();
        }
        long wanted = config.maxBytes() > 0 ? reservation(config, tiered) : enters ? 1 : 0;
        if (!enters && wanted <= reservation(before, tiered)) {
            // An account above a limit that was lowered may still make changes that reserve no more.
            return;
        }
        if (max >= 0 && (memory ? reserved.memory() : reserved.storage()) + wanted > max) {
            throw memory ? JsError.MEMORY_RESOURCES_EXCEEDED.raise() : JsError.STORAGE_RESOURCES_EXCEEDED.raise();
        }
    }

    private static long reservation(StreamConfig config, boolean tiered) {
        return QuotaKey.times(Math.max(0, config.maxBytes()), tiered ? 1 : config.numReplicas());
    }

    /**
     * The account as the API shows it.
     *
     * @param used by number of replicas, over all nodes
     */
    ObjectNode show(HostedAccount account, Map<Integer, NodeStatus.Usage> used) {
        JetStreamLimits limits = account.limits();
        boolean tiered = !limits.tiers().isEmpty();
        ObjectNode node = JetStreamJson.tree(
                tiered ? totals(account, limits, used) : tier(account.name(), 0, used, Views.limits(limits)));
        String domain = account.host().options().domain();
        if (!domain.isEmpty()) {
            node.put("domain", domain);
        }
        node.set(
                "api",
                JetStreamJson.tree(new ApiStats(
                        ServerIdentity.API_LEVEL,
                        account.context().shared().apiTotal(),
                        account.context().shared().apiErrors(),
                        account.requests().waiting())));
        if (tiered) {
            ObjectNode tiers = node.putObject("tiers");
            new TreeMap<>(limits.tiers()).forEach((name, own) -> {
                int replicas = name.matches("R[0-9]+") ? Integer.parseInt(name.substring(1)) : -1;
                tiers.set(name, JetStreamJson.tree(tier(account.name(), replicas, used, Views.limits(own))));
            });
        }
        return node;
    }

    private AccountTier totals(HostedAccount account, JetStreamLimits limits, Map<Integer, NodeStatus.Usage> used) {
        AccountTier sum = new AccountTier(0, 0, 0, 0, 0, 0, new AccountLimits(0, 0, 0, 0, 0, 0, 0, false));
        for (String name : limits.tiers().keySet()) {
            int replicas = name.matches("R[0-9]+") ? Integer.parseInt(name.substring(1)) : -1;
            AccountTier one = tier(account.name(), replicas, used, sum.limits());
            sum = new AccountTier(
                    sum.memory() + one.memory(),
                    sum.storage() + one.storage(),
                    sum.reservedMemory() + one.reservedMemory(),
                    sum.reservedStorage() + one.reservedStorage(),
                    sum.streams() + one.streams(),
                    sum.consumers() + one.consumers(),
                    sum.limits());
        }
        return sum;
    }

    private AccountTier tier(String account, int replicas, Map<Integer, NodeStatus.Usage> used, AccountLimits limits) {
        Reserved reserved = reserved(account, replicas, null);
        Function<Integer, Integer> times = r -> replicas > 0 ? 1 : r;
        long memory = 0;
        long storage = 0;
        int consumers = 0;
        for (Map.Entry<Integer, NodeStatus.Usage> entry : used.entrySet()) {
            if (replicas == 0 || entry.getKey() == replicas) {
                memory += entry.getValue().memory() * times.apply(entry.getKey());
                storage += entry.getValue().storage() * times.apply(entry.getKey());
                consumers += entry.getValue().consumers();
            }
        }
        return new AccountTier(
                memory, storage, reserved.memory(), reserved.storage(), reserved.streams(), consumers, limits);
    }
}
