package io.penstock.jetstream.account;

import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.protocol.jetstream.StorageType;
import io.penstock.protocol.time.PauseClock;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;

/** The accounts of a node, and what they use of it together. Any thread. */
public final class Accounts {
    /** A node that has not looked at the other regions for so long may have missed a promotion. */
    private static final long MAX_REGION_GAP_NANOS = 4_000_000_000L;

    /** What accounts use in groups that are not led here. Any thread. */
    public interface Elsewhere {
        /** @param tier only streams with as many replicas, each once; 0 for all streams, each replica */
        Resources.Usage of(String account, int tier);
    }

    private final JetStreamOptions options;
    private final ConcurrentSkipListMap<String, Account> accounts = new ConcurrentSkipListMap<>();
    private final CatalogView catalog;
    private final MemoryLedger memory;
    private final BatchRoom batches;
    private final PlanRoom plans;
    private final AuditSpool spool = new AuditSpool();
    private final AtomicLong inMemory = new AtomicLong();
    private final AtomicLong inFiles = new AtomicLong();
    private volatile Elsewhere elsewhere = (account, tier) -> Resources.Usage.NONE;

    private volatile BiConsumer<String, String> streamWatcher = (account, stream) -> {};
    private final Set<String> olderRegions = ConcurrentHashMap.newKeySet();
    private volatile boolean regionsInSync = true;
    private final PauseClock regionClock = new PauseClock(MAX_REGION_GAP_NANOS);

    public Accounts(JetStreamOptions options, CatalogView catalog) {
        this.catalog = catalog;
        this.options = options;
        this.memory = new MemoryLedger(options.memoryBudget());
        this.plans = new PlanRoom(options);
        this.batches = new BatchRoom(null, options.batches().maxTotalBytes());
    }

    /** The account of this name, made when it is not there yet. */
    public Account get(String name) {
        return accounts.computeIfAbsent(
                name,
                absent -> new Account(
                        name,
                        memory.share(name),
                        new BatchRoom(batches, options.batches().maxAccountBytes()),
                        spool));
    }

    /** Keeps audit events in this file from now on, and takes those that it has. Before any log is applied. */
    public void keepAuditEvents(AuditFile file, Executor writer) {
        spool.open(file, writer).forEach(event -> get(event.account()).audit().recovered(event));
    }

    /** The operator has deleted the account's claims, after its streams. */
    public void closed(String name) {
        Account account = accounts.get(name);
        if (account != null) {
            account.audit().accountClosed();
        }
    }

    /** By name. */
    public Collection<Account> all() {
        return accounts.values();
    }

    /** The control loop ticks it whenever it has looked at the other regions. Its times are steady ones. */
    public PauseClock regionClock() {
        return regionClock;
    }

    public void regionUpgraded(String region, boolean upgraded) {
        var _ = upgraded ? olderRegions.remove(region) : olderRegions.add(region);
    }

    /** Whether another region has said that it still has a node of 0.6.0. */
    public boolean isOlder(String region) {
        return olderRegions.contains(region);
    }

    public boolean hasOlderRegion() {
        return !olderRegions.isEmpty();
    }

    public CatalogView catalog() {
        return catalog;
    }

    public MemoryLedger memory() {
        return memory;
    }

    public PlanRoom plans() {
        return plans;
    }

    /** Open batches of all accounts, in streams led here. */
    public BatchRoom batches() {
        return batches;
    }

    /** Bytes of all replicas on this node, in memory or in files. */
    public long storedBytes(boolean volatileStreams) {
        return (volatileStreams ? inMemory : inFiles).get();
    }

    /** Adds to {@link #storedBytes}. */
    public void stored(boolean volatileStream, long bytes) {
        (volatileStream ? inMemory : inFiles).addAndGet(bytes);
    }

    /** The sum of {@code max_bytes} of streams led here. An account that is deleted or without JetStream reserves nothing. */
    public long reserved(StorageType type) {
        long sum = 0;
        for (Account account : accounts.values()) {
            sum += reserved(account, type);
        }
        return sum;
    }

    /** As {@link #reserved(StorageType)}, without the accounts on a free plan. */
    public long reservedByPaying(StorageType type) {
        long sum = 0;
        for (Account account : accounts.values()) {
            sum += plans.reservedOfNode(account.name(), reserved(account, type));
        }
        return sum;
    }

    private static long reserved(Account account, StorageType type) {
        return account.access().client() == null ? 0 : account.directory().reserved(type);
    }

    /** Sets who hears, on the stream's loop, that an entry of an account's directory has changed. */
    public void watchStreams(BiConsumer<String, String> watcher) {
        streamWatcher = watcher;
    }

    public void streamChanged(String account, String stream) {
        streamWatcher.accept(account, stream);
    }

    /** False while another region may have streams that this node does not know of. */
    public boolean regionsInSync() {
        return regionsInSync;
    }

    public void regionsInSync(boolean inSync) {
        regionsInSync = inSync;
    }

    public Elsewhere elsewhere() {
        return elsewhere;
    }

    /** Sets what accounts use on other nodes, to be counted towards their limits. */
    public void elsewhere(Elsewhere usage) {
        elsewhere = usage;
    }

    /** Those of an account, without making it known to this node. */
    public FormerNames formerNames(String name) {
        Account account = accounts.get(name);
        return (account == null ? RemoteStreams.NONE : account.remote()).formerNames();
    }
}
