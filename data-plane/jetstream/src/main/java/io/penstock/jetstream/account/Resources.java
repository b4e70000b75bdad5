package io.penstock.jetstream.account;

import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.StorageType;
import io.penstock.protocol.jetstream.StreamConfig;

/** What accounts and the server use and may use. */
public final class Resources {
    /**
     * What an account uses, in bytes.
     *
     * @param reservedMemory sum of max_bytes of memory streams
     * @param reservedStorage sum of max_bytes of file streams
     */
    public record Usage(
            long memory, long storage, long reservedMemory, long reservedStorage, int streams, int consumers) {
        /** Nothing. */
        public static final Usage NONE = new Usage(0, 0, 0, 0, 0, 0);

        public Usage plus(Usage other) {
            return new Usage(
                    memory + other.memory,
                    storage + other.storage,
                    reservedMemory + other.reservedMemory,
                    reservedStorage + other.reservedStorage,
                    streams + other.streams,
                    consumers + other.consumers);
        }
    }

    private Resources() {}

    /** The limits that hold for streams with this many replicas; null when the account has none that apply. */
    public static JetStreamLimits limits(AccountContext account, int replicas) {
        JetStreamLimits all = account.limits();
        if (all == null || all.tiers().isEmpty()) {
            return all;
        }
        return all.tiers().get("R" + replicas);
    }

    /**
     * Sees to it that there is room for the messages of a stream that comes from a backup.
     *
     * @throws JsException when there is not
     */
    public static void checkRestore(AccountContext account, StreamConfig config, long bytes) {
        boolean memory = config.storage() == StorageType.MEMORY;
        JetStreamLimits limits = limits(account, config.numReplicas());
        if (limits == null) {
            throw JsError.NO_LIMITS.raise();
        }
        JetStreamOptions options = account.loopContext().options();
        account.loopContext().settle();
        long used = used(account, config);
        long needed = bytes * times(account, config);
        long accountMax = memory ? limits.memoryBytes() : limits.storageBytes();
        long all = account.node().storedBytes(memory);
        long serverMax = memory ? options.maxMemory() : options.maxStorage();
        if (accountMax >= 0 && used + needed > accountMax) {
            throw new JsException(LimitErrors.bytes(account.limits(), config, needed, accountMax - used));
        }
        if (serverMax >= 0 && all + bytes > serverMax) {
            throw (memory ? JsError.MEMORY_RESOURCES_EXCEEDED : JsError.STORAGE_RESOURCES_EXCEEDED).raise();
        }
    }

    /** How often a byte of a stream counts: without tiers each replica does. */
    public static int times(AccountContext account, StreamConfig config) {
        return tier(account, config) == 0 ? config.numReplicas() : 1;
    }

    private static int tier(AccountContext account, StreamConfig config) {
        JetStreamLimits all = account.limits();
        return all == null || all.tiers().isEmpty() ? 0 : config.numReplicas();
    }

    /** Bytes in use, on all nodes of all regions, that count towards the limit a stream is under. */
    public static long used(AccountContext account, StreamConfig config) {
        int tier = tier(account, config);
        Usage remote = account.remote().usage(tier);
        return usedInRegion(account, config.storage(), tier)
                + (config.storage() == StorageType.MEMORY ? remote.memory() : remote.storage());
    }

    /** Bytes in use on the nodes of this region that count towards a tier's limit, or with 0 the account's. */
    public static long usedInRegion(AccountContext account, StorageType type, int tier) {
        Usage others = account.node().elsewhere().of(account.name(), tier);
        return account.shared().ledger().used(type, tier)
                + (type == StorageType.MEMORY ? others.memory() : others.storage());
    }
}
