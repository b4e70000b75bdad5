package io.penstock.jetstream.host;

import io.penstock.consensus.RaftGroup;
import io.penstock.consensus.ReplicatedLog;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.account.Accounts;
import io.penstock.jetstream.account.Resources;
import io.penstock.jetstream.archive.Archiver;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.group.CheckpointParts;
import io.penstock.jetstream.group.GroupApplier;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.group.GroupName;
import io.penstock.jetstream.group.LargeAnswers;
import io.penstock.jetstream.group.LeaderTask;
import io.penstock.jetstream.group.PeerQuestion;
import io.penstock.jetstream.loop.OnLoop;
import io.penstock.jetstream.move.Exporter;
import io.penstock.jetstream.move.Reconciler;
import io.penstock.jetstream.move.UnservedStreams;
import io.penstock.jetstream.repair.Copies;
import io.penstock.jetstream.repair.GroupSnapshots;
import io.penstock.jetstream.repair.RepairCounts;
import io.penstock.jetstream.repair.RepairRequests;
import io.penstock.jetstream.repair.Repairs;
import io.penstock.jetstream.repair.ReplicaComparison;
import io.penstock.jetstream.state.AuditEvent;
import io.penstock.jetstream.state.CheckResult;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.StreamSet;
import io.penstock.jetstream.stream.GroupStreams;
import io.penstock.storage.StorageException;
import io.penstock.storage.StoreFactory;
import io.penstock.storage.store.StoreTransfer.Purpose;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One group on this node: joins its log, its streams, its reconciler and its repairs. Owned by the loop. */
public final class HostedGroup {
    private static final Logger LOG = LoggerFactory.getLogger(HostedGroup.class);

    private final GroupApplier applier;
    private final GroupStreams leaders;
    private final Reconciler reconciler;
    private final Exporter exporter;
    private final LargeAnswers largeAnswers;
    private final Repairs repairs;
    private final ReplicaComparison comparison;
    private final Archiver archiver;
    private final QuorumWatch quorum;
    private final StoreFactory stores;
    private final CheckpointParts parts;
    private final RepairCounts counts;
    private final GroupRegistry registry;
    private final Accounts accounts;
    private final Function<String, AccountContext> contexts;

    /** Null for a replicated group. */
    private final SoloGroups solo;

    /** Whether the disk was searched for what an earlier process left and the log does not know. */
    private boolean swept;

    /** The end of the last planned transfer. */
    private CompletableFuture<Void> transfer = CompletableFuture.completedFuture(null);

    HostedGroup(GroupName name, GroupServices services, ReplicatedLog log, StoreFactory stores, CheckpointParts parts) {
        this.registry = services.groups();
        this.accounts = services.accounts();
        this.contexts = account -> services.streams().apply(account).context();
        this.stores = stores;
        this.parts = parts;
        this.counts = services.repairCounts();
        this.solo = name.replicated() ? null : registry.solo();
        this.applier = new GroupApplier(
                name, services.loop(), services.assignments(), log, stores, parts.room(), new Events());
        this.leaders = new GroupStreams(applier, services.streams(), LeaderFeatures.ALL);
        this.reconciler = new Reconciler(
                applier, leaders, registry, services.pendingRequests(), services.replies(), this::accepts);
        this.largeAnswers = new LargeAnswers(applier.loop());
        this.exporter = new Exporter(applier, leaders, reconciler, largeAnswers);
        this.repairs = new Repairs(applier, registry, counts, leaders::reconfigured);
        this.comparison = new ReplicaComparison(applier, registry, counts, repairs::diverged);
        this.archiver = new Archiver(
                applier,
                registry,
                parts,
                services.archiveJobs(),
                services.accounts(),
                account ->
                        Resources.archiveFull(services.streams().apply(account).context()),
                this::transferLeadership);
        this.quorum = new QuorumWatch(
                applier, account -> services.streams().apply(account).context().advisories());
        applier.streams().storedBytes().reportTo(new NodeUsage(services.accounts()), services.loop()::defer);
    }

    /** Opens the streams, applies the log again, begins to work. */
    public void start() {
        assert OnLoop.check(applier.loop());
        streams().recover();
        if (solo != null) {
            solo.unopened(this, streams().unopened());
        }
        log().start(applier, 0);
        repairs.recover();
    }

    /** Puts what is gathered into the log; nothing comes after. */
    void stop() {
        applier.stop();
        archiver.stop();
        quorum.stop();
        leaders.flush();
    }

    /** Leads no more, and lets go of the streams. */
    void dismiss() {
        applier.follow();
        applier.stop();
        tasks().forEach(LeaderTask::stop);
        quorum.stop();
        closeStreams();
    }

    /** Stops serving a solo log's streams, because this node was removed from the cluster. Their files stay. */
    public void retire() {
        assert OnLoop.check(applier.loop());
        applier.follow();
        leaders.closeReplicas();
    }

    /** The streams on which this group and the metadata disagree, while it is led here. Any thread. */
    public UnservedStreams unserved() {
        return reconciler.unserved();
    }

    private List<LeaderTask> tasks() {
        return List.of(reconciler, comparison, archiver);
    }

    private void closeStreams() {
        leaders.closeReplicas();
        archiver.closed();
        streams().all().forEach(parts::remove);
        streams().close();
    }

    /** Replaces this group's files with a snapshot from another replica. */
    public void replaceStreams(GroupSnapshots.Replacement replacement) throws IOException {
        assert OnLoop.check(applier.loop());
        if (leading()) {
            throw new IllegalStateException("group " + name() + " is led here and needs no copy");
        }
        LOG.info("group {}: replacing its streams with the fetched snapshot", name());
        repairs.beforeSnapshot();
        closeStreams();
        comparison.forget();
        replacement.run();
        streams().recover();
        counts.snapshots.increment();
    }

    /** A stream that came out of a backup is at work from now on. */
    public void arrived(StreamMachine stream) {
        reconciler.arrived(stream);
    }

    /** Brings every stream in line with the metadata, which has changed as a whole. */
    public void reconcile() {
        assert OnLoop.check(applier.loop());
        if (leading()) {
            reconciler.all();
        }
    }

    void assigned(StreamAssignment assignment) {
        if (leading()) {
            reconciler.assigned(assignment);
        }
    }

    void unassigned(long generation) {
        if (leading()) {
            reconciler.unassigned(generation);
        }
    }

    /** Of a node's solo logs only one takes a stream. */
    private boolean accepts(StreamAssignment assignment) {
        return solo == null || solo.claim(assignment) == this;
    }

    /** Answers another replica, or the group that a stream moves to or comes from. */
    CompletionStage<byte[]> answer(PeerQuestion question) {
        assert OnLoop.check(applier.loop());
        if (question.kind() == PeerQuestion.Kind.NEARLY_FULL) {
            return CompletableFuture.completedFuture(new byte[] {(byte) (nearlyFull() ? 1 : 0)});
        }
        if (question.kind() == PeerQuestion.Kind.ARCHIVE_PROBE) {
            return archiver.answer(question);
        }
        return question.kind().aboutMove()
                ? exporter.answer(question)
                : RepairRequests.answer(applier, repairs, comparison, largeAnswers, question);
    }

    /** Whether this node's disk is full, or its streams have over 90% of {@code max_file}. */
    public boolean nearlyFull() {
        long limit = applier.options().maxStorage();
        return applier.room().full() || (limit >= 0 && accounts.storedBytes(false) > limit - limit / 10);
    }

    /** How a stream is copied from another replica; before {@link #start}. */
    public void copies(Copies copies) {
        repairs.use(copies);
    }

    /** A segment of a stream is damaged: it is repaired, or its messages are recorded as lost. Any thread. */
    public void damaged(long id, String file, String detail) {
        applier.loop().execute(() -> repairs.damaged(id, file, detail));
    }

    /** Has the replicas compare, without waiting for the next time. */
    public void compareReplicas() {
        comparison.check();
    }

    /** What health reports about damaged streams, or null. */
    String damage() {
        List<StoreFactory.StoredStream> unopened = streams().unopened();
        if (unopened.isEmpty()) {
            String differing = comparison.problem();
            return differing != null ? differing : repairs.losses().problem();
        }
        StoreFactory.StoredStream first = unopened.getFirst();
        return "JetStream stream '" + first.account() + " > " + first.stream() + "' could not be recovered: "
                + first.damage();
    }

    void endTurn() {
        if (leading()) {
            leaders.endTurn();
        }
    }

    /** As {@link RaftGroup#transferLeadership}, while the group's clients wait. Begins after any transfer in progress. */
    public CompletionStage<Void> transferLeadership(String successor) {
        return transferLeadership(successor, "");
    }

    /** @param asker the account that asked for the transfer; empty for none */
    public CompletionStage<Void> transferLeadership(String successor, String asker) {
        assert OnLoop.check(applier.loop());
        if (!transfer.isDone()) {
            return transfer.exceptionally(_ -> null).thenCompose(_ -> transferLeadership(successor, asker));
        }
        RaftGroup raft = (RaftGroup) log();
        if (!leading()) {
            return raft.transferLeadership(successor);
        }
        transfer = new PlannedTransfer(this, raft, registry, successor, asker).start();
        return transfer;
    }

    /** Runs this on the loop once {@link #leadsAllStreams} holds, or after a second. Any thread. */
    public void awaitLeading(Runnable then) {
        applier.loop().execute(() -> PlannedTransfer.await(applier.loop(), this::leadsAllStreams, then));
    }

    /** For how long the leader has led, or 0 while the balancer could pick a replica that cannot use the archive. */
    public long settledNanos() {
        return archiver.hasUnusableReplica() ? 0 : applier.ledNanos();
    }

    /** Whether nothing waits for the log. */
    public boolean idle() {
        return applier.idle() && leaders.idle() && repairs.idle();
    }

    /** Runs this when everything that was proposed before has its outcome. */
    void afterAllPending(Runnable action) {
        applier.afterAllPending(action);
    }

    /** A round of checkpoints that begins now; completes with whether all is durable. Any thread. */
    public CompletableFuture<Boolean> checkpoint() {
        return parts.round();
    }

    public GroupContext context() {
        return applier;
    }

    /** The leaders of the group's streams. */
    public GroupStreams leaders() {
        return leaders;
    }

    public StreamSet streams() {
        return applier.streams();
    }

    /** The local name. Any thread, as the five below. */
    public String name() {
        return applier.name();
    }

    public boolean replicated() {
        return applier.replicated();
    }

    public boolean leading() {
        return applier.leading();
    }

    /** Whether this replica is current and has a usable copy of every stream. */
    public boolean caughtUp() {
        return applier.current() && !repairs.replacing();
    }

    /** Whether this node leads the group and has started all its streams. */
    public boolean leadsAllStreams() {
        return leading() && !reconciler.takingOver();
    }

    public ReplicatedLog log() {
        return applier.log();
    }

    private final class Events implements GroupApplier.Listener {
        @Override
        public void startedLeading() {
            repairs.beforeLeading();
            if (!swept) {
                stores.quarantineUnknown();
                swept = true;
            }

            tasks().forEach(LeaderTask::start);
            HiddenStreams.removeAll(applier);
            if (replicated()) {
                applier.loopContext().defer(() -> registry.startedLeading(applier));
            }
        }

        @Override
        public void proposalsLost() {
            leaders.resync();
        }

        @Override
        public void stoppedLeading() {
            leaders.stopListening();
            StorageException cause = new StorageException("this node leads group " + name() + " no more");
            tasks().forEach(LeaderTask::pause);
            applier.abandon(cause);
            leaders.follow(cause);
        }

        @Override
        public void roleChanged() {
            if (solo != null) {
                solo.roleChanged(HostedGroup.this);
            }
            quorum.roleChanged();
            repairs.roleChanged();
        }

        @Override
        public void freshnessChanged() {
            leaders.reconfigureAll();
            repairs.discardUnfinished();
        }

        @Override
        public void applied() {
            leaders.endTurn();
        }

        @Override
        public void streamAdded(StreamMachine stream) {
            parts.add(stream);
            if (solo != null) {
                solo.added(HostedGroup.this, stream);
            }
            reconciler.arrived(stream);
            archiver.changed(stream);
            archiver.configured(stream);
        }

        @Override
        public void archiveChanged(StreamMachine stream) {
            archiver.changed(stream);
        }

        @Override
        public void streamReconfigured(StreamMachine stream) {
            archiver.configured(stream);
        }

        @Override
        public void streamRemoved(StreamMachine stream) {
            parts.remove(stream);
            if (solo != null) {
                solo.removed(HostedGroup.this, stream);
            }
            leaders.removed(stream);
            unserved().settled(stream);
            archiver.removed(stream);
        }

        @Override
        public void streamDamaged(long id, String reason) {
            counts.damaged.increment();
            // The log is being applied, so the repair starts in a task of its own.
            applier.loop().execute(() -> repairs.want(id, Purpose.REPLACE, reason));
        }

        @Override
        public void workPending(StreamMachine stream) {
            context().loopContext().scheduler().add(stream.account(), () -> {
                context().streams().storedBytes().changed(stream);
                return stream.work();
            });
        }

        @Override
        public void audited(AuditEvent event) {
            AccountContext account = contexts.apply(event.account());
            if (solo == null) {
                account.shared().audit().applied(account, event, leading());
            } else {
                account.shared().audit().publish(account, event);
            }
        }

        @Override
        public void checked(CheckResult result) {
            comparison.checked(result);
        }

        @Override
        public void messagesLost(StreamMachine stream, long[] sequences) {
            repairs.lost(stream, sequences);
            leaders.retryBlocked();
        }
    }

    /** See {@link StoreFactory#completeIndex}. */
    public long completeIndex() {
        return stores.completeIndex();
    }
}
