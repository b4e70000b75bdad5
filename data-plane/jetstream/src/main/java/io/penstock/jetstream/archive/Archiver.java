package io.penstock.jetstream.archive;

import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.jetstream.account.Accounts;
import io.penstock.jetstream.group.ArchiveQuestion;
import io.penstock.jetstream.group.CheckpointParts;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.group.LeaderTask;
import io.penstock.jetstream.group.PeerQuestion;
import io.penstock.jetstream.group.PeerRequests;
import io.penstock.jetstream.loop.Slices;
import io.penstock.jetstream.state.Phase;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.protocol.jetstream.ArchivePolicy;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;

/** Maintains the archives of a group's streams while this node leads, including hidden streams. Owned by the loop. */
public final class Archiver implements LeaderTask {
    /** An account with this many deleted archives still to be swept in a group begins no new one there. */
    private static final int MAX_TOMBSTONES = 1000;

    /** An account's further deleted archives in a group get no grace period, which keeps it below that bound. */
    private static final int MAX_TOMBSTONES_IN_GRACE = MAX_TOMBSTONES / 2;

    private final GroupContext group;
    private final PeerRequests peers;
    private final CheckpointParts checkpoints;
    private final ArchiveJobs jobs;
    private final Accounts accounts;
    private final Predicate<String> archiveFull;
    private final Map<Long, StreamArchiver> streams = new LinkedHashMap<>();
    private final Map<String, Integer> tombstones = new HashMap<>();
    private final Set<StreamMachine> withoutGrace = new HashSet<>();
    private final ReplicaAccess access;

    /** This replica's streams that have an archive, whether or not it leads. */
    private final Set<StreamMachine> hosted = new HashSet<>();

    private boolean leading;

    /** Null unless this node leads and has an archive. */
    private ArchiveContext context;

    /**
     * @param archiveFull whether an account has reached its archive limit
     * @param transfer transfers the group to a node
     */
    public Archiver(
            GroupContext group,
            PeerRequests peers,
            CheckpointParts checkpoints,
            ArchiveJobs jobs,
            Accounts accounts,
            Predicate<String> archiveFull,
            Function<String, CompletionStage<Void>> transfer) {
        this.group = group;
        this.peers = peers;
        this.checkpoints = checkpoints;
        this.jobs = jobs;
        this.accounts = accounts;
        this.archiveFull = archiveFull;
        this.access = new ReplicaAccess(group, peers, jobs.watch, transfer);
        if (group.options().archive() != null) {
            group.options().archive().objects().expectFromCluster(() -> archivedElsewhere(accounts));
        }
    }

    private static boolean archivedElsewhere(Accounts accounts) {
        return accounts.all().stream()
                .anyMatch(account -> accounts.elsewhere().of(account.name(), 0).archived() > 0);
    }

    @Override
    public void start() {
        leading = true;
        updateAccess();
        if (group.options().archive() != null) {
            context = new ArchiveContext(
                    group, checkpoints, jobs, new Probe(group, peers), this::mayUpload, this::maySweep, this::grace);
            Slices.forEach(group.loop(), List.copyOf(group.streams().all()).iterator(), this::configured, () -> {});
        }
    }

    @Override
    public void stop() {
        leading = false;
        updateAccess();
        context = null;
        streams.values().forEach(StreamArchiver::stop);
        streams.clear();
        tombstones.clear();
        withoutGrace.clear();
    }

    private void updateAccess() {
        access.setRunning(leading && group.replicated() && !hosted.isEmpty());
    }

    /** A stream was added, or a record changed its archive. Also called on followers. */
    public void changed(StreamMachine stream) {
        if (stream.archive().exists()) {
            hosted.add(stream);
            jobs.watch.changed(group.loopContext(), stream);
            updateAccess();
        }
    }

    /** This replica's streams are closed. */
    public void closed() {
        List.copyOf(hosted).forEach(this::removed);
    }

    /** Whether this node leads and knows of a replica that cannot use the archive. */
    public boolean hasUnusableReplica() {
        return access.anyUnusable();
    }

    /** A stream was added, or its configuration changed. */
    public void configured(StreamMachine stream) {
        if (context == null || group.streams().get(stream.id()) != stream) {
            return;
        }
        ArchivePolicy policy = ArchivePolicy.of(stream.config());
        if (!policy.enabled() && !stream.archive().exists() && stream.archive().archivedAtSource() == 0) {
            removed(stream);
            return;
        }
        if (!streams.containsKey(stream.id())) {
            streams.put(stream.id(), new StreamArchiver(context, stream));
            countTombstone(stream, 1);
            if (stream.archive().isTombstone() && tombstones.get(stream.account()) > MAX_TOMBSTONES_IN_GRACE) {
                withoutGrace.add(stream);
            }
        }
        streams.get(stream.id()).configure(policy);
    }

    public void removed(StreamMachine stream) {
        if (hosted.remove(stream)) {
            jobs.watch.removed(stream);
            withoutGrace.remove(stream);
            updateAccess();
        }
        StreamArchiver archiver = streams.remove(stream.id());
        if (archiver != null) {
            archiver.stop();
            countTombstone(stream, -1);
        }
    }

    private void countTombstone(StreamMachine stream, int change) {
        if (stream.archive().isTombstone() && tombstones.merge(stream.account(), change, Integer::sum) == 0) {
            tombstones.remove(stream.account());
        }
    }

    /** Moves and restores were admitted as a whole, so the account's limit does not stop them. */
    private boolean mayUpload(StreamMachine stream) {
        return (stream.archive().exists() || tombstones.getOrDefault(stream.account(), 0) < MAX_TOMBSTONES)
                && (stream.phase() == Phase.IMPORTING || !archiveFull.test(stream.account()));
    }

    private boolean maySweep(StreamMachine stream) {
        JetStreamLimits limits = accounts.get(stream.account()).access().limits();
        return group.mayExpire() && (limits == null || !limits.restriction().keepsData());
    }

    private long grace(StreamMachine stream) {
        return withoutGrace.contains(stream)
                ? 0
                : group.options().archive().grace().toNanos();
    }

    /** Answers the group's leader, or the target of a move. */
    public CompletionStage<byte[]> answer(PeerQuestion question) {
        return switch (ArchiveQuestion.of(question)) {
            case FIND -> Probe.answer(group.loopContext(), question.file());
            case USABLE -> answer(!jobs.watch.isUnusable());
            case CONFIRM_USABLE -> answer(jobs.watch.confirmUsable());
            case TARGET_WAITS -> {
                StreamMachine stream = group.streams().byGeneration(question.stream());
                if (stream != null) {
                    stream.archive().noteMoveWaits(group.loop().steady());
                }
                yield answer(stream != null);
            }
        };
    }

    private static CompletionStage<byte[]> answer(boolean yes) {
        return CompletableFuture.completedFuture(new byte[] {yes ? ArchiveQuestion.YES : ArchiveQuestion.NO});
    }
}
