package io.penstock.jetstream.api.catalog;

import io.penstock.jetstream.account.Accounts;
import io.penstock.jetstream.account.PlanRoom;
import io.penstock.jetstream.account.Resources;
import io.penstock.jetstream.account.StreamDirectory;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.jetstream.config.ListRules;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.host.HostedGroup;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.StorageType;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.EnumMap;
import java.util.Map;

/** Holds a stream's configuration against the other streams and the limits of a node alone. Owned by the control loop. */
final class StandaloneLimits {
    private final JetStreamOptions options;

    /** What changes on their way into a log will reserve of the node, by kind of storage. */
    private final Map<StorageType, Long> promised = new EnumMap<>(StorageType.class);

    StandaloneLimits(JetStreamOptions options) {
        this.options = options;
    }

    /**
     * Counts a change towards the node's limits until the directory shows it.
     *
     * @return to be run once, when the change has its outcome
     */
    Runnable promise(HostedAccount account, StreamConfig config, StreamConfig before) {
        PlanRoom plans = account.context().node().plans();
        long added = plans.reservedOfNode(account.name(), Math.max(0, reserved(config) - reserved(before)));
        promised.merge(config.storage(), added, Long::sum);
        return () -> promised.merge(config.storage(), -added, Long::sum);
    }

    private static long reserved(StreamConfig config) {
        return config == null ? 0 : config.reservedBytes();
    }

    /** A new stream must not take the name, and reuse the sequences, of one that cannot be opened. */
    static void checkNotOffline(HostedAccount account, String name) {
        HostedGroup solo = account.host().hosts().groups().solo().choose(account.name(), name);
        if (solo != null && solo.streams().unopened(account.name(), name) != null) {
            throw JsError.STREAM_OFFLINE_REASON.raise(
                    "its files cannot be opened; put them back, or delete the stream");
        }
    }

    /** Any loop. */
    static void checkOverlap(HostedAccount account, StreamConfig config, ListRules lists) {
        StreamDirectory directory = account.context().shared().directory();
        StreamAdmission.checkOverlap(directory.overlapsAdded(config, lists != ListRules.KEPT));
    }

    /** @param before null for a new stream */
    void checkLimits(HostedAccount account, StreamConfig config, StreamConfig before) {
        StreamDirectory directory = account.context().shared().directory();
        long ofOthers = directory.reserved(config.storage()) - reserved(before);
        int otherStreams = directory.counted() - (before == null ? 0 : 1);
        StreamAdmission.checkLimits(
                account, config, before, tier -> new Resources.Usage(0, 0, ofOthers, ofOthers, otherStreams, 0));

        long most = config.storage() == StorageType.MEMORY ? options.maxMemory() : options.maxStorage();
        long added = reserved(config) > 0 ? reserved(config) - reserved(before) : before == null ? 1 : 0;
        // More may be stored than the limits of today allow: a change that asks for no more is let through.
        Accounts node = account.context().node();
        if (added <= 0
                || most < 0
                || account.context().isMetering()
                || node.plans().isFree(account.name())) {
            return;
        }
        long taken = node.reservedByPaying(config.storage())
                + node.plans().freeUsed(config.storage() == StorageType.MEMORY)
                + promised.getOrDefault(config.storage(), 0L);
        if (added > most - taken) {
            throw StreamAdmission.noRoom(config);
        }
    }
}
