package io.penstock.jetstream.api.cluster;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.jetstream.account.Resources;
import io.penstock.jetstream.api.request.Views;
import io.penstock.jetstream.cluster.hosting.GroupUsage;
import io.penstock.jetstream.cluster.meta.AccountIndex;
import io.penstock.jetstream.cluster.rpc.NodeStatus;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.protocol.jetstream.AccountLimits;
import io.penstock.protocol.jetstream.AccountTier;
import java.util.Map;

/**
 * An account's use of the whole cluster, as the API shows it.
 *
 * @param used by number of replicas
 */
record AccountUsageView(AccountIndex streams, Map<Integer, NodeStatus.Usage> used) {
    ObjectNode show(HostedAccount account) {
        JetStreamLimits limits = account.limits();
        return Views.account(
                account,
                limits.tiers().isEmpty() ? tier(0, Views.limits(limits)) : totals(limits),
                GroupUsage.weigh(used, 0).archived(),
                (name, own) -> tier(replicas(name), own));
    }

    private static int replicas(String tier) {
        return tier.matches("R[0-9]+") ? Integer.parseInt(tier.substring(1)) : -1;
    }

    private AccountTier totals(JetStreamLimits limits) {
        AccountTier sum = new AccountTier(0, 0, 0, 0, 0, 0, new AccountLimits(0, 0, 0, 0, 0, 0, 0, false));
        for (String name : limits.tiers().keySet()) {
            AccountTier one = tier(replicas(name), sum.limits());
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

    /** @param replicas 0 for all streams, each replica */
    private AccountTier tier(int replicas, AccountLimits limits) {
        AccountIndex.Reserved reserved = streams.reserved(replicas, null);
        Resources.Usage stored = GroupUsage.weigh(used, replicas);
        return new AccountTier(
                stored.memory(),
                stored.storage(),
                reserved.memory(),
                reserved.storage(),
                reserved.streams(),
                stored.consumers(),
                limits);
    }
}
