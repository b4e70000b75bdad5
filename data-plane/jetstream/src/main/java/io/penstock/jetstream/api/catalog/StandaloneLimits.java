package io.penstock.jetstream.api.catalog;

import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.jetstream.account.Resources;
import io.penstock.jetstream.account.Restrictions;
import io.penstock.jetstream.account.StreamDirectory;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.jetstream.config.StreamConfigRules;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.StorageType;
import io.penstock.protocol.jetstream.StreamConfig;

/** Holds a stream's configuration against the other streams and the limits of a node alone. Owned by the control loop. */
final class StandaloneLimits {
    private final JetStreamOptions options;

    /** What changes on their way into a log will reserve of the node, by kind of storage. */
    private final long[] promised = new long[StorageType.values().length];

    StandaloneLimits(JetStreamOptions options) {
        this.options = options;
    }

    /**
     * Counts a change towards the node's limits until the directory shows it.
     *
     * @return to be run once, when the change has its outcome
     */
    Runnable promise(StreamConfig config, StreamConfig before) {
        long added =
                Math.max(0, Math.max(0, config.maxBytes()) - (before == null ? 0 : Math.max(0, before.maxBytes())));
        promised[config.storage().ordinal()] += added;
        return () -> promised[config.storage().ordinal()] -= added;
    }

    StreamConfigRules rules(HostedAccount account, StreamConfig config, boolean pedantic) {
        JetStreamLimits limits = Resources.limits(account.context(), Math.max(1, config.numReplicas()));
        if (limits == null) {
            throw JsError.NO_LIMITS.raise();
        }
        return new StreamConfigRules(options, limits, pedantic);
    }

    static void checkOverlap(HostedAccount account, String name, StreamConfig config) {
        for (StreamDirectory.Entry other :
                account.context().shared().directory().entries()) {
            if (other.config().name().equals(name)) {
                continue;
            }
            for (String theirs : other.config().subjects()) {
                for (String ours : config.subjects()) {
                    if (Subjects.overlap(Subjects.fromUtf8(theirs), Subjects.fromUtf8(ours))) {
                        throw JsError.STREAM_SUBJECT_OVERLAP.raise();
                    }
                }
            }
        }
    }

    /** @param before null for a new stream */
    void checkLimits(HostedAccount account, StreamConfig config, StreamConfig before) {
        StreamDirectory directory = account.context().shared().directory();
        Restrictions.checkStream(account.context(), config, before);
        boolean isNew = before == null;
        long had = isNew ? 0 : Math.max(0, before.maxBytes());
        JetStreamLimits limits = Resources.limits(account.context(), config.numReplicas());
        if (limits == null) {
            throw JsError.NO_LIMITS.raise();
        }
        if (isNew && limits.streams() > 0 && directory.size() >= limits.streams()) {
            throw JsError.MAXIMUM_STREAMS_LIMIT.raise();
        }
        if (config.maxConsumers() > 0 && limits.consumers() > 0 && config.maxConsumers() > limits.consumers()) {
            throw JsError.MAXIMUM_CONSUMERS_LIMIT.raise();
        }
        boolean memory = config.storage() == StorageType.MEMORY;
        long added = config.maxBytes() > 0 ? Math.max(0, config.maxBytes() - had) : isNew ? 1 : 0;

        long accountMax = memory ? limits.memoryBytes() : limits.storageBytes();
        long serverMax = memory ? options.maxMemory() : options.maxStorage();
        long accountReserved = directory.reserved(config.storage());
        long serverReserved = account.context().node().reserved(config.storage())
                + promised[config.storage().ordinal()];
        if (added == 0) {
            // More may be stored than limits of today allow: what asks for no more is let through.
            return;
        }
        if ((accountMax >= 0 && added > accountMax - accountReserved)
                || (serverMax >= 0
                        && added > serverMax - serverReserved
                        && !account.context().isMetering())) {
            throw memory ? JsError.MEMORY_RESOURCES_EXCEEDED.raise() : JsError.STORAGE_RESOURCES_EXCEEDED.raise();
        }
    }
}
