package io.penstock.jetstream.account;

import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.broker.internal.StreamLeaders;
import io.penstock.jetstream.loop.SchemaThreads;
import io.penstock.protocol.jetstream.StorageType;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/** What all loops of a node share of one account. Any thread. */
public final class Account {
    /**
     * The account's right to JetStream.
     *
     * @param client null while it has none
     */
    public record Access(InternalClient client, JetStreamLimits limits) {
        public static final Access NONE = new Access(null, null);
    }

    private final String name;
    private final StreamDirectory directory = new StreamDirectory();
    private final StorageLedger ledger = new StorageLedger();
    private final PublishWindow window = new PublishWindow(PublishWindow.ACCOUNT_BYTES);
    private final Semaphore largeSourcingWindow = new Semaphore(1);
    private final SchemaThreads.Lane schemaLane = new SchemaThreads.Lane();
    private final Map<String, StreamLeaders.Receiver> receivers = new ConcurrentHashMap<>();
    private final MemoryLedger.Share memory;
    private final BatchRoom batches;
    private final AuditOutbox audit;
    private final AtomicLong apiTotal = new AtomicLong();
    private final AtomicLong apiErrors = new AtomicLong();
    private volatile Access access = Access.NONE;
    private volatile RemoteStreams remote = RemoteStreams.NONE;

    Account(String name, MemoryLedger.Share memory, BatchRoom batches, AuditSpool spool) {
        this.name = name;
        this.memory = memory;
        this.batches = batches;
        this.audit = new AuditOutbox(memory, spool);
    }

    public String name() {
        return name;
    }

    /** The latest; a loop learns of a change by a message and may be behind. */
    public Access access() {
        return access;
    }

    public void access(Access changed) {
        access = changed;
    }

    public StreamDirectory directory() {
        return directory;
    }

    /** Where the streams led here take numbered requests, by name. */
    public Map<String, StreamLeaders.Receiver> receivers() {
        return receivers;
    }

    public RemoteStreams remote() {
        return remote;
    }

    /** As {@link #remote}, to be written. On the control loop. */
    public RemoteStreams remoteToChange() {
        if (remote == RemoteStreams.NONE) {
            remote = new RemoteStreams(name);
        }
        return remote;
    }

    public AuditOutbox audit() {
        return audit;
    }

    public StorageLedger ledger() {
        return ledger;
    }

    public MemoryLedger.Share memory() {
        return memory;
    }

    /** What waits to be stored in the streams led here. */
    public PublishWindow window() {
        return window;
    }

    /**
     * The permit to send a mirror or source more than its usual window. There is only one, because the windows of an
     * account's copies add up in the output of a link that stalls.
     */
    public Semaphore largeSourcingWindow() {
        return largeSourcingWindow;
    }

    SchemaThreads.Lane schemaLane() {
        return schemaLane;
    }

    /** Open batches in streams led here. */
    public BatchRoom batches() {
        return batches;
    }

    /** What the account uses in streams led here. */
    public Resources.Usage usage() {
        return new Resources.Usage(
                ledger.stored(StorageType.MEMORY),
                ledger.stored(StorageType.FILE),
                directory.reserved(StorageType.MEMORY),
                directory.reserved(StorageType.FILE),
                directory.counted(),
                ledger.consumers(),
                ledger.archived());
    }

    /** Counts a request of the API. */
    public void countApi(boolean failed) {
        apiTotal.incrementAndGet();
        if (failed) {
            apiErrors.incrementAndGet();
        }
    }

    public long apiTotal() {
        return apiTotal.get();
    }

    public long apiErrors() {
        return apiErrors.get();
    }
}
