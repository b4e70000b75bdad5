package io.penstock.jetstream.config;

import io.penstock.protocol.metrics.Latencies;
import io.penstock.storage.archive.ObjectArchive;
import io.penstock.storage.disk.Disk;
import io.penstock.storage.disk.FileDisk;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/**
 * How JetStream runs on a node. Sizes in bytes, -1 for no limit; durations in nanoseconds; counts and windows of 0 mean
 * no limit.
 *
 * @param storeDirectory where journal and streams live
 * @param serverName name shown as leader and in advisories
 * @param adoptStore the id of a store that is to be used although it is refused; empty for none
 * @param domain prefix of the API's subjects; empty for none
 * @param syncAlways whether an acknowledgement waits until the disk has the message; default true
 * @param syncIntervalNanos longest time the disk may lag behind otherwise; default two minutes
 * @param lingerNanos the least time between two log entries of a group that are not full; default 0
 * @param strict whether a field nobody knows makes a request invalid; default true
 * @param requestQueueLimit API requests that may wait; default 10,000
 * @param infoQueueLimit API requests for information that may wait; default 10,000
 * @param ingestMessages messages that may wait to be stored in one stream; default 100,000
 * @param ingestBytes bytes that may wait to be stored in one stream; default 128 MiB
 * @param clusterName name of the cluster; empty on a node alone
 * @param systemAccount name of the system account, shown with what is replicated; empty when there is none
 * @param meteringAccount name of the account of the usage stream, which tenants must not crowd out: the server's storage
 *     limit does not apply to it; empty when there is none
 * @param region name of this node's region; empty without gateways
 * @param maxPending most bytes of a direct get that names no limit; default 64 MiB
 * @param loops threads on which groups live, beside the control loop; default one for each core, at most 16
 * @param memoryBudget bytes of heap for streams, consumers, message ids and pending messages; default 45 % of the heap
 * @param indexBytes bytes of heap for the index pages of file streams; default an eighth of the heap
 * @param latencies where durations are recorded
 * @param limits the limits in force; a reload replaces them while JetStream runs
 * @param disk what everything below the store directory is read and written with; default the plain file system
 * @param archive the object store of archived streams; null when none is configured
 * @param archiveObjects objects at which a stream stops uploading; default 1,048,576
 */
public record JetStreamOptions(
        Path storeDirectory,
        String serverName,
        String adoptStore,
        String domain,
        boolean syncAlways,
        long syncIntervalNanos,
        long lingerNanos,
        boolean strict,
        int requestQueueLimit,
        int infoQueueLimit,
        int ingestMessages,
        long ingestBytes,
        String clusterName,
        String systemAccount,
        String meteringAccount,
        String region,
        long maxPending,
        int loops,
        long memoryBudget,
        long indexBytes,
        Latencies latencies,
        AtomicReference<ServerLimits> limits,
        Disk disk,
        ObjectArchive archive,
        int archiveObjects) {
    /** A node has a solo log for each loop, and the journal has places for so many. */
    public static final int MAX_LOOPS = 64;

    private static final int MAX_ARCHIVE_OBJECTS = 1 << 20;

    /** Replaces the default number of loops; the tests set it, so that they do not depend on the machine. */
    private static final String LOOPS_PROPERTY = "penstock.jetstream.loops";

    /** Refuses values that make no sense. */
    public JetStreamOptions {
        Objects.requireNonNull(storeDirectory, "storeDirectory");
        Objects.requireNonNull(serverName, "serverName");
        Objects.requireNonNull(domain, "domain");
        Objects.requireNonNull(clusterName, "clusterName");
        Objects.requireNonNull(systemAccount, "systemAccount");
        Objects.requireNonNull(meteringAccount, "meteringAccount");
        Objects.requireNonNull(limits.get().batches(), "batches");
        Objects.requireNonNull(disk, "disk");
        positive(requestQueueLimit, "request_queue_limit");
        positive(infoQueueLimit, "info_queue_limit");
        positive(ingestMessages, "max_buffered_msgs");
        positive(ingestBytes, "max_buffered_size");
        positive(syncIntervalNanos, "sync_interval");
        if (loops < 1 || loops > MAX_LOOPS) {
            throw new IllegalArgumentException("jetstream loops must be from 1 to " + MAX_LOOPS + ", not " + loops);
        }
    }

    private static void positive(long value, String name) {
        if (value <= 0) {
            throw new IllegalArgumentException("jetstream " + name + " must be above 0, not " + value);
        }
    }

    public long maxMemory() {
        return limits.get().maxMemory();
    }

    public long maxStorage() {
        return limits.get().maxStorage();
    }

    public long duplicateWindow() {
        return limits.get().duplicateWindow();
    }

    public int maxAckPending() {
        return limits.get().maxAckPending();
    }

    public int maxRequestBatch() {
        return limits.get().maxRequestBatch();
    }

    public int defaultMaxConsumers() {
        return limits.get().defaultMaxConsumers();
    }

    public int freePlanPercent() {
        return limits.get().freePlanPercent();
    }

    public BatchLimits batches() {
        return limits.get().batches();
    }

    /** A builder with the defaults. */
    public static Builder builder(Path storeDirectory, String serverName) {
        Builder b = new Builder();
        b.storeDirectory = storeDirectory;
        b.serverName = serverName;
        return b;
    }

    /** A builder that starts from these options. */
    public Builder toBuilder() {
        Builder b = new Builder();
        b.storeDirectory = storeDirectory;
        b.serverName = serverName;
        b.adoptStore = adoptStore;
        b.domain = domain;
        b.syncAlways = syncAlways;
        b.syncIntervalNanos = syncIntervalNanos;
        b.maxMemory = maxMemory();
        b.maxStorage = maxStorage();
        b.lingerNanos = lingerNanos;
        b.strict = strict;
        b.duplicateWindow = duplicateWindow();
        b.maxAckPending = maxAckPending();
        b.maxRequestBatch = maxRequestBatch();
        b.defaultMaxConsumers = defaultMaxConsumers();
        b.freePlanPercent = freePlanPercent();
        b.requestQueueLimit = requestQueueLimit;
        b.infoQueueLimit = infoQueueLimit;
        b.ingestMessages = ingestMessages;
        b.ingestBytes = ingestBytes;
        b.clusterName = clusterName;
        b.systemAccount = systemAccount;
        b.meteringAccount = meteringAccount;
        b.region = region;
        b.maxPending = maxPending;
        b.loops = loops;
        b.memoryBudget = memoryBudget;
        b.indexBytes = indexBytes;
        b.latencies = latencies;
        b.batches = batches();
        b.disk = disk;
        b.archive = archive;
        b.archiveObjects = archiveObjects;
        return b;
    }

    /** Collects options one by one. */
    public static final class Builder {
        private Path storeDirectory;
        private String serverName = "";
        private String adoptStore = "";
        private String domain = "";
        private String clusterName = "";
        private String systemAccount = "";
        private String meteringAccount = "";
        private String region = "";
        private boolean syncAlways = true;
        private long syncIntervalNanos = 120_000_000_000L;
        private long maxMemory = -1;
        private long maxStorage = -1;
        private long lingerNanos;
        private boolean strict = true;
        private long duplicateWindow = 0;
        private int maxAckPending = 0;
        private int maxRequestBatch = 0;
        private int defaultMaxConsumers = 0;
        private int freePlanPercent = ServerLimits.DEFAULT_FREE_PLAN_PERCENT;
        private int requestQueueLimit = 10_000;
        private int infoQueueLimit = 10_000;
        private int ingestMessages = 100_000;
        private long ingestBytes = 128L << 20;
        private long maxPending = 64L << 20;
        private int loops = Integer.getInteger(
                LOOPS_PROPERTY, Math.min(16, Runtime.getRuntime().availableProcessors()));
        private long memoryBudget = Runtime.getRuntime().maxMemory() / 100 * 45;
        private long indexBytes = Runtime.getRuntime().maxMemory() / 8;
        private Latencies latencies = Latencies.NONE;
        private BatchLimits batches = BatchLimits.DEFAULT;
        private Disk disk = FileDisk.INSTANCE;
        private ObjectArchive archive;
        private int archiveObjects = MAX_ARCHIVE_OBJECTS;

        private Builder() {}

        public Builder adoptStore(String value) {
            this.adoptStore = value;
            return this;
        }

        public Builder domain(String value) {
            this.domain = value;
            return this;
        }

        public Builder syncAlways(boolean value) {
            this.syncAlways = value;
            return this;
        }

        public Builder syncIntervalNanos(long value) {
            this.syncIntervalNanos = value;
            return this;
        }

        public Builder maxMemory(long value) {
            this.maxMemory = value;
            return this;
        }

        public Builder maxStorage(long value) {
            this.maxStorage = value;
            return this;
        }

        public Builder lingerNanos(long value) {
            lingerNanos = value;
            return this;
        }

        public Builder strict(boolean value) {
            this.strict = value;
            return this;
        }

        public Builder duplicateWindow(long value) {
            this.duplicateWindow = value;
            return this;
        }

        public Builder maxAckPending(int value) {
            this.maxAckPending = value;
            return this;
        }

        public Builder maxRequestBatch(int value) {
            this.maxRequestBatch = value;
            return this;
        }

        public Builder defaultMaxConsumers(int value) {
            this.defaultMaxConsumers = value;
            return this;
        }

        public Builder freePlanPercent(int value) {
            this.freePlanPercent = value;
            return this;
        }

        public Builder requestQueueLimit(int value) {
            this.requestQueueLimit = value;
            return this;
        }

        public Builder infoQueueLimit(int value) {
            this.infoQueueLimit = value;
            return this;
        }

        public Builder ingestMessages(int value) {
            this.ingestMessages = value;
            return this;
        }

        public Builder ingestBytes(long value) {
            this.ingestBytes = value;
            return this;
        }

        public Builder clusterName(String value) {
            this.clusterName = value;
            return this;
        }

        public Builder systemAccount(String value) {
            this.systemAccount = value;
            return this;
        }

        public Builder region(String value) {
            this.region = value;
            return this;
        }

        public Builder meteringAccount(String value) {
            this.meteringAccount = value;
            return this;
        }

        public Builder maxPending(long value) {
            this.maxPending = value;
            return this;
        }

        public Builder loops(int value) {
            this.loops = value;
            return this;
        }

        public Builder memoryBudget(long value) {
            this.memoryBudget = value;
            return this;
        }

        public Builder indexBytes(long value) {
            this.indexBytes = value;
            return this;
        }

        public Builder latencies(Latencies value) {
            this.latencies = value;
            return this;
        }

        public Builder batches(BatchLimits value) {
            this.batches = value;
            return this;
        }

        public Builder disk(Disk value) {
            this.disk = value;
            return this;
        }

        public Builder archive(ObjectArchive value) {
            this.archive = value;
            return this;
        }

        public Builder archiveObjects(int value) {
            this.archiveObjects = value;
            return this;
        }

        public JetStreamOptions build() {
            return new JetStreamOptions(
                    storeDirectory,
                    serverName,
                    adoptStore,
                    domain,
                    syncAlways,
                    syncIntervalNanos,
                    lingerNanos,
                    strict,
                    requestQueueLimit,
                    infoQueueLimit,
                    ingestMessages,
                    ingestBytes,
                    clusterName,
                    systemAccount,
                    meteringAccount,
                    region,
                    maxPending,
                    loops,
                    memoryBudget,
                    indexBytes,
                    latencies,
                    new AtomicReference<>(new ServerLimits(
                            maxMemory,
                            maxStorage,
                            duplicateWindow,
                            maxAckPending,
                            maxRequestBatch,
                            defaultMaxConsumers,
                            freePlanPercent,
                            batches)),
                    disk,
                    archive,
                    archiveObjects);
        }
    }

    public StateLimits stateLimits() {
        return new StateLimits(memoryBudget());
    }
}
