package io.penstock.jetstream.api.request;

import io.penstock.jetstream.config.MetadataFlag;
import io.penstock.jetstream.config.Promotion;
import io.penstock.jetstream.config.ReplicaCount;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.protocol.jetstream.ArchivePolicy;
import io.penstock.protocol.jetstream.StreamConfig;

/** Adjusts a requested stream configuration to the account's settings, before the general rules check it. */
public final class AccountPolicy {
    private AccountPolicy() {}

    /**
     * For a create or a restore. A repeated create need not name the settings that the control plane has set since.
     *
     * @param existing the stream of that name, or null
     */
    public static StreamConfig create(HostedAccount account, StreamConfig existing, StreamConfig asked) {
        MetadataFlag.check(asked);
        StreamConfig config = withPromotion(account, existing, withReplicas(account, existing, asked), false);
        if (existing != null) {
            for (MetadataFlag flag : MetadataFlag.values()) {
                config = flag.inherit(existing, config);
            }
            config = withArchive(existing, config);
        }
        return config;
    }

    public static StreamConfig update(ApiCall call, StreamConfig before, StreamConfig asked) {
        MetadataFlag.check(asked);
        StreamConfig config = DeletionProtection.keep(call, before, withReplicas(call.account(), before, asked));
        // An application that declares its stream at each start does not know what was set in the console.
        if (DeletionProtection.managed(call)
                && !call.management()
                && ArchivePolicy.of(before).enabled()) {
            config = withArchive(before, config);
        }
        return withPromotion(call.account(), before, config, Promotion.isMadeBy(before, asked));
    }

    private static StreamConfig withArchive(StreamConfig existing, StreamConfig asked) {
        StreamConfig config = MetadataFlag.inherit(ArchivePolicy.AFTER_KEY, existing, asked);
        return MetadataFlag.inherit(ArchivePolicy.LOCAL_BYTES_KEY, existing, config);
    }

    /** Only the server sets a promotion, because it takes subjects away from a stream of another region. */
    private static StreamConfig withPromotion(
            HostedAccount account, StreamConfig existing, StreamConfig asked, boolean promotes) {
        if (!account.context().spansRegions()) {
            return asked;
        }
        if (!promotes) {
            return (existing == null ? new Promotion(asked.name(), 0) : Promotion.of(existing)).setIn(asked);
        }
        String name = existing.mirror().name();
        StreamConfig origin = account.context().remote().config(name);
        return (origin == null ? new Promotion(name, 0) : Promotion.of(origin))
                .next()
                .setIn(asked);
    }

    private static StreamConfig withReplicas(HostedAccount account, StreamConfig existing, StreamConfig asked) {
        boolean applies = account.host().clustered() && account.limits() != null;
        return applies ? ReplicaCount.apply(account.limits(), existing, asked) : asked;
    }
}
