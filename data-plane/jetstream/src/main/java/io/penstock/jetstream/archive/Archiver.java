package io.penstock.jetstream.archive;

import io.penstock.jetstream.group.CheckpointParts;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.group.LeaderTask;
import io.penstock.jetstream.group.PeerRequests;
import io.penstock.jetstream.loop.Slices;
import io.penstock.jetstream.state.Phase;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.protocol.jetstream.ArchivePolicy;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** Maintains the archives of a group's streams while this node leads, including hidden streams. Owned by the loop. */
public final class Archiver implements LeaderTask {
    /** An account with this many deleted archives still to be swept in a group begins no new one there. */
    private static final int MAX_TOMBSTONES = 1000;

    private final GroupContext group;
    private final PeerRequests peers;
    private final CheckpointParts checkpoints;
    private final ArchiveJobs jobs;
    private final Predicate<String> archiveFull;
    private final Map<Long, StreamArchiver> streams = new LinkedHashMap<>();
    private final Map<String, Integer> tombstones = new HashMap<>();

    /** Null unless this node leads and has an archive. */
    private ArchiveContext context;

    /** @param archiveFull whether an account has reached its archive limit */
    public Archiver(
            GroupContext group,
            PeerRequests peers,
            CheckpointParts checkpoints,
            ArchiveJobs jobs,
            Predicate<String> archiveFull) {
        this.group = group;
        this.peers = peers;
        this.checkpoints = checkpoints;
        this.jobs = jobs;
        this.archiveFull = archiveFull;
    }

    @Override
    public void start() {
        if (group.options().archive() != null) {
            context = new ArchiveContext(group, checkpoints, jobs, new Probe(group, peers), this::mayUpload);
            Slices.forEach(group.loop(), List.copyOf(group.streams().all()).iterator(), this::configured, () -> {});
        }
    }

    @Override
    public void stop() {
        context = null;
        streams.values().forEach(StreamArchiver::stop);
        streams.clear();
        tombstones.clear();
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
        }
        streams.get(stream.id()).configure(policy);
    }

    public void removed(StreamMachine stream) {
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

    /** Tells the leader whether this replica can read its probe object. */
    public CompletionStage<byte[]> answerProbe(String object) {
        return Probe.answer(group.loopContext(), object);
    }
}
