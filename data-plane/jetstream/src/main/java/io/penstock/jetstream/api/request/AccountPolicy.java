package io.penstock.jetstream.api.request;

import io.penstock.jetstream.config.MetadataFlag;
import io.penstock.jetstream.config.ReplicaCount;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.protocol.jetstream.StreamConfig;

/** Adjusts a requested stream configuration to the account's settings, before the general rules check it. */
public final class AccountPolicy {
    private AccountPolicy() {}

    /**
     * For a create or a restore. A repeated create need not name the flags that the control plane has set since.
     *
     * @param existing the stream of that name, or null
     */
    public static StreamConfig create(HostedAccount account, StreamConfig existing, StreamConfig asked) {
        MetadataFlag.check(asked);
        StreamConfig config = withReplicas(account, existing, asked);
        if (existing != null) {
            for (MetadataFlag flag : MetadataFlag.values()) {
                config = flag.inherit(existing, config);
            }
        }
        return config;
    }

    public static StreamConfig update(ApiCall call, StreamConfig before, StreamConfig asked) {
        MetadataFlag.check(asked);
        return DeletionProtection.keep(call, before, withReplicas(call.account(), before, asked));
    }

    private static StreamConfig withReplicas(HostedAccount account, StreamConfig existing, StreamConfig asked) {
        boolean applies = account.host().clustered() && account.limits() != null;
        return applies ? ReplicaCount.apply(account.limits(), existing, asked) : asked;
    }
}
