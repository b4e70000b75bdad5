package io.penstock.jetstream.loop;

import io.penstock.broker.internal.InternalClient;
import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.jetstream.loop.clock.NodeClock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** What the code on one loop shares: the loop, the node's options, and the end of a turn. Owned by the loop. */
public final class LoopContext {
    private final int index;
    private final GroupLoop loop;
    private final NodeClock clock;
    private final JetStreamOptions options;
    private final Random random;
    private final boolean clustered;
    private final Executor pool;
    private final RemoteLanes remote;
    private final SchemaThreads schemaThreads;
    private final FairScheduler scheduler;
    private final List<Runnable> turnEnds = new ArrayList<>();
    private final ArrayDeque<Runnable> deferred = new ArrayDeque<>();
    private final LinkedHashSet<InternalClient> unflushed = new LinkedHashSet<>();
    private final Runnable endTurn = this::endTurn;
    private boolean turnScheduled;

    /**
     * @param index of the loop on its node
     * @param pool runs work that waits for the disk; shared by all loops
     */
    public LoopContext(
            int index,
            GroupLoop loop,
            NodeClock clock,
            JetStreamOptions options,
            Random random,
            boolean clustered,
            Executor pool,
            RemoteLanes remote,
            SchemaThreads schemaThreads) {
        this.index = index;
        this.loop = loop;
        this.clock = clock;
        this.options = options;
        this.random = random;
        this.clustered = clustered;
        this.pool = pool;
        this.remote = remote;
        this.schemaThreads = schemaThreads;
        this.scheduler = new FairScheduler(loop);
    }

    /** Adds work for the end of every turn. */
    public void atEndOfTurn(Runnable work) {
        turnEnds.add(work);
    }

    /** Ends the turn after the tasks that are queued now. */
    public void soon() {
        assert OnLoop.check(loop);
        if (!turnScheduled) {
            turnScheduled = true;
            loop.execute(endTurn);
        }
    }

    private void endTurn() {
        turnScheduled = false;
        turnEnds.forEach(Runnable::run);
        flush();
    }

    /** Runs an update of shared counters once: before anything is sent, or at {@link #settle}. */
    public void defer(Runnable update) {
        deferred.add(update);
        soon();
    }

    /** Brings the shared counters up to date with this loop. */
    public void settle() {
        for (Runnable update = deferred.poll(); update != null; update = deferred.poll()) {
            update.run();
        }
    }

    /** The client has something to send at the end of the turn. */
    public void touched(InternalClient client) {
        unflushed.add(client);
        soon();
    }

    /** Sends what the turn has published. */
    public void flush() {
        settle();
        if (!unflushed.isEmpty()) {
            unflushed.forEach(InternalClient::flush);
            unflushed.clear();
        }
    }

    /**
     * Runs {@code work} on the node's pool, then {@code done} on this loop. Callers bound how much of it they have under
     * way for an account.
     *
     * @param done gets the result, or what {@code work} threw
     */
    public <T> void background(Supplier<T> work, BiConsumer<T, RuntimeException> done) {
        run(pool, work, done);
    }

    /** As {@link #background}, on a thread of its own, for work that waits for the object store. */
    public <T> void remote(Supplier<T> work, BiConsumer<T, RuntimeException> done) {
        run(remote.threads(), work, done);
    }

    /** Runs a read of the object store in turn with the account's others, then {@code done} on this loop. */
    public void readRemote(String account, Runnable read, Runnable done) {
        remote.submit(account, () -> {
            try {
                read.run();
            } finally {
                loop.execute(done);
            }
        });
    }

    RemoteLanes remoteLanes() {
        return remote;
    }

    private <T> void run(Executor executor, Supplier<T> work, BiConsumer<T, RuntimeException> done) {
        executor.execute(() -> {
            try {
                T result = work.get();
                loop.execute(() -> done.accept(result, null));
            } catch (RuntimeException e) {
                loop.execute(() -> done.accept(null, e));
            }
        });
    }

    public SchemaThreads schemaThreads() {
        return schemaThreads;
    }

    public FairScheduler scheduler() {
        return scheduler;
    }

    /** Any thread, as the accessors below. */
    public int index() {
        return index;
    }

    public GroupLoop loop() {
        return loop;
    }

    /** The source of {@link GroupLoop#now}. */
    public NodeClock clock() {
        return clock;
    }

    public JetStreamOptions options() {
        return options;
    }

    /** For names and samples; nothing in a log depends on it. */
    public Random random() {
        return random;
    }

    /** Whether the node has gateways. */
    public boolean regional() {
        return !options.region().isEmpty();
    }

    /** Whether other nodes have streams too, so that each stream must subscribe to its own pulls and direct gets. */
    public boolean distributed() {
        return clustered || regional();
    }

    /** Whether the node is a member of a cluster. */
    public boolean clustered() {
        return clustered;
    }
}
