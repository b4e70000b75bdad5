package io.penstock.jetstream.api.request;

import io.penstock.consensus.link.ClusterFeature;
import io.penstock.jetstream.account.RemoteStreams;
import io.penstock.jetstream.assignment.Assignments;
import io.penstock.jetstream.config.MetadataFlag;
import io.penstock.jetstream.config.Promotion;
import io.penstock.jetstream.config.ReplicaCount;
import io.penstock.jetstream.config.StreamConfigRules;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.state.source.Failover;
import io.penstock.protocol.jetstream.ArchivePolicy;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.List;
import java.util.function.Predicate;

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

    /** Management can restore a promoted stream with its former names, as long as no other stream has one of them. */
    public static StreamConfig restore(ApiCall call, StreamConfig given) {
        HostedAccount account = call.account();
        StreamConfig config = create(account, null, given);
        Assignments assignments = account.host().assignments();
        RemoteStreams remote = account.context().remote();
        Predicate<String> used = name -> remote.config(name) != null
                || remote.formerNames().holder(name) != null
                || (assignments == null
                        ? account.context().shared().directory().get(name) != null
                        : assignments.get(account.name(), name) != null);
        boolean keepsNames = call.management()
                && Failover.isPromoted(given)
                && account.context().spansRegions()
                && (assignments == null || assignments.supports(ClusterFeature.FAILOVER))
                && Failover.formerNames(given).stream()
                        .allMatch(name -> StreamConfigRules.isName(name) && !used.test(name));
        return keepsNames
                ? Promotion.of(given).withNames(Failover.formerNames(given)).setIn(config)
                : config;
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
        config = MetadataFlag.FAILOVER.inherit(before, config);
        return withPromotion(call.account(), before, config, Promotion.isMadeBy(before, asked));
    }

    private static StreamConfig withArchive(StreamConfig existing, StreamConfig asked) {
        StreamConfig config = MetadataFlag.inherit(ArchivePolicy.AFTER_KEY, existing, asked);
        return MetadataFlag.inherit(ArchivePolicy.LOCAL_BYTES_KEY, existing, config);
    }

    /** Only the server sets a promotion, because it takes subjects away from a stream of another region. */
    private static StreamConfig withPromotion(
            HostedAccount account, StreamConfig existing, StreamConfig asked, boolean promotes) {
        if (!account.context().spansRegions() && !Failover.isPromoted(asked)) {
            return asked;
        }
        if (!promotes) {
            return (existing == null ? new Promotion(asked.name(), 0) : Promotion.of(existing)).setIn(asked);
        }
        String name = existing.mirror().name();
        StreamConfig origin = account.context().remote().current(name);
        Promotion next = (origin == null ? new Promotion(name, 0) : Promotion.of(origin)).next();
        if (Failover.isMirror(existing)) {
            next = next.withNames(origin == null ? List.of(name) : Failover.names(origin));
        }
        return next.setIn(asked);
    }

    private static StreamConfig withReplicas(HostedAccount account, StreamConfig existing, StreamConfig asked) {
        boolean applies = account.host().clustered() && account.limits() != null;
        return applies ? ReplicaCount.apply(account.limits(), existing, asked) : asked;
    }
}
