package io.penstock.jetstream.cluster.meta;

import io.penstock.consensus.GroupLoop;
import io.penstock.consensus.NotProposedException;
import io.penstock.consensus.RaftGroup;
import io.penstock.consensus.ReplicatedLog;
import io.penstock.consensus.Snapshots;
import io.penstock.jetstream.loop.OnLoop;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.metrics.RecoveryCheck;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The metadata's log at work: applies it to the state, proposes to it, takes and gives snapshots. Owned by the loop. */
public final class MetaMachine implements ReplicatedLog.StateMachine, Snapshots {
    private static final Logger LOG = LoggerFactory.getLogger(MetaMachine.class);
    public static final String GROUP = "_meta_";

    /** Time between looks at the log. */
    private static final long LOOK_NANOS = 10_000_000_000L;

    private static final long REFETCH_NANOS = 250_000_000L;
    private static final long DROP_RETRY_NANOS = 5_000_000_000L;

    /** While changes come, a snapshot is taken at every so many looks. */
    private static final int LOOKS_A_SNAPSHOT = 3;

    /** Hears of more than single changes. */
    public interface Observer extends MetaListener {
        /** All records of an entry are applied. Its proposer has not been told yet. */
        default void entryApplied() {}

        /** The role of this node, or the leader, is another. */
        void role(ReplicatedLog.Role role, String leader);

        /** The whole state is another: a copy of another node's. */
        void replaced();
    }

    /** Whoever proposed an entry. */
    public interface Outcome {
        /** It is applied; {@code accepted} tells whether every record fitted. */
        void applied(boolean accepted);

        /** What became of it is not known. */
        default void failed(Throwable cause) {}

        /** Runs the action at either outcome. */
        static Outcome always(Runnable action) {
            return new Outcome() {
                @Override
                public void applied(boolean accepted) {
                    action.run();
                }

                @Override
                public void failed(Throwable cause) {
                    action.run();
                }
            };
        }
    }

    private final GroupLoop loop;
    private final MetaStore store;
    private final Executor writer;
    private final Observer observer;
    private RaftGroup log;

    /** Written by the loop; any thread reads its state. */
    private volatile MetaApplier applier = new MetaApplier(MetaState.EMPTY);

    /** Takes the leader's entries while {@link #applier} still shows a history that the leader lacks; else null. */
    private MetaApplier refetched;

    private long appliedIndex;
    private long savedIndex;
    private boolean saving;
    private int looks;
    private boolean live;
    private boolean closed;
    private volatile ReplicatedLog.Role role = ReplicatedLog.Role.STOPPED;
    private String leader = "";

    /** When the present leader was first heard of, nanoseconds since the epoch; 0 when there is none. */
    private long leaderSince;

    /** When this node began to lead, by its steady clock. */
    private long ledSince;

    public MetaMachine(GroupLoop loop, MetaStore store, Executor writer, Observer observer) {
        this.loop = loop;
        this.store = store;
        this.writer = writer;
        this.observer = observer;
    }

    /** Takes the state of a snapshot, before {@link #start}. */
    public void load(MetaStore.Snapshot snapshot) {
        applier = new MetaApplier(MetaState.decode(snapshot.state()));
        appliedIndex = snapshot.index();
        savedIndex = appliedIndex;
    }

    public void start(RaftGroup group) {
        log = group;
        // From the log's beginning: what the snapshot contains is skipped.
        group.start(this, 0);
        loop.schedule(LOOK_NANOS, this::look);
    }

    /**
     * Replaces a history that the leader does not share. The state stays as it is until the leader's is complete here, so
     * that nobody acts on a part of it.
     *
     * @param emptyLog removes this node's log, which is closed by then, and opens a new one
     */
    public void refetch(Supplier<RaftGroup> emptyLog) {
        assert OnLoop.check(loop);
        refetched = new MetaApplier(MetaState.EMPTY);
        log.close();
        dropHistory(emptyLog);
    }

    private void dropHistory(Supplier<RaftGroup> emptyLog) {
        var _ = CompletableFuture.runAsync(store::forgetSnapshots, writer)
                .thenRunAsync(() -> restart(emptyLog), loop)
                .exceptionally(failure -> {
                    LOG.error("this node's metadata cannot be replaced yet", failure);
                    RecoveryCheck.REPAIR.count();
                    loop.execute(() -> loop.schedule(DROP_RETRY_NANOS, () -> dropHistory(emptyLog)));
                    return null;
                });
    }

    private void restart(Supplier<RaftGroup> emptyLog) {
        if (!closed) {
            appliedIndex = 0;
            savedIndex = 0;
            log = emptyLog.get();
            log.start(this, 0);
            awaitRefetched();
        }
    }

    private void awaitRefetched() {
        var _ = log.readIndex().whenComplete((index, failure) -> {
            assert OnLoop.check(loop);
            if (failure == null) {
                applier = refetched;
                refetched = null;
                observer.replaced();
            } else if (!closed) {
                loop.schedule(REFETCH_NANOS, this::awaitRefetched);
            }
        });
    }

    /** Whether {@link #state} is of a history that is being replaced. */
    public boolean refetching() {
        return refetched != null;
    }

    public boolean started() {
        return log != null;
    }

    public RaftGroup log() {
        return log;
    }

    /** The present version. Any thread, which may see part of an entry. */
    public MetaState state() {
        return applier.state();
    }

    /** A stream other than {@code without} whose subjects overlap with this one, or null. Any thread. */
    public String overlapping(String account, String subject, String without) {
        return applier.overlapping(account, subject, without);
    }

    /** Whether a subject that this configuration adds overlaps with another stream. Any thread. */
    public boolean overlapsAdded(String account, StreamConfig config, boolean bounded) {
        return applier.overlapsAdded(account, config, bounded);
    }

    /** An object that is replaced after each change of {@link #state} and {@link #overlapping}. Any thread. */
    public Object version() {
        return applier.version;
    }

    /** The last entry applied. */
    public long appliedIndex() {
        return appliedIndex;
    }

    public boolean leading() {
        return role == ReplicatedLog.Role.LEADER;
    }

    /** Whether this node leads and no other can: what it knows is the present state. */
    public boolean sure() {
        return log != null && log.holdsLease();
    }

    ReplicatedLog.Role role() {
        return role;
    }

    /** The node that leads, empty when none is known. */
    public String leader() {
        return leader;
    }

    /** Whether this node led already when it heard a request: if not, whoever led then answers it. */
    public boolean ledAt(long steady) {
        return leading() && ledSince <= steady;
    }

    public long leaderSince() {
        return leaderSince;
    }

    public void propose(List<MetaRecord> records, Outcome outcome) {
        assert OnLoop.check(loop);
        if (!leading()) {
            outcome.failed(new NotProposedException("this node does not lead the metadata"));
            return;
        }
        byte[] entry = MetaRecord.encode(records);
        log.propose(loop.now(), entry, entry.length, outcome);
    }

    public void close() {
        closed = true;
    }

    // --- the log --------------------------------------------------------------------------------------------------

    @Override
    public void apply(long index, long timestampNanos, byte[] entry, int length, Object attachment) {
        assert OnLoop.check(loop);
        if (index <= appliedIndex) {
            return;
        }
        appliedIndex = index;
        if (refetching()) {
            MetaRecord.decode(entry, length)
                    .forEach(record -> refetched.apply(index, timestampNanos, record, false, MetaListener.NOBODY));
            return;
        }
        boolean accepted = true;
        for (MetaRecord record : MetaRecord.decode(entry, length)) {
            accepted &= applier.apply(index, timestampNanos, record, live, observer);
        }
        applier.version = new Object();
        observer.entryApplied();
        if (attachment instanceof Outcome outcome) {
            outcome.applied(accepted);
            // The others hear of a commit with the next entry: send one at once, they may have to act on this one.
            if (leading() && length > 0 && log.pendingBytes() == 0) {
                log.propose(loop.now(), new byte[0], 0, null);
            }
        }
    }

    @Override
    public void applied(long index) {
        // Each entry is answered as it is applied.
    }

    @Override
    public void failed(Object attachment, Throwable cause) {
        assert OnLoop.check(loop);
        if (attachment instanceof Outcome outcome) {
            outcome.failed(cause);
        }
    }

    @Override
    public void roleChanged(ReplicatedLog.Role newRole, String newLeader, long term) {
        assert OnLoop.check(loop);
        if (newRole == ReplicatedLog.Role.LEADER && !leading()) {
            ledSince = loop.steady();
        }
        role = newRole;
        live = newRole != ReplicatedLog.Role.STOPPED;
        if (!newLeader.equals(leader)) {
            leader = newLeader;
            leaderSince = leader.isEmpty() ? 0 : loop.now();
        }
        observer.role(newRole, newLeader);
    }

    // --- snapshots ------------------------------------------------------------------------------------------------

    /**
     * Also when there is nothing new: the log keeps what the last checkpoint has until there is another. Were it not asked
     * again, a few entries would hold the node's whole journal for ever.
     */
    private void look() {
        if (!closed) {
            looks++;
            if (appliedIndex == savedIndex || looks % LOOKS_A_SNAPSHOT == 0) {
                hurry();
            }
            loop.schedule(LOOK_NANOS, this::look);
        }
    }

    /** Lets go of what can go of the log, soon. */
    public void hurry() {
        assert OnLoop.check(loop);
        // Before the first entry there is nothing that another node could be given.
        if (!closed && !saving && started() && !refetching() && appliedIndex > 0) {
            save(() -> {});
        }
    }

    /** Makes the state durable and lets the log go up to the last time this was done, or all of it when nothing is new. */
    void save(Runnable done) {
        saving = true;
        log.beginCheckpoint(index -> {
            assert OnLoop.check(loop);
            if (index < 0) {
                saving = false;
                done.run();
                return;
            }
            long upTo = appliedIndex;
            Consumer<Boolean> end = saved -> {
                saving = false;
                if (saved) {
                    savedIndex = Math.max(savedIndex, upTo);
                }
                log.checkpointed(saved ? index : 0);
                done.run();
            };
            // What is on disk may be the present state; only the engine has new entries of its own then.
            MetaState unsaved = upTo > 0 && upTo == savedIndex ? null : state();
            writer.execute(() -> {
                boolean saved = write(upTo, unsaved);
                loop.execute(() -> end.accept(saved));
            });
        });
    }

    private boolean write(long index, MetaState unsaved) {
        try {
            // The log first: what the snapshot contains must not be missing in it after a power loss.
            log.force();
            if (unsaved != null) {
                store.snapshot(new MetaStore.Snapshot(index, unsaved.encode()));
            }
            return true;
        } catch (RuntimeException e) {
            LOG.error("the metadata snapshot failed, so its log keeps growing: {}", e.toString());
            return false;
        }
    }

    @Override
    public byte[] manifest() throws IOException {
        String newest = store.newest();
        if (newest == null) {
            throw new NoSuchFileException("a snapshot of the metadata");
        }
        return newest.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public InputStream open(String file) throws IOException {
        return store.open(file);
    }

    @Override
    public Staged fetch(Fetcher fetcher) throws IOException {
        while (true) {
            String name = new String(fetcher.manifest(), StandardCharsets.UTF_8);
            try (InputStream in = fetcher.open(name)) {
                byte[] bytes = in.readAllBytes();
                return new Copy(
                        new MetaApplier(MetaState.decode(bytes)), new MetaStore.Snapshot(MetaStore.index(name), bytes));
            } catch (NoSuchFileException e) {
                LOG.debug("a newer snapshot took the place of {}", name);
            }
        }
    }

    /** Another node's state, not in force yet. */
    private final class Copy implements Staged {
        private final MetaApplier copy;
        private final MetaStore.Snapshot snapshot;

        Copy(MetaApplier copy, MetaStore.Snapshot snapshot) {
            this.copy = copy;
            this.snapshot = snapshot;
        }

        @Override
        public void install(long index) {
            assert OnLoop.check(loop);
            // It may contain more than what it was asked for: entries up to there are skipped.
            store.snapshot(snapshot);
            appliedIndex = Math.max(index, snapshot.index());
            savedIndex = appliedIndex;
            if (refetching()) {
                refetched = copy;
            } else {
                applier = copy;
                observer.replaced();
            }
        }

        @Override
        public void discard() {
            // It is in memory only.
        }
    }
}
