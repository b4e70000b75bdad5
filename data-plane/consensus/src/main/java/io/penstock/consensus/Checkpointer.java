package io.penstock.consensus;

import io.penstock.storage.StorageException;
import io.penstock.storage.StoreFactory;
import io.penstock.storage.StreamStore;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the checkpoints of a group's parts and then tells the log how much of it is no longer needed.
 *
 * <p>A round freezes the dirty parts on the loop, some at a time, and writes them on a thread of its own. At its end
 * every entry applied before its start is in a durable checkpoint, but for parts whose checkpoint failed: those hold the
 * log back until a later round succeeds. Rounds come by bytes and by time. A round is paced while the
 * journal grows slowly and nobody waits for it.
 *
 * <p>A part's checkpoint costs several syncs however little has changed. While many parts {@link Checkpointed#canWait can
 * wait}, most rounds are therefore partial: they take only the other parts, and release none of the log.
 */
public final class Checkpointer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Checkpointer.class);
    private static final long LOOK_NANOS = 1_000_000_000L;

    /** The journal is busy when it has grown by this part of a round's bytes since the last look. */
    private static final int BUSY_PART = 256;

    /** While the journal is busy. */
    private static final long LOOK_SOON_NANOS = 100_000_000L;

    /** Parts frozen in one turn of the loop. */
    private static final int PARTS_AT_ONCE = 32;

    /** A turn ends earlier when freezing parts has taken this long. */
    private static final long SLICE_NANOS = 1_000_000;

    /** Rounds that follow each other sooner than this have no time for pauses. */
    private static final long MIN_PACED_INTERVAL_NANOS = 1_000_000_000L;

    /** A paced round leaves the disk and the processor to the journal for at most this long between two parts. */
    private static final long MAX_PAUSE_NANOS = 50_000_000;

    /** A group logs one failed checkpoint in this time. */
    private static final long LOG_PAUSE_NANOS = 60_000_000_000L;

    private record Frozen(Checkpointed part, StreamStore.Checkpoint checkpoint) {}

    private final GroupLoop loop;
    private final ReplicatedLog log;
    private final LongSupplier journalBytes;
    private final StoreFactory stores;
    private final CheckpointPolicy policy;
    private final ExecutorService writer;

    /** Owned by the loop, as all below. */
    private final Set<Checkpointed> parts = new LinkedHashSet<>();

    private final List<CompletableFuture<Boolean>> waiting = new ArrayList<>();
    private ArrayDeque<Checkpointed> toVisit;
    private List<CompletableFuture<Boolean>> servedByRound = List.of();
    private long roundStart;
    private final Set<Checkpointed> failed = new LinkedHashSet<>();
    private long lastRoundNanos;
    private long lastRoundBytes;
    private long lastFullRoundBytes;

    /** The log index that the last full round covered. */
    private long lastFullRoundIndex;

    /** Since the last full round, with the one under way; 0 during a full round. */
    private int partialRounds;

    /** The dirty parts that could wait in the last round. */
    private int canWait;

    /** When a failed checkpoint was last logged; null for never. */
    private Long loggedAt;

    private long lookedAtBytes;
    private double share;
    /** The log was asked for an index to begin at. */
    private boolean beginning;

    private boolean closed;

    /** Between two parts; 0 unless the round is paced. Set on the loop, and read by the writer. */
    private volatile long pauseNanos;

    /** The stores are being removed, so a failed write is no error. Set on the loop, and read by the writer. */
    private volatile boolean removing;

    /**
     * Starts looking whether a round is due: once a second, ten times while the journal is busy.
     *
     * @param loop the group's loop
     * @param log hears {@link ReplicatedLog#checkpointed}
     * @param journalBytes bytes written to the journal so far, what it held at the start included; any thread
     * @param stores its directories are made durable before the log is cut
     * @param policy when rounds come
     */
    public Checkpointer(
            GroupLoop loop,
            ReplicatedLog log,
            LongSupplier journalBytes,
            StoreFactory stores,
            CheckpointPolicy policy) {
        this.loop = loop;
        this.log = log;
        this.journalBytes = journalBytes;
        this.stores = stores;
        this.policy = policy;
        this.share = policy.share().getAsDouble();
        this.lastRoundNanos = loop.steady();
        // A node has many checkpointers, and most are idle: each has a thread only while it writes.
        this.writer = new ThreadPoolExecutor(
                0,
                1,
                5,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                Thread.ofPlatform().name("checkpointer").daemon().factory());
        loop.schedule(LOOK_SOON_NANOS, this::look);
    }

    /** Takes in a part; loop only. */
    public void add(Checkpointed part) {
        parts.add(part);
    }

    /** Lets a part go, its state is deleted or closed; loop only. */
    public void remove(Checkpointed part) {
        parts.remove(part);
        failed.remove(part);
    }

    /**
     * A round that begins now, or after the one under way. Any thread.
     *
     * @return completes with whether every part is durable
     */
    public CompletableFuture<Boolean> round() {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        loop.execute(() -> {
            waiting.add(done);
            begin();
        });
        return done;
    }

    private void look() {
        if (closed) {
            return;
        }
        long written = journalBytes.getAsLong();
        loop.schedule(
                written - lookedAtBytes > policy.journalBytes() / BUSY_PART ? LOOK_SOON_NANOS : LOOK_NANOS, this::look);
        lookedAtBytes = written;
        boolean bytes = written - lastRoundBytes >= policy.journalBytes() * share;
        boolean time = loop.steady() - lastRoundNanos >= policy.intervalNanos() * share;
        if (bytes || time) {
            begin();
        }
    }

    /** Begins the round that is due. */
    void begin() {
        if (!isIdle()) {
            // The next round is due, so the one under way must hurry.
            pace(false);
            return;
        }
        if (closed) {
            refuseWaiting();
            return;
        }
        beginning = true;
        if (isFullRoundDue() || !log.beginPartialCheckpoint(index -> begun(index, false))) {
            log.beginCheckpoint(index -> begun(index, true));
        }
    }

    private void pace(boolean wanted) {
        // The pauses take half as long as the last interval.
        long spread = (loop.steady() - lastRoundNanos) / 2 / Math.max(1, parts.size());
        pauseNanos = wanted ? Math.min(spread, MAX_PAUSE_NANOS) : 0;
        stores.paceCheckpoints(wanted);
    }

    boolean isIdle() {
        return toVisit == null && !beginning;
    }

    private boolean isFullRoundDue() {
        boolean idle = log.appliedIndex() == roundStart;
        return idle
                || !waiting.isEmpty()
                || policy.isFullRoundDue(canWait, partialRounds, journalBytes.getAsLong() - lastFullRoundBytes);
    }

    private void refuseWaiting() {
        complete(List.copyOf(waiting), false);
        waiting.clear();
    }

    private void begun(long index, boolean full) {
        beginning = false;
        if (index < 0 || closed) {
            lastRoundNanos = loop.steady();
            refuseWaiting();
            return;
        }
        pace(waiting.isEmpty() && loop.steady() - lastRoundNanos >= MIN_PACED_INTERVAL_NANOS);
        share = policy.share().getAsDouble();
        roundStart = index;
        lastRoundNanos = loop.steady();
        lastRoundBytes = journalBytes.getAsLong();
        partialRounds = full ? 0 : partialRounds + 1;
        if (full) {
            lastFullRoundBytes = lastRoundBytes;
            servedByRound = List.copyOf(waiting);
            waiting.clear();
        }
        canWait = 0;
        toVisit = new ArrayDeque<>(parts);
        failed.clear();
        if (full) {
            visit();
        } else {
            long covered = lastFullRoundIndex;
            writer.execute(() -> notePartialRound(covered));
        }
    }

    /** The writer's thread. Without its log, a replica must not pass for as new as its newest checkpoint. */
    private void notePartialRound(long covered) {
        try {
            stores.setCompleteIndex(covered);
            loop.execute(this::visit);
        } catch (IOException | RuntimeException e) {
            if (!removing) {
                LOG.error("a round of checkpoints cannot begin: {}", e.toString());
            }
            loop.execute(() -> end(false));
        }
    }

    private void visit() {
        List<Frozen> frozen = new ArrayList<>();
        long begun = loop.steady();
        for (int visited = 0; !toVisit.isEmpty() && frozen.size() < PARTS_AT_ONCE; visited++) {
            if (visited > 0 && loop.steady() - begun > SLICE_NANOS) {
                break;
            }
            Checkpointed part = toVisit.poll();
            if (!parts.contains(part)) {
                continue;
            }
            if (part.broken()) {
                failed.add(part);
                continue;
            }
            if (!part.dirty()) {
                continue;
            }
            try {
                boolean mayWait = part.canWait();
                if (mayWait && partialRounds > 0) {
                    canWait++;
                    continue;
                }
                if (part.prepare()) {
                    toVisit.addFirst(part);
                    break;
                }
                canWait += mayWait ? 1 : 0;
                frozen.add(new Frozen(part, part.begin(log.appliedIndex())));
            } catch (StorageException e) {
                noteFailure(part, e);
            }
        }
        if (closed) {
            complete(servedByRound, false);
        } else if (frozen.isEmpty() && !toVisit.isEmpty()) {
            loop.execute(this::visit);
        } else if (frozen.isEmpty()) {
            boolean complete = partialRounds == 0 && failed.isEmpty();
            writer.execute(() -> syncDirectories(complete));
        } else {
            writer.execute(() -> write(frozen));
        }
    }

    /** The writer's thread. */
    private void write(List<Frozen> frozen) {
        StorageException unforced = force();
        for (Frozen each : frozen) {
            Exception failure = unforced;
            if (failure == null) {
                try {
                    each.checkpoint.write();
                } catch (IOException | RuntimeException e) {
                    failure = e;
                }
            }
            if (failure != null) {
                Exception cause = failure;
                loop.execute(() -> noteFailure(each.part, cause));
            }
            LockSupport.parkNanos(removing ? 0 : pauseNanos);
        }
        loop.execute(this::visit);
    }

    /** Write-ahead: no checkpoint may know of an entry that the log could lose. */
    private StorageException force() {
        try {
            log.force();
            return null;
        } catch (StorageException e) {
            return e;
        }
    }

    private void noteFailure(Checkpointed part, Exception cause) {
        // A full disk fails every part in every round.
        if (!removing && (loggedAt == null || loop.steady() - loggedAt >= LOG_PAUSE_NANOS)) {
            loggedAt = loop.steady();
            LOG.error("checkpoint of {} failed: {}", part.name(), cause.toString());
        }
        if (parts.contains(part)) {
            failed.add(part);
        }
    }

    /** The writer's thread. */
    private void syncDirectories(boolean complete) {
        boolean synced;
        try {
            stores.syncDirectories();
            if (complete) {
                stores.setCompleteIndex(Long.MAX_VALUE);
            }
            synced = true;
        } catch (IOException | RuntimeException e) {
            if (!removing) {
                LOG.error("directories of streams cannot be made durable: {}", e.toString());
            }
            synced = false;
        }
        boolean durable = synced;
        loop.execute(() -> end(durable));
    }

    private void end(boolean durable) {
        long upTo = roundStart;
        for (Checkpointed part : failed) {
            upTo = Math.min(upTo, part.checkpointIndex());
        }
        pace(false);
        boolean covered = durable && partialRounds == 0;
        lastFullRoundIndex = covered ? upTo : lastFullRoundIndex;
        log.checkpointed(covered ? upTo : 0);
        toVisit = null;
        complete(servedByRound, durable && failed.isEmpty());
        servedByRound = List.of();
        if (!waiting.isEmpty()) {
            begin();
        }
    }

    private static void complete(List<CompletableFuture<Boolean>> served, boolean outcome) {
        served.forEach(done -> done.complete(outcome));
    }

    /** Ends all rounds without waiting, before the stores are removed. A write under way may then fail. Loop only. */
    public void stop() {
        removing = true;
        closed = true;
    }

    /** Ends the thread once what it writes is written; takes no last round. Not on the loop. */
    @Override
    public void close() {
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        loop.execute(() -> {
            closed = true;
            writer.shutdown();
            stopped.complete(null);
        });
        try {
            stopped.get(60, TimeUnit.SECONDS);
            if (!writer.awaitTermination(60, TimeUnit.SECONDS)) {
                LOG.warn("a checkpoint is still being written after 60 s");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("the event loop did not respond; closing without waiting for the checkpointer");
        }
    }
}
